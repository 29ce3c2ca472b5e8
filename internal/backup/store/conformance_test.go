package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"golang.org/x/sync/errgroup"
)

// storeFixture describes one kind of store under test.
type storeFixture struct {
	// options point to a bucket that is empty below their prefix.
	options Options
	// canaries are the credentials, which must not appear in any message.
	canaries []string
}

// openStore opens the store under a prefix that is unique to the test.
func (f storeFixture) openStore(t *testing.T, overrides ...func(*Options)) *Store {
	t.Helper()
	o := f.options
	o.Prefix = fmt.Sprintf("%s-%d", strings.NewReplacer("/", "-", " ", "-").Replace(strings.ToLower(t.Name())), rand.Int63())
	for _, override := range overrides {
		override(&o)
	}
	s, err := Open(t.Context(), o)
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// assertError checks that err has one of the given reasons and contains no credential.
func (f storeFixture) assertError(t *testing.T, err error, want ...Reason) {
	t.Helper()
	var e *Error
	if !errors.As(err, &e) || !slices.Contains(want, e.Reason) {
		t.Errorf("error %v, want one for %v", err, want)
		return
	}
	for _, text := range []string{err.Error(), fmt.Sprintf("%+v", e), fmt.Sprintf("%#v", e)} {
		for _, canary := range f.canaries {
			if strings.Contains(text, canary) {
				t.Errorf("the error leaks a credential: %s", text)
			}
		}
	}
	t.Log(err)
}

func randomBytes(seed int64, size int) []byte {
	b := make([]byte, size)
	_, _ = rand.New(rand.NewSource(seed)).Read(b)
	return b
}

func mustPut(t *testing.T, s *Store, key string, b []byte) {
	t.Helper()
	must(t, s.PutBytes(t.Context(), key, false, b))
}

func mustGet(t *testing.T, s *Store, key string) []byte {
	t.Helper()
	r, o, err := s.Get(t.Context(), key)
	must(t, err)
	defer func() { _ = r.Close() }()
	b, err := io.ReadAll(r)
	must(t, err)
	if o.Size != int64(len(b)) || o.Key != key {
		t.Errorf("%+v describes %d bytes of %s", o, len(b), key)
	}
	return b
}

// readRange reads from an offset in an object, as Get does after a broken connection.
func readRange(ctx context.Context, s *Store, key string, offset, length int64) ([]byte, error) {
	r := &resumingReader{ctx: ctx, store: s, key: key, offset: offset, size: offset + length}
	if _, err := r.connect(); err != nil {
		return nil, err
	}
	defer func() { _ = r.Close() }()
	return io.ReadAll(io.LimitReader(r, length))
}

func listKeys(t *testing.T, s *Store, prefix string) []string {
	t.Helper()
	var found []string
	must(t, s.List(t.Context(), prefix, func(o Object) bool {
		found = append(found, o.Key)
		return true
	}))
	slices.Sort(found)
	return found
}

// runConformanceSuite runs the tests that every kind of store must pass.
func runConformanceSuite(t *testing.T, fixture storeFixture) {
	for _, test := range []struct {
		name string
		run  func(*testing.T, storeFixture)
	}{
		{"objects", testObjects}, {"ranges", testRanges}, {"list", testList}, {"missing", testMissing}, {"overwrite", testOverwrite},
		{"concurrent", testConcurrent}, {"large", testLarge}, {"interrupted", testInterrupted}, {"cancelled", testCancelled}, {"names", testNames},
		{"resumed", testResumed},
	} {
		t.Run(test.name, func(t *testing.T) { test.run(t, fixture) })
	}
}

func testObjects(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	if err := s.Check(t.Context()); err != nil {
		t.Error(err)
	}
	for _, size := range []int{0, 1, 1000, 3 << 20} {
		key := fmt.Sprintf("a/b-%d.db.zst", size)
		want := randomBytes(int64(size), size)
		mustPut(t, s, key, want)
		if got := mustGet(t, s, key); !bytes.Equal(got, want) {
			t.Errorf("read %d bytes that differ from the %d written", len(got), size)
		}
		o, err := s.Stat(t.Context(), key)
		if err != nil || o.Size != int64(size) || o.Tag == "" || o.ModTime.Before(time.Now().Add(-time.Hour)) {
			t.Errorf("%+v: %v", o, err)
		}
		if err := s.Delete(t.Context(), key); err != nil {
			t.Error(err)
		}
		if err := s.Delete(t.Context(), key); err != nil {
			t.Errorf("deleted twice: %v", err)
		}
		_, err = s.Stat(t.Context(), key)
		fixture.assertError(t, err, NotFound)
	}
}

func testRanges(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	want := randomBytes(1, 100_000)
	mustPut(t, s, "ranges", want)
	for _, r := range [][2]int64{{0, 1}, {0, 100}, {99_999, 1}, {50_000, 50_000}, {7, 4096}} {
		got, err := readRange(t.Context(), s, "ranges", r[0], r[1])
		if err != nil || !bytes.Equal(got, want[r[0]:r[0]+r[1]]) {
			t.Errorf("range %v: %d bytes, %v", r, len(got), err)
		}
	}
	if _, err := s.GetBytes(t.Context(), "ranges", 99_999); err == nil {
		t.Error("more than the limit is read")
	}
}

// objectCount is more than one page of a listing.
const objectCount = ListPageSize + 7

func testList(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	if got := listKeys(t, s, ""); len(got) != 0 {
		t.Errorf("an empty prefix lists %v", got)
	}
	var writers errgroup.Group
	writers.SetLimit(8)
	for i := range objectCount {
		writers.Go(func() error { return s.PutBytes(t.Context(), fmt.Sprintf("many/%05d.json", i), true, []byte("{}")) })
	}
	must(t, writers.Wait())
	for _, key := range []string{"other.json", "manyfold.json"} {
		mustPut(t, s, key, []byte("{}"))
	}
	if got := listKeys(t, s, "many/"); len(got) != objectCount ||
		got[0] != "many/00000.json" || got[objectCount-1] != fmt.Sprintf("many/%05d.json", objectCount-1) {
		t.Errorf("%d objects, want %d", len(got), objectCount)
	}
	if got := listKeys(t, s, "many/0000"); len(got) != 10 {
		t.Errorf("part of a name: %v", got)
	}
	if got := listKeys(t, s, ""); len(got) != objectCount+2 {
		t.Errorf("%d objects in all, want %d", len(got), objectCount+2)
	}
	for _, key := range []string{"tree/a/1", "tree/a/deep/2", "tree/b/3", "tree/file"} {
		mustPut(t, s, key, []byte("{}"))
	}
	for prefix, want := range map[string][]string{"tree/": {"tree/a/", "tree/b/"}, "absent/": nil} {
		if got, err := s.ListDirectories(t.Context(), prefix); err != nil || !slices.Equal(got, want) {
			t.Errorf("%s has the directories %v: %v", prefix, got, err)
		}
	}
	seen := 0
	if err := s.List(t.Context(), "", func(Object) bool { seen++; return seen < 3 }); err != nil || seen != 3 {
		t.Errorf("a listing that was stopped saw %d: %v", seen, err)
	}
	if got := listKeys(t, fixture.openStore(t), ""); len(got) != 0 {
		t.Errorf("another prefix has %v", got)
	}
}

func testMissing(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	_, _, err := s.Get(t.Context(), "not/there")
	fixture.assertError(t, err, NotFound)
	_, err = readRange(t.Context(), s, "not/there", 0, 1)
	fixture.assertError(t, err, NotFound)
	_, err = s.GetBytes(t.Context(), "not/there", 10)
	fixture.assertError(t, err, NotFound)
	if err != nil && !strings.Contains(err.Error(), s.URL("not/there")) {
		t.Errorf("%v does not say %s", err, s.URL("not/there"))
	}
}

func testOverwrite(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	for _, size := range []int{10, 20 << 20} {
		key := fmt.Sprintf("object-%d", size)
		first, second := randomBytes(1, size), randomBytes(2, size)
		must(t, s.PutBytes(t.Context(), key, true, first))
		before, err := s.Stat(t.Context(), key)
		must(t, err)
		fixture.assertError(t, s.PutBytes(t.Context(), key, true, second), Exists)
		if !bytes.Equal(mustGet(t, s, key), first) {
			t.Errorf("size %d: a rejected write replaced the object", size)
		}
		mustPut(t, s, key, second)
		after, err := s.Stat(t.Context(), key)
		if err != nil || before.Tag == after.Tag {
			t.Errorf("size %d: another object has the same tag %s: %v", size, after.Tag, err)
		}
		if !bytes.Equal(mustGet(t, s, key), second) {
			t.Errorf("size %d: was not replaced", size)
		}
	}
}

// testConcurrent verifies that exactly one of several concurrent writers creates an object.
// testConcurrent needs more patience than the other tests have. SeaweedFS lets one writer of a key through at a time, with growing pauses,
// so the eighth gets no answer for 30 seconds and repeats its request. Like a Job, the test reads before it writes: a store that has
// never answered gets less time.
func testConcurrent(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t, func(o *Options) { o.Patience = time.Minute })
	must(t, s.Check(t.Context()))

	for round := range 5 {
		key := fmt.Sprintf("contested-%d", round)
		results := make([]error, 8)
		var wg sync.WaitGroup
		start := make(chan struct{})
		for i := range results {
			wg.Go(func() {
				<-start
				results[i] = s.PutBytes(t.Context(), key, true, randomBytes(int64(i), 100))
			})
		}
		close(start)
		wg.Wait()
		winner := -1
		for i, err := range results {
			switch {
			case err != nil:
				fixture.assertError(t, err, Exists)
			case winner >= 0:
				t.Errorf("round %d: %d and %d were both first", round, winner, i)
			default:
				winner = i
			}
		}
		if winner < 0 || !bytes.Equal(mustGet(t, s, key), randomBytes(int64(winner), 100)) {
			t.Errorf("round %d: the content is not that of the winner, %d", round, winner)
		}
	}
}

