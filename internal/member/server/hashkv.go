package server

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// etcd computes its hash over all keys, HashKV, under a lock for which every write
// on that member waits. Here the same hash is read in small pieces, and etcd's answer
// is given with it: whoever asks disturbs nobody. It is read anew each time, as a byte
// on a disk can change while nothing is written.

// hashing guards the database: etcd must not take it away while a piece is read.
type hashing struct {
	one    sync.Mutex
	open   sync.RWMutex
	closed bool
	atOnce int   // how many keys are remembered at once; 0: maxKeys
	coldAt int64 // at so many diskWaits the file is preloaded; 0: it was
}

func (h *hashing) close() {
	h.open.Lock()
	defer h.open.Unlock()
	h.closed = true
}

var (
	errClosing = errors.New("the database is being closed")
	errMoving  = errors.New("the history is being compacted")
)

// answerHash gives our own hash in place of etcd's.
func (s *Server) answerHash(ctx context.Context, request *etcdserverpb.HashKVRequest, etcd grpc.UnaryHandler) (any, error) {
	if !s.mayHash(ctx) {
		return etcd(ctx, request)
	}
	revision := request.Revision
	if revision == 0 {
		revision = s.Server.KV().Rev()
	}
	h, err := s.HashKV(ctx, revision)
	switch {
	case ctx.Err() != nil:
		return nil, status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, errClosing):
		return nil, errStopping
	case err != nil:
		return etcd(ctx, request) // it says what is wrong, or computes it
	}
	return s.hashAnswer(h), nil
}

func (s *Server) hashAnswer(h memberapi.KeysHash) *etcdserverpb.HashKVResponse {
	answer := &etcdserverpb.HashKVResponse{
		Header: &etcdserverpb.ResponseHeader{ClusterId: uint64(s.Server.Cluster().ID()), MemberId: uint64(s.ID()), Revision: s.Server.KV().Rev(), RaftTerm: s.Server.Term()},
		Hash:   h.Hash, CompactRevision: h.CompactRevision,
	}
	etcdline.SetHashRevision(answer, h.Revision)
	return answer
}

// mayHash reports whether etcd would answer whoever asks.
func (s *Server) mayHash(ctx context.Context) bool {
	who, err := s.Server.AuthInfoFromCtx(ctx)
	return err == nil && s.Server.AuthStore().IsAdminPermitted(who) == nil
}

// HashKV is the hash of all keys up to a revision.
func (s *Server) HashKV(ctx context.Context, revision int64) (memberapi.KeysHash, error) {
	s.hashing.one.Lock()
	defer s.hashing.one.Unlock()
	s.hashing.coldAt = diskWaits() + coldPages
	kv := s.Server.KV()
	for range 5 {
		compacted := kv.FirstRev()
		if revision < compacted || revision > kv.Rev() {
			return memberapi.KeysHash{}, fmt.Errorf("there is no revision %d: the history is from %d to %d", revision, compacted, kv.Rev())
		}
		sum, err := s.hashAt(ctx, revision, compacted)
		if err == nil && kv.FirstRev() != compacted {
			err = errMoving
		}
		if err == nil {
			return memberapi.KeysHash{Revision: revision, CompactRevision: compacted, Hash: sum}, nil
		}
		if !errors.Is(err, errMoving) {
			return memberapi.KeysHash{}, err
		}
		if err := pause(ctx, time.Second); err != nil {
			return memberapi.KeysHash{}, err
		}
	}
	return memberapi.KeysHash{}, errMoving
}

// hashAt is etcd's own hash: over all records but those that a compaction at the
// revision would drop, as far as the last one has come.
func (s *Server) hashAt(ctx context.Context, revision, compacted int64) (uint32, error) {
	if compacted > 0 && !s.hasCompacted(compacted) {
		return 0, errMoving
	}
	again, left, err := s.writtenAgain(ctx, compacted, revision)
	if err != nil {
		return 0, err
	}
	sum, kept, err := s.sumOf(ctx, revision, compacted, again)
	if err == nil && !kept && !left && compacted >= 0 {
		// Where a compaction would leave no key at all, etcd leaves out nothing.
		sum, _, err = s.sumOf(ctx, revision, compacted, func(record) bool { return false })
	}
	return sum, err
}

// sumOf is the hash of all records but those up to the compaction that are dropped. It tells whether any of these is kept.
func (s *Server) sumOf(ctx context.Context, revision, compacted int64, dropped func(record) bool) (_ uint32, kept bool, _ error) {
	sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	_, _ = sum.Write([]byte("key"))
	hash := func(r record) {
		_, _ = sum.Write(r.key)
		_, _ = sum.Write(r.value)
	}
	err := s.walk(ctx, 0, min(compacted, revision), func(r record) {
		if !dropped(r) && !r.deletes() { // asked of each record, in their order
			kept = true
			hash(r)
		}
	})
	if err == nil {
		err = s.walk(ctx, max(compacted+1, 0), revision, hash)
	}
	return sum.Sum32(), kept, err
}
