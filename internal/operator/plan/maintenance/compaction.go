package maintenance

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// historyBudget is how much history a database should hold, in bytes. See docs/decisions/0017-maintenance.md#compaction.
type historyBudget struct {
	// keep is the size to leave. A compaction is due at twice that size, and urgent at three times.
	keep int64
	// minFreed keeps a database that is full of live keys from being compacted after every few writes.
	minFreed int64
	// limit names the scarce resource.
	limit string
}

// budgetHistory allows the history a quarter of the room that the live keys leave, or less if memory is scarcer.
func budgetHistory(u state.DatabaseUsage) historyBudget {
	budget := historyBudget{keep: (u.HistoryBytes + u.FreeBytes()) / 4, minFreed: u.Quota / 32, limit: "the quota of " + state.FormatMiB(u.Quota)}
	if u.MemoryLimitBytes > 0 && u.HistoryIndexBytes > 0 {
		// The index then peaks at an eighth of the limit. The garbage collector needs as much again.
		if keep := float64(u.HistoryBytes) * float64(u.MemoryLimitBytes/16) / float64(u.HistoryIndexBytes); keep < float64(budget.keep) {
			return historyBudget{keep: int64(keep), minFreed: int64(keep) / 4, limit: "the memory limit of " + state.FormatMiB(u.MemoryLimitBytes)}
		}
	}
	return budget
}

// CompactHistory deletes the older part of the history before it fills the database. It needs only a quorum.
func CompactHistory(c *state.Cluster) *decision.Decision {
	if !c.CompactWhenNeeded || c.Record.Restore.InProgress() || c.Fence() != 0 {
		return nil
	}
	u, ok := c.DatabaseUsage()
	if !ok || u.Outdated {
		return nil
	}
	if len(c.NoSpaceAlarms()) > 0 && len(votersNearQuota(c)) > 0 {
		return compactFullDatabase(c, u)
	}
	budget := budgetHistory(u)
	isUrgent := u.HistoryBytes >= 3*budget.keep
	// While members disagree, the history is evidence, and may hold the only good version of a key.
	if u.HistoryBytes < 2*budget.keep || !isUrgent && (u.Hashing || c.KeysDiffer() || c.HasTwoHistories()) {
		return nil
	}
	return compactWithin(c, u, budget, isUrgent, reason.Compacting, "Old revisions take too much of "+budget.limit)
}

// compactFullDatabase makes room for ClearNoSpaceAlarm, unless the live keys alone would keep the alarm raised.
func compactFullDatabase(c *state.Cluster, u state.DatabaseUsage) *decision.Decision {
	if state.IsNearQuota(u.LiveBytes, u.Quota) {
		return nil
	}
	u.OverheadBytes = 0 // A defragmentation follows.
	budget := budgetHistory(u)
	budget.keep = max(0, min(budget.keep, u.Quota/4*3-u.LiveBytes))
	if u.MemoryLimitBytes > 0 { // A defragmentation holds large values in memory.
		budget.keep = min(budget.keep, u.MemoryLimitBytes/8)
	}
	isUrgent := !isWellBelowQuota(u.LiveBytes+u.HistoryBytes, u.Quota)
	if !isUrgent && u.HistoryBytes < 2*budget.keep {
		return nil
	}
	return compactWithin(c, u, budget, isUrgent, reason.NoSpace, "etcd refuses writes: the database has reached its quota")
}

// compactWithin compacts as far as it can while it leaves the budget and stays behind the archiver. A large deletion is
// one step, so it stays revertible. Only if that frees too little, and room is urgently needed, does it go further.
func compactWithin(c *state.Cluster, u state.DatabaseUsage, budget historyBudget, isUrgent bool, reasonCode reason.Reason, cause string) *decision.Decision {
	archived, hasArchiver := c.ArchivedRevision(u.Compacted)
	excess := u.HistoryBytes - budget.keep
	var chosen memberapi.CompactionStep
	sufficient := memberapi.CompactionStep{Revision: u.Revision, FreedBytes: u.HistoryBytes}
	for _, step := range u.Steps {
		if step.FreedBytes > excess {
			sufficient = step
			break
		}
		if !hasArchiver || step.Revision <= archived {
			chosen = step
		}
	}
	if isUrgent && (chosen.FreedBytes < budget.minFreed || budget.keep == 0) {
		chosen = sufficient
	}
	if chosen.FreedBytes < max(1, budget.minFreed) || chosen.Revision <= u.Compacted {
		return nil
	}
	message := fmt.Sprintf("%s. Compacting the history up to revision %d, which frees about %s of its %s.",
		cause, chosen.Revision, state.FormatMiB(chosen.FreedBytes), state.FormatMiB(u.HistoryBytes))
	if hasArchiver && chosen.Revision > archived {
		message += " There is no room to wait for the archiver, so the archive may get a gap."
	}
	return decision.Act(action.Compact{Revision: chosen.Revision}, reasonCode, message)
}

// ReportFailedCompaction reports a compaction that is still needed, and waits for its retry.
func ReportFailedCompaction(c *state.Cluster) *decision.Decision {
	d := CompactHistory(c)
	if d == nil {
		return nil
	}
	return decision.Wait(d.Reason, fmt.Sprintf("The history must be compacted, but that failed: %s. Quorate tries again.",
		c.RejectedActions[action.Describe(d.Action).Name].Message))
}

// willHistoryReuseFreePages reports whether a database cycles between Quorate's compactions, or is not measured yet.
// Its file would soon grow back after a defragmentation. Other compactors usually leave much less history.
func willHistoryReuseFreePages(c *state.Cluster, status *memberapi.Etcd) bool {
	if !c.CompactWhenNeeded || status.Usage == nil || status.DBSize > status.Quota/5*4 {
		return false
	}
	u := state.DatabaseUsage{Usage: *status.Usage, Quota: status.Quota}
	return u.Revision == 0 || u.HistoryBytes >= budgetHistory(u).keep/2
}
