package keyspace

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
)

// Target holds the endpoints and credentials of an etcd cluster.
type Target struct {
	Endpoints []string
	// TLS is nil for an external etcd that does not use TLS.
	TLS *tls.Config
	// Username and Password are for clusters with etcd authentication enabled.
	Username, Password string
	// Dial connects to an endpoint's address. If it is nil, a direct TCP connection is used.
	Dial func(ctx context.Context, address string) (net.Conn, error)
	// NoRateLimit lets scans run at full speed, for a target without other clients.
	NoRateLimit bool

	meter Meter
}

// Client is a client of one cluster. It sends all reads to one member, preferably a follower, and fails over to the
// next member when that one is unavailable.
type Client struct {
	*connections
	// pinnedRevision is 0 unless the Client is a result of At.
	pinnedRevision int64
}

type connections struct {
	// RetryReads, unless it is nil, runs each read, and may repeat one that no member has answered. Set it before the first read.
	RetryReads func(ctx context.Context, read func() error) error

	members     []*member
	activeIndex atomic.Int32
	noRateLimit bool
	// unavailable is the last member that failed to respond. It is cleared when that member recovers.
	unavailable atomic.Pointer[member]
	// probing is true during and shortly after a probe of the unavailable member.
	probing atomic.Bool
	// clusterClient balances over all members. It serves writes, watches, leases and alarms.
	clusterClient *clientv3.Client
	// metricsTransport reads /metrics from the endpoints.
	metricsTransport *http.Transport

	username string
	// ownUser is nil until etcd denies a range.
	ownUser atomic.Pointer[cachedUser]
}

type member struct {
	endpoint string
	*clientv3.Client
	// noStreaming is true if range streams are not used: the member is older than etcd 3.7, or needs a password.
	noStreaming atomic.Bool
	// lastID is the member ID in the last response to Health. It identifies the member while it is down.
	lastID atomic.Uint64
	// metricsLogin is nil until the member refuses to serve its metrics without a token.
	metricsLogin atomic.Pointer[login]
}

// requestTimeout limits each request to etcd.
const requestTimeout = 5 * time.Second

// streamWindowBytes is the flow-control window of a gRPC stream. It is small because data in flight is wasted when a
// stream is canceled.
const streamWindowBytes = 64 << 10

// maxResponseBytes fits any single value, or a batch of many keys.
const maxResponseBytes = 64 << 20

// Open connects to a cluster and selects the member that serves reads. It returns an error of package tlsprobe if the TLS
// settings do not fit the members. The caller must close the Client.
func Open(ctx context.Context, target Target) (*Client, error) {
	if len(target.Endpoints) == 0 {
		return nil, errors.New("no endpoint is specified")
	}
	if err := checkCertificateExpiry(target.TLS, time.Now()); err != nil {
		return nil, err
	}
	target.meter, _ = ctx.Value(meterKey{}).(Meter)
	c := &Client{connections: &connections{metricsTransport: newMetricsTransport(target), noRateLimit: target.NoRateLimit, username: target.resolveUsername()}}
	var lastErr error
	for _, endpoint := range target.Endpoints {
		memberClient, err := newEtcdClient(target, clientv3.Config{Endpoints: []string{endpoint}, MaxUnaryRetries: 2, DialOptions: failFast})
		if err != nil {
			lastErr = err // With a password, the client authenticates immediately, so an unreachable member fails here.
			continue
		}
		m := &member{endpoint: endpoint, Client: memberClient}
		m.noStreaming.Store(target.Username != "") // clientv3 would authenticate again for each stream.
		c.members = append(c.members, m)
	}
	if len(c.members) == 0 {
		return nil, cmp.Or(findTLSMistake(ctx, target), lastErr)
	}
	// This client comes last: with a password, it waits for unreachable members and reports only a timeout.
	if c.clusterClient, lastErr = newEtcdClient(target, clientv3.Config{Endpoints: target.Endpoints}); lastErr != nil {
		c.Close()
		return nil, lastErr
	}
	if !slices.ContainsFunc(c.Members(ctx), Member.isReachable) {
		if err := findTLSMistake(ctx, target); err != nil {
			c.Close()
			return nil, err
		}
	}
	return c, nil
}

