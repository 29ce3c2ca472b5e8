package health

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// Recovery is what is known about the disaster recovery of a cluster whose bootstrap continues from a store.
type Recovery struct {
	// Store is the name of the EtcdBackupStore that the bootstrap reads.
	Store                string
	StoreFound, ReadOnly bool
	// NamesOneBackup is true if the bootstrap always selects the same backup or file. NamesOtherData is true if it sets any
	// field that points away from the cluster's own newest backup.
	NamesOneBackup, NamesOtherData bool
	// NamesMoment is true if it has at or revision. It then loses the later writes, even if it selects the newest backup.
	NamesMoment bool
	// Scheduled is true if an active schedule of the cluster writes to the store.
	Scheduled bool
	// OwnStore names a store that an active schedule of the cluster writes to, and SuspendedSchedule a schedule that would write to
	// Store. Each may be empty.
	OwnStore, SuspendedSchedule string
	// HasBackup is true if the store has a verified backup of the cluster's timeline.
	HasBackup bool
	// Checked is true if a Job has selected a backup with the current settings. Problem is its objection, or empty.
	Checked bool
	Problem string
}

// WithRecovery returns the health of a cluster that is expected to come back from its manifest alone.
func (h Health) WithRecovery(r Recovery, cluster summary.Cluster) Health {
	var cause message.Message
	effect, useOwnStore := "After a disaster, spec.bootstrap would not restore the newest backup", r.adviseOwnStore()
	h.Check = r.judge(h.Check)

	switch {
	case !cluster.Formed, r.NamesOneBackup && h.LastVerifiedName == "":
		return h
	case r.NamesOneBackup:
		cause = message.New("It always selects the same backup or file", useOwnStore)
	case !r.StoreFound:
		cause = message.Newf("It reads EtcdBackupStore %q, which does not exist", r.Store).Advise(useOwnStore, advice.CreateStore.With("store", r.Store))
	case r.ReadOnly:
		cause = message.Newf("It reads EtcdBackupStore %q, which is read-only", r.Store).Advise(useOwnStore, advice.ApplyBackupSchedule.If(r.OwnStore == ""))
	case !r.Scheduled:
		if r.HasBackup && r.OwnStore == "" {
			effect = "After a disaster, spec.bootstrap would restore data that gets ever older"
		}
		cause = message.Newf("It reads EtcdBackupStore %q, and no active EtcdBackupSchedule of this cluster writes there", r.Store).Advise(useOwnStore,
			advice.ResumeSchedule.With("schedule", r.SuspendedSchedule).If(r.SuspendedSchedule != ""),
			advice.ApplyBackupSchedule.If(r.OwnStore+r.SuspendedSchedule == ""))
	case r.NamesMoment:
		effect = "After a disaster, spec.bootstrap would lose all writes after a fixed moment"
		cause = message.New("It still has at or revision", useOwnStore)
	case r.Problem != "" && r.NamesOtherData: // The check's own text is for a new cluster, and may offer to exclude the running one.
		cause = message.New("It still has clusterName or clusterNamespace, which select other data", useOwnStore)
	case r.Problem != "" && h.State != Descendant: // That message already has the cause and the advice.
		cause = message.New("The check reports: "+message.Clause(r.Problem), advice.ListStoredBackups.With("store", r.Store))
	case !h.hasGoodBackup():
		return h
	case !r.HasBackup:
		cause = message.Newf("It reads EtcdBackupStore %q, which has no backup of this cluster yet", r.Store).Advise(advice.MakeNewBackup.With("store", r.Store))
	default:
		return h.withCheckResult(r)
	}
	return h.withProblem(RecoveryBroken, message.New(effect).Join(cause).Advise(advice.DeclareCopy.If(r.NamesOtherData || r.ReadOnly)))
}

// withCheckResult is WithRecovery for a recovery without a known problem.
func (h Health) withCheckResult(r Recovery) Health {
	if !r.Checked {
		return h.withPendingCheck(message.New("It is not checked yet whether spec.bootstrap would restore the newest backup"))
	}
	if h.State == Recent {
		h.Message = h.Message.Note(fmt.Sprintf("spec.bootstrap would restore the newest backup in EtcdBackupStore %q", r.Store))
	}
	return h
}

// judge returns Health.Check, which was ofStore before the bootstrap was considered.
func (r Recovery) judge(ofStore v1alpha1.RecoveryPointCheck) v1alpha1.RecoveryPointCheck {
	selectsOlderData := r.NamesOneBackup || r.NamesMoment
	newBackupsAreElsewhere := !r.Scheduled && r.OwnStore != ""
	switch {
	case selectsOlderData, newBackupsAreElsewhere, !r.HasBackup, r.Problem != "":
		return v1alpha1.RecoveryCheckFailed
	case !r.Checked:
		return cmp.Or(ofStore, v1alpha1.RecoveryCheckPending)
	}
	return ofStore
}

// adviseOwnStore returns how to point the bootstrap to the backups that the cluster makes, or no advice.
func (r Recovery) adviseOwnStore() advice.Advice {
	if r.NamesOtherData {
		return advice.RecoverNewestBackup.With("store", r.OwnStore)
	}
	return advice.RecoverFromScheduledStore.With("store", r.OwnStore).If(r.OwnStore != "" && r.OwnStore != r.Store)
}

// AsCopy returns the health of a cluster with spec.bootstrap.copy. That is no fault, but the message must not suggest a way back.
func (h Health) AsCopy() Health {
	if h.State == Recent {
		h.Message = h.Message.Note("This cluster is a copy: after a disaster, spec.bootstrap would not restore its own backups")
	}
	return h
}
