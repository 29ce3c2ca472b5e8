package member

import (
	"context"
	"fmt"
	"math/rand"
	"slices"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/tier"
)

// TestHashKV verifies that the chunked hash equals etcd's hash after random writes, deletions and compactions.
func TestHashKV(t *testing.T) {
	tier.Declare(t, 34*tier.Seconds)
	t.Parallel()
	p := newSingleMember(t)
	client, s := p.etcd(), p.member.View().Server
	seed := time.Now().UnixNano()
	t.Log("seed", seed)
	random := rand.New(rand.NewSource(seed))
	compacted, last := int64(-1), int64(1)
	for round := range 60 {
		for range random.Intn(20) {
			key := fmt.Sprint("key-", random.Intn(12))
			switch random.Intn(5) {
			case 4: // a read makes etcd cache its read buffer, which then becomes stale
				_, err := client.Get(t.Context(), "", clientv3.WithPrefix())
				must(t, err)
			case 0:
				r, err := client.Delete(t.Context(), key)
				must(t, err)
				last = r.Header.Revision
			case 1:
				r, err := client.Txn(t.Context()).Then(clientv3.OpPut(key, "x"), clientv3.OpDelete("key-x"), clientv3.OpPut("other-"+key, "y")).Commit()
				must(t, err)
				last = r.Header.Revision
			default:
				last = putKey(t, client, key, fmt.Sprint(random.Int()))
			}
		}
		if round%10 == 9 { // delete all keys
			r, err := client.Delete(t.Context(), "", clientv3.WithPrefix())
			must(t, err)
			last = r.Header.Revision
		}
		if random.Intn(4) == 0 && last > max(compacted, 1) {
			compacted = max(compacted, 1) + 1 + random.Int63n(last-max(compacted, 1))
			_, err := client.Compact(t.Context(), compacted, clientv3.WithCompactPhysical())
			must(t, err)
		}
		revision := max(compacted, 1) + random.Int63n(last-max(compacted, 1)+1)
		kv := s.Server.KV()
		got, err := s.Scanner.HashKV(t.Context(), revision)
		must(t, err)
		want, _, err := kv.HashStorage().HashByRev(revision)
		must(t, err)
		if want.Revision == revision && want.CompactRevision == kv.FirstRev() && got.Hash != want.Hash {
			t.Fatalf("round %d: at revision %d, compacted at %d, ours is %d and etcd's %d", round, revision, compacted, got.Hash, want.Hash)
		}
	}
}

// TestHashKVWithoutKeys verifies that a history that ends with the deletion of the last key can be hashed.
func TestHashKVWithoutKeys(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	client := p.etcd()
	putKey(t, client, "k", "v")
	last, err := client.Delete(t.Context(), "k")
	must(t, err)
	_, err = client.Compact(t.Context(), last.Header.Revision, clientv3.WithCompactPhysical())
	must(t, err)
	_, err = p.member.View().Server.Scanner.HashKV(t.Context(), last.Header.Revision)
	must(t, err)
}

// TestHashKVIsAnswered verifies that etcd clients get the chunked hash, and that the report lists only the hashes that
// the operator requested.
func TestHashKVIsAnswered(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	revision := putKey(t, p.etcd(), "k", "v")
	response, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, 0)
	must(t, err)
	want := memberapi.KeysHash{Revision: revision, CompactRevision: response.CompactRevision, Hash: response.Hash, Round: 1}
	if response.Header.Revision != want.Revision || response.Header.MemberId != uint64(p.member.View().Server.ID()) {
		t.Errorf("the answer's header is %v", response.Header)
	}
	if _, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, want.Revision+5); err == nil {
		t.Error("there is a hash of the future")
	}

	before := p.report().Etcd
	if len(before.Hashes) > 0 || before.Comparing.Round != 0 {
		t.Errorf("it reports %+v before the operator has asked", before)
	}
	request := memberapi.CompareRequest{ClusterID: before.ClusterID, MemberID: before.MemberID, Revision: want.Revision, Round: 1}
	for range 2 { // a repeated request hashes only once
		_, err := p.control().Compare(t.Context(), request)
		must(t, err)
		waitFor(t, "the report to have the hash", func() bool {
			now := p.report().Etcd
			return !now.Comparing.Running && len(now.Hashes) == 1 && now.Hashes[0] == want
		})
	}
	request.MemberID++
	if _, err := p.control().Compare(t.Context(), request); err == nil {
		t.Error("it answers for another member")
	}
}

// TestHashesOutliveARestart verifies that a member still reports its hashes after a restart. They are the only
// evidence that its keys matched those of its peers before a disk corruption.
func TestHashesOutliveARestart(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	waitForHashes := func(hashes int) *memberapi.Etcd {
		waitFor(t, fmt.Sprint(hashes, " hashes"), func() bool { now := p.report().Etcd; return !now.Comparing.Running && len(now.Hashes) == hashes })
		return p.report().Etcd
	}
	compact := func() {
		revision := putKey(t, p.etcd(), "k", "v")
		_, err := p.etcd().Compact(t.Context(), revision, clientv3.WithCompactPhysical())
		must(t, err)
	}
	compact()
	before := waitForHashes(1)
	_, err := p.control().Compare(t.Context(),
		memberapi.CompareRequest{ClusterID: before.ClusterID, MemberID: before.MemberID, Revision: before.Revision, Round: 7})
	must(t, err)
	before = waitForHashes(2)
	for range 2 {
		p.restart()
		if now := p.report().Etcd; !slices.Equal(now.Hashes, before.Hashes) || now.Comparing.Round != 7 {
			t.Fatalf("after a restart it reports %+v and %+v, before %+v", now.Hashes, now.Comparing, before.Hashes)
		}
	}
	compact()
	if now := waitForHashes(3).Hashes; now[0] != before.Hashes[0] || now[1].Revision <= now[0].Revision || now[2] != before.Hashes[1] {
		t.Errorf("with the next compaction it reports %+v, before %+v", now, before.Hashes)
	}
}

// TestHashKVEnds verifies that a stopping etcd neither waits for a running hash nor crashes.
func TestHashKVEnds(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	putKeysParallel(t, p, 2000, 16<<10)
	s, done := p.member.View().Server, make(chan struct{})
	go func() {
		for {
			if _, err := s.Scanner.HashKV(context.Background(), s.Server.KV().Rev()-int64(rand.Intn(100))); err != nil {
				close(done)
				return
			}
		}
	}()
	time.Sleep(50 * time.Millisecond) // let the hashing start; the exact moment does not matter
	must(t, p.stop())
	select {
	case <-done:
	case <-time.After(10 * time.Second):
		t.Error("it still reads from a database that is closed")
	}
}
