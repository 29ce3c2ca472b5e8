package filter

import (
	"errors"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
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

// screen decides about a request on a limited connection, before its body is read. It never waits for other members. grpcMethod
// is empty for other HTTP requests, whose bodies WrapJSON bounds. The caller calls end once an admitted request is finished.
func (f *Filter) screen(conn *clientconn.Conn, grpcMethod, token string) (end func(), _ error) {
	switch conn.Admission() {
	case clientconn.AdmitAll:
		return func() {}, nil
	case clientconn.AdmitNone:
		return nil, errAuthOff
	case clientconn.AdmitLater:
		return nil, errGated
	}
	refusal := rpctypes.ErrGRPCUserEmpty
	if token != "" {
		var user string
		if user, _, refusal = f.resolveTokenLocally(strings.TrimPrefix(token, bearerPrefix)); refusal == nil {
			conn.SetUser(user)
			return func() {}, nil
		}
	}
	if grpcMethod != "" && grpcMethod != watchMethod && audiences[grpcMethod] != everybody && !errors.Is(refusal, errTokenAhead) {
		return nil, refusal // The message may exceed what the connection can send, and the client must still learn the cause.
	}
	if end = conn.BeginAnonymousRequest(); end == nil {
		return nil, errTooManyAnonymous
	}
	return end, nil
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
