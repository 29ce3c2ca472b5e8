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

// options holds the values of the operator's flags.
type options struct {
	namespace, name string
	watchNamespaces []string
	memberImage     string
	memberDigests   map[string]string
	backupImage     string
	clusterDomains  []string
	idleAbove       uint32
	maxBackups      uint
	maxRollouts     uint
	leaderElect     bool
	secretInterval  time.Duration
	compareInterval time.Duration
	metricsAddress  string
	metricsSecure   bool
	probeAddress    string
	pprofAddress    string
	log             zap.Options
}

func defaultOptions() *options {
	return &options{
		namespace:       cmp.Or(os.Getenv("POD_NAMESPACE"), "default"),
		name:            cmp.Or(os.Getenv("OPERATOR_NAME"), "quorate-operator"),
		memberImage:     version.Image("member") + "-etcd{version}",
		backupImage:     version.Image("backup"),
		clusterDomains:  readClusterDomains("/etc/resolv.conf"),
		idleAbove:       50,
		secretInterval:  4*time.Minute + 45*time.Second, // plus the poll interval of 10 s: a change is detected within five minutes
		compareInterval: 24 * time.Hour,
		metricsAddress:  ":8443",
		metricsSecure:   true,
		probeAddress:    ":8081",
		log:             zap.Options{StacktraceLevel: zapcore.PanicLevel},
	}
}

func (o *options) bindFlags(f *pflag.FlagSet) {
	f.StringVar(&o.namespace, "namespace", o.namespace, "Namespace that the operator runs in.")
	f.StringVar(&o.name, "name", o.name,
		"Name of the operator and of its Lease. Together with --namespace, it identifies the operator that manages an EtcdCluster.")
	f.StringSliceVar(&o.watchNamespaces, "watch-namespaces", nil, "Comma-separated namespaces to watch. If empty, all namespaces are watched.")
	f.StringVar(&o.memberImage, "member-image", o.memberImage, "Container image for member pods. {version} is replaced by the etcd version.")
	f.StringToStringVar(&o.memberDigests, "member-digest", nil,
		"Member image digests by etcd version, such as 3.7.5=sha256:DIGEST. A digest replaces the tag of --member-image.")
	f.StringVar(&o.backupImage, "backup-image", o.backupImage, "Container image for backup and restore Jobs.")
	f.StringSliceVar(&o.clusterDomains, "cluster-domain", o.clusterDomains,
		"Cluster domains to include in certificates, in addition to the short DNS names. Read from /etc/resolv.conf if unset.")
	f.Uint32Var(&o.idleAbove, "idle-polling-above", o.idleAbove,
		"Number of EtcdClusters above which steady ones keep no connections, and are polled once a minute. 0 means always.")
	f.UintVar(&o.maxBackups, "max-concurrent-backups", 0, "Maximum number of backups that are saved at once. If 0, there is no limit.")
	f.UintVar(&o.maxRollouts, "max-concurrent-rollouts", 0, "Maximum number of healthy clusters that restart their members at once. If 0, there is no limit.")
	f.BoolVar(&o.leaderElect, "leader-elect", false, "Enable leader election, so that only one replica is active.")
	f.DurationVar(&o.secretInterval, "secret-interval", o.secretInterval, "How often to re-read Secrets. The operator does not watch Secrets.")
	f.DurationVar(&o.compareInterval, "compare-interval", o.compareInterval,
		"How often to compare the key hashes of a cluster's members. If 0, they are compared only after a compaction, and once more if they differ.")
	f.StringVar(&o.metricsAddress, "metrics-bind-address", o.metricsAddress, "Address to serve metrics on. Set to 0 to disable metrics.")
	f.BoolVar(&o.metricsSecure, "metrics-secure", o.metricsSecure, "Serve metrics over TLS, only to clients that the API server authenticates and authorizes.")
	f.StringVar(&o.probeAddress, "health-probe-bind-address", o.probeAddress, "Address to serve /healthz and /readyz on.")
	f.StringVar(&o.pprofAddress, "pprof-bind-address", "", "Address to serve Go profiles on, without authentication, such as localhost:6060. Off if empty.")
	logFlags := flag.NewFlagSet("logs", flag.ContinueOnError)
	o.log.BindFlags(logFlags)
	f.AddGoFlagSet(logFlags)
}

// readClusterDomains returns the cluster domain from the entry svc.DOMAIN that the kubelet writes to the search list
// in resolv.conf. It returns nil if the file or the entry is missing.
func readClusterDomains(path string) []string {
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
