package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/transport"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3rpc"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// gatewayMeasurement is the name of a measurement that can run without Kubernetes.
const gatewayMeasurement = "gateway"

// measureGateway compares the latency of a gRPC Get through a member's client port, which also serves HTTP, with the
// latency through etcd's own gRPC-only server. Both serve the same etcd instance.
func (b *bench) measureGateway(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "bench-gateway-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	for _, variant := range []struct {
		name string
		tls  bool
	}{{"gateway.grpc.ratio", true}, {"gateway.grpc.plaintext.ratio", false}} {
		ratio, err := compareGets(ctx, filepath.Join(dir, variant.name), variant.tls)
		if err != nil {
			return err
		}
		printResult(variant.name, ratio, "", atMost(1.05))
	}
	return nil
}

func compareGets(ctx context.Context, dir string, useTLS bool) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	s, err := startMember(dir, useTLS)
	if err != nil {
		return 0, err
	}
	defer s.Stop()
	var serverTLS, clientTLS *tls.Config
	if useTLS {
		if serverTLS, err = s.Config().ClientTLSInfo.ServerConfig(); err != nil {
			return 0, err
		}
		if clientTLS, err = loadClientTLS(dir); err != nil {
			return 0, err
		}
	}
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	grpcOnlyServer := v3rpc.Server(s.Server, serverTLS, nil)
	go func() { _ = grpcOnlyServer.Serve(listener) }()
	defer grpcOnlyServer.Stop()

	var clients []*clientv3.Client // the member's port first
	for _, address := range []string{s.Config().AdvertiseClientUrls[0].Host, listener.Addr().String()} {
		c, err := clientv3.New(clientv3.Config{Endpoints: []string{address}, TLS: clientTLS, DialOptions: []grpc.DialOption{grpc.WithNoProxy()}})
		if err != nil {
			return 0, err
		}
		defer func() { _ = c.Close() }()
		clients = append(clients, c)
	}
	return measureLatencyRatio(ctx, clients)
}

// gatewayGets is how many gets are measured through each port.
const gatewayGets = 10_000

// measureLatencyRatio returns the median Get latency of the first client divided by that of the second. The clients
// alternate, so that background load affects both equally.
func measureLatencyRatio(ctx context.Context, clients []*clientv3.Client) (float64, error) {
	var micros [2][]float64
	for round := range gatewayGets {
		for i := range clients {
			index := (round + i) % len(clients)
			start := time.Now()
			if _, err := clients[index].Get(ctx, "k", clientv3.WithSerializable()); err != nil {
				return 0, fmt.Errorf("get: %w", err)
			}
			if round >= gatewayGets/10 { // The first tenth is the warm-up.
				micros[index] = append(micros[index], time.Since(start).Seconds()*1e6)
			}
		}
	}
	memberMedian, grpcOnlyMedian := median(micros[0]), median(micros[1])
	printNote("a get takes %.0f µs through the member's port, and %.0f µs through one for gRPC alone", memberMedian, grpcOnlyMedian)
	return memberMedian / grpcOnlyMedian, nil
}

// startMember initializes a data directory with a temporary etcd, and then starts etcd on it as a member's pod does.
func startMember(dir string, useTLS bool) (*server.Server, error) {
	c, err := configureMember(dir, "bench")
	if err := errors.Join(err, writeCertificates(dir)); err != nil {
		return nil, err
	}
	if !useTLS {
		c.Plaintext = memberapi.PlaintextAnonymous
	}
	return bootstrapMember(c, "bench="+c.PeerURL)
}

// configureMember returns a member on free ports of the loopback interface. Its certificates are those of dir.
func configureMember(dir, name string) (server.Config, error) {
	c := server.Config{Name: etcd.MemberName(name), Dir: filepath.Join(dir, name), TLSDir: dir}
	client, clientErr := findFreePort()
	peer, peerErr := findFreePort()

	c.Listen = server.Listen{Host: "127.0.0.1", Client: client, Peer: peer}
	c.PeerURL, c.ClientURL = "https://"+c.Listen.Address(peer), "https://"+c.Listen.Address(client)
	return c, errors.Join(clientErr, peerErr, os.MkdirAll(volume.Layout(c.Dir).EtcdDir(), 0o700))
}

func findFreePort() (int, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	return l.Addr().(*net.TCPAddr).Port, l.Close()
}

// bootstrapMember lets etcd create a member's data, because a member starts only on existing data. It returns once the cluster has formed.
func bootstrapMember(c server.Config, initialCluster string) (*server.Server, error) {
	config, err := server.EmbedConfig(c)
	if err != nil {
		return nil, err
	}
	config.InitialCluster, config.ClusterState = initialCluster, embed.ClusterStateFlagNew
	first, err := embed.StartEtcd(config)
	if err != nil {
		return nil, err
	}

	// The log begins with one entry for each member. They need no quorum.
	for first.Server.AppliedIndex() < uint64(strings.Count(initialCluster, "=")) {
		time.Sleep(10 * time.Millisecond)
	}
	first.Server.HardStop()
	first.Close()

	s, err := server.Start(c, zap.NewNop())
	if err != nil {
		return nil, err
	}
	if !s.AwaitJoined() {
		return nil, errors.New("etcd ended")
	}
	return s, nil
}

// writeCertificates creates one self-signed certificate that serves as peer, server and client certificate, and as CA.
// It also creates the key for tokens.
func writeCertificates(dir string) error {
	if _, err := transport.SelfCert(zap.NewNop(), dir, []string{"127.0.0.1:0"}, 1, x509.ExtKeyUsageClientAuth); err != nil {
		return fmt.Errorf("make a certificate: %w", err)
	}
	for name, source := range map[string]string{
		"server.crt": "cert.pem", "server.key": "key.pem", "client-ca.crt": "cert.pem", "peer.crt": "cert.pem", "peer.key": "key.pem", "peer-ca.crt": "cert.pem",
	} {
		if err := os.Link(filepath.Join(dir, source), filepath.Join(dir, name)); err != nil {
			return err
		}
	}
	return os.WriteFile(filepath.Join(dir, pki.KeyTokenKey), []byte(rand.Text()+rand.Text()), 0o600)
}

func loadClientTLS(dir string) (*tls.Config, error) {
	return transport.TLSInfo{
		CertFile: filepath.Join(dir, "cert.pem"), KeyFile: filepath.Join(dir, "key.pem"), TrustedCAFile: filepath.Join(dir, "cert.pem"),
	}.ClientConfig()
}