func testLarge(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	want := randomBytes(1, 5*partSize+12345)
	must(t, s.Put(t.Context(), "large", true, func(w io.Writer) error {
		for chunk := range slices.Chunk(want, 100_001) {
			if _, err := w.Write(chunk); err != nil {
				return err
			}
		}
		return nil
	}))
	if !bytes.Equal(mustGet(t, s, "large"), want) {
		t.Error("another object comes back")
	}
}

// interruptedSizes are the sizes at which an upload is interrupted: within the first part, and after several parts.
var interruptedSizes = []int{0, 1000, partSize - 1, 3*partSize + 5}

func testInterrupted(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	errSource := errors.New("the source is broken")
	for _, size := range interruptedSizes {
		key := fmt.Sprintf("interrupted-%d", size)
		err := s.Put(t.Context(), key, false, func(w io.Writer) error {
			_, err := w.Write(randomBytes(1, size))
			return errors.Join(err, errSource)
		})
		if !errors.Is(err, errSource) {
			t.Errorf("size %d: %v", size, err)
		}
		_, err = s.Stat(t.Context(), key)
		fixture.assertError(t, err, NotFound)
	}
	if got := listKeys(t, s, ""); len(got) != 0 {
		t.Errorf("interrupted uploads are listed: %v", got)
	}
	// An interrupted write leaves an existing object unchanged.
	mustPut(t, s, "kept", []byte("old"))
	if err := s.Put(t.Context(), "kept", false, func(w io.Writer) error {
		_, err := w.Write([]byte("new"))
		return errors.Join(err, errSource)
	}); !errors.Is(err, errSource) {
		t.Error(err)
	}
	if got := mustGet(t, s, "kept"); string(got) != "old" {
		t.Errorf("%q", got)
	}
}

