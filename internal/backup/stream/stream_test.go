package stream

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// newSnapshot returns data in etcd's snapshot layout: partly compressible pages, followed by their SHA-256.
func newSnapshot(seed int64, pages int) []byte {
	random := rand.New(rand.NewSource(seed))
	database := make([]byte, pages*pageSize)
	for i := 0; i < len(database); i += pageSize {
		_, _ = random.Read(database[i : i+pageSize/2])
	}
	copy(database[boltMagicOffset:], boltMagic)
	sum := sha256.Sum256(database)
	return append(database, sum[:]...)
}

type keyPair struct {
	recipients Recipients
	identities Identities
	private    string
}

func newKey(t *testing.T) keyPair {
	t.Helper()
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	recipients, err := ParseRecipients([]byte("# a comment\n\n" + identity.Recipient().String() + "\n"))
	must(t, err)
	ids, err := ParseIdentities([]byte("# created: now\n" + identity.String() + "\n"))
	must(t, err)
	return keyPair{recipients, ids, identity.String()}
}

func newManifest(o Options, sums Sums) backupformat.Manifest {
	m := backupformat.Manifest{
		FormatVersion: backupformat.FormatVersion, Name: "test", Cluster: backupformat.Cluster{ID: "1"}, EtcdVersion: "3.7.3", Member: backupformat.Member{ID: "2"},
		Revision: 3, HashKV: backupformat.HashKV{Revision: 3}, Plain: sums.Plain, Stored: sums.Stored, Compression: o.Compression,
		CreatedAt: time.Unix(1, 0), Verification: backupformat.VerificationHash,
	}
	if o.Encrypted() {
		m.Encryption = &backupformat.Encryption{Type: backupformat.EncryptionAge, Recipients: o.Recipients.PublicKeys()}
	}
	return m
}

func contentOf(b []byte) backupformat.Content {
	sum := sha256.Sum256(b)
	return backupformat.Content{Size: int64(len(b)), SHA256: hex.EncodeToString(sum[:])}
}

// reasonOf returns "" for an error that was passed through without a reason.
func reasonOf(err error) backupformat.Reason {
	if e, ok := errors.AsType[*backupformat.Error](err); ok {
		return e.Reason
	}
	return ""
}

// allEncodings returns every combination of compression and encryption.
func allEncodings(key keyPair) map[string]Options {
	return map[string]Options{
		"plain":    {Compression: backupformat.CompressionNone},
		"zstd":     {Compression: backupformat.CompressionZstd},
		"age":      {Compression: backupformat.CompressionNone, Recipients: key.recipients},
		"zstd age": {Compression: backupformat.CompressionZstd, Recipients: key.recipients},
	}
}

func TestRoundTrip(t *testing.T) {
	key := newKey(t)
	for name, o := range allEncodings(key) {
		for _, pages := range []int{1, 2, 1000, 5001} {
			t.Run(fmt.Sprintf("%s %d", name, pages), func(t *testing.T) {
				want := newSnapshot(int64(pages), pages)
				var stored bytes.Buffer
				sums, err := Encode(&stored, iotest.HalfReader(bytes.NewReader(want)), o)
				must(t, err)
				if sums.Plain != contentOf(want) || sums.Stored != contentOf(stored.Bytes()) {
					t.Errorf("sums %+v are not those of what was read and written", sums)
				}
				m := newManifest(o, sums)
				if err := m.Validate(); err != nil {
					t.Error(err)
				}
				r, err := NewReader(iotest.HalfReader(&stored), m, key.identities)
				must(t, err)
				defer r.Close()
				got, err := io.ReadAll(r)
				must(t, err)
				if !bytes.Equal(got, want) || r.Sums() != sums {
					t.Error("another snapshot comes back")
				}
			})
		}
	}
}

// TestEncodeDatabase verifies that a database without its SHA-256 becomes the snapshot that etcd would have sent.
func TestEncodeDatabase(t *testing.T) {
	key, want := newKey(t), newSnapshot(1, 1001)
	for name, o := range allEncodings(key) {
		var stored bytes.Buffer
		sums, err := EncodeDatabase(&stored, bytes.NewReader(want[:len(want)-sha256.Size]), o)
		if err = errors.Join(err, readBack(&stored, newManifest(o, sums), key.identities)); err != nil || sums.Plain != contentOf(want) {
			t.Errorf("%s: %+v, %v", name, sums, err)
		}
		if _, err := EncodeDatabase(io.Discard, bytes.NewReader(want[:1000]), o); reasonOf(err) != backupformat.Damaged {
			t.Errorf("%s, with a part of a page: %v", name, err)
		}
	}
}

