package etcdclient

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"github.com/quorate/quorate/test/realetcd"
)

// What a backup reads of a real cluster: who is there and how far, the hash of the
// keys at a revision, and a snapshot that ends with its own SHA-256. A member that is
// gone is left out, and without a quorum the list fails while the rest still answers.
func TestReaderOfARealCluster(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	one, two := realetcd.New(t, "one"), realetcd.New(t, "two")
	one.Start(t, dir, "new", "one="+one.Peer)
	client := application(t, one)
	var revision int64
	for n := range 20 {
		put, err := client.Put(t.Context(), fmt.Sprint("key ", n), "value")
		must(t, err)
		revision = put.Header.Revision
	}
	reader, err := NewReader(Target{Endpoints: []string{one.Client, two.Client}})
	must(t, err)
	defer func() { _ = reader.Close() }()

	list, err := reader.Members(t.Context())
	if err != nil || len(list.Members) != 1 || list.Members[0].Name != "one" {
		t.Fatalf("the members are %+v: %v", list, err)
	}
	statuses, err := reader.Statuses(t.Context())
	if err != nil || len(statuses) != 1 {
		t.Fatalf("with one of two there: %+v, %v", statuses, err)
	}
	if s := statuses[0]; s.Endpoint != one.Client || s.ID != list.Members[0].ID || s.ClusterID != list.ClusterID || s.Revision != revision || s.Leader != s.ID || s.IsLearner || s.Version == "" {
		t.Errorf("the status is %+v, at revision %d", s, revision)
	}
	hash, err := reader.HashKV(t.Context(), one.Client, revision-5)
	again, errAgain := reader.HashKV(t.Context(), one.Client, revision-5)
	if err != nil || errAgain != nil || hash.Revision != revision-5 || hash != again {
		t.Errorf("the hash is %+v, and again %+v: %v, %v", hash, again, err, errAgain)
	}
	if other, err := reader.HashKV(t.Context(), one.Client, revision); err != nil || other.Hash == hash.Hash {
		t.Errorf("five writes later the hash is the same: %+v, %v", other, err)
	}
	trailed(t, reader, one.Client)

	// The second voter is listed and never comes: there is no quorum any more.
	if _, err := client.MemberAdd(t.Context(), []string{two.Peer}); err != nil {
		t.Fatal(err)
	}
	if _, err := reader.Members(t.Context()); err == nil {
		t.Error("without a quorum somebody tells who the members are")
	}
	if _, err := reader.Statuses(t.Context()); err != nil {
		t.Errorf("a member that serves nobody tells nothing: %v", err)
	}
	if survivor, err := reader.HashKV(t.Context(), one.Client, revision-5); err != nil || survivor.Hash != hash.Hash {
		t.Errorf("its hash is %+v, and was %+v: %v", survivor, hash, err)
	}
	trailed(t, reader, one.Client)
}

// trailed reads a snapshot, which must end with the SHA-256 of what came before.
func trailed(t *testing.T, reader *Reader, endpoint string) {
	t.Helper()
	stream, err := reader.Snapshot(t.Context(), endpoint)
	must(t, err)
	defer func() { _ = stream.Close() }()
	content, err := io.ReadAll(stream)
	if err != nil || len(content) < 1024 {
		t.Fatalf("%d bytes: %v", len(content), err)
	}
	database, trailer := content[:len(content)-sha256.Size], content[len(content)-sha256.Size:]
	if sum := sha256.Sum256(database); !bytes.Equal(sum[:], trailer) {
		t.Errorf("%d bytes, and they do not end with their SHA-256", len(content))
	}
}

// Every member is asked for its hash. What lies ahead of one, or before its history, is
// told apart from a member that does not answer.
func TestHashKVsOfARealCluster(t *testing.T) {
	t.Parallel()
	m, c := alone(t)
	revision := overwrite(t, m)
	must(t, c.Compact(t.Context(), revision-5))
	hashes, err := c.HashKVs(t.Context(), revision-1)
	if h := hashes[m.Client]; err != nil || len(hashes) != 1 || h.Revision != revision-1 || h.CompactRevision != revision-5 || h.Hash == 0 {
		t.Errorf("the hashes are %+v: %v", hashes, err)
	}
	if later, err := c.HashKVs(t.Context(), revision); err != nil || later[m.Client].Hash == hashes[m.Client].Hash {
		t.Errorf("a write later they are %+v: %v", later, err)
	}
	if _, err := c.HashKVs(t.Context(), revision+1); !errors.Is(err, ErrAhead) {
		t.Errorf("of the future: %v", err)
	}
	if _, err := c.HashKVs(t.Context(), revision-6); !errors.Is(err, ErrCompacted) {
		t.Errorf("of what is compacted: %v", err)
	}
	gone := connect(t, realetcd.New(t, "two").Client)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if _, err := gone.HashKVs(ctx, revision); err == nil || errors.Is(err, ErrAhead) || errors.Is(err, ErrCompacted) {
		t.Errorf("of a member that is not there: %v", err)
	}
}
