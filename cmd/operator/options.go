package main

import (
	"cmp"
	"flag"
	"os"
	"strings"
	"time"

	"github.com/spf13/pflag"
	"go.uber.org/zap/zapcore"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"

	"github.com/quorate/quorate/internal/lib/version"
)

// options are the operator's flags.
type options struct {
	namespace, name string
	watch           []string
	memberImage     string
	memberDigests   map[string]string
	backupImage     string
	domains         []string
	leaderElect     bool
	secretInterval  time.Duration
	compareInterval time.Duration
	metricsAddress  string
	metricsSecure   bool
	probeAddress    string
	log             zap.Options
}

func defaults() *options {
	return &options{
		namespace:       cmp.Or(os.Getenv("POD_NAMESPACE"), "default"),
		name:            cmp.Or(os.Getenv("OPERATOR_NAME"), "quorate-operator"),
		memberImage:     "ghcr.io/quorate/member:" + version.Version + "-etcd{version}",
		backupImage:     "ghcr.io/quorate/backup:" + version.Version,
		domains:         clusterDomains("/etc/resolv.conf"),
		secretInterval:  4*time.Minute + 45*time.Second, // noticed within five minutes: a cluster at rest is looked at every ten seconds
		compareInterval: 24 * time.Hour,
		metricsAddress:  ":8443",
		metricsSecure:   true,
		probeAddress:    ":8081",
		log:             zap.Options{StacktraceLevel: zapcore.PanicLevel},
	}
}

func (o *options) bind(f *pflag.FlagSet) {
	f.StringVar(&o.namespace, "namespace", o.namespace, "The operator's own namespace.")
	f.StringVar(&o.name, "name", o.name, "The operator's name, also used for its Lease. With the namespace, it identifies which operator manages an EtcdCluster.")
	f.StringSliceVar(&o.watch, "watch-namespaces", nil, "Namespaces to watch; empty for all.")
	f.StringVar(&o.memberImage, "member-image", o.memberImage, "The members' image; {version} stands for the etcd version.")
	f.StringToStringVar(&o.memberDigests, "member-digest", nil, "Digests of the members' images by etcd version, such as 3.7.3=sha256:...; they replace the tag.")
	f.StringVar(&o.backupImage, "backup-image", o.backupImage, "The image of the Jobs that make backups.")
	f.StringSliceVar(&o.domains, "cluster-domain", o.domains, "Cluster domains to include in certificates, in addition to the short DNS names. Read from /etc/resolv.conf if unset.")
	f.BoolVar(&o.leaderElect, "leader-elect", false, "Enable leader election, so that only one replica is active.")
	f.DurationVar(&o.secretInterval, "secret-interval", o.secretInterval, "How often Secrets are read again: they are never watched.")
	f.DurationVar(&o.compareInterval, "compare-interval", o.compareInterval, "How often the keys of a cluster's members are compared; 0 compares them only when etcd is compacted, and once more if they differ.")
	f.StringVar(&o.metricsAddress, "metrics-bind-address", o.metricsAddress, "The address to serve metrics on; 0 disables metrics.")
	f.BoolVar(&o.metricsSecure, "metrics-secure", o.metricsSecure, "Serve metrics over TLS, only to clients that the API server authenticates and authorizes.")
	f.StringVar(&o.probeAddress, "health-probe-bind-address", o.probeAddress, "The address to serve /healthz and /readyz on.")
	logs := flag.NewFlagSet("logs", flag.ContinueOnError)
	o.log.BindFlags(logs)
	f.AddGoFlagSet(logs)
}

// clusterDomains reads the cluster domain from the search list that the
// kubelet wrote: the entry svc.DOMAIN.
func clusterDomains(path string) []string {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil
	}
	for line := range strings.Lines(string(content)) {
		fields := strings.Fields(line)
		if len(fields) == 0 || fields[0] != "search" {
			continue
		}
		for _, entry := range fields[1:] {
			if domain, ok := strings.CutPrefix(entry, "svc."); ok {
				return []string{strings.TrimSuffix(domain, ".")}
			}
		}
	}
	return nil
}
