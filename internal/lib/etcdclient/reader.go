package etcdclient

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// MemberStatus is the status that one member reports about itself.
type MemberStatus struct {
	// Endpoint is the client URL that was queried.
	Endpoint  string
	ClusterID etcd.ClusterID
	ID        etcd.MemberID
	Name      etcd.MemberName
	// Version is the member's etcd version, such as "3.7.3".
	Version string
	// Revision is the latest revision that the member has applied.
	Revision int64
	// Index, Applied and Term are the member's Raft index, applied index and term.
	Index, Applied, Term uint64
	// Leader is zero if the member knows of no leader.
	Leader    etcd.MemberID
	IsLearner bool
	// DatabaseSize is in bytes.
	DatabaseSize int64
	// Problems lists the errors and alarms that etcd reports, such as NOSPACE.
	Problems []string
}

// HashKV is a member's hash over all keys up to a revision.
type HashKV struct {
	Revision        int64
	CompactRevision int64
	Hash            uint32
}

// flowControlWindowBytes limits how much of a snapshot can be in flight or buffered. It allows 200 MiB/s at a
// round-trip time of 10 ms. By default, gRPC grows the window to 16 MiB.
const flowControlWindowBytes = 2 << 20

// Reader reads statuses, key hashes and snapshots from individual members.
type Reader struct {
	members map[string]*clientv3.Client
}

// NewReader creates a Reader for one cluster. It does not use a Pool's connections, because a snapshot can take
// arbitrarily long. The caller must call Close. With a password, it omits the members at which it cannot log in.
func NewReader(target Target) (*Reader, error) {
	if len(target.Endpoints) == 0 {
		return nil, errors.New("create etcd client: no endpoint is given")
	}
	r := &Reader{members: map[string]*clientv3.Client{}}
	var errs []error
	for _, endpoint := range target.Endpoints {
		member, err := dial(target, endpoint, grpc.WithStaticStreamWindowSize(flowControlWindowBytes), grpc.WithStaticConnWindowSize(flowControlWindowBytes))
		if err != nil {
			errs = append(errs, err)
			continue
		}
		r.members[endpoint] = member
	}
	if len(r.members) == 0 {
		return nil, pickMostInformativeError(errs)
	}
	return r, nil
}

// Close closes all connections. It always returns nil.
func (r *Reader) Close() error {
	for _, member := range r.members {
		_ = member.Close()
	}
	return nil
}

// Statuses queries all endpoints concurrently and omits those that fail or time out. It returns an error only if all
// of them fail.
func (r *Reader) Statuses(ctx context.Context) ([]MemberStatus, error) {
	ctx, cancel := context.WithTimeout(ctx, bounds.EtcdReadTimeout)
	defer cancel()
	endpoints := slices.Sorted(maps.Keys(r.members))
	statuses, errs := make([]MemberStatus, len(endpoints)), make([]error, len(endpoints))
	var wg sync.WaitGroup
	for i, endpoint := range endpoints {
		wg.Go(func() { statuses[i], errs[i] = getStatus(ctx, r.members[endpoint], endpoint) })
	}
	wg.Wait()
	if !slices.Contains(errs, nil) {
		return nil, fmt.Errorf("ask the members for their status: %w", pickMostInformativeError(errs))
	}
	return slices.DeleteFunc(statuses, func(s MemberStatus) bool { return s.Endpoint == "" }), nil
}

func getStatus(ctx context.Context, member *clientv3.Client, endpoint string) (MemberStatus, error) {
	resp, err := member.Status(ctx, endpoint)
	if err != nil {
		return MemberStatus{}, err
	}
	return convertStatus((*etcdserverpb.StatusResponse)(resp), endpoint), nil
}

func convertStatus(resp *etcdserverpb.StatusResponse, endpoint string) MemberStatus {
	return MemberStatus{
		Endpoint:  endpoint,
		ClusterID: etcd.ClusterID(resp.Header.GetClusterId()), ID: etcd.MemberID(resp.Header.GetMemberId()),
		Version: resp.Version, Revision: resp.Header.GetRevision(),
		Index: resp.RaftIndex, Applied: resp.RaftAppliedIndex, Term: resp.RaftTerm,
		Leader: etcd.MemberID(resp.Leader), IsLearner: resp.IsLearner,
		DatabaseSize: resp.DbSize, Problems: resp.Errors,
	}
}

// Members returns the member list. The read is linearizable, so success proves that the cluster has quorum.
func (r *Reader) Members(ctx context.Context) (MemberList, error) {
	c := &client{members: slices.Collect(maps.Values(r.members)), readTimeout: bounds.EtcdReadTimeout}
	return c.firstMemberList(ctx, listMembersOfAnyRelease)
}

// listMembersOfAnyRelease first makes a linearizable read on etcd 3.4, which lists its members even without a quorum.
func listMembersOfAnyRelease(ctx context.Context, member *clientv3.Client) (MemberList, error) {
	status, err := getStatus(ctx, member, member.Endpoints()[0])
	if err == nil && strings.HasPrefix(status.Version, "3.4.") {
		_, err = member.Get(ctx, "any", clientv3.WithCountOnly())
	}
	if err != nil {
		return MemberList{}, err
	}
	return listMembers(ctx, member)
}

// ErrFutureRevision means that a member has not reached the requested revision. ErrCompacted means that the member has
// already compacted it.
var (
	ErrFutureRevision = errors.New("the revision lies ahead")
	ErrCompacted      = errors.New("the revision is compacted")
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

// HashKV returns the key hash of the member at endpoint, up to a revision. The member reads all of its keys for this,
// so the only timeout is that of ctx. The error may wrap ErrFutureRevision or ErrCompacted.
func (r *Reader) HashKV(ctx context.Context, endpoint string, revision int64) (HashKV, error) {
	return hashKV(ctx, r.members[endpoint], endpoint, revision)
}

func hashKV(ctx context.Context, member *clientv3.Client, endpoint string, revision int64) (HashKV, error) {
	resp, err := member.HashKV(ctx, endpoint, revision)
	// For the revision of a compaction, a plain etcd returns a cached hash of the history that it has since deleted. An
	// older one, such as 3.4, refuses that revision. An idle etcd stays at it. Revision 0 means the latest, and avoids both.
	isCached := err == nil && resp.Header.GetRevision() == revision && resp.CompactRevision < revision && isCompacted(ctx, member, revision-1)
	if isCached || errors.Is(err, rpctypes.ErrCompacted) && !isCompacted(ctx, member, revision) {
		if latest, latestErr := member.HashKV(ctx, endpoint, 0); latestErr == nil && latest.Header.GetRevision() == revision {
			resp, err = latest, nil
		}
	}
	switch {
	case errors.Is(err, rpctypes.ErrFutureRev):
		err = ErrFutureRevision
	case errors.Is(err, rpctypes.ErrCompacted):
		err = ErrCompacted
	}
	if err != nil {
		return HashKV{}, fmt.Errorf("hash the keys up to revision %d on %s: %w", revision, endpoint, err)
	}
	return HashKV{Revision: revision, CompactRevision: resp.CompactRevision, Hash: resp.Hash}, nil
}

func isCompacted(ctx context.Context, member *clientv3.Client, revision int64) bool {
	ctx, cancel := context.WithTimeout(ctx, bounds.EtcdReadTimeout)
	defer cancel()
	_, err := member.Get(ctx, "any", clientv3.WithRev(revision), clientv3.WithSerializable(), clientv3.WithCountOnly())
	return errors.Is(err, rpctypes.ErrCompacted)
}
