package maintenance

import (
	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// maxQuotaBytes is the largest valid spec.etcd.quotaBackend.
const maxQuotaBytes = 128 << 30

// NearlyFullWarning warns before the database reaches its quota. The cluster stays Ready and is not Stalled, because
// GitOps tools would take that for a failed deployment. The text has no measured size, so writes do not change the status.
func NearlyFullWarning(c *state.Cluster) (m message.Message) {
	u, ok := c.DatabaseUsage()
	if !ok || !state.IsNearlyFull(u.LiveBytes+u.HistoryBytes, u.Quota) || len(c.FullDatabases()) > 0 || !c.NeedsLargerQuota() && !c.Paused {
		return m
	}
	subject := "Keys and their history"
	if state.IsNearlyFull(u.LiveBytes, u.Quota) {
		subject = "Live keys"
	}
	m = message.Newf("%s take more than %d%% of the quota of %s, at which etcd refuses writes", subject, etcdsettings.NearlyFullPercent, state.FormatMiB(u.Quota))
	if !c.NeedsLargerQuota() {
		return m.Note("Quorate does not compact while spec.paused is true")
	}
	return m.Join(adviseMoreRoom(c, u))
}

// NearlyFullNote keeps NearlyFullWarning visible while a rule waits.
func NearlyFullNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	if d.Reason != reason.DatabaseNearlyFull {
		n.Message = NearlyFullWarning(c).AsNote()
	}
	return n
}

// adviseMoreRoom begins with what loses no key: a compaction if that is enough, and then twice the quota.
func adviseMoreRoom(c *state.Cluster, u state.DatabaseUsage) (m message.Message) {
	hasManyKeys := state.IsNearlyFull(u.LiveBytes, u.Quota)
	mayHaveMuchHistory := u.Revision == 0 || state.IsNearlyFull(u.LiveBytes+u.HistoryBytes, u.Quota)
	m = m.Advise(advice.EnableCompaction.If(!c.CompactWhenNeeded && !hasManyKeys && mayHaveMuchHistory))
	var memory int64
	// Twice the keys need twice the index, the garbage collector doubles that, and half of the memory has other uses.
	if u.MemoryLimitBytes > 0 && u.LiveIndexBytes > u.MemoryLimitBytes/8 {
		memory = 2 * u.MemoryLimitBytes >> 20 << 20
	}
	if quota := min(2*u.Quota, maxQuotaBytes) >> 20 << 20; quota > u.Quota {
		larger := c.QuotaAdvice(quota, memory)
		if m = m.Advise(larger); larger.Name == "" {
			m = m.Note("The spec already asks for a larger quota. The members restart with it as soon as their volumes are large enough")
		}
	}
	if !c.CompactWhenNeeded && hasManyKeys {
		m = m.Note("Deleted keys free their space only after a compaction, which spec.maintenance.compaction.policy leaves to you")
	}

	m = m.Advise(advice.ShowUsage, advice.DeleteKeys.If(hasManyKeys || c.CompactWhenNeeded))
	m.Advice[0] = m.Advice[0].After(advice.ShowWriters) // A writer that is not stopped would fill any room again.
	return m
}
