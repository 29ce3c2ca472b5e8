package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"time"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/pki"
)

// controlPlaneEtcd holds the address of a control plane's etcd, and the certificate files that its API server connects
// with.
type controlPlaneEtcd struct{ node, caFile, certFile, keyFile string }

// setUpControlPlane registers the flags of the control-plane mode and returns its serve function. This mode shows the
// etcd of Kubernetes itself, read-only, to users who can reach the pod and read its log.
func setUpControlPlane(flags *flag.FlagSet) func(context.Context, io.Writer, *slog.Logger) error {
	var target controlPlaneEtcd
	flags.StringVar(&target.node, "node", "", "address of the control plane's node, where its etcd listens on port 2379")
	flags.StringVar(&target.caFile, "ca", "", "file with etcd's CA certificate")
	flags.StringVar(&target.certFile, "cert", "", "file with a client certificate for etcd")
	flags.StringVar(&target.keyFile, "key", "", "file with the client certificate's private key")
	port := flags.Int("port", 8080, "port on 127.0.0.1, for kubectl port-forward")
	idleTimeout := flags.Duration("idle", time.Hour, "exit after this much time without use")
	reveal := flags.Bool("reveal-secrets", false,
		"show the values of Secrets on request: anyone with access to this pod can then read all Secrets of the cluster")
	return func(ctx context.Context, stdout io.Writer, log *slog.Logger) error {
		if target.node == "" {
			return errors.New("--node is missing: specify the address of the control plane's node")
		}
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", *port))
		if err != nil {
			return err
		}
		server := &explorer.LocalServer{Listener: listener, IdleTimeout: *idleTimeout, Log: log,
			Targets: []explorer.ResolvedTarget{{Connect: target.connect, Target: explorer.Target{
				ID: "control-plane", Title: "Kubernetes", StartPrefix: "/registry/", CanReveal: *reveal,
				ReadOnly: "The control plane's etcd is read-only here. Change its objects with kubectl.",
			}}}}
		if _, err := fmt.Fprintln(stdout, server.URL()); err != nil {
			return err
		}
		return server.Serve(ctx)
	}
}

func (e controlPlaneEtcd) connect(ctx context.Context) (*keyspace.Client, error) {
	content := pki.Content{}
	for name, file := range map[string]string{pki.KeyBundle: e.caFile, pki.KeyCert: e.certFile, pki.KeyPrivateKey: e.keyFile} {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, fmt.Errorf("read etcd's certificates: %w", err)
		}
		content[name] = text
	}
	config, err := pki.UserTLS(content)
	if err != nil {
		return nil, err
	}
	return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{"https://" + net.JoinHostPort(e.node, "2379")}, TLS: config})
}
