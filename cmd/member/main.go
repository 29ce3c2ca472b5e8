// Command member runs one etcd member in a pod. See internal/member.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

func main() {
	// Peers must be reached directly, but etcd would dial them through a proxy that the environment sets.
	for _, name := range []string{"HTTP_PROXY", "http_proxy", "HTTPS_PROXY", "https_proxy"} {
		_ = os.Unsetenv(name)
	}
	if len(os.Args) < 2 {
		usage()
	}
	switch os.Args[1] {
	case "run":
		os.Exit(run(os.Args[2:]))
	case "validate":
		os.Exit(validate(os.Args[2:], os.Stdout, os.Stderr))
	case "prove":
		os.Exit(verifySnapshot(os.Args[2:], os.Stdout, os.Stderr))
	case "version":
		fmt.Println("etcd", etcdline.BinaryVersion())
	default:
		usage()
	}
}

func usage() {
	fmt.Fprintln(os.Stderr, "usage: member run [flags] | member validate [flags] | member prove [flags] | member version")
	os.Exit(2)
}

func run(args []string) int {
	config, err := parseRunFlags(args, os.Stderr)
	if errors.Is(err, flag.ErrHelp) {
		return 0
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "member:", err)
		return 2
	}
	level := zap.NewAtomicLevel()
	log := member.NewProcessLogger(level)
	defer func() { _ = log.Sync() }() // A pipe cannot be synced.
	m, err := member.New(config, log, level)
	if err != nil {
		log.Error("member cannot start", zap.Error(err))
		return 2
	}
	ctx := handleStopSignals(m)
	go member.TuneCollector(ctx)
	m.ResolvePeers(context.WithoutCancel(ctx), net.DefaultResolver) // A member that hands over needs its peers most.
	if err := m.Run(ctx); err != nil {
		log.Error("member failed", zap.Error(err))
		return 1
	}
	return 0
}

// handleStopSignals returns a context that the first signal cancels. The second signal skips the drain.
func handleStopSignals(m *member.Member) context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	go func() {
		<-signals
		cancel()
		<-signals
		m.SkipDrain()
	}()
	return ctx
}

func chooseReads() filter.Reads {
	switch {
	case os.Getenv(memberapi.UpstreamReadsEnv) != "":
		return filter.ReadsByEtcd
	case os.Getenv(memberapi.TinyReadsEnv) != "":
		return filter.ReadsInTinySteps
	default:
		return filter.ReadsByMember
	}
}

// parseRunFlags parses the flags of "member run". It writes the help text to usage on request or after an invalid flag.
func parseRunFlags(args []string, usage io.Writer) (server.Config, error) {
	config := server.Config{Listen: server.DefaultListen(), Reads: chooseReads()}
	flags := flag.NewFlagSet("member run", flag.ContinueOnError)
	flags.SetOutput(usage)
	flags.StringVar((*string)(&config.Name), "name", "", "name of this member: the pod's name")
	flags.StringVar(&config.Namespace, "namespace", "", "namespace of the pod")
	flags.StringVar(&config.Cluster, "cluster", "", "name of the EtcdCluster")
	flags.StringVar(&config.PeersService, "peers-service", "", "headless Service that gives the pods their DNS names")
	flags.StringVar(&config.ClientService, "client-service", "", "Service in front of the ready members")
	flags.StringVar(&config.Dir, "data", "/var/lib/etcd", "mount point of the volume")
	flags.StringVar(&config.TLSDir, "tls", "/etc/quorate/tls", "directory with the certificates")
	flags.StringVar(&config.Listen.Host, "listen", "", "IP address to listen on; all addresses if empty")
	flags.DurationVar(&config.DrainDelay, "drain", 2*time.Second, "how long to continue serving after a stop signal")
	flags.BoolVar(&config.SharedCA, "shared-authority", false,
		"the peer CA also signs other certificates: accept only peers whose certificate is valid for this member's host name")
	flags.StringVar(&config.TLSMinVersion, "tls-min-version", "", "TLS1.2 (default) or TLS1.3")
	flags.Func("cipher-suite", "cipher suite for TLS 1.2; may be repeated (default: the AEAD suites)", func(s string) error {
		config.CipherSuites = append(config.CipherSuites, s)
		return nil
	})
	flags.BoolVar(&config.OptionalClientCerts, "optional-client-certs", false, "serve clients with only a password while authentication is on")
	flags.Func("plaintext", "also serve clients without TLS: WithPassword or Anonymous", func(s string) error {
		if config.Plaintext = memberapi.Plaintext(s); config.Plaintext != memberapi.PlaintextWithPassword && config.Plaintext != memberapi.PlaintextAnonymous {
			return errors.New("want WithPassword or Anonymous")
		}
		return nil
	})
	flags.Func("etcd", "etcd setting as KEY=VALUE; may be repeated", func(s string) error {
		config.Options = append(config.Options, s)
		return nil
	})
	if err := flags.Parse(args); err != nil {
		return server.Config{}, err
	}
	if rest := flags.Args(); len(rest) > 0 {
		return server.Config{}, fmt.Errorf("unexpected arguments: %s", strings.Join(rest, " "))
	}
	return config, nil
}
