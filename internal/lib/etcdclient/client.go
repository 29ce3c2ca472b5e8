package etcdclient

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/fault"
)

// Changer queries and modifies an etcd cluster. A change may have been applied even if the call returns an error, so
// read the member list again before a retry.
type Changer interface {
	// MemberList returns the member list. The read is linearizable, so success proves that the cluster had quorum at
	// that moment.
	MemberList(ctx context.Context) (MemberList, error)
	// AddLearner adds a member that does not vote and returns its new ID.
	AddLearner(ctx context.Context, peerURL string) (etcd.MemberID, error)
	// Promote turns a learner that has caught up into a voter.
	Promote(ctx context.Context, id etcd.MemberID) error
	// Remove permanently removes a member from the cluster.
	Remove(ctx context.Context, id etcd.MemberID) error
	// MoveLeader transfers leadership. It fails unless from is the current leader.
	MoveLeader(ctx context.Context, from, to etcd.MemberID) error
	// Disarm clears the CORRUPT alarm of a member. The ID is zero for an alarm in which etcd could not identify the
	// corrupt member.
	Disarm(ctx context.Context, id etcd.MemberID) error
	// Downgrade starts a downgrade to a minor version such as "3.6". etcd lowers the cluster version and converts the
	// members' data to the older format.
	Downgrade(ctx context.Context, minorVersion string) error
	// CancelDowngrade cancels the downgrade in progress, if any.
	CancelDowngrade(ctx context.Context) error
	// Compact drops the history of all keys before a revision.
	Compact(ctx context.Context, revision int64) error
	// DisarmNoSpace clears the NOSPACE alarm of a member.
	DisarmNoSpace(ctx context.Context, id etcd.MemberID) error
	// WriteNoOp commits a Raft entry that has no effect.
	WriteNoOp(ctx context.Context) error
	// HashKVs returns each member's hash of all keys up to a revision, keyed by endpoint. Members read all of their
	// keys for this, so the only timeout is that of ctx. The error may wrap ErrFutureRevision or ErrCompacted.
	HashKVs(ctx context.Context, revision int64) (map[string]HashKV, error)
}

// MemberList is the result of a linearizable member list request, with the ID of the cluster that responded.
type MemberList struct {
	ClusterID etcd.ClusterID
	Members   etcd.Members
}

// Target describes how to connect to a cluster.
type Target struct {
	// Endpoints are client URLs. They are never synced from the cluster's member list, because after a restore that
	// list may refer to other members.
	Endpoints []string
	// TLS may be nil for an external etcd with http:// endpoints.
	TLS *tls.Config
	// ServerName is the DNS name in every member's certificate. It is needed if the endpoints are IP addresses, which
	// the certificates do not contain.
	ServerName string
	// Username and Password are for etcd's authentication. Without them, the certificate names the user.
	Username, Password string
	// ReadTimeout limits connecting, and the reads of a client from a Pool. Zero means bounds.EtcdReadTimeout.
	ReadTimeout time.Duration
}

func (t Target) readTimeout() time.Duration { return cmp.Or(t.ReadTimeout, bounds.EtcdReadTimeout) }

// client has a separate connection to each member, because some requests must go to a specific member, and an
// unresponsive member must not block requests to the rest.
type client struct {
	members []*clientv3.Client
	// readTimeout limits member list and status requests.
	readTimeout time.Duration
}

// reconnectBackoff controls how soon a failed connection is retried. gRPC's default delay grows to two minutes, during
// which a recovered cluster would still appear to be down.
var reconnectBackoff = backoff.Config{BaseDelay: 100 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: time.Second}

// dial creates the client for one member. The first request establishes the connection.
func dial(target Target, endpoint string, options ...grpc.DialOption) (*clientv3.Client, error) {
	options = append(options,
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnectBackoff, MinConnectTimeout: target.readTimeout()}),
		grpc.WithNoProxy(), // A proxy in the environment is meant for stores.
		fault.EtcdDialOption())
	if target.ServerName != "" {
		// clientv3 ignores tls.Config.ServerName and would verify the endpoint's host instead.
		options = append(options, grpc.WithAuthority(target.ServerName))
	}
	c, err := clientv3.New(clientv3.Config{
		Endpoints:            []string{endpoint},
		TLS:                  target.TLS,
		Username:             target.Username,
		Password:             target.Password,
		DialTimeout:          bounds.EtcdReadTimeout,
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: 5 * time.Second,
		MaxUnaryRetries:      2,
		MaxCallRecvMsgSize:   bounds.MaxResponseBytes,
		DialOptions:          options,
		Logger:               zap.NewNop(), // clientv3's log only repeats the returned errors.
	})
	if err != nil {
		return nil, fmt.Errorf("create etcd client for %s: %w", endpoint, err)
	}
	return c, nil
}

// MemberList implements Changer.
func (c *client) MemberList(ctx context.Context) (MemberList, error) {
	return c.firstMemberList(ctx, listMembers)
}

// firstMemberList queries all members concurrently and returns the first successful response, because a member that is
// partitioned from its peers would hang.
func (c *client) firstMemberList(ctx context.Context, query func(context.Context, *clientv3.Client) (MemberList, error)) (MemberList, error) {
	ctx, cancel := context.WithTimeout(ctx, c.readTimeout)
	defer cancel()
	type result struct {
		list MemberList
		err  error
	}
	results := make(chan result, len(c.members))
	for _, member := range c.members {
		go func() {
			list, err := query(ctx, member)
			results <- result{list, err}
		}()
	}
	var errs []error
	for range c.members {
		r := <-results
		if r.err == nil {
			return r.list, nil
		}
		errs = append(errs, r.err)
	}
	return MemberList{}, fmt.Errorf("list members: %w", pickMostInformativeError(errs))
}

func listMembers(ctx context.Context, member *clientv3.Client) (MemberList, error) {
	resp, err := member.MemberList(ctx)
	if err != nil {
		return MemberList{}, err
	}
	list := MemberList{ClusterID: etcd.ClusterID(resp.Header.GetClusterId())}
	for _, m := range resp.Members {
		list.Members = append(list.Members, etcd.Member{
			ID:         etcd.MemberID(m.ID),
			Name:       etcd.MemberName(m.Name),
			PeerURLs:   m.PeerURLs,
			ClientURLs: m.ClientURLs,
			IsLearner:  m.IsLearner,
		})
	}
	return list, bounds.Sanitize(&list)
}

// pickMostInformativeError prefers an error from etcd, then a timeout, then any other error. The choice does not
// depend on the order of errs.
func pickMostInformativeError(errs []error) error {
	return slices.MinFunc(errs, func(a, b error) int {
		return cmp.Or(cmp.Compare(rankError(b), rankError(a)), cmp.Compare(a.Error(), b.Error()))
	})
}

func rankError(err error) int {
	switch _, isEtcdError := errors.AsType[rpctypes.EtcdError](err); {
	case isEtcdError:
		return 2
	case errors.Is(err, context.DeadlineExceeded):
		return 1
	default:
		return 0
	}
}
