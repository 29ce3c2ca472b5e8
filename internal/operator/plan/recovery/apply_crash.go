package recovery

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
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
	source := crashed[0]
	d := decision.Blocked(reason.LogCrashesEtcd, fmt.Sprintf(
		"etcd crashes on %s while it applies the log after index %d. A recovery from a survivor would apply the same entry. "+
			"Quorate replaces no member and deletes no data",
		list.Join(slices.Sorted(slices.Values(state.MemberNames(crashed)))), source.Agent.Database.Index)).IfLasting()
	if source.PVC == nil {
		return d.Advise(advice.StartFromBackup)
	}
	if source.CrashedAsSurvivor() { // it applied the log to a copy
		d.Note(fmt.Sprintf("%s may lack the last acknowledged writes before that entry", source.Name))
	} else {
		d.Note(fmt.Sprintf("%s has every write before that entry", source.Name))
	}
	if silent := state.MembersWithoutReport(c.ExpectedMembers()); len(silent) > 0 {
		d.Note(fmt.Sprintf("There is no report from %s, which may have later writes", list.Join(state.MemberNames(silent))))
	}
	if record.InProgress() && !record.FromSurvivor {
		d.Note(fmt.Sprintf("EtcdRestore %q cannot complete, and holds up any other", record.Name)).Advise(advice.DeleteRestore.With("restore", record.Name))
	}
	return d.Advise(c.DatabaseRestoreAdvice(source))
}
