//go:build etcd35

package etcdline

import (
	"net/http"

	"github.com/grpc-ecosystem/grpc-gateway/runtime"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"go.uber.org/zap"
)

type gatewayMux = runtime.ServeMux

func newGatewayMux() *gatewayMux { return runtime.NewServeMux() }

// HandleVersion registers /version and /debug/vars.
func HandleVersion(log *zap.Logger, mux *http.ServeMux, s *etcdserver.EtcdServer) {
	etcdhttp.HandleBasic(log, mux, s)
}