// TestSkipPlainHash verifies that the plain size is still checked, so that a compression bomb is not decoded to its end.
func TestSkipPlainHash(t *testing.T) {
	o := Options{Compression: backupformat.CompressionZstd}
	var stored bytes.Buffer
	sums, err := Encode(&stored, bytes.NewReader(newSnapshot(1, 4000)), o)
	must(t, err)
	for size, want := range map[int64]backupformat.Reason{sums.Plain.Size: "", pageSize: backupformat.Damaged, sums.Plain.Size + 1: backupformat.Damaged} {
		m := newManifest(o, sums)
		m.Plain.Size = size
		r, err := NewReader(bytes.NewReader(stored.Bytes()), m, Identities{})
		must(t, err)
		r.SkipPlainHash()
		if n, err := io.Copy(io.Discard, r); reasonOf(err) != want || n > size+bufferSize {
			t.Errorf("with %d bytes in the manifest: %d were read: %v", size, n, err)
		}
		r.Close()
	}
}

// TestDigest verifies the digest for several write sizes, because small and large writes take different code paths.
func TestDigest(t *testing.T) {
	want := newSnapshot(1, 3)
	for _, step := range []int{1, 7, 31, 32, 33, 64, 511, 5000} {
		d := newSnapshotDigest()
		for piece := range slices.Chunk(want, step) {
			_, _ = d.Write(piece)
		}
		if err := d.checkTrailer(); err != nil {
			t.Errorf("step %d: %v", step, err)
		}
		if got := d.finish(); got != contentOf(want) {
			t.Errorf("step %d: %+v", step, got)
		}
	}
}

