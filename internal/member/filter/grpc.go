package filter

import (
	"context"
	"errors"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/tap"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/filter/authn"
	"github.com/quorate/quorate/internal/member/filter/membudget"
)

// MaxHeaderBytes limits the headers of a request. gRPC's default is 16 MiB.
const MaxHeaderBytes = 64 << 10

// ServerOptions returns the options that bound a gRPC request before it is decoded. They must follow etcd's own options,
// which limit the bytes of a message.
func (f *Filter) ServerOptions() []grpc.ServerOption {
	return []grpc.ServerOption{
		grpc.MaxHeaderListSize(MaxHeaderBytes),
		grpc.StaticStreamWindowSize(membudget.StreamWindow), grpc.StaticConnWindowSize(membudget.ConnWindow),
		grpc.ReadBufferSize(0), // for clientconn.FollowFrames
		grpc.InTapHandle(f.screenCall),
		grpc.ForceServerCodecV2(codec{}),
		grpc.RPCDecompressor(keepCompressed{}), //nolint:staticcheck // Its successor would apply to the gRPC clients of this process too.
	}
}

// screenCall sees the headers of a call, on the goroutine that reads its connection. It leaves the refusal of a stranger's call
// with a deadline to the handler. After an error from an InTapHandle, gRPC keeps the context until its deadline, which may be years away.
//
// Affects: gRPC-Go before 1.86, which has the fix. The members of etcd 3.5 and 3.6 are built with an earlier one.
// Tests: TestStrangerIsBounded/long_deadlines.
func (f *Filter) screenCall(ctx context.Context, info *tap.Info) (context.Context, error) {
	if membudget.FindCall(ctx) != nil { // Since 1.86, gRPC also shows here the calls behind an HTTP server, which WrapScreen has seen.
		return ctx, nil
	}
	from, _ := peer.FromContext(ctx)
	conn := clientconn.FromAddr(from.Addr)
	if conn == nil { // The JSON gateway calls for a request that WrapScreen has charged.
		c, isOpen := f.httpCalls.Load(strings.Join(info.Header[gatewayCallKey], ""))
		if !isOpen {
			return &membudget.Call{Context: ctx, Refusal: rpctypes.ErrGRPCCanceled}, nil
		}
		cleanMetadata(&c.(*membudget.Call).Caller, info.Header.Get, info.Header.Delete)
		return membudget.WithCall(ctx, c.(*membudget.Call)), nil
	}
	id := authn.TakeIdentity(conn, info.FullMethodName, authn.GRPCTokenHeaders, info.Header.Get, info.Header.Delete)
	c, err := f.screen(ctx, id, info.FullMethodName, info.Header, membudget.GRPCCallCost)
	if _, hasDeadline := ctx.Deadline(); err != nil && (!hasDeadline || c.Caller.Authenticated) {
		c.End()
		return ctx, err
	}
	if c.Refusal = err; errors.Is(err, membudget.ErrShareFull) {
		_ = conn.Close()
	}
	if cleanMetadata(&c.Caller, info.Header.Get, info.Header.Delete); c.IsLimited() || returnsKeys(info.FullMethodName) {
		conn.TrackCall(c)
	}
	return c, nil
}

// cleanMetadata removes the headers that etcd must not see.
func cleanMetadata(c *authn.Caller, get func(string) []string, remove func(string)) {
	if c.HasToken {
		remove("grpcgateway-accept") // With it, etcd would ignore the user that presentCaller names.
	}
	if slices.ContainsFunc(get(rpctypes.MetadataClientAPIVersionKey), isUnknownAPIVersion) {
		remove(rpctypes.MetadataClientAPIVersionKey)
	}
}

// isUnknownAPIVersion selects the values of a header that must be dropped, because etcd keeps a metric for each value.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestHostileClient/large_messages.
func isUnknownAPIVersion(version string) bool {
	minor, ok := strings.CutPrefix(version, "3.")
	return !ok || len(minor) > 2 || strings.Trim(minor, "0123456789") != ""
}
