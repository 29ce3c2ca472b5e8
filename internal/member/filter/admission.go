package filter

import (
	"context"
	"errors"
	"math"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/member/clientconn"
)

var (
	errAuthOff = status.Error(codes.FailedPrecondition,
		"etcdserver: authentication is off, so clients need a certificate; present one, or set spec.auth.mode to Enabled")
	errTooManyAnonymous = status.Error(codes.Unavailable, "etcdserver: too many requests before a login; retry later")
)

// Admission returns how a member treats clients without a certificate now. anonymous is true if they may go without a login
// while authentication is off.
func (f *Filter) Admission(anonymous bool) clientconn.Admission {
	switch {
	case f.member.IsGated(""):
		return clientconn.AdmitLater
	case f.etcd.AuthStore().IsAuthEnabled():
		return clientconn.AdmitUsers
	case anonymous:
		return clientconn.AdmitAll
	default:
		return clientconn.AdmitNone
	}
}

// Strangers are paced, in requests per second. Each has a rate of its own, so that a flood does not delay the logins of others.
const ownStrangerRate, commonStrangerRate = 100, 2000

// screen finds the caller of a request and charges it, before the body is read. The caller must call End of the result, also after
// an error. The message of a gRPC call may exceed what a stranger can send, so only a refusal from here reaches such a client.
func (f *Filter) screen(ctx context.Context, id identity, method string, isGRPC bool, headers map[string][]string, cost int64) (*call, error) {
	c := &call{Context: ctx, caller: f.findCaller(id)}
	if id.hasToken && c.caller.authenticated {
		id.conn.SetUser(c.caller.name)
	}
	err, refusal := f.chargeCall(c, method, headers, cost), c.caller.refusal
	if refusal != nil && !id.conn.IsClosed() {
		if _, isWithinOwn := f.findStranger(id.conn).rate.reserve(ownStrangerRate, 1, 0); !isWithinOwn {
			wait, _ := f.strangerRate.reserve(commonStrangerRate, 1, math.MaxInt64)
			time.Sleep(wait) // A canceled request waits too, and stays charged. Otherwise the queue would have no bound.
		}
	}
	// A watch is rejected by refuseStream, and identify decides about a token that is ahead.
	isRefused := refusal != nil && isGRPC && audiences[method] != everybody && method != watchMethod && !errors.Is(refusal, errTokenAhead)
	if err == nil && isGRPC && c.caller.hasUnknownName() && audiences[method] != everybody {
		isRefused = f.catchUp(ctx, shortCatchUp) && isRefused
		if f.refresh(c.caller).authenticated {
			c.End()
			return f.screen(ctx, id, method, isGRPC, headers, cost)
		}
	}
	switch {
	case id.conn.Admission() == clientconn.AdmitNone:
		return c, errAuthOff
	case id.conn.Admission() == clientconn.AdmitLater:
		return c, errGated
	case isRefused && !f.member.IsGated(id.commonName):
		id.conn.RequireLogin()
		c.share.load.requests.Inc()
		c.share.load.countRefusal(credentialsCheck)
		return c, refusal
	case err != nil || refusal == nil || !id.conn.IsLimited():
		return c, err
	}
	end := id.conn.BeginAnonymousRequest()
	if end == nil {
		return c, errTooManyAnonymous
	}
	context.AfterFunc(ctx, end)
	return c, nil
}

// matchScheme gives a plaintext caller the members' addresses with its own scheme. Members advertise https, so discovery never
// downgrades a client with TLS.
func matchScheme(conn *clientconn.Conn, response any) {
	list, ok := response.(interface{ GetMembers() []*pb.Member })
	if !ok || !conn.IsPlaintext() {
		return
	}
	for _, m := range list.GetMembers() {
		urls := make([]string, len(m.ClientURLs)) // etcd may share the slice.
		for i, url := range m.ClientURLs {
			urls[i] = strings.Replace(url, "https://", "http://", 1)
		}
		m.ClientURLs = urls
	}
}
