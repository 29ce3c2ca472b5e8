package recovery

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ReportApplyCrash blocks while an entry of the log crashes etcd. A new member or a survivor would apply the same entry,
// so only a restore helps. A recovery that has begun is cancelled for that restore.
func ReportApplyCrash(c *state.Cluster) *decision.Decision {
	crashed, record := c.MembersCrashedByLog(), c.Record.Restore
	if len(crashed) == 0 {
		return nil
	}
	if record.InProgress() && record.FromSurvivor && isRecoveryAbandoned(c, record) {
		return cancelImpossibleRecovery(c, record)
	}
	return decision.BlockedOnceLasted(c, reason.LogCrashesEtcd, fmt.Sprintf(
		"etcd crashes on %s while it applies the log after index %d. A recovery from a survivor would apply the same entry. "+
			"Quorate replaces no member and deletes no data.",
		list.Join(slices.Sorted(slices.Values(state.MemberNames(crashed)))), crashed[0].Agent.Database.Index),
		applyCrashAdvice(c, crashed[0])+" See "+lostQuorumGuide+"#a-log-entry-crashes-etcd.")
}

// applyCrashAdvice explains how to restore the database of a crashed member, and which writes it lacks.
func applyCrashAdvice(c *state.Cluster, source state.Member) string {
	if source.PVC == nil {
		return "Delete the EtcdCluster and apply it again, with a backup in spec.bootstrap.restore if there is one."
	}
	contents := "has every write before that entry"
	if source.CrashedAsSurvivor() { // it applied the log to a copy
		contents = "may lack the last acknowledged writes before that entry"
	}
	advice := fmt.Sprintf("%s %s. %s That drops the rest of the log.", source.Name, contents, source.DatabaseRestoreAdvice())
	if silent := state.MembersWithoutReport(c.ExpectedMembers()); len(silent) > 0 {
		advice += fmt.Sprintf(" There is no report from %s, which may have later writes.", list.Join(state.MemberNames(silent)))
	}
	if record := c.Record.Restore; record.InProgress() && !record.FromSurvivor {
		advice += fmt.Sprintf(" First delete EtcdRestore %q, which cannot complete.", record.Name)
	}
	return advice
}
