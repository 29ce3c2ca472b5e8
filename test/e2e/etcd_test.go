//go:build e2e

package e2e

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	corev1 "k8s.io/api/core/v1"
)

// Ports of a member's pod.
const (
	clientPort  = 2379
	peerPort    = 2380
	probePort   = 2381
	controlPort = 2382
)

// callTimeout is the timeout of one etcd request.
const callTimeout = 5 * time.Second

// clientTLS returns the TLS configuration that an application builds from the Secret <name>-client-tls.
func (c *cluster) clientTLS() *tls.Config {
	c.t.Helper()
	secret := &corev1.Secret{}
	c.read(c.name+"-client-tls", secret)
	config, err := tlsConfigFromSecret(secret)
	if err != nil {
		c.t.Fatal(err)
	}
	config.ServerName = c.serviceHost()
	return config
}

func tlsConfigFromSecret(secret *corev1.Secret) (*tls.Config, error) {
	pair, err := tls.X509KeyPair(secret.Data["tls.crt"], secret.Data["tls.key"])
	if err != nil {
		return nil, fmt.Errorf("read Secret %s: %w", secret.Name, err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(secret.Data["ca.crt"]) {
		return nil, fmt.Errorf("read Secret %s: ca.crt holds no certificate", secret.Name)
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}, RootCAs: roots}, nil
}

// serviceHost returns the DNS name of the client Service.
func (c *cluster) serviceHost() string { return c.name + "-client." + c.namespace.name + ".svc" }

// dial returns a client of one member, through a forwarded port.
func (c *cluster) dial(pod string) *clientv3.Client {
	c.t.Helper()
	config := c.clientTLS()
	return c.dialWith(c.portForward(pod, clientPort), config)
}

// dialWith returns an etcd client for the address. A nil config means plaintext.
func (c *cluster) dialWith(address string, config *tls.Config) *clientv3.Client {
	c.t.Helper()
	client, err := newClient(address, config)
	if err != nil {
		c.t.Fatalf("create etcd client: %v", err)
	}
	c.t.Cleanup(func() { _ = client.Close() })
	return client
}

func newClient(address string, config *tls.Config) (*clientv3.Client, error) {
	return clientv3.New(newClientConfig(address, config))
}

func newClientConfig(address string, config *tls.Config) clientv3.Config {
	c := clientv3.Config{Endpoints: []string{"http://" + address}, TLS: config, DialTimeout: callTimeout, Logger: zap.NewNop()}
	if config != nil {
		c.Endpoints = []string{"https://" + address}
		// clientv3 verifies the certificate against the endpoint's host and ignores TLS.ServerName.
		c.DialOptions = []grpc.DialOption{grpc.WithAuthority(config.ServerName)}
	}
	return c
}

// client returns an etcd client connected to any ready member.
func (c *cluster) client() *clientv3.Client {
	c.t.Helper()
	var readyPod string
	eventually(c.t, mediumTimeout, "a member is ready", func(context.Context) error {
		for name, p := range c.pods() {
			if checkPodReady(&p) == nil {
				readyPod = name
				return nil
			}
		}
		return fmt.Errorf("none of %d pods is ready", len(c.pods()))
	})
	return c.dial(readyPod)
}

// voters returns the names in etcd's member list by ID. It fails the test if a member is a learner or has never started.
func (c *cluster) voters(client *clientv3.Client) map[uint64]string {
	c.t.Helper()
	names := map[uint64]string{}
	for _, m := range c.memberList(client).Members {
		if m.IsLearner || m.Name == "" {
			c.t.Errorf("member %x (%q) is a learner or never started", m.ID, m.PeerURLs)
		}
		names[m.ID] = m.Name
	}
	return names
}

// clusterID asks one member for the ID of its cluster.
func (c *cluster) clusterID(client *clientv3.Client) string {
	c.t.Helper()
	return fmt.Sprintf("%x", c.memberList(client).Header.GetClusterId())
}

// memberList returns etcd's member list. It retries, because on an overloaded machine a request may hit a leader election.
func (c *cluster) memberList(client *clientv3.Client) (list *clientv3.MemberListResponse) {
	c.t.Helper()
	eventually(c.t, mediumTimeout, "the cluster answers with its members", func(ctx context.Context) (err error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		list, err = client.MemberList(ctx)
		return err
	})
	return list
}
