package job

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand"
	"os"
	"slices"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
)

// corruptionRounds returns the number of random offsets at which each kind of corruption is tried.
func corruptionRounds() int {
	if testing.Short() {
		return 10
	}
	return 100
}

// TestDamage verifies the promise that corruption of the stored data, at any offset, is detected: Save writes no
// manifest, Fetch writes no file, and Send fills no volume.
func TestDamage(t *testing.T) {
	seed := time.Now().UnixNano()
	t.Logf("seed %d", seed)
	random := rand.New(rand.NewSource(seed))
	recipients, ids := newAgeKeyPair(t)
	_, wrongIdentities := newAgeKeyPair(t)
	for name, o := range map[string]stream.Options{
		"plain": {Compression: backupformat.CompressionNone}, "zstd": {Compression: backupformat.CompressionZstd},
		"zstd age": {Compression: backupformat.CompressionZstd, Recipients: recipients},
	} {
		t.Run(name, func(t *testing.T) {
			source, st := newThreeMemberCluster(), newStore(t)
			options := newSaveOptions("good")
			options.Stream, options.Identities, options.Attempts = o, ids, 1
			saved := mustSave(t, source, st, options)
			otherOptions := options
			otherOptions.Name = "other"
			source.content = newSnapshot(9, 512*400)
			otherBackup := mustSave(t, source, st, otherOptions)
			source.content = newSnapshot(1, 512*400)
			for range corruptionRounds() {
				for _, damage := range randomCorruptions(random, int(saved.Manifest.Stored.Size)) {
					requireCorruptionDetected(t, damage.description, source, st, options, damage.apply)
				}
			}
			swapped, err := st.GetBytes(t.Context(), otherBackup.Manifest.DataKey(), 1<<30)
			must(t, err)
			requireCorruptionDetected(t, "another backup's data", source, st, options, func([]byte) []byte { return swapped })
			// Store the other backup's manifest under this name: first unchanged, then with a matching name field.
			manifest := otherBackup.Manifest
			for _, name := range []string{"other", "good"} {
				manifest.Name = backupformat.Name(name)
				text, err := backupformat.Encode(manifest)
				must(t, err)
				must(t, st.PutBytes(t.Context(), "good.json", false, text))
				assertFetchFails(t, "the manifest of "+name, st, ids, backupformat.BrokenManifest, backupformat.Damaged)
			}
			if o.Encrypted() {
				must(t, st.Delete(t.Context(), "good.json"))
				if _, err := Commit(t.Context(), st, saved, backupformat.VerificationHash); err != nil {
					t.Fatal(err)
				}
				assertFetchFails(t, "the wrong key", st, wrongIdentities, backupformat.WrongKey)
				assertFetchFails(t, "no key", st, stream.Identities{}, backupformat.WrongKey)
			}
		})
	}
}

type corruption struct {
	description string
	apply       func([]byte) []byte
}

// randomCorruptions returns one corruption of each kind, at random offsets.
func randomCorruptions(random *rand.Rand, size int) []corruption {
	offset, bit := random.Intn(size), random.Intn(8)
	length := 1 + random.Intn(size/4)
	a := random.Intn(size - 2*length)
	b := a + length + random.Intn(size-2*length-a)
	return []corruption{
		{fmt.Sprintf("bit %d of byte %d flipped", bit, offset), func(b []byte) []byte { b[offset] ^= 1 << bit; return b }},
		{fmt.Sprintf("cut to %d bytes", offset), func(b []byte) []byte { return b[:offset] }},
		{fmt.Sprintf("%d bytes more", offset+1), func(b []byte) []byte { return append(b, b[:offset+1]...) }},
		{fmt.Sprintf("%d bytes at %d and %d swapped", length, a, b), func(data []byte) []byte {
			out := bytes.Clone(data)
			copy(out[a:a+length], data[b:b+length])
			copy(out[b:b+length], data[a:a+length])
			if bytes.Equal(out, data) { // both ranges held zeros, so force a difference
				out[a] ^= 1
			}
			return out
		}},
	}
}

// requireCorruptionDetected checks that both Fetch of an existing backup and Save of a new one detect the corruption.
func requireCorruptionDetected(t *testing.T, description string, source *fakeCluster, st Store, o SaveOptions, corrupt func([]byte) []byte) {
	t.Helper()
	corruptStore := &faultyStore{Store: st, corrupt: func(key string, b []byte) []byte {
		if backupformat.ParseObject(key).Kind != backupformat.KindData {
			return b
		}
		// Encrypted uploads differ in length, so corrupt the bytes that were actually stored.
		out := corrupt(bytes.Clone(b))
		if bytes.Equal(out, b) {
			t.Fatalf("%s does not damage", description)
		}
		return out
	}}
	assertFetchFails(t, description, corruptStore, o.Identities, backupformat.Damaged)
	o.Name = "fresh"
	_, err := Save(t.Context(), source, corruptStore, o)
	assertReason(t, err, backupformat.Damaged)
	if _, err := ReadManifest(t.Context(), st, "fresh"); ReasonOf(err) != backupformat.NoBackup {
		t.Errorf("%s: a manifest was written: %v", description, err)
	}
	if t.Failed() {
		t.Fatalf("%s: not detected", description)
	}
}

// assertFetchFails checks that Fetch and both forms of Send fail with one of the given reasons, and leave no file.
func assertFetchFails(t *testing.T, description string, st Store, ids stream.Identities, want ...backupformat.Reason) {
	t.Helper()
	_, path, err := fetchToTempFile(t, st, byName("good"), ids)
	if err == nil || !slices.Contains(want, ReasonOf(err)) {
		t.Errorf("%s: %v with reason %s, want %v", description, err, ReasonOf(err), want)
	}
	if _, err := os.Stat(path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("%s: there is a file: %v", description, err)
	}
	for _, v := range []*fakeVolume{{name: "plain"}, {name: "zstd", acceptsZstd: true}} {
		_, err := (Reader{Store: st, Identities: ids}).Send(t.Context(), byName("good").Selection, []Target{v})
		if err == nil || !slices.Contains(want, ReasonOf(err)) || v.snapshot != nil {
			t.Errorf("%s, sent as %s: %v with reason %s, want %v. The volume has %d bytes", description, v.name, err, ReasonOf(err), want, len(v.snapshot))
		}
	}
}
