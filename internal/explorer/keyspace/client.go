package keyspace

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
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

// Target is an etcd cluster, and how it is spoken to.
type Target struct {
	Endpoints []string
	// TLS is nil for a cluster without it.
	TLS *tls.Config
	// Username and Password are for clusters with etcd's own users.
	Username, Password string
	// Dial connects to an endpoint's address; nil does so directly.
	Dial func(ctx context.Context, address string) (net.Conn, error)

	meter Meter
}

// Client speaks to one cluster. It stays with one member, not the leader if there is a choice, and
// goes on with another one when that fails.
type Client struct {
	members []*member
	present atomic.Int32
	// away is the last one that did not answer, until it does again.
	away atomic.Pointer[member]
	// looking is true for a while after that one was asked again.
	looking atomic.Bool
	// whole speaks to any member: for what the cluster as a whole decides or tells.
	whole *clientv3.Client
}

type member struct {
	endpoint string
	*clientv3.Client
	// counts is true of a member that does not stream: it is older than etcd 3.7, or wants a password.
	counts atomic.Bool
}

// requestTimeout is how long one answer may take.
const requestTimeout = 5 * time.Second

// window is how much a member sends before it waits for us: what is on its way when enough has come
// was read for nothing.
const window = 64 << 10

// maxAnswer is more than a value can be, and more than many keys are.
const maxAnswer = 64 << 20

// Open connects to a cluster and chooses the member that is asked.
func Open(ctx context.Context, target Target) (*Client, error) {
	if len(target.Endpoints) == 0 {
		return nil, errors.New("no endpoint is specified")
	}
	if err := expired(target.TLS, time.Now()); err != nil {
		return nil, err
	}
	target.meter, _ = ctx.Value(meterKey{}).(Meter)
	whole, err := open(target, clientv3.Config{Endpoints: target.Endpoints})
	if err != nil {
		return nil, cmp.Or(refusal(ctx, target), err)
	}
	c := &Client{whole: whole}
	var failed error
	for _, endpoint := range target.Endpoints {
		one, err := open(target, clientv3.Config{Endpoints: []string{endpoint}, MaxUnaryRetries: 2, DialOptions: failFast})
		if err != nil {
			failed = err // with a password each is spoken to at once
			continue
		}
		m := &member{endpoint: endpoint, Client: one}
		m.counts.Store(target.Username != "") // clientv3 logs in anew for each stream
		c.members = append(c.members, m)
	}
	if len(c.members) == 0 {
		c.Close()
		return nil, failed
	}
	if !slices.ContainsFunc(c.Members(ctx), Member.answers) {
		if err := refusal(ctx, target); err != nil {
			c.Close()
			return nil, err
		}
	}
	return c, nil
}

// failFast has a member that cannot be reached say so at once: another one is asked. clientv3 would wait for it.
var failFast = []grpc.DialOption{
	grpc.WithChainUnaryInterceptor(func(ctx context.Context, method string, req, reply any, cc *grpc.ClientConn, invoke grpc.UnaryInvoker, opts ...grpc.CallOption) error {
		return invoke(ctx, method, req, reply, cc, append(opts, grpc.WaitForReady(false))...)
	}),
	grpc.WithChainStreamInterceptor(func(ctx context.Context, desc *grpc.StreamDesc, cc *grpc.ClientConn, method string, stream grpc.Streamer, opts ...grpc.CallOption) (grpc.ClientStream, error) {
		return stream(ctx, desc, cc, method, append(opts, grpc.WaitForReady(false))...)
	}),
}

// reconnectBackoff is how long a member that is back waits for us at most: by default, two minutes.
var reconnectBackoff = backoff.Config{BaseDelay: 500 * time.Millisecond, Multiplier: 1.6, Jitter: 0.2, MaxDelay: 3 * time.Second}

