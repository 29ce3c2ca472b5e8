package plugin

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
)

func (k *kube) etcdctlCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "etcdctl [NAME] -- COMMAND",
		Short: "Run the built-in etcdctl against a cluster",
		Long: `Run etcdctl 3.7 against a cluster. It is built into this plugin, which sets the endpoints and the client certificate.
It connects to the members through the API server, and writes only the files that you ask for.

Requests go to one ready member. To choose another, pass --endpoints after the --, with a URL from "endpoint status --cluster".

The exit code is that of etcdctl.`,
		Example: `  kubectl quorate etcdctl demo -- get --prefix --keys-only /
  kubectl quorate etcdctl demo -- endpoint status --cluster -w table
  kubectl quorate etcdctl demo -- snapshot save demo.db`,
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: func(cmd *cobra.Command, args []string) error {
			at := cmd.ArgsLenAtDash()
			if at < 0 || at > 1 {
				return badUsage("put -- before the etcdctl arguments, for example: kubectl quorate etcdctl demo -- endpoint status")
			}
			return k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
				return k.etcdctl(ctx, c, args[at:])
			})(cmd, args[:at])
		},
	}
}

// etcdctl takes certificates from files alone, which would stay where it ends the process, as it does on each
// error. But it speaks to its members through an HTTP proxy where there is one: that is us, who add the certificate
// and the way through the API server.
func (k *kube) etcdctl(ctx context.Context, c *v1alpha1.EtcdCluster, args []string) error {
	target, err := k.target(ctx, c)
	if err != nil {
		return err
	}
	members, err := openProxy(target.TLS, target.Dial)
	if err != nil {
		return err
	}
	defer members.close()
	if err := useProxy(members.url()); err != nil {
		return err
	}
	for _, setting := range []string{"API", "ENDPOINTS", "CACERT", "CERT", "KEY", "INSECURE_TRANSPORT", "INSECURE_SKIP_TLS_VERIFY", "DISCOVERY_SRV"} {
		_ = os.Unsetenv("ETCDCTL_" + setting) // it is for another cluster
	}
	own := []string{"etcdctl"}
	if target.TLS != nil {
		// The proxy checks whom it speaks to. Between it and etcdctl is this process alone.
		own = append(own, "--insecure-transport=false", "--insecure-skip-tls-verify")
	}
	if !slices.ContainsFunc(args, func(arg string) bool { return strings.HasPrefix(arg, "--endpoints") }) {
		own = append(own, "--endpoints="+target.Endpoints[0])
	}
	if _, set := os.LookupEnv("ETCDCTL_DIAL_TIMEOUT"); !set { // two seconds are little for a login through the API server
		own = append(own, "--dial-timeout=10s")
	}
	os.Args = append(own, args...)
	if lostQuorum(c) { // etcdctl ends the process, and says only that time is up
		k.sayf(k.ErrOut, "%s has no quorum, so most requests fail with \"context deadline exceeded\". For next steps: kubectl quorate status %s", c.Name, c.Name)
	}
	signal.Reset(os.Interrupt, syscall.SIGTERM) // `watch` ends so
	cobra.EnablePrefixMatching = true           // as etcdctl has it
	ctlv3.MustStart()
	return nil
}

// useProxy makes a proxy that of all gRPC in this process. Go reads the environment for it once, so that is as
// before afterwards: programs that log in to Kubernetes get it, too.
func useProxy(proxy string) error {
	names := []string{"HTTPS_PROXY", "https_proxy", "NO_PROXY", "no_proxy"}
	before := map[string]string{}
	for _, name := range names {
		if value, ok := os.LookupEnv(name); ok {
			before[name] = value
		}
		_ = os.Unsetenv(name)
	}
	_ = os.Setenv("HTTPS_PROXY", proxy)
	probe := &http.Request{URL: &url.URL{Scheme: "https", Host: "etcd.example:2379"}}
	got, err := http.ProxyFromEnvironment(probe)
	_ = os.Unsetenv("HTTPS_PROXY")
	for name, value := range before {
		_ = os.Setenv(name, value)
	}
	if err != nil || got == nil || got.String() != proxy {
		return fmt.Errorf("this process already uses another proxy (%v): please report this as a bug", httpproxy.FromEnvironment().HTTPSProxy)
	}
	return nil
}
