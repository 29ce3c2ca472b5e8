package main

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"flag"
	"fmt"
	"net"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/hostile"
	"github.com/quorate/quorate/test/storeserver/relay"
)

const usage = "usage: client [flags] put KEY VALUE | get KEY | writer PREFIX | steady LISTEN | application LISTEN | keep-members NAME... | relay LISTEN TARGET"

func main() {
	if len(os.Args) > 1 && os.Args[1] == "run" {
		fmt.Println("error:", runHostileMember())
		os.Exit(1)
	}
	endpoint := flag.String("endpoint", "", "URL of the client Service")
	serverName := flag.String("server-name", "", "name that the certificate must contain; empty: the endpoint's host")
	dir := flag.String("tls", "/tls", "directory with ca.crt, tls.crt and tls.key; empty: plain text")
	user := flag.String("user", "", "NAME:PASSWORD of the etcd user; empty: no login")
	attemptTimeout := flag.Duration("attempt", time.Second, "deadline of one attempt")
	writeTimeout := flag.Duration("patience", time.Second, "timeout of one write of steady, including retries")
	connections := flag.Int("connections", 1, "number of connections that steady writes through")
	pause := flag.Duration("pause", 50*time.Millisecond, "pause between two writes of writer")
	rate := flag.Int("rate", 1<<30, "bytes per second that relay forwards")
	delay := flag.Duration("delay", 0, "latency that relay adds to each request")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	r := &runner{
		endpoint: *endpoint, tlsDir: *dir, serverName: *serverName, user: *user,
		attemptTimeout: *attemptTimeout, writeTimeout: *writeTimeout, pause: *pause, connections: *connections,
	}
	var err error
	if flag.NArg() == 3 && flag.Arg(0) == "relay" {
		err = runRelay(ctx, flag.Arg(1), flag.Arg(2), relay.Link{BytesPerSecond: *rate, Delay: *delay})
	} else {
		err = r.run(ctx, flag.Args())
	}
	if err != nil {
		fmt.Println("error:", err)
		os.Exit(1)
	}
}

// runHostileMember runs a malicious member in a member's pod whose image was replaced.
func runHostileMember() error {
	member := os.Getenv("POD_NAME")
	addresses, err := net.LookupHost(member) // the kubelet writes the pod's addresses into /etc/hosts
	if err != nil {
		return err
	}
	return hostile.RunPod("/etc/quorate/tls", addresses[0], etcd.MemberName(member))
}

// runRelay proxies connections until the context is canceled.
func runRelay(ctx context.Context, listenAddress, target string, link relay.Link) error {
	listener, err := net.Listen("tcp", listenAddress)
	if err != nil {
		return err
	}
	return relay.Serve(ctx, listener, target, link)
}

func loadTLSConfig(dir, serverName string) (*tls.Config, error) {
	if dir == "" {
		return nil, nil
	}
	pair, err := tls.LoadX509KeyPair(dir+"/tls.crt", dir+"/tls.key")
	if err != nil {
		return nil, err
	}
	bundle, err := os.ReadFile(dir + "/ca.crt")
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(bundle) {
		return nil, errors.New("ca.crt holds no certificate")
	}
	return &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{pair}, RootCAs: roots, ServerName: serverName}, nil
}

// runner runs the subcommands against one endpoint. It reconnects after each failure, because a Service address covers
// several members, and one of them may hang.
type runner struct {
	endpoint                            string
	tlsDir, serverName, user            string
	attemptTimeout, writeTimeout, pause time.Duration
	connections                         int
	client                              *clientv3.Client
}

func (r *runner) run(ctx context.Context, args []string) error {
	switch {
	case len(args) == 3 && args[0] == "put":
		return r.retry(ctx, func(ctx context.Context, c *clientv3.Client) error {
			_, err := c.Put(ctx, args[1], args[2])
			return err
		})
	case len(args) == 2 && args[0] == "get":
		return r.retry(ctx, func(ctx context.Context, c *clientv3.Client) error { return get(ctx, c, args[1]) })
	case len(args) == 2 && args[0] == "writer":
		return r.runWriter(ctx, args[1])
	case len(args) == 2 && args[0] == "steady":
		return r.runSteadyLoad(ctx, args[1])
	case len(args) == 2 && args[0] == "application":
		return r.runApplication(ctx, args[1])
	case len(args) > 1 && args[0] == "keep-members":
		return r.removeOtherMembers(ctx, args[1:])
	default:
		return errors.New(usage)
	}
}

