package job

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/iotest"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// fakeCluster is a Source with configurable responses.
type fakeCluster struct {
	mu       sync.Mutex
	list     etcdclient.MemberList
	listErr  error
	statuses []etcdclient.MemberStatus
	content  []byte
	// hashes overrides the default hash, by endpoint. A zero hash makes the request fail.
	hashes map[string]etcdclient.HashKV
	// failingSnapshots is the number of upcoming snapshots that fail halfway.
	failingSnapshots int
	// hangs makes each snapshot block after half of its data.
	hangs bool
	// snapshotEndpoints records the endpoint of each Snapshot call.
	snapshotEndpoints []string
	// activity, if set, returns the counters of the first member.
	activity func() etcdclient.Activity
}

func newSnapshot(seed int64, size int) []byte {
	database := make([]byte, size)
	random := rand.New(rand.NewSource(seed))
	for i := 0; i < size; i += 512 {
		_, _ = random.Read(database[i : i+256])
	}
	copy(database[16:], "\xed\xda\x0c\xed") // the magic number of bbolt
	sum := sha256.Sum256(database)
	return append(database, sum[:]...)
}

// newThreeMemberCluster returns a cluster in which demo-3 is the leader and demo-1 lags further behind than demo-2.
func newThreeMemberCluster() *fakeCluster {
	c := &fakeCluster{content: newSnapshot(1, 512*400), list: etcdclient.MemberList{ClusterID: 0xc1}}
	for id := etcd.MemberID(1); id <= 3; id++ {
		c.list.Members = append(c.list.Members, etcd.Member{ID: id, Name: etcd.MemberName(fmt.Sprintf("demo-%d", id)), ClientURLs: []string{"x"}})
		c.statuses = append(c.statuses, etcdclient.MemberStatus{
			Endpoint: fmt.Sprintf("http://demo-%d:2379", id), ClusterID: 0xc1, ID: id, Version: "3.7.3", Revision: 90 + int64(id),
			Index: 10_000, Applied: 10_000 - 3 + uint64(id), Term: 4, Leader: 3,
		})
	}
	return c
}

func (c *fakeCluster) Members(context.Context) (etcdclient.MemberList, error) {
	return c.list, c.listErr
}

func (c *fakeCluster) Statuses(context.Context) ([]etcdclient.MemberStatus, error) {
	if len(c.statuses) == 0 {
		return nil, errors.New("nobody answers")
	}
	return c.statuses, nil
}

func (c *fakeCluster) HashKV(_ context.Context, endpoint string, revision int64) (etcdclient.HashKV, error) {
	if hash, overridden := c.hashes[endpoint]; overridden && hash.Hash == 0 {
		return hash, errors.New("it does not answer")
	} else if overridden {
		return hash, nil
	}
	return etcdclient.HashKV{Revision: revision, CompactRevision: 3, Hash: 77}, nil
}

func (c *fakeCluster) Snapshot(ctx context.Context, endpoint string) (etcdclient.Snapshot, error) {
	return etcdclient.Snapshot{ReadCloser: io.NopCloser(c.openContent(ctx, endpoint))}, nil
}

func (c *fakeCluster) Activities(context.Context) map[string]etcdclient.Activity {
	if c.activity == nil {
		return nil
	}
	return map[string]etcdclient.Activity{c.statuses[0].Endpoint: c.activity()}
}

func (c *fakeCluster) openContent(ctx context.Context, endpoint string) io.Reader {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.snapshotEndpoints = append(c.snapshotEndpoints, endpoint)
	half := bytes.NewReader(c.content[:len(c.content)/2])
	switch {
	case c.hangs:
		return io.MultiReader(half, blockingReader{ctx})
	case c.failingSnapshots > 0:
		c.failingSnapshots--
		return io.MultiReader(half, iotest.ErrReader(errors.New("transport is closing")))
	}
	return bytes.NewReader(c.content)
}

// blockingReader blocks until its context is done.
type blockingReader struct{ ctx context.Context }

func (r blockingReader) Read([]byte) (int, error) {
	<-r.ctx.Done()
	return 0, context.Cause(r.ctx)
}

// faultyStore wraps a Store to inject corruption and errors.
type faultyStore struct {
	Store
	// corrupt, if set, modifies the bytes that Get returns.
	corrupt func(key string, b []byte) []byte
	// beforeWrite, if set, is called before each put or delete. An error fails that call.
	beforeWrite func(call, key string) error
}