func testCancelled(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	for _, size := range interruptedSizes {
		ctx, cancel := context.WithCancel(t.Context())
		key := fmt.Sprintf("cancelled-%d", size)
		err := s.Put(ctx, key, false, func(w io.Writer) error {
			_, err := w.Write(randomBytes(1, size))
			cancel()
			return errors.Join(err, ctx.Err())
		})
		if !errors.Is(err, context.Canceled) {
			t.Errorf("size %d: %v", size, err)
		}
		_, err = s.Stat(t.Context(), key)
		fixture.assertError(t, err, NotFound)
	}
	if _, err := s.AbortUploads(t.Context(), "", time.Now().Add(time.Hour)); err != nil {
		t.Error(err)
	}
	if n, err := s.AbortUploads(t.Context(), "", time.Now().Add(time.Hour)); err != nil || n != 0 {
		t.Errorf("swept twice: %d, %v", n, err)
	}
}

func testNames(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	for _, key := range []string{"", "/a", "a/", "../a", "a/../../b", "a//b", "."} {
		fixture.assertError(t, s.PutBytes(t.Context(), key, false, []byte("x")), BadLocation)
	}
	for _, key := range []string{"snapshot 2026.db", "été.db", "a+b&c=d.db", "100%.db", "q?.db"} {
		mustPut(t, s, key, []byte(key))
		if got := mustGet(t, s, key); string(got) != key {
			t.Errorf("%s: %q", key, got)
		}
		if got := listKeys(t, s, key); !slices.Contains(got, key) {
			t.Errorf("%s is listed as %v", key, got)
		}
	}
}

// flakyBackend fails each download after failAfterBytes.
type flakyBackend struct {
	backend
	failAfterBytes int64
}

func (b flakyBackend) open(ctx context.Context, key string, offset int64) (io.ReadCloser, Object, error) {
	r, o, err := b.backend.open(ctx, key, offset)
	if err != nil {
		return nil, o, err
	}
	return struct {
		io.Reader
		io.Closer
	}{io.MultiReader(io.LimitReader(r, b.failAfterBytes), iotest.ErrReader(io.ErrUnexpectedEOF)), r}, o, nil
}

func testResumed(t *testing.T, fixture storeFixture) {
	s := fixture.openStore(t)
	want := randomBytes(1, 300_000)
	mustPut(t, s, "object", want)
	s.backend = flakyBackend{s.backend, 40_000}
	if got := mustGet(t, s, "object"); !bytes.Equal(got, want) {
		t.Error("another object comes back over several connections")
	}
	s.backend = flakyBackend{s.backend, 0}
	r, _, err := s.Get(t.Context(), "object")
	must(t, err)
	defer func() { _ = r.Close() }()
	_, err = io.ReadAll(r)
	fixture.assertError(t, err, Interrupted)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
