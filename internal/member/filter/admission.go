package filter

import (
	"cmp"
	"context"
	"math"
	"strings"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/membudget"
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
// an error. The checks decide later what a stranger may call.
func (f *Filter) screen(ctx context.Context, id authn.Identity, method string, headers map[string][]string, cost int64) (*membudget.Call, error) {
	c := &membudget.Call{Context: ctx, Caller: f.Auth.FindCaller(id)}
	if id.HasToken && c.Caller.Authenticated {
		id.Conn.SetUser(c.Caller.Name)
	}
	err := f.memory.Charge(c, method, headers, cost)
	if c.Caller.Refusal != nil && !id.Conn.IsClosed() {
		if _, isWithinOwn := f.memory.StrangerRate(id.Conn).Reserve(ownStrangerRate, 1, 0); !isWithinOwn {
			wait, _ := f.strangerRate.Reserve(commonStrangerRate, 1, math.MaxInt64)
			time.Sleep(wait) // A canceled request waits too, and stays charged. Otherwise the queue would have no bound.
		}
	}
	switch id.Conn.Admission() {
	case clientconn.AdmitNone:
		return c, cmp.Or(err, authn.ErrAuthOff)
	case clientconn.AdmitLater:
		return c, cmp.Or(err, errGated)
	default:
		return c, err
	}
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

// AdmitConn counts a new connection for the user of its certificate. It closes it and returns false if that caller has too many.
// Package clientconn bounds the connections without a certificate until they log in.
func (f *Filter) AdmitConn(conn *clientconn.Conn) bool {
	c := f.Auth.FindCaller(authn.IdentityOf(conn))
	return !c.State.Enabled || !c.HasCertificate || f.memory.CountConn(&c)
}

func (*Filter) checkMemory(r *request) error {
	return membudget.CallOf(r.ctx).AwaitRoom(r.ctx, r.method)
}