// failFast makes a call to an unreachable member fail immediately, so that Client can fail over. By default clientv3
// would wait. It also applies limitResponse.
var failFast = []grpc.DialOption{
	grpc.WithChainUnaryInterceptor(func(
		ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption,
	) error {
		return invoke(ctx, method, req, reply, cc, appendCallOptions(ctx, opts)...)
	}),
	grpc.WithChainStreamInterceptor(func(
		ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, stream grpc.Streamer, opts ...grpc.CallOption,
	) (grpc.ClientStream, error) {
		return stream(ctx, desc, cc, method, appendCallOptions(ctx, opts)...)
	}),
}

// maxBatchResponseBytes arrives within requestTimeout at about 7 Mbit/s.
const maxBatchResponseBytes = 4 << 20

type responseLimitKey struct{}

// limitResponse makes a request for several keys fail with ResourceExhausted as soon as a member announces more than
// maxBatchResponseBytes. The caller then asks for fewer keys. etcd itself can limit only their number.
func limitResponse(ctx context.Context, keys int) context.Context {
	return context.WithValue(ctx, responseLimitKey{}, keys > 1)
}

func appendCallOptions(ctx context.Context, opts []grpc.CallOption) []grpc.CallOption {
	if isLimited, _ := ctx.Value(responseLimitKey{}).(bool); isLimited {
		opts = append(opts, grpc.MaxCallRecvMsgSize(maxBatchResponseBytes))
	}
	return append(opts, grpc.WaitForReady(false))
}

// reconnectBackoff limits the delay before reconnecting to a recovered member. gRPC's default maximum is two minutes.
var reconnectBackoff = backoff.Config{BaseDelay: 500 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: 3 * time.Second}

func newEtcdClient(target Target, config clientv3.Config) (*clientv3.Client, error) {
	options := append([]grpc.DialOption{grpc.WithInitialWindowSize(streamWindowBytes), grpc.WithInitialConnWindowSize(1 << 20)}, config.DialOptions...)
	if target.Dial != nil || target.meter != nil {
		options = append(options, grpc.WithContextDialer(target.dial))
	}
	if target.TLS != nil && target.TLS.ServerName != "" { // clientv3 would verify the endpoint's host instead.
		options = append(options, grpc.WithAuthority(target.TLS.ServerName))
	}
	config.TLS, config.Username, config.Password = target.TLS, target.Username, target.Password
	options = append(options, grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnectBackoff, MinConnectTimeout: requestTimeout}))
	// DialTimeout applies only to authentication, for which a member hashes the password and goes through Raft.
	config.DialTimeout, config.DialKeepAliveTime, config.DialKeepAliveTimeout = 3*requestTimeout, 10*time.Second, requestTimeout
	config.MaxCallRecvMsgSize, config.Logger = maxResponseBytes, zap.NewNop()
	if target.meter != nil {
		config.MaxCallRecvMsgSize, options = maxMeteredResponseBytes, append(options, target.meter.dialOptions()...)
	}
	options = append(options, grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(config.MaxCallRecvMsgSize))) // This covers watches.
	config.DialOptions = options
	client, err := clientv3.New(config)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", strings.Join(config.Endpoints, ", "), err)
	}
	return client, nil
}

// Close closes all connections.
func (c *Client) Close() {
	c.metricsTransport.CloseIdleConnections()
	if c.clusterClient != nil {
		_ = c.clusterClient.Close()
	}
	for _, m := range c.members {
		_ = m.Close()
	}
}

