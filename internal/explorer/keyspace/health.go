package keyspace

import (
	"cmp"
	"context"
	"errors"
	"net"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/encoding/prototext"

	"github.com/quorate/quorate/internal/explorer/health"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Health queries all endpoints, and fails only if none answers. Only a login goes through Raft, so Health works without
// quorum and may be polled. It never connects to a URL from the member list, which is untrusted.
func (c *Client) Health(ctx context.Context) (health.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	reports, errs := make([]health.Report, len(c.members)), make([]error, len(c.members))
	var wg sync.WaitGroup
	for i, m := range c.members {
		wg.Go(func() {
			r := &reports[i]
			switch *r, errs[i] = m.readStatus(ctx); {
			case errs[i] == nil:
				wg.Go(func() { r.Membership = m.listMembers(ctx) })
				r.Metrics = c.scrapeMetrics(ctx, m)
			case errors.Is(errs[i], context.DeadlineExceeded):
				r.Error = "The request timed out."
			default:
				r.Error = DescribeConnectionError(errs[i]) + "."
			}
			r.Endpoint, r.ID = m.endpoint, etcd.MemberID(m.lastID.Load())
		})
	}
	wg.Wait()
	if !slices.Contains(errs, nil) {
		return health.Cluster{}, errs[0]
	}
	return health.Assess(reports), nil
}

const (
	connectionClosed = "the connection was closed before etcd answered"
	connectionSilent = "the connection was opened, but etcd did not answer in time"
)

// transportNoise removes gRPC's wrapping from the cause of a connection error.
var transportNoise = strings.NewReplacer(
	"rpc error: code = Unavailable desc = ", "", "last connection error: ", "", "connection error: desc = ", "", "transport: ", "",
	// A port-forward to a stopped member opens, and then closes. That is no problem of authentication.
	"authentication handshake failed: io: read/write on closed pipe", connectionClosed, "authentication handshake failed: EOF", connectionClosed,
	// The kernel accepts connections for a frozen member.
	"authentication handshake failed: context deadline exceeded", connectionSilent,
	"authentication handshake failed", "the TLS handshake failed",
	"Error while dialing: ", "", `\"`, `"`, `"`, "")

// DescribeConnectionError returns the cause of err for display.
func DescribeConnectionError(err error) string {
	return transportNoise.Replace(bounds.SanitizeText(err.Error()))
}

var smallResponse = grpc.MaxCallRecvMsgSize(bounds.MaxResponseBytes)

// readStatus uses the existing connection. clientv3's Status would open a new one, and a port-forward, for each call.
func (m *member) readStatus(ctx context.Context) (health.Report, error) {
	s, err := pb.NewMaintenanceClient(m.ActiveConnection()).Status(ctx, &pb.StatusRequest{}, smallResponse)
	if err != nil {
		return health.Report{}, clientv3.ContextError(ctx, err)
	}
	m.lastID.Store(s.Header.GetMemberId())
	r := health.Report{
		ClusterID: etcd.ClusterID(s.Header.GetClusterId()), Revision: s.Header.GetRevision(), Version: bounds.SanitizeText(s.Version),
		Leader: etcd.MemberID(s.Leader), Term: s.RaftTerm, CommittedIndex: s.RaftIndex, AppliedIndex: s.RaftAppliedIndex, Learner: s.IsLearner,
		Size: s.DbSize, InUse: s.DbSizeInUse, Quota: s.DbSizeQuota,
	}
	for _, text := range s.Errors[:min(len(s.Errors), bounds.MaxItems)] { // etcd lists its alarms here, in protobuf's text format.
		if alarm := (&pb.AlarmMember{}); prototext.Unmarshal([]byte(text), alarm) == nil {
			r.Alarms = append(r.Alarms, health.Alarm{Name: alarm.Alarm.String(), MemberID: etcd.MemberID(alarm.MemberID)})
		}
	}
	return r, nil
}

// listMembers returns the member's local copy of the member list, or nil if the request fails.
func (m *member) listMembers(ctx context.Context) (members []health.ListedMember) {
	list, err := pb.NewClusterClient(m.ActiveConnection()).MemberList(ctx, &pb.MemberListRequest{}, smallResponse)
	if err != nil || len(list.Members) > bounds.MaxItems {
		return nil
	}
	for _, l := range list.Members {
		members = append(members, health.ListedMember{ID: etcd.MemberID(l.ID), Name: bounds.SanitizeText(l.Name), Learner: l.IsLearner, ClientURLs: l.ClientURLs})
	}
	return members
}

// newMetricsTransport returns a transport with the target's dialer and certificate. It follows no redirects.
func newMetricsTransport(target Target) *http.Transport {
	return &http.Transport{
		DialContext:     func(ctx context.Context, _, address string) (net.Conn, error) { return target.dial(ctx, address) },
		TLSClientConfig: target.TLS, TLSHandshakeTimeout: requestTimeout,
		MaxConnsPerHost: 1, IdleConnTimeout: time.Minute, MaxResponseHeaderBytes: bounds.MaxHeaderBytes,
	}
}

// login is the result of an attempt to get a token. clientv3 does not expose the token that it uses itself.
type login struct {
	token       string
	attemptedAt time.Time
}

// minLoginInterval limits the password checks that a member makes for its metrics.
const minLoginInterval = 10 * time.Second

// loginStatuses are the responses to a missing token, to an expired one, and to the certificate of an unknown user.
var loginStatuses = []int{http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden}

// scrapeMetrics returns zero if the member serves no metrics, as with etcd's --listen-client-http-urls. Quorate's members
// serve them only to users, so a client with a password logs in when it is refused.
func (c *Client) scrapeMetrics(ctx context.Context, m *member) health.Metrics {
	last := cmp.Or(m.metricsLogin.Load(), &login{})
	metrics, isRefused := c.requestMetrics(ctx, m.endpoint, last.token)
	if !isRefused || m.Username == "" || time.Since(last.attemptedAt) < minLoginInterval {
		return metrics
	}
	next := &login{attemptedAt: time.Now()}
	if response, err := m.Authenticate(ctx, m.Username, m.Password); err == nil {
		next.token = response.Token
		metrics, _ = c.requestMetrics(ctx, m.endpoint, next.token)
	}
	m.metricsLogin.Store(next)
	return metrics
}

func (c *Client) requestMetrics(ctx context.Context, endpoint, token string) (metrics health.Metrics, isRefused bool) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, strings.TrimSuffix(endpoint, "/")+"/metrics", nil)
	if err != nil {
		return health.Metrics{}, false
	}
	if token != "" {
		request.Header.Set("Authorization", token)
	}
	response, err := c.metricsTransport.RoundTrip(request)
	if err != nil {
		return health.Metrics{}, false
	}
	defer func() { _ = response.Body.Close() }()
	return health.ParseMetrics(response.Body), slices.Contains(loginStatuses, response.StatusCode)
}
