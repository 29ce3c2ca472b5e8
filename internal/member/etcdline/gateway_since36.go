//go:build !etcd35

package etcdline

import (
	"net/http"
	"strings"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"go.uber.org/zap"
	"google.golang.org/protobuf/encoding/protojson"
)

type gatewayMux = runtime.ServeMux

// newGatewayMux returns a mux that encodes JSON as etcd does: with protobuf field names and without zero values.
func newGatewayMux() *gatewayMux {
	return runtime.NewServeMux(runtime.WithIncomingHeaderMatcher(matchHeader), runtime.WithMarshalerOption(runtime.MIMEWildcard, &runtime.HTTPBodyMarshaler{
		Marshaler: &runtime.JSONPb{
			MarshalOptions:   protojson.MarshalOptions{UseProtoNames: true},
			UnmarshalOptions: protojson.UnmarshalOptions{DiscardUnknown: true},
		},
	}))
}

// matchHeader passes a header Grpc-Metadata-NAME on as the metadata NAME. etcd's clients and the request filter rely on that, but
// newer gateways than etcd's no longer do it by default.
func matchHeader(key string) (string, bool) {
	if name, ok := strings.CutPrefix(key, runtime.MetadataHeaderPrefix); ok {
		return name, true
	}
	return runtime.DefaultHeaderMatcher(key)
}

// HandleVersion registers /version and /debug/vars.
func HandleVersion(_ *zap.Logger, mux *http.ServeMux, s *etcdserver.EtcdServer) {
	etcdhttp.HandleDebug(mux)
	etcdhttp.HandleVersion(mux, s)
}
