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

// TestReaderOfARealCluster verifies the reads that a backup needs: the member list, the statuses, the key hash at a
// revision, and a snapshot that ends with its SHA-256. An unreachable member is omitted. Without quorum, only the
// member list fails.
func TestReaderOfARealCluster(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	running, neverStarted := realetcd.New(t, "one"), realetcd.New(t, "two")
	running.Start(t, dir, "new", "one="+running.PeerURL)
	client := newRawClient(t, running)
	var revision int64
	for n := range 20 {
		put, err := client.Put(t.Context(), fmt.Sprint("key ", n), "value")
		must(t, err)
		revision = put.Header.Revision
	}
	reader, err := NewReader(Target{Endpoints: []string{running.ClientURL, neverStarted.ClientURL}})
	must(t, err)
	defer func() { _ = reader.Close() }()

	list, err := reader.Members(t.Context())
	if err != nil || len(list.Members) != 1 || list.Members[0].Name != "one" {
		t.Fatalf("the members are %+v: %v", list, err)
	}
	statuses, err := reader.Statuses(t.Context())
	if err != nil || len(statuses) != 1 {
		t.Fatalf("with one of two members running: %+v, %v", statuses, err)
	}
	if s := statuses[0]; s.Endpoint != running.ClientURL || s.ID != list.Members[0].ID || s.ClusterID != list.ClusterID ||
		s.Revision != revision || s.Leader != s.ID || s.IsLearner || s.Version == "" {
		t.Errorf("the status is %+v, at revision %d", s, revision)
	}
	hash, err := reader.HashKV(t.Context(), running.ClientURL, revision-5)
	secondHash, secondErr := reader.HashKV(t.Context(), running.ClientURL, revision-5)
	if err != nil || secondErr != nil || hash.Revision != revision-5 || hash != secondHash {
		t.Errorf("the hash is %+v, and again %+v: %v, %v", hash, secondHash, err, secondErr)
	}
	if laterHash, err := reader.HashKV(t.Context(), running.ClientURL, revision); err != nil || laterHash.Hash == hash.Hash {
		t.Errorf("five writes later the hash is the same: %+v, %v", laterHash, err)
	}
	checkSnapshotChecksum(t, reader, running.ClientURL)
	if got := reader.Activities(t.Context()); len(got) != 1 || got[running.ClientURL] != (Activity{Index: statuses[0].Index}) {
		t.Errorf("the activities are %+v, at index %d", got, statuses[0].Index)
	}

	// Adding a voter that never starts makes the cluster lose quorum.
	if _, err := client.MemberAdd(t.Context(), []string{neverStarted.PeerURL}); err != nil {
		t.Fatal(err)
	}
	if _, err := reader.Members(t.Context()); err == nil {
		t.Error("Members succeeded without quorum")
	}
	if _, err := reader.Statuses(t.Context()); err != nil {
		t.Errorf("Statuses failed without quorum: %v", err)
	}
	if hashWithoutQuorum, err := reader.HashKV(t.Context(), running.ClientURL, revision-5); err != nil || hashWithoutQuorum.Hash != hash.Hash {
		t.Errorf("its hash is %+v, and was %+v: %v", hashWithoutQuorum, hash, err)
	}
	checkSnapshotChecksum(t, reader, running.ClientURL)
}

// checkSnapshotChecksum reads a snapshot and checks that it ends with the SHA-256 of the preceding bytes.
func checkSnapshotChecksum(t *testing.T, reader *Reader, endpoint string) {
	t.Helper()
	stream, err := reader.Snapshot(t.Context(), endpoint)
	must(t, err)
	defer func() { _ = stream.Close() }()
	content, err := io.ReadAll(stream)
	if err != nil || stream.LacksSHA256 || int64(len(content)) != stream.DatabaseBytes+sha256.Size {
		t.Fatalf("%d bytes: %v", len(content), err)
	}
	database, trailer := content[:len(content)-sha256.Size], content[len(content)-sha256.Size:]
	if sum := sha256.Sum256(database); !bytes.Equal(sum[:], trailer) {
		t.Errorf("%d bytes, and they do not end with their SHA-256", len(content))
	}
}

// TestHashKVsOfARealCluster verifies that HashKVs returns each member's hash, and that its errors distinguish a future
// revision, a compacted revision and an unreachable member.
func TestHashKVsOfARealCluster(t *testing.T) {
	t.Parallel()
	m, c := startSingleMember(t)
	revision := writeRevisions(t, m)
	must(t, c.Compact(t.Context(), revision-5))
	hashes, err := c.HashKVs(t.Context(), revision-1)
	if h := hashes[m.ClientURL]; err != nil || len(hashes) != 1 || h.Revision != revision-1 || h.CompactRevision != revision-5 || h.Hash == 0 {
		t.Errorf("the hashes are %+v: %v", hashes, err)
	}
	if laterHashes, err := c.HashKVs(t.Context(), revision); err != nil || laterHashes[m.ClientURL].Hash == hashes[m.ClientURL].Hash {
		t.Errorf("a write later they are %+v: %v", laterHashes, err)
	}
	if _, err := c.HashKVs(t.Context(), revision+1); !errors.Is(err, ErrFutureRevision) {
		t.Errorf("future revision: %v", err)
	}
	if _, err := c.HashKVs(t.Context(), revision-6); !errors.Is(err, ErrCompacted) {
		t.Errorf("compacted revision: %v", err)
	}
	unreachableClient := connect(t, realetcd.New(t, "two").ClientURL)
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if _, err := unreachableClient.HashKVs(ctx, revision); err == nil || errors.Is(err, ErrFutureRevision) || errors.Is(err, ErrCompacted) {
		t.Errorf("unreachable member: %v", err)
	}
}