// Member is the status that one member reports.
type Member struct {
	Endpoint        string
	Version         string
	Leader          bool
	Learner         bool
	Size, SizeInUse int64 // Both are database sizes in bytes.
	Err             error // Err is set if the status request failed or the member has no leader.
}

// isReachable reports whether the member responded, even if it has no leader.
func (m Member) isReachable() bool { return m.Err == nil || errors.Is(m.Err, rpctypes.ErrNoLeader) }

// Members returns the status of each member. It also selects a healthy follower, if there is one, for later reads.
func (c *Client) Members(ctx context.Context) []Member {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	statuses := make([]Member, len(c.members))
	var wg sync.WaitGroup
	for i, m := range c.members {
		wg.Go(func() {
			statuses[i] = Member{Endpoint: m.endpoint}
			s, err := m.Status(ctx, m.endpoint)
			if err == nil && s.Leader == 0 {
				err = rpctypes.ErrNoLeader // The member's data may be stale.
			}
			if err != nil {
				statuses[i].Err = err
				return
			}
			statuses[i] = Member{m.endpoint, s.Version, s.Leader == s.Header.GetMemberId(), s.IsLearner, s.DbSize, s.DbSizeInUse, nil}
		})
	}
	wg.Wait()
	if i := slices.Index(c.members, c.unavailable.Load()); i >= 0 && statuses[i].Err == nil {
		c.unavailable.Store(nil)
	}
	if i := slices.IndexFunc(statuses, func(m Member) bool { return m.Err == nil && !m.Leader && !m.Learner }); i >= 0 {
		c.activeIndex.Store(int32(i))
	}
	return statuses
}

// ActiveMember returns the endpoint that serves reads, and the endpoint of the last member that failed to respond. The
// second result is empty if no member has failed, or if it has recovered.
func (c *Client) ActiveMember() (endpoint, unavailable string) {
	active := c.members[c.activeIndex.Load()]
	if m := c.unavailable.Load(); m != nil && m != active { // If m is still active, the failover is in progress.
		unavailable = m.endpoint
		c.probeMember(m)
	}
	return active.endpoint, unavailable
}

// probeMember checks in the background whether the unavailable member m has recovered. Probes are at least two seconds
// apart.
func (c *Client) probeMember(m *member) {
	if !c.probing.CompareAndSwap(false, true) {
		return
	}
	go func() {
		ctx, cancel := context.WithTimeout(m.Ctx(), requestTimeout)
		defer cancel()
		if s, err := m.Status(ctx, m.endpoint); err == nil && s.Leader != 0 {
			c.unavailable.CompareAndSwap(m, nil)
		}
		time.AfterFunc(2*time.Second, func() { c.probing.Store(false) })
	}()
}

// withFailover runs request on the active member, and retries on the next ones while they are unavailable. The request
// must be read-only.
func (c *Client) withFailover(ctx context.Context, request func(context.Context, *member) error) error {
	if c.RetryReads != nil {
		return c.RetryReads(ctx, func() error { return c.tryEachMember(ctx, request) })
	}
	return c.tryEachMember(ctx, request)
}

func (c *Client) tryEachMember(ctx context.Context, request func(context.Context, *member) error) error {
	var err error
	for range c.members {
		index := c.activeIndex.Load()
		err = request(ctx, c.members[index])
		if !isUnavailable(err) {
			return err
		}
		c.unavailable.Store(c.members[index])
		c.activeIndex.CompareAndSwap(index, (index+1)%int32(len(c.members)))
		if ctx.Err() != nil {
			return err // The next request goes to the next member.
		}
	}
	return err
}

// isUnavailable reports whether err means that the member cannot serve requests now, rather than that it rejected the
// request.
func isUnavailable(err error) bool {
	if etcdErr, ok := errors.AsType[rpctypes.EtcdError](err); ok {
		return etcdErr.Code() == codes.Unavailable || errors.Is(err, rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner))
	}
	return errors.Is(err, context.DeadlineExceeded) || status.Code(err) == codes.Unavailable
}
