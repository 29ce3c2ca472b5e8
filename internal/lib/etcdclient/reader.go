package etcdclient

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"sync"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// MemberStatus is what one member says of itself.
type MemberStatus struct {
	// Endpoint is where it was asked.
	Endpoint  string
	ClusterID etcd.ClusterID
	ID        etcd.MemberID
	Name      etcd.MemberName
	// Version is its etcd's, such as "3.7.3".
	Version string
	// Revision is the last one that it has applied.
	Revision int64
	// Index is the last of its raft log, Applied the last that it has applied.
	Index, Applied, Term uint64
	// Leader is zero where it knows none.
	Leader    etcd.MemberID
	IsLearner bool
	// DatabaseSize is in bytes.
	DatabaseSize int64
	// Problems are its alarms, such as NOSPACE, in etcd's words.
	Problems []string
}

// HashKV is a member's hash over all keys up to a revision.
type HashKV struct {
	Revision        int64
	CompactRevision int64
	Hash            uint32
}

// window is how much of a snapshot may be on its way, or wait in memory: 200 MiB/s with a round trip of 10 ms.
// By itself gRPC grows it to 16 MiB.
const window = 2 << 20

// Reader reads whole databases, member by member.
type Reader struct {
	members map[string]*clientv3.Client
}

// NewReader makes connections to the members of one cluster, of its own: a
// snapshot takes as long as it takes.
func NewReader(target Target) (*Reader, error) {
	if len(target.Endpoints) == 0 {
		return nil, errors.New("create etcd client: no endpoint is given")
	}
	r := &Reader{members: map[string]*clientv3.Client{}}
	for _, endpoint := range target.Endpoints {
		member, err := dial(target, endpoint, grpc.WithStaticStreamWindowSize(window), grpc.WithStaticConnWindowSize(window))
		if err != nil {
			_ = r.Close()
			return nil, err
		}
		r.members[endpoint] = member
	}
	return r, nil
}

// Close ends the connections.
func (r *Reader) Close() error {
	for _, member := range r.members {
		_ = member.Close()
	}
	return nil
}

// Statuses asks every endpoint at once. Those that do not answer in time are
// left out; the error says why nobody answered.
func (r *Reader) Statuses(ctx context.Context) ([]MemberStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, bounds.AskEtcd)
	defer cancel()
	endpoints := slices.Sorted(maps.Keys(r.members))
	statuses, errs := make([]MemberStatus, len(endpoints)), make([]error, len(endpoints))
	var wg sync.WaitGroup
	for i, endpoint := range endpoints {
		wg.Go(func() { statuses[i], errs[i] = statusOf(ctx, r.members[endpoint], endpoint) })
	}
	wg.Wait()
	if !slices.Contains(errs, nil) {
		return nil, fmt.Errorf("ask the members for their status: %w", telling(errs))
	}
	return slices.DeleteFunc(statuses, func(s MemberStatus) bool { return s.Endpoint == "" }), nil
}

func statusOf(ctx context.Context, member *clientv3.Client, endpoint string) (MemberStatus, error) {
	resp, err := member.Status(ctx, endpoint)
	if err != nil {
		return MemberStatus{}, err
	}
	return MemberStatus{
		Endpoint:  endpoint,
		ClusterID: etcd.ClusterID(resp.Header.GetClusterId()), ID: etcd.MemberID(resp.Header.GetMemberId()),
		Version: resp.Version, Revision: resp.Header.GetRevision(),
		Index: resp.RaftIndex, Applied: resp.RaftAppliedIndex, Term: resp.RaftTerm,
		Leader: etcd.MemberID(resp.Leader), IsLearner: resp.IsLearner,
		DatabaseSize: resp.DbSize, Problems: resp.Errors,
	}, nil
}

// Members is the linearizable member list: that it comes shows a quorum.
func (r *Reader) Members(ctx context.Context) (MemberList, error) {
	c := &client{members: slices.Collect(maps.Values(r.members)), asking: bounds.AskEtcd}
	return c.MemberList(ctx)
}

// ErrAhead is of a revision that a member has not come to, ErrCompacted of one that
// it has no history of any more.
var (
	ErrAhead     = errors.New("the revision lies ahead")
	ErrCompacted = errors.New("the revision is compacted")
)

// HashKVs implements Changer.
func (c *client) HashKVs(ctx context.Context, revision int64) (map[string]HashKV, error) {
	hashes := map[string]HashKV{}
	for _, member := range c.members {
		endpoint := member.Endpoints()[0]
		hash, err := hashKV(ctx, member, endpoint, revision)
		if err != nil {
			return nil, err
		}
		hashes[endpoint] = hash
	}
	return hashes, nil
}

// HashKV asks the member at an endpoint for its hash at a revision. It reads
// all keys: ctx bounds it.
func (r *Reader) HashKV(ctx context.Context, endpoint string, revision int64) (HashKV, error) {
	return hashKV(ctx, r.members[endpoint], endpoint, revision)
}

func hashKV(ctx context.Context, member *clientv3.Client, endpoint string, revision int64) (HashKV, error) {
	resp, err := member.HashKV(ctx, endpoint, revision)
	switch {
	case errors.Is(err, rpctypes.ErrFutureRev):
		err = ErrAhead
	case errors.Is(err, rpctypes.ErrCompacted):
		err = ErrCompacted
	}
	if err != nil {
		return HashKV{}, fmt.Errorf("hash the keys up to revision %d on %s: %w", revision, endpoint, err)
	}
	return HashKV{Revision: revision, CompactRevision: resp.CompactRevision, Hash: resp.Hash}, nil
}

// Snapshot streams the database of the member at an endpoint, and the SHA-256
// of it at the end. Closing the stream ends it.
func (r *Reader) Snapshot(ctx context.Context, endpoint string) (io.ReadCloser, error) {
	ctx, cancel := context.WithCancel(metadata.AppendToOutgoingContext(ctx, etcd.LargePieces, "true"))
	stream, err := etcdserverpb.NewMaintenanceClient(r.members[endpoint].ActiveConnection()).
		Snapshot(ctx, &etcdserverpb.SnapshotRequest{}, grpc.WaitForReady(true), grpc.MaxCallRecvMsgSize(etcd.MaxPiece))
	p := &pieces{stream: stream, cancel: cancel}
	if err == nil {
		err = p.next() // a refusal comes in place of the first piece
	}
	if err != nil {
		cancel()
		return nil, fmt.Errorf("begin a snapshot on %s: %w", endpoint, rpctypes.Error(err))
	}
	return p, nil
}

// pieces reads the messages of a snapshot as one stream of bytes.
type pieces struct {
	stream etcdserverpb.Maintenance_SnapshotClient
	cancel context.CancelFunc
	unread []byte
}

func (p *pieces) next() error {
	piece, err := p.stream.Recv()
	p.unread = piece.GetBlob()
	return err
}

// Read implements io.Reader.
func (p *pieces) Read(b []byte) (int, error) {
	for len(p.unread) == 0 {
		if err := p.next(); err != nil {
			return 0, rpctypes.Error(err)
		}
	}
	n := copy(b, p.unread)
	p.unread = p.unread[n:]
	return n, nil
}

// Close implements io.Closer.
func (p *pieces) Close() error {
	p.cancel()
	return nil
}