func (s *faultyStore) Get(ctx context.Context, key string) (io.ReadCloser, store.Object, error) {
	r, o, err := s.Store.Get(ctx, key)
	if err != nil || s.corrupt == nil {
		return r, o, err
	}
	defer func() { _ = r.Close() }()
	b, err := io.ReadAll(r)
	if err != nil {
		return nil, o, err
	}
	b = s.corrupt(key, b)
	o.Size = int64(len(b))
	return io.NopCloser(bytes.NewReader(b)), o, nil
}

func (s *faultyStore) interceptWrite(call, key string, write func() error) error {
	if s.beforeWrite != nil {
		if err := s.beforeWrite(call, key); err != nil {
			return err
		}
	}
	return write()
}

func (s *faultyStore) Put(ctx context.Context, key string, ifAbsent bool, write func(io.Writer) error) error {
	return s.interceptWrite("put", key, func() error { return s.Store.Put(ctx, key, ifAbsent, write) })
}

func (s *faultyStore) PutBytes(ctx context.Context, key string, ifAbsent bool, text []byte) error {
	return s.interceptWrite("put", key, func() error { return s.Store.PutBytes(ctx, key, ifAbsent, text) })
}

func (s *faultyStore) Delete(ctx context.Context, key string) error {
	return s.interceptWrite("delete", key, func() error { return s.Store.Delete(ctx, key) })
}

func newStore(t *testing.T) *store.Store {
	t.Helper()
	s, err := store.Open(t.Context(), store.Options{URL: "file://" + t.TempDir()})
	must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func newSaveOptions(name backupformat.Name) SaveOptions {
	return SaveOptions{
		Name: name, Cluster: backupformat.Cluster{Namespace: "prod", Name: "demo", UID: "u1"}, Stream: stream.Options{Compression: backupformat.CompressionZstd},
		Backoff: time.Millisecond, ToolVersion: "v9",
	}
}

func mustSave(t *testing.T, source Source, st Store, o SaveOptions) SaveResult {
	t.Helper()
	saved, err := Save(t.Context(), source, st, o)
	must(t, err)
	return saved
}

func newAgeKeyPair(t *testing.T) (stream.Recipients, stream.Identities) {
	t.Helper()
	identity, err := age.GenerateX25519Identity()
	must(t, err)
	recipients, err := stream.ParseRecipients([]byte(identity.Recipient().String()))
	must(t, err)
	ids, err := stream.ParseIdentities([]byte(identity.String()))
	must(t, err)
	return recipients, ids
}

func listObjectSizes(t *testing.T, st Store) map[string]int64 {
	t.Helper()
	sizes := map[string]int64{}
	must(t, st.List(t.Context(), "", func(o store.Object) bool { sizes[o.Key] = o.Size; return true }))
	return sizes
}

// testSelection is a selection, and the settings of the Reader that reads it.
type testSelection struct {
	backupformat.Selection
	Trust
	ScratchDir string
}

func byName(name backupformat.Name) testSelection {
	return testSelection{Selection: backupformat.Selection{Name: name}}
}
func byFile(key string) testSelection {
	return testSelection{Selection: backupformat.Selection{File: key}}
}

func (s testSelection) withSHA256(sum string) testSelection { s.SHA256 = sum; return s }
func (s testSelection) withTrust(trust Trust) testSelection { s.Trust = trust; return s }

func (s testSelection) reader(st Store, ids stream.Identities) Reader {
	return Reader{Store: st, Trust: s.Trust, Identities: ids, ScratchDir: s.ScratchDir}
}

func fetchToTempFile(t *testing.T, st Store, s testSelection, ids stream.Identities) (FetchResult, string, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	src, fetched, err := s.reader(st, ids).Open(t.Context(), s.Selection)
	if err != nil {
		return fetched, path, err
	}
	defer src.Close()
	return fetched, path, writeFileAtomic(path, src)
}

// runCheck runs the check of a schedule.
func runCheck(t *testing.T, st Store, request backupformat.Request) (result backupformat.Result) {
	t.Helper()
	var err error
	result.Check, result.Warning, err = Reader{Store: st}.Check(t.Context(), request, nil)
	must(t, err)
	return result
}

func assertFileContent(t *testing.T, path string, want []byte) {
	t.Helper()
	if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s has another snapshot: %v", path, err)
	}
}

func assertReason(t *testing.T, err error, want backupformat.Reason) {
	t.Helper()
	if err == nil || ReasonOf(err) != want {
		t.Errorf("error %v with reason %s, want %s", err, ReasonOf(err), want)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