// TestEncodeChecksTheTrailer verifies that corruption between etcd and the encoder is detected. No later check would
// find it.
func TestEncodeChecksTheTrailer(t *testing.T) {
	good := newSnapshot(1, 20)
	flipped := bytes.Clone(good)
	flipped[700] ^= 1
	for name, bad := range map[string][]byte{
		"flip": flipped, "empty": {}, "trailer only": good[len(good)-32:],
		"cut to pages": good[:10*pageSize], "cut": good[:10*pageSize+32], "longer": append(bytes.Clone(good), 0),
	} {
		if _, err := Encode(io.Discard, bytes.NewReader(bad), Options{Compression: backupformat.CompressionZstd}); reasonOf(err) != backupformat.Damaged {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// TestDatabase verifies that a member's database file is converted to a snapshot, and that no other file is recognized
// as one.
func TestDatabase(t *testing.T) {
	snapshot := newSnapshot(1, 20)
	for name, src := range map[string]io.Reader{
		"at once":   bytes.NewReader(snapshot[:20*pageSize]),
		"in pieces": iotest.OneByteReader(bytes.NewReader(snapshot[:20*pageSize])),
	} {
		if got, err := io.ReadAll(AppendChecksum(iotest.DataErrReader(src))); err != nil || !bytes.Equal(got, snapshot) {
			t.Errorf("%s: %d bytes of %d, %v", name, len(got), len(snapshot), err)
		}
	}
	for key, want := range map[string]bool{"data/member/snap/db": true, "member/snap/db": true, "snap/db": false, "x/remember/snap/db": false, "demo.db": false} {
		if IsDatabase(key) != want {
			t.Errorf("%s: want %t", key, want)
		}
	}
}

func TestSourceAndDestinationErrors(t *testing.T) {
	errBroken := errors.New("connection lost")
	src := io.MultiReader(bytes.NewReader(newSnapshot(1, 3)), iotest.ErrReader(errBroken))
	_, err := Encode(io.Discard, src, Options{Compression: backupformat.CompressionNone})
	if reasonOf(err) != backupformat.SnapshotFailed || !errors.Is(err, errBroken) {
		t.Errorf("source: %v", err)
	}
	_, err = Encode(failingWriter{errBroken}, bytes.NewReader(newSnapshot(1, 3)), Options{Compression: backupformat.CompressionNone})
	if reasonOf(err) != "" || !errors.Is(err, errBroken) {
		t.Errorf("destination: %v", err)
	}
	key := newKey(t)
	for name, o := range allEncodings(key) {
		var stored bytes.Buffer
		sums, err := Encode(&stored, bytes.NewReader(newSnapshot(1, 2000)), o)
		must(t, err)
		for _, offset := range []int{0, 10, stored.Len() / 2, stored.Len() - 1, stored.Len()} {
			err := readBack(io.MultiReader(bytes.NewReader(stored.Bytes()[:offset]), iotest.ErrReader(errBroken)), newManifest(o, sums), key.identities)
			if !errors.Is(err, errBroken) {
				t.Errorf("%s, broken at %d: %v", name, offset, err)
			}
		}
	}
}

type failingWriter struct{ err error }

func (f failingWriter) Write([]byte) (int, error) { return 0, f.err }

func readBack(src io.Reader, m backupformat.Manifest, ids Identities) error {
	r, err := NewReader(src, m, ids)
	if err != nil {
		return err
	}
	defer r.Close()
	_, err = io.Copy(io.Discard, r)
	return err
}

// TestDamage verifies the promise that decoding detects a flipped bit, truncation, appended bytes and swapped chunks
// at random offsets, as well as a wrong key and the manifest of another backup.
func TestDamage(t *testing.T) {
	seed := time.Now().UnixNano()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewSource(seed))
	key, otherKey := newKey(t), newKey(t)
	rounds := 100
	if testing.Short() {
		rounds = 10
	}
	for name, o := range allEncodings(key) {
		var stored, foreign bytes.Buffer
		sums, err := Encode(&stored, bytes.NewReader(newSnapshot(seed, 3000)), o)
		must(t, err)
		foreignSums, err := Encode(&foreign, bytes.NewReader(newSnapshot(seed+1, 3000)), o)
		must(t, err)
		m, good := newManifest(o, sums), stored.Bytes()
		if err := readBack(bytes.NewReader(good), m, key.identities); err != nil {
			t.Fatalf("%s: undamaged: %v", name, err)
		}
		assertRejected := func(description string, data []byte, m backupformat.Manifest, ids Identities, wantReason backupformat.Reason) {
			t.Helper()
			err := readBack(bytes.NewReader(data), m, ids)
			if reasonOf(err) != wantReason {
				t.Errorf("%s: %s: %v, want reason %s", name, description, err, wantReason)
			}
		}
		for range rounds {
			offset, bit := random.Intn(len(good)), random.Intn(8)
			flipped := bytes.Clone(good)
			flipped[offset] ^= 1 << bit
			assertRejected(fmt.Sprintf("bit %d of byte %d flipped", bit, offset), flipped, m, key.identities, backupformat.Damaged)
			assertRejected(fmt.Sprintf("cut to %d bytes", offset), good[:offset], m, key.identities, backupformat.Damaged)
			assertRejected(fmt.Sprintf("%d bytes more", offset+1), append(bytes.Clone(good), good[:offset+1]...), m, key.identities, backupformat.Damaged)
			if swapped, description := swapChunks(random, good); swapped != nil {
				assertRejected(description, swapped, m, key.identities, backupformat.Damaged)
			}
		}
		assertRejected("another backup's manifest", good, newManifest(o, foreignSums), key.identities, backupformat.Damaged)
		assertRejected("another backup's data", foreign.Bytes(), m, key.identities, backupformat.Damaged)
		mixedManifest := m
		mixedManifest.Plain = foreignSums.Plain
		assertRejected("a manifest of two backups", good, mixedManifest, key.identities, backupformat.Damaged)
		if o.Encrypted() {
			assertRejected("the wrong key", good, m, otherKey.identities, backupformat.WrongKey)
			assertRejected("no key", good, m, Identities{}, backupformat.WrongKey)
			bad := bytes.Clone(good)
			bad[len(bad)-1] ^= 1
			assertRejected("the wrong key to damaged data", bad, m, otherKey.identities, backupformat.Damaged)
		}
	}
}

// swapChunks returns a copy with two random chunks exchanged, and a description. It returns nil if the chunks overlap
// or are equal.
func swapChunks(random *rand.Rand, good []byte) ([]byte, string) {
	size := 1 + random.Intn(64<<10)
	a, b := random.Intn(len(good)-size), random.Intn(len(good)-size)
	if a > b {
		a, b = b, a
	}
	if a+size > b || bytes.Equal(good[a:a+size], good[b:b+size]) {
		return nil, ""
	}
	out := bytes.Clone(good)
	copy(out[a:], good[b:b+size])
	copy(out[b:], good[a:a+size])
	return out, fmt.Sprintf("%d bytes at %d swapped with those at %d", size, a, b)
}

func TestErrorsDoNotLeakKeys(t *testing.T) {
	key := newKey(t)
	assertBadKey := func(err error) {
		t.Helper()
		if reasonOf(err) != backupformat.BadKey {
			t.Errorf("error %v", err)
		}
		if err != nil && strings.Contains(strings.ToUpper(err.Error()), strings.ToUpper(key.private[:30])) {
			t.Errorf("the error leaks a private key: %v", err)
		}
	}
	for _, text := range []string{"", "# nothing\n", key.private, "x" + key.private, strings.Repeat("a", 1<<20)} {
		_, err := ParseRecipients([]byte(text))
		assertBadKey(err)
	}
	for _, text := range []string{"", key.private[:40], key.private + key.private, "age1qqqq", strings.Repeat("a", 1<<20)} {
		_, err := ParseIdentities([]byte(text))
		assertBadKey(err)
	}
}

func TestUnknownCompression(t *testing.T) {
	if _, err := Encode(io.Discard, bytes.NewReader(newSnapshot(1, 1)), Options{Compression: "gzip"}); err == nil {
		t.Error("accepted")
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
