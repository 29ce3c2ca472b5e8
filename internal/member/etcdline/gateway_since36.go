//go:build !etcd35

package etcdline

import (
	"net/http"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"go.uber.org/zap"
	"google.golang.org/protobuf/encoding/protojson"
)

type gatewayMux = runtime.ServeMux

// newGatewayMux returns a mux that encodes JSON as etcd does: with protobuf field names and without zero values.
func newGatewayMux() *gatewayMux {
	return runtime.NewServeMux(runtime.WithMarshalerOption(runtime.MIMEWildcard, &runtime.HTTPBodyMarshaler{
		Marshaler: &runtime.JSONPb{
			MarshalOptions:   protojson.MarshalOptions{UseProtoNames: true},
			UnmarshalOptions: protojson.UnmarshalOptions{DiscardUnknown: true},
		},
	}))
}

// HandleVersion registers /version and /debug/vars.
func HandleVersion(_ *zap.Logger, mux *http.ServeMux, s *etcdserver.EtcdServer) {
	etcdhttp.HandleDebug(mux)
	etcdhttp.HandleVersion(mux, s)
}
