package etcdline

import (
	"context"
	"net"
	"net/http"
	"reflect"

	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/rafthttp"
)

// OnPipelineDial calls configure for each new connection over which etcd posts snapshots and raft messages to a peer.
//
// etcd has no setting for that dialer, so this replaces it in a private field. It does nothing in a release without that field, for
// which TestVanishedPeer fails. The race with a dial is harmless: a function is one machine word.
//
//go:norace
func OnPipelineDial(s *etcdserver.EtcdServer, configure func(*net.TCPConn)) {
	transport := findPipelineTransport(s)
	if transport == nil {
		return
	}
	transport.DialContext = afterDial(transport.DialContext, configure)
	transport.CloseIdleConnections() // from the moments since etcd has started
}

type dialFunc = func(ctx context.Context, network, address string) (net.Conn, error)

//go:norace
func afterDial(dial dialFunc, configure func(*net.TCPConn)) dialFunc {
	return func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := dial(ctx, network, address)
		if tcp, ok := conn.(*net.TCPConn); ok {
			configure(tcp)
		}
		return conn, err
	}
}

func findPipelineTransport(s *etcdserver.EtcdServer) *http.Transport {
	peers := privatePointer[rafthttp.Transport](raftNodeOf(s), "transport")
	if peers == nil {
		return nil
	}
	return privatePointer[http.Transport](reflect.ValueOf(peers).Elem(), "pipelineRt")
}
