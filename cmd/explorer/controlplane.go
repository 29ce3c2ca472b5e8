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

// etcd is that of a control plane, and the certificate with which its API server speaks to it.
type etcd struct{ node, ca, cert, key string }

// controlPlane shows the etcd of Kubernetes itself to whoever may reach the pod and read its log. Nothing can
// be changed there.
func controlPlane(flags *flag.FlagSet) func(context.Context, io.Writer, *slog.Logger) error {
	var of etcd
	flags.StringVar(&of.node, "node", "", "address of the control plane's node, where its etcd listens on port 2379")
	flags.StringVar(&of.ca, "ca", "", "file with etcd's CA certificate")
	flags.StringVar(&of.cert, "cert", "", "file with a client certificate for etcd")
	flags.StringVar(&of.key, "key", "", "file with the client certificate's private key")
	port := flags.Int("port", 8080, "port on 127.0.0.1, for kubectl port-forward")
	idle := flags.Duration("idle", time.Hour, "exit after this much time without use")
	reveal := flags.Bool("reveal-secrets", false, "show the values of Secrets on request: anyone with access to this pod can then read all Secrets of the cluster")
	return func(ctx context.Context, stdout io.Writer, log *slog.Logger) error {
		if of.node == "" {
			return errors.New("--node is missing: specify the address of the control plane's node")
		}
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", *port))
		if err != nil {
			return err
		}
		door := &explorer.Local{Listener: listener, Idle: *idle, Log: log, Places: []explorer.Place{{Connect: of.connect, Target: explorer.Target{
			ID: "control-plane", Title: "Kubernetes", Start: "/registry/", Reveals: *reveal,
			ReadOnly: "The control plane's etcd is read-only here. Change its objects with kubectl.",
		}}}}
		if _, err := fmt.Fprintln(stdout, door.URL()); err != nil {
			return err
		}
		return door.Serve(ctx)
	}
}

func (e etcd) connect(ctx context.Context) (*keyspace.Client, error) {
	content := pki.Content{}
	for name, file := range map[string]string{pki.KeyBundle: e.ca, pki.KeyCert: e.cert, pki.KeyKey: e.key} {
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