func open(target Target, config clientv3.Config) (*clientv3.Client, error) {
	options := append([]grpc.DialOption{grpc.WithInitialWindowSize(window), grpc.WithInitialConnWindowSize(1 << 20)}, config.DialOptions...)
	if target.Dial != nil || target.meter != nil {
		options = append(options, grpc.WithContextDialer(target.dial))
	}
	config.TLS, config.Username, config.Password = target.TLS, target.Username, target.Password
	options = append(options, grpc.WithConnectParams(grpc.ConnectParams{Backoff: reconnectBackoff, MinConnectTimeout: requestTimeout}))
	// The first is for a login alone, for which a member hashes the password and asks the others.
	config.DialTimeout, config.DialKeepAliveTime, config.DialKeepAliveTimeout = 3*requestTimeout, 10*time.Second, requestTimeout
	config.MaxCallRecvMsgSize, config.Logger = maxAnswer, zap.NewNop()
	if target.meter != nil {
		config.MaxCallRecvMsgSize, options = maxMeteredAnswer, append(options, target.meter.dialOptions()...)
	}
	options = append(options, grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(config.MaxCallRecvMsgSize))) // for watches
	config.DialOptions = options
	client, err := clientv3.New(config)
	if err != nil {
		return nil, fmt.Errorf("connect to %s: %w", strings.Join(config.Endpoints, ", "), err)
	}
	return client, nil
}

// Close ends all connections.
func (c *Client) Close() {
	_ = c.whole.Close()
	for _, m := range c.members {
		_ = m.Close()
	}
}

// Member is what one member says of itself.
type Member struct {
	Endpoint  string
	Version   string
	Leader    bool
	Learner   bool
	Size, Use int64 // of its database, in bytes
	Err       error // why it says nothing
}

// answers is true also of one that knows no leader.
func (m Member) answers() bool { return m.Err == nil || errors.Is(m.Err, rpctypes.ErrNoLeader) }

// Members asks each member how it is. The next questions go to a follower.
func (c *Client) Members(ctx context.Context) []Member {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	all := make([]Member, len(c.members))
	var asked sync.WaitGroup
	for i, m := range c.members {
		asked.Go(func() {
			all[i] = Member{Endpoint: m.endpoint}
			s, err := m.Status(ctx, m.endpoint)
			if err == nil && s.Leader == 0 {
				err = rpctypes.ErrNoLeader // what it has may be old
			}
			if err != nil {
				all[i].Err = err
				return
			}
			all[i] = Member{m.endpoint, s.Version, s.Leader == s.Header.GetMemberId(), s.IsLearner, s.DbSize, s.DbSizeInUse, nil}
		})
	}
	asked.Wait()
	if at := slices.Index(c.members, c.away.Load()); at >= 0 && all[at].Err == nil {
		c.away.Store(nil)
	}
	if at := slices.IndexFunc(all, func(m Member) bool { return m.Err == nil && !m.Leader && !m.Learner }); at >= 0 {
		c.present.Store(int32(at))
	}
	return all
}

// Answering tells which member is asked, and which one does not answer, in whose place it may be; empty if all do.
func (c *Client) Answering() (endpoint, away string) {
	asked := c.members[c.present.Load()]
	if m := c.away.Load(); m != nil && m != asked { // else the next one is about to be asked
		away = m.endpoint
		c.lookAgain(m)
	}
	return asked.endpoint, away
}

// lookAgain asks the member that did not answer whether it does again, while somebody wants to know.
func (c *Client) lookAgain(m *member) {
	if !c.looking.CompareAndSwap(false, true) {
		return
	}
	go func() {
		ctx, cancel := context.WithTimeout(m.Ctx(), requestTimeout)
		defer cancel()
		if s, err := m.Status(ctx, m.endpoint); err == nil && s.Leader != 0 {
			c.away.CompareAndSwap(m, nil)
		}
		time.AfterFunc(2*time.Second, func() { c.looking.Store(false) })
	}()
}

// ask has a question answered by the present member, or else by another one. Only what changes nothing
// is asked so.
func (c *Client) ask(ctx context.Context, question func(context.Context, *member) error) error {
	var err error
	for range c.members {
		at := c.present.Load()
		err = question(ctx, c.members[at])
		if !isAway(err) {
			return err
		}
		c.away.Store(c.members[at])
		c.present.CompareAndSwap(at, (at+1)%int32(len(c.members)))
		if ctx.Err() != nil {
			return err // the next question goes to the next one
		}
	}
	return err
}

// isAway tells a member that does not answer, or not yet, from one that refuses.
func isAway(err error) bool {
	if said, ok := errors.AsType[rpctypes.EtcdError](err); ok {
		return said.Code() == codes.Unavailable || errors.Is(err, rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner))
	}
	return errors.Is(err, context.DeadlineExceeded) || status.Code(err) == codes.Unavailable
}
