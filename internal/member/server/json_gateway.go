package server

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"go.etcd.io/etcd/pkg/v3/debugutil"
	"go.etcd.io/etcd/pkg/v3/httputil"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/clientconn"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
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
	api = serveWebSockets(s.filter.WrapMemory(s.filter.WrapJSON(clientconn.WrapGateway(api))))
	mux, endpoints := http.NewServeMux(), http.NewServeMux()
	mux.Handle("/", s.filter.WrapMemory(s.filter.WrapEndpoints(endpoints)))
	mux.Handle("/v3/", api)
	mux.HandleFunc("/v3beta/", func(w http.ResponseWriter, r *http.Request) {
		r.URL.Path = "/v3/" + strings.TrimPrefix(r.URL.Path, "/v3beta/")
		api.ServeHTTP(w, r)
	})
	etcdline.HandleVersion(log, endpoints, s.Server)
	etcdhttp.HandleHealth(log, endpoints, s.Server)
	etcdhttp.HandleMetrics(endpoints)
	if config.EnablePprof {
		for path, handler := range debugutil.PProfHandlers() {
			endpoints.Handle(path, handler)
		}
	}
	grpcHandler, httpHandler := s.filter.WrapMemory(s.filter.WrapGRPC(grpcServer)), s.enforceHostWhitelist(embed.WrapCORS(config.CORS, mux))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if streamCtx.Err() != nil {
			w.Header().Set("Connection", "close")
		}
		if filter.IsGRPC(r) {
			grpcHandler.ServeHTTP(w, r)
			return
		}
		httpHandler.ServeHTTP(w, r)
	}), nil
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
