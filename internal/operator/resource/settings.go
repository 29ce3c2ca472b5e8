package resource

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/message"
)

const (
	// quotaReserveBytes is the volume space that is reserved for the write-ahead log and snapshots. The default quota
	// is half of the rest, because a defragmentation writes a second copy of the database.
	quotaReserveBytes    = int64(etcdsettings.VolumeReserveBytes)
	maxDefaultQuotaBytes = etcdsettings.AdvisedQuotaBytes
)

// EtcdSettings returns the etcd server settings of the spec, keyed by the names of etcd's flags.
func EtcdSettings(spec v1alpha1.EtcdClusterSpec) map[string]string {
	settings := maps.Clone(spec.Etcd.ExtraConfig)
	if settings == nil {
		settings = map[string]string{}
	}
	settings["quota-backend-bytes"] = strconv.FormatInt(QuotaBackendBytes(spec), 10)
	if c := spec.Etcd.AutoCompaction; c != nil {
		settings["auto-compaction-mode"] = strings.ToLower(string(compactionMode(c.Mode)))
		settings["auto-compaction-retention"] = retentionWithoutDays(c.Retention)
	}
	if n := spec.Etcd.SnapshotCount; n != nil {
		settings["snapshot-count"] = strconv.FormatInt(*n, 10)
	}
	if q := spec.Etcd.MaxRequestBytes; q != nil {
		settings["max-request-bytes"] = strconv.FormatInt(q.Value(), 10)
	}
	setMilliseconds(settings, "heartbeat-interval", spec.Etcd.HeartbeatInterval)
	setMilliseconds(settings, "election-timeout", spec.Etcd.ElectionTimeout)
	return settings
}

// QuotaBackendBytes returns the size limit of etcd's database: spec.etcd.quotaBackend, or a default based on the
// volume size.
func QuotaBackendBytes(spec v1alpha1.EtcdClusterSpec) int64 {
	if quota := spec.Etcd.QuotaBackend; quota != nil {
		return quota.Value()
	}
	return etcdsettings.DefaultQuotaBytes(spec.Storage.Size.Value())
}

// DescribeOversizedSettings warns of sizes beyond etcd's advice.
func DescribeOversizedSettings(c v1alpha1.EtcdConfiguration) (m message.Message) {
	if q := c.QuotaBackend; q != nil && q.Value() > etcdsettings.AdvisedQuotaBytes {
		m = m.Note("Warning: spec.etcd.quotaBackend is above the 8Gi that etcd advises. A larger database slows restarts, replacements and restores.")
	}
	if q := c.MaxRequestBytes; q != nil && q.Value() > etcdsettings.AdvisedRequestBytes {
		m = m.Note("Warning: spec.etcd.maxRequestBytes is above the 10Mi that etcd advises. A larger request delays all others, and can cause an election.")
	}
	return m
}

func compactionMode(mode v1alpha1.CompactionMode) v1alpha1.CompactionMode {
	return cmp.Or(mode, v1alpha1.CompactionPeriodic)
}

// retentionWithoutDays converts days, which etcd cannot parse, to hours.
func retentionWithoutDays(retention string) string {
	if d, err := v1alpha1.ParseDuration(retention); err == nil && strings.Contains(retention, "d") {
		return d.String()
	}
	return retention
}

func setMilliseconds(settings map[string]string, key string, d *metav1.Duration) {
	if d != nil {
		settings[key] = strconv.FormatInt(d.Milliseconds(), 10)
	}
}

// etcdArgs renders the settings for the member's command line, sorted.
func etcdArgs(settings map[string]string) []string {
	var args []string
	for _, key := range slices.Sorted(maps.Keys(settings)) {
		args = append(args, "--etcd="+key+"="+escapeArg(settings[key]))
	}
	return args
}

// escapeArg doubles each $ in a container argument. The kubelet expands $(NAME), and turns $$ back into $.
func escapeArg(arg string) string { return strings.ReplaceAll(arg, "$", "$$") }
