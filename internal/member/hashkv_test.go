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
)

// TestHashKV: the hash that is read in pieces is etcd's own, whatever was written,
// deleted and compacted.
func TestHashKV(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	client, s := p.etcd(), p.member.View().Server
	seed := time.Now().UnixNano()
	t.Log("seed", seed)
	random := rand.New(rand.NewSource(seed))
	compacted, last := int64(-1), int64(1)
	for round := range 60 {
		for range random.Intn(20) {
			key := fmt.Sprint("key-", random.Intn(12))
			switch random.Intn(5) {
			case 4: // etcd keeps what it has read from, and it grows old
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
		if round%10 == 9 { // nothing is left
			r, err := client.Delete(t.Context(), "", clientv3.WithPrefix())
			must(t, err)
			last = r.Header.Revision
		}
		if random.Intn(4) == 0 && last > max(compacted, 1) {
			compacted = max(compacted, 1) + 1 + random.Int63n(last-max(compacted, 1))
			_, err := client.Compact(t.Context(), compacted, clientv3.WithCompactPhysical())
			must(t, err)
		}
		at := max(compacted, 1) + random.Int63n(last-max(compacted, 1)+1)
		kv := s.Server.KV()
		ours, err := s.HashKV(t.Context(), at)
		must(t, err)
		theirs, _, err := kv.HashStorage().HashByRev(at)
		must(t, err)
		if theirs.Revision == at && theirs.CompactRevision == kv.FirstRev() && ours.Hash != theirs.Hash {
			t.Fatalf("round %d: at revision %d, compacted at %d, ours is %d and etcd's %d", round, at, compacted, ours.Hash, theirs.Hash)
		}
	}
}

// TestHashKVOfNothing: a history that ends with the deletion of the last key has a hash too.
func TestHashKVOfNothing(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	client := p.etcd()
	putKey(t, client, "k", "v")
	last, err := client.Delete(t.Context(), "k")
	must(t, err)
	_, err = client.Compact(t.Context(), last.Header.Revision, clientv3.WithCompactPhysical())
	must(t, err)
	_, err = p.member.View().Server.HashKV(t.Context(), last.Header.Revision)
	must(t, err)
}

// TestHashKVIsAnswered: whoever asks etcd gets the hash that was read in pieces, read
// anew each time; and the member reports those that the operator has asked for.
func TestHashKVIsAnswered(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	revision := putKey(t, p.etcd(), "k", "v")
	answer, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, 0)
	must(t, err)
	want := memberapi.KeysHash{Revision: revision, CompactRevision: answer.CompactRevision, Hash: answer.Hash, Round: 1}
	if answer.Header.Revision != want.Revision || answer.Header.MemberId != uint64(p.member.View().Server.ID()) {
		t.Errorf("the answer's header is %v", answer.Header)
	}
	if _, err := p.etcd().HashKV(t.Context(), p.config.ClientURL, want.Revision+5); err == nil {
		t.Error("there is a hash of the future")
	}

	before := p.report().Etcd
	if len(before.Hashes) > 0 || before.Comparing.Round != 0 {
		t.Errorf("it reports %+v before the operator has asked", before)
	}
	ask := memberapi.CompareRequest{ClusterID: before.ClusterID, MemberID: before.MemberID, Revision: want.Revision, Round: 1}
	for range 2 { // asked twice it is done once
		_, err := p.control().Compare(t.Context(), ask)
		must(t, err)
		waitFor(t, "the report to have the hash", func() bool {
			now := p.report().Etcd
			return !now.Comparing.Runs && len(now.Hashes) == 1 && now.Hashes[0] == want
		})
	}
	ask.MemberID++
	if _, err := p.control().Compare(t.Context(), ask); err == nil {
		t.Error("it answers for another member")
	}
}

// TestHashesOutliveARestart: a member that starts again still tells what it has hashed before. Only so is it known that its
// keys were the same as those of the others before a byte has changed on its disk.
func TestHashesOutliveARestart(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	told := func(hashes int) *memberapi.Etcd {
		waitFor(t, fmt.Sprint(hashes, " hashes"), func() bool { now := p.report().Etcd; return !now.Comparing.Runs && len(now.Hashes) == hashes })
		return p.report().Etcd
	}
	compact := func() {
		revision := putKey(t, p.etcd(), "k", "v")
		_, err := p.etcd().Compact(t.Context(), revision, clientv3.WithCompactPhysical())
		must(t, err)
	}
	compact()
	before := told(1)
	_, err := p.control().Compare(t.Context(), memberapi.CompareRequest{ClusterID: before.ClusterID, MemberID: before.MemberID, Revision: before.Revision, Round: 7})
	must(t, err)
	before = told(2)
	for range 2 {
		p.restart()
		if now := p.report().Etcd; !slices.Equal(now.Hashes, before.Hashes) || now.Comparing.Round != 7 {
			t.Fatalf("after a restart it tells %+v and %+v, before %+v", now.Hashes, now.Comparing, before.Hashes)
		}
	}
	compact()
	if now := told(3).Hashes; now[0] != before.Hashes[0] || now[1].Revision <= now[0].Revision || now[2] != before.Hashes[1] {
		t.Errorf("with the next compaction it tells %+v, before %+v", now, before.Hashes)
	}
}

// TestHashKVEnds: etcd that is told to end does not wait for a hash, nor crash.
func TestHashKVEnds(t *testing.T) {
	t.Parallel()
	p := formedOne(t, plain)
	fillFast(t, p, 2000, 16<<10)
	s, done := p.member.View().Server, make(chan struct{})
	go func() {
		for {
			if _, err := s.HashKV(context.Background(), s.Server.KV().Rev()-int64(rand.Intn(100))); err != nil {
				close(done)
				return
			}
		}
	}()
	time.Sleep(50 * time.Millisecond) // it has begun; any moment is a good one
	must(t, p.stop())
	select {
	case <-done:
	case <-time.After(10 * time.Second):
		t.Error("it still reads from a database that is closed")
	}
}
