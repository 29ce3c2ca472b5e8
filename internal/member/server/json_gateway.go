package server

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"strings"

	"github.com/tmc/grpc-websocket-proxy/wsproxy"
	"go.etcd.io/etcd/pkg/v3/debugutil"
	"go.etcd.io/etcd/pkg/v3/httputil"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// newHTTPHandler serves the HTTP endpoints of etcd's client URL: the JSON API, /version, /health and /metrics. It also
// serves gRPC for clients that offer HTTP/1.1 in addition to HTTP/2. Once streamCtx is done, every response asks the
// client to reconnect.
func (s *Server) newHTTPHandler(streamCtx context.Context, grpcServer *grpc.Server, gateway *grpc.ClientConn) (http.Handler, error) {
	api, err := etcdline.NewGateway(context.Background(), gateway)
	if err != nil {
		return nil, fmt.Errorf("serve etcd's API in JSON: %w", err)
	}
	log, config := s.GetLogger(), s.Config()
	api = wsproxy.WebsocketProxy(api, wsproxy.WithLogger(log.Sugar()), wsproxy.WithMaxRespBodyBufferSize(math.MaxInt32),
		wsproxy.WithRequestMutator(func(_, inner *http.Request) *http.Request {
			inner.Method = http.MethodPost // a WebSocket starts with GET, which the API does not accept
			return inner
		}))
	mux := http.NewServeMux()
	mux.Handle("/v3/", api)
	mux.HandleFunc("/v3beta/", func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path = "/v3/" + strings.TrimPrefix(r.URL.Path, "/v3beta/")
		api.ServeHTTP(w, r)
	})
	etcdline.HandleVersion(log, mux, s.Server)
	etcdhttp.HandleHealth(log, mux, s.Server)
	etcdhttp.HandleMetrics(mux)
	if config.EnablePprof {
		for path, handler := range debugutil.PProfHandlers() {
			mux.Handle(path, handler)
		}
	}
	httpHandler := s.enforceHostWhitelist(embed.WrapCORS(config.CORS, mux))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if streamCtx.Err() != nil {
			w.Header().Set("Connection", "close")
		}
		if isGRPCRequest(r) {
			grpcServer.ServeHTTP(w, r)
			return
		}
		httpHandler.ServeHTTP(w, r)
	}), nil
}

func isGRPCRequest(r *http.Request) bool {
	return r.ProtoMajor == 2 && strings.HasPrefix(r.Header.Get("Content-Type"), "application/grpc")
}

// enforceHostWhitelist applies etcd's host-whitelist. Without TLS, a web page could otherwise reach etcd through DNS
// rebinding.
func (s *Server) enforceHostWhitelist(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if host := httputil.GetHostname(r); r.TLS == nil && !s.Server.IsHostWhitelisted(host) {
			http.Error(w, fmt.Sprintf("The host %q is not in etcd's setting host-whitelist. Add it there, or use TLS.", host), http.StatusMisdirectedRequest)
			return
		}
		next.ServeHTTP(w, r)
	})
}
