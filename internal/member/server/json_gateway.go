package server

import (
	"context"
	"fmt"
	"net/http"
	"strings"

	"github.com/gorilla/websocket"
	"go.etcd.io/etcd/pkg/v3/debugutil"
	"go.etcd.io/etcd/pkg/v3/httputil"
	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/etcdhttp"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/filter/authn"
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
	api = s.filter.WrapJSON(api)
	mux, endpoints := http.NewServeMux(), http.NewServeMux()
	mux.Handle("/", s.filter.WrapEndpoints(endpoints))
	mux.Handle("/v3/", api)
	etcdline.HandleVersion(log, endpoints, s.Server)
	etcdhttp.HandleHealth(log, endpoints, tokenlessHealth{s.Server})
	etcdhttp.HandleMetrics(endpoints)
	if config.EnablePprof {
		for path, handler := range debugutil.PProfHandlers() {
			endpoints.Handle(path, handler)
		}
	}
	grpcHandler := s.filter.WrapScreen(grpcServer)
	httpHandler := s.filter.WrapScreen(s.enforceHostWhitelist(embed.WrapCORS(config.CORS, mux)))
	webSocketHandler := s.enforceHostWhitelist(serveWebSockets(s.filter.WrapScreen(api))) // A browser can read a refusal only as a message.
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if streamCtx.Err() != nil {
			w.Header().Set("Connection", "close")
		}
		if path, ok := strings.CutPrefix(r.URL.Path, "/v3beta/"); ok {
			r.URL.Path = "/v3/" + path
		}
		switch {
		case filter.IsGRPC(r):
			grpcHandler.ServeHTTP(w, r)
		case filter.IsJSON(r) && r.ProtoMajor == 1 && websocket.IsWebSocketUpgrade(r):
			webSocketHandler.ServeHTTP(w, r)
		default:
			httpHandler.ServeHTTP(w, r)
		}
	}), nil
}

// tokenlessHealth lets etcd's health checks read as root without a token. etcd would keep one for five minutes after each request.
//
// Affects: etcd 3.5, 3.6 and 3.7.
// Tests: TestStrangerIsBounded/health.
type tokenlessHealth struct{ *etcdserver.EtcdServer }

func (h tokenlessHealth) AuthStore() auth.AuthStore { return tokenlessAuth{h.EtcdServer.AuthStore()} }

type tokenlessAuth struct{ auth.AuthStore }

func (tokenlessAuth) WithRoot(ctx context.Context) context.Context { return authn.AsRoot(ctx) }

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