func get(ctx context.Context, c *clientv3.Client, key string) error {
	got, err := c.Get(ctx, key)
	if err != nil {
		return err
	}
	if len(got.Kvs) == 0 {
		return fmt.Errorf("there is no key %q", key)
	}
	fmt.Println("value:", string(got.Kvs[0].Value))
	return nil
}

// removeOtherMembers removes each member that has none of the names, as the pre-upgrade hook of Bitnami's chart does.
func (r *runner) removeOtherMembers(ctx context.Context, names []string) error {
	var list *clientv3.MemberListResponse
	err := r.retry(ctx, func(ctx context.Context, c *clientv3.Client) (err error) {
		list, err = c.MemberList(ctx)
		return err
	})
	if err != nil {
		return err
	}
	for _, m := range list.Members {
		if slices.Contains(names, m.Name) {
			continue
		}
		fmt.Println("removing", m.Name)
		if _, err := r.client.MemberRemove(ctx, m.ID); err != nil {
			return err
		}
	}
	return nil
}

// retry repeats the call until it succeeds, for up to 30 seconds.
func (r *runner) retry(ctx context.Context, call func(context.Context, *clientv3.Client) error) error {
	deadline := time.Now().Add(30 * time.Second)
	for {
		err := r.callOnce(ctx, call)
		if err == nil || ctx.Err() != nil || time.Now().After(deadline) {
			return err
		}
		fmt.Println("again after:", err)
		r.sleep(ctx)
	}
}

// runWriter puts numbered keys until the context is canceled. It prints "acked N" if etcd acknowledged a write, and
// "failed N" if the outcome is unknown.
func (r *runner) runWriter(ctx context.Context, prefix string) error {
	for n := 1; ctx.Err() == nil; n++ {
		key, value := fmt.Sprintf("%s/%d", prefix, n), fmt.Sprint(n)
		err := r.callOnce(ctx, func(ctx context.Context, c *clientv3.Client) error {
			_, err := c.Put(ctx, key, value)
			return err
		})
		if err != nil {
			fmt.Println("failed", n, err)
		} else {
			fmt.Println("acked", n)
		}
		r.sleep(ctx)
	}
	return nil
}

// runSteadyLoad writes and reads until it is stopped, and serves the history over HTTP.
func (r *runner) runSteadyLoad(ctx context.Context, listenAddress string) error {
	s := &steadyLoad{
		interval: r.pause, attemptTimeout: r.attemptTimeout, writeTimeout: r.writeTimeout, maxInFlight: 1000,
		reader: &connection{dial: r.dial}, recorder: &recorder{start: time.Now()},
	}
	for range r.connections {
		s.writers = append(s.writers, &connection{dial: r.dial})
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	done := make(chan struct{})
	go func() {
		defer close(done)
		s.run(ctx)
	}()
	return s.recorder.serve(listenAddress, r.tlsDir, s.redial, func() {
		cancel()
		<-done
	})
}

func (r *runner) sleep(ctx context.Context) { sleep(ctx, r.pause) }

func (r *runner) callOnce(ctx context.Context, call func(context.Context, *clientv3.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, r.attemptTimeout)
	defer cancel()
	if r.client == nil {
		c, err := r.dial()
		if err != nil {
			return err
		}
		r.client = c
	}
	err := call(ctx, r.client)
	if err != nil {
		_ = r.client.Close()
		r.client = nil
	}
	return err
}

// dial creates an etcd client. It reads the certificates each time, because they may have been rotated.
func (r *runner) dial() (*clientv3.Client, error) {
	tlsConfig, err := loadTLSConfig(r.tlsDir, r.serverName)
	if err != nil {
		return nil, err
	}
	config := clientv3.Config{
		Endpoints: []string{r.endpoint}, TLS: tlsConfig, DialTimeout: r.attemptTimeout, Logger: zap.NewNop(),
		DialKeepAliveTime: 10 * time.Second, DialKeepAliveTimeout: 3 * time.Second,
	}
	config.Username, config.Password, _ = strings.Cut(r.user, ":")
	if tlsConfig != nil && tlsConfig.ServerName != "" {
		// clientv3 verifies the certificate against the endpoint's host and ignores TLS.ServerName.
		config.DialOptions = []grpc.DialOption{grpc.WithAuthority(tlsConfig.ServerName)}
	}
	return clientv3.New(config)
}
