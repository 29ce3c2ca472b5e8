package maintenance

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const (
	// maxQuotaBytes is the largest valid spec.etcd.quotaBackend.
	maxQuotaBytes = 128 << 30

	enableCompactionAdvice = "Set spec.maintenance.compaction.policy to WhenNeeded, which deletes old revisions and keeps the current value of every key."
)

func isNearlyFull(size, quota int64) bool { return size > quota/100*etcdsettings.NearlyFullPercent }

// AddNearlyFullNote warns before the database reaches its quota. The cluster stays Ready and is not Stalled, because
// GitOps tools would take that for a failed deployment. The text has no measured size, so writes do not change the status.
func AddNearlyFullNote(c *state.Cluster, d decision.Decision) decision.Decision {
	u, ok := c.DatabaseUsage()
	if !ok || !isNearlyFull(u.LiveBytes+u.HistoryBytes, u.Quota) || len(c.FullDatabases()) > 0 {
		return d
	}
	subject, advice := "Keys and their history", fullDatabaseAdvice(c, u)
	switch {
	case isNearlyFull(u.LiveBytes, u.Quota):
		subject = "Live keys"
	case c.Paused:
		advice = "Quorate does not compact while spec.paused is true."
	case c.CompactWhenNeeded:
		return d
	}
	warning := fmt.Sprintf("%s take more than %d%% of the quota of %s, at which etcd refuses writes. %s",
		subject, etcdsettings.NearlyFullPercent, state.FormatMiB(u.Quota), advice)
	if d.Reason == reason.Steady {
		d.Reason, d.Message = reason.DatabaseNearlyFull, warning+" "+d.Message
	} else {
		d.Message += " " + warning
	}
	return d
}

// fullDatabaseAdvice explains how to make room in the database.
func fullDatabaseAdvice(c *state.Cluster, u state.DatabaseUsage) string {
	deleteKeys := "Delete keys that you do not need"
	if !c.CompactWhenNeeded {
		if !isNearlyFull(u.LiveBytes, u.Quota) {
			return enableCompactionAdvice + largerQuotaAdvice(c, u)
		}
		deleteKeys += ", and compact the history"
	}
	return fmt.Sprintf("%s. `kubectl quorate usage %s` shows the largest prefixes.%s", deleteKeys, c.Members[0].ClusterName(), largerQuotaAdvice(c, u))
}

// largerQuotaAdvice names the settings that at least double the quota. It starts with a space, or is empty.
func largerQuotaAdvice(c *state.Cluster, u state.DatabaseUsage) string {
	quota := min(2*u.Quota, maxQuotaBytes) >> 20 << 20
	if quota <= u.Quota {
		return ""
	}
	var settings, note string
	if !c.QuotaFollowsVolume || quota > etcdsettings.AdvisedQuotaBytes {
		settings += " and spec.etcd.quotaBackend to " + state.FormatQuantity(quota)
	}
	if size := etcdsettings.VolumeBytesForQuota(quota); size > c.StorageSize {
		settings += " and spec.storage.size to " + state.FormatQuantity(size)
		if slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.PVC != nil && m.PVC.SizeBytes < size }) {
			note = " If the StorageClass cannot expand volumes, also name another in spec.storage.storageClassName."
		}
	}
	// Twice the keys need twice the index, the garbage collector doubles that, and half of the memory has other uses.
	if u.MemoryLimitBytes > 0 && u.LiveIndexBytes > u.MemoryLimitBytes/8 {
		settings += " and spec.podTemplate.resources.limits.memory to " + state.FormatQuantity(2*u.MemoryLimitBytes>>20<<20)
	}
	if settings == "" {
		return " The spec already asks for a larger quota, which applies once the volumes have grown and the members have restarted."
	}
	return " Or set" + settings[len(" and"):] + ", which restarts the members with a larger quota." + note
}
