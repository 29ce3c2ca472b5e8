package dbscan

import (
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// etcd computes HashKV, its hash of all keys, under a lock that blocks every write on the member. The code in this
// file computes the same hash in small chunks and uses it to answer HashKV requests, so that they do not stall other
// clients. The result is never cached, because a byte on disk can change without a write.

// hashState serializes hash computations, and keeps etcd from closing the database while a chunk is read.
type hashState struct {
	runMu            sync.Mutex
	closeMu          sync.RWMutex
	closed           bool
	maxKeys          int   // keys held in memory at once; 0 means defaultMaxKeys
	preloadThreshold int64 // value of majorFaults at which the file is preloaded; 0 after the preload

	recent atomic.Int32 // hashes that are running, or ended within hashGrace
}

// hashGrace is the time in which a backup gets from its hash to the start of its snapshot.
const hashGrace = 10 * time.Second

func (h *hashState) isRecent() bool { return h.recent.Load() > 0 }

func (h *hashState) close() {
	h.closeMu.Lock()
	defer h.closeMu.Unlock()
	h.closed = true
}

var (
	errClosing    = errors.New("the database is being closed")
	errCompacting = errors.New("the history is being compacted")
)

// ServeHashKV answers a HashKV request with the chunked hash instead of etcd's implementation. The request filter admits only root.
func (s *Scanner) ServeHashKV(ctx context.Context, request *etcdserverpb.HashKVRequest, etcdHandler grpc.UnaryHandler) (any, error) {
	revision := request.Revision
	if revision == 0 {
		revision = s.etcd.KV().Rev()
	}
	h, err := s.HashKV(ctx, revision)
	switch {
	case ctx.Err() != nil:
		return nil, status.FromContextError(ctx.Err()).Err()
	case errors.Is(err, errClosing):
		return nil, filter.ErrStopping
	case errors.Is(err, etcdline.ErrReadPanicked):
		return nil, err
	case err != nil:
		return etcdHandler(ctx, request) // etcd returns its own error, or computes the hash
	}
	return s.newHashKVResponse(h), nil
}

func (s *Scanner) newHashKVResponse(h memberapi.KeysHash) *etcdserverpb.HashKVResponse {
	response := &etcdserverpb.HashKVResponse{
		Header: &etcdserverpb.ResponseHeader{
			ClusterId: uint64(s.etcd.Cluster().ID()), MemberId: uint64(etcdline.MemberID(s.etcd)), Revision: s.etcd.KV().Rev(), RaftTerm: s.etcd.Term(),
		},
		Hash: h.Hash, CompactRevision: h.CompactRevision,
	}
	etcdline.SetHashRevision(response, h.Revision)
	return response
}

// HashKV returns the hash of all keys up to a revision. It returns an error if the revision is not in the history, or
// if compactions interrupt five attempts.
func (s *Scanner) HashKV(ctx context.Context, revision int64) (memberapi.KeysHash, error) {
	s.hashing.recent.Add(1)
	defer time.AfterFunc(hashGrace, func() { s.hashing.recent.Add(-1) })
	s.hashing.runMu.Lock()
	defer s.hashing.runMu.Unlock()
	defer s.EnableReadAhead()()
	s.hashing.preloadThreshold = majorFaults() + maxColdPages
	kv := s.etcd.KV()
	for range 5 {
		compacted := kv.FirstRev()
		if revision < compacted || revision > kv.Rev() {
			return memberapi.KeysHash{}, fmt.Errorf("there is no revision %d: the history is from %d to %d", revision, compacted, kv.Rev())
		}
		sum, err := s.hashAt(ctx, revision, compacted)
		if err == nil && kv.FirstRev() != compacted {
			err = errCompacting
		}
		if err == nil {
			return memberapi.KeysHash{Revision: revision, CompactRevision: compacted, Hash: sum}, nil
		}
		if !errors.Is(err, errCompacting) {
			return memberapi.KeysHash{}, err
		}
		if err := sleepContext(ctx, time.Second); err != nil {
			return memberapi.KeysHash{}, err
		}
	}
	return memberapi.KeysHash{}, errCompacting
}

// hashAt computes the same hash as etcd. It covers all records, except those up to the last compaction that a
// compaction at revision would drop.
func (s *Scanner) hashAt(ctx context.Context, revision, compacted int64) (uint32, error) {
	if compacted > 0 && !s.hasCompacted(compacted) {
		return 0, errCompacting
	}
	isRewritten, anyLive, err := s.findRewrittenKeys(ctx, compacted, revision)
	if err != nil {
		return 0, err
	}
	sum, anyKept, err := s.hashRecords(ctx, revision, compacted, isRewritten)
	if err == nil && !anyKept && !anyLive && compacted >= 0 {
		// If a compaction would leave no key at all, etcd skips no record.
		sum, _, err = s.hashRecords(ctx, revision, compacted, func(records.Record) bool { return false })
	}
	return sum, err
}

// hashRecords hashes all records, except tombstones and dropped records up to the compacted revision. anyKept reports
// whether it hashed any record up to that revision.
func (s *Scanner) hashRecords(ctx context.Context, revision, compacted int64, isDropped func(records.Record) bool) (_ uint32, anyKept bool, _ error) {
	sum := crc32.New(crc32.MakeTable(crc32.Castagnoli))
	_, _ = sum.Write([]byte("key"))
	hash := func(r records.Record) {
		_, _ = sum.Write(r.Key)
		_, _ = sum.Write(r.Value)
	}
	err := s.walkChunks(ctx, 0, min(compacted, revision), s.preloadIfCold, func(r records.Record) {
		if !isDropped(r) && !r.IsTombstone() { // isDropped must be called for every record, in order
			anyKept = true
			hash(r)
		}
	})
	if err == nil {
		err = s.walkChunks(ctx, max(compacted+1, 0), revision, s.preloadIfCold, hash)
	}
	return sum.Sum32(), anyKept, err
}
