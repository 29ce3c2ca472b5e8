package etcdctl

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/spf13/cobra"
	"go.etcd.io/etcd/etcdctl/v3/ctlv3"
	"golang.org/x/net/http/httpproxy"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewCommand returns the command `kubectl quorate etcdctl`.
func NewCommand(sess *session.Session) *cobra.Command {
	return &cobra.Command{
		Use:   "etcdctl [NAME] -- COMMAND",
		Short: "Run the built-in etcdctl against a cluster",
		Long: `Run etcdctl 3.7 against a cluster. It is built into this plugin, which sets the endpoints and the client certificate.
It connects to the members through the API server, and writes only the files that you ask for.

Requests go to one ready member. To choose another, pass --endpoints after the --, with a URL from "endpoint status --cluster".

The exit code is that of etcdctl.`,
		Example: `  kubectl quorate etcdctl demo -- get --prefix --keys-only /
  kubectl quorate etcdctl demo -- endpoint status --cluster -w table
  kubectl quorate etcdctl demo --etcd-user orders -- get --prefix /orders/
  kubectl quorate etcdctl demo -- snapshot save demo.db`,
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: func(cmd *cobra.Command, args []string) error {
			dashIndex := cmd.ArgsLenAtDash()
			if dashIndex < 0 || dashIndex > 1 {
				return exit.UsageErrorf("put -- before the etcdctl arguments, for example: kubectl quorate etcdctl demo -- endpoint status")
			}
			if err := session.CheckNoTargetFlags(args[dashIndex:]); err != nil {
				return err
			}
			return sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
				return runEtcdctl(ctx, sess, c, args[dashIndex:])
			})(cmd, args[:dashIndex])
		},
	}
}

// runEtcdctl runs etcdctl in this process. etcdctl reads certificates only from files, and temporary files would be
// left behind because it calls os.Exit on every error. It does honor HTTPS_PROXY, so a local proxy adds the client
// certificate and tunnels through the API server.
func runEtcdctl(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, args []string) error {
	target, err := resolveTarget(ctx, sess, c, args)
	if err != nil {
		return err
	}
	memberProxy, err := startProxy(target.TLS, target.Dial)
	if err != nil {
		return err
	}
	defer memberProxy.close()
	if err := useProxy(memberProxy.url()); err != nil {
		return err
	}
	for _, setting := range []string{"API", "ENDPOINTS", "CACERT", "CERT", "KEY", "INSECURE_TRANSPORT", "INSECURE_SKIP_TLS_VERIFY", "DISCOVERY_SRV"} {
		_ = os.Unsetenv("ETCDCTL_" + setting) // The user's value is meant for another cluster.
	}
	// The proxy verifies the member's certificate. The unverified connection to the proxy stays within this process.
	baseArgs := []string{"etcdctl", "--insecure-transport=false", "--insecure-skip-tls-verify"}
	if target.Username != "" { // Other processes cannot see a change of os.Args.
		baseArgs = append(baseArgs, "--user="+target.Username, "--password="+target.Password)
	}
	if !slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--endpoints") }) {
		baseArgs = append(baseArgs, "--endpoints="+target.Endpoints[0])
	}
	if _, set := os.LookupEnv("ETCDCTL_DIAL_TIMEOUT"); !set { // The default of 2s is too short to authenticate through the API server.
		baseArgs = append(baseArgs, "--dial-timeout=10s")
	}
	os.Args = append(baseArgs, args...)
	if etcdcluster.HasLostQuorum(c) { // Warn now, because etcdctl reports only a timeout and then exits the process.
		sess.PrintLinef(sess.ErrOut, "%s has no quorum, so most requests fail with \"context deadline exceeded\". "+
			"For next steps: kubectl quorate status %s", c.Name, c.Name)
	}
	// etcdctl uses neither ctx nor the session's streams, so only the default actions can end `etcdctl watch`.
	signal.Reset(os.Interrupt, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	cobra.EnablePrefixMatching = true // This is etcdctl's default.
	ctlv3.MustStart()
	return nil
}

// resolveTarget selects the credentials. If they name a user, it removes etcdctl's own from the environment.
func resolveTarget(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, args []string) (target keyspace.Target, _ error) {
	hasUserFlag := slices.ContainsFunc(args, func(arg string) bool { return arg == "--user" || strings.HasPrefix(arg, "--user=") })
	if hasUserFlag && sess.EtcdUser != "" {
		return target, exit.UsageErrorf("--etcd-user cannot be combined with etcdctl's --user")
	}
	login, err := etcdconn.ReadLogin(ctx, sess, c)
	if err == nil && !hasUserFlag && os.Getenv("ETCDCTL_USER") == "" {
		login, err = login.ForKeys(c)
	}
	if err != nil {
		return target, err
	}
	if login.User != "" {
		for _, setting := range []string{"USER", "PASSWORD", "AUTH_JWT_TOKEN"} {
			_ = os.Unsetenv("ETCDCTL_" + setting)
		}
	}
	err = sess.NewRetrier().Do(ctx, "etcd", func() error { target, err = etcdconn.ResolveTarget(ctx, sess, c, login); return err })
	return target, err
}

// useProxy routes all gRPC connections of this process through the proxy. net/http reads the proxy variables only
// once, so useProxy triggers that read and then restores the variables, which credential plugins inherit.
func useProxy(proxyURL string) error {
	names := []string{"HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy"}
	savedEnv := map[string]string{}
	for _, name := range names {
		if value, ok := os.LookupEnv(name); ok {
			savedEnv[name] = value
		}
		_ = os.Unsetenv(name)
	}
	_ = os.Setenv("HTTPS_PROXY", proxyURL)
	probe := &http.Request{URL: &url.URL{Scheme: "https", Host: "etcd.example:2379"}}
	got, err := http.ProxyFromEnvironment(probe)
	_ = os.Unsetenv("HTTPS_PROXY")
	for name, value := range savedEnv {
		_ = os.Setenv(name, value)
	}
	if err != nil || got == nil || got.String() != proxyURL {
		return fmt.Errorf("this process already uses another proxy (%v): please report this as a bug", httpproxy.FromEnvironment().HTTPSProxy)
	}
	return nil
}
