package inspect

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/health"
)

// RecoverySummary says what a disaster would lose now. Scripts depend on it, as on Summary.
type RecoverySummary struct {
	v1alpha1.RecoveryPoint
	// LossSeconds is the age of the oldest write that a disaster could lose. It is nil if there is no backup, or if Check is set.
	LossSeconds *int64 `json:"lossSeconds,omitempty"`
	// ArchiveEndTime and ArchiveEndRevision are set if the archive continues a backup, and a member has told where it ends.
	ArchiveEndTime     *time.Time `json:"archiveEndTime,omitempty"`
	ArchiveEndRevision int64      `json:"archiveEndRevision,omitempty"`
	// InDoubt is true if the backups have a problem that may also prevent a restore.
	InDoubt bool   `json:"inDoubt,omitempty"`
	Message string `json:"message"`
}

// recoveryFacts is what the plugin knows in addition to the status of the EtcdCluster.
type recoveryFacts struct {
	now time.Time
	// live is zero if etcd was not queried.
	live health.Cluster
	// isStatusOutdated is true if the operator may have missed that the archiver has stopped.
	isStatusOutdated bool
}

// summarizeRecovery returns nil if the operator has not reported a recovery point. It is a pure function.
func summarizeRecovery(c *v1alpha1.EtcdCluster, facts recoveryFacts) *RecoverySummary {
	if c.Status.RecoveryPoint == nil {
		return nil
	}
	r := &RecoverySummary{RecoveryPoint: *c.Status.RecoveryPoint}
	if r.BackupTime == nil {
		r.Message = describeLossWithoutBackup(c)
		return r
	}

	if end := facts.live.ArchiveEnd; r.Archive != v1alpha1.ArchiveNone && !end.Time.IsZero() {
		r.ArchiveEndTime, r.ArchiveEndRevision = &end.Time, end.Revision
	}
	if hasUnseenSpec := c.Status.ObservedGeneration < c.Generation; hasUnseenSpec {
		r.Check = cmp.Or(r.Check, v1alpha1.RecoveryCheckPending)
	}
	r.InDoubt = r.Check != "" || mayPreventRestore(findBackupProblem(c))

	var sentences []string
	switch r.Check {
	case "":
		loss, clause := r.estimateLoss(c, facts)
		r.LossSeconds, sentences = new(int64(loss.Seconds())), []string{"A disaster now would lose " + clause + "."}
		if r.InDoubt {
			sentences = append(sentences, "It may lose more, because the backups are not healthy.")
		}
	case v1alpha1.RecoveryCheckPending:
		sentences = []string{"It is unknown what a disaster would lose: the recovery is not checked with the present settings yet."}
	default:
		sentences = []string{"It is unknown what a disaster would lose: a recovery would not restore the newest data."}
	}

	sentences = append(sentences, fmt.Sprintf("The newest backup is %s old.", formatAge(facts.now.Sub(r.BackupTime.Time))))
	if drilled := r.LastSuccessfulDrillTime; drilled != nil {
		sentences = append(sentences, fmt.Sprintf("The last successful drill was %s ago.", formatAge(facts.now.Sub(drilled.Time))))
	} else {
		sentences = append(sentences, "No drill has proven a restore.")
	}
	r.Message = strings.Join(sentences, " ")
	return r
}

func describeLossWithoutBackup(c *v1alpha1.EtcdCluster) string {
	switch t := c.Status.Timeline; {
	case c.Status.ClusterID == "" && c.Spec.Bootstrap != nil:
		return "The cluster is not formed yet, so it has no writes of its own to lose."
	case t != nil && len(t.Ancestors) > 0:
		return "A disaster now would lose at least all writes since the restore: this timeline has no verified backup."
	default:
		return "A disaster now would lose all data: there is no verified backup."
	}
}

// estimateLoss returns the period whose writes are in no store, and a clause about them. There must be a backup.
func (r *RecoverySummary) estimateLoss(c *v1alpha1.EtcdCluster, facts recoveryFacts) (time.Duration, string) {
	stopped := c.Status.Hibernation
	isArchivedUntilStop := c.Spec.Hibernated && stopped != nil && stopped.Archive == v1alpha1.ArchiveComplete
	isCurrent, knowsEnd := r.Archive == v1alpha1.ArchiveCurrent, r.ArchiveEndTime != nil

	switch {
	case isArchivedUntilStop:
		return 0, "no write: the archive has the last one before the hibernation"
	case knowsEnd && isCurrent && r.ArchiveEndRevision >= facts.live.Revision:
		return 0, fmt.Sprintf("no write: the archive ends at the current revision, %d", r.ArchiveEndRevision)
	case knowsEnd && r.ArchiveEndTime.After(r.BackupTime.Time):
		loss := max(facts.now.Sub(*r.ArchiveEndTime), time.Second)
		return loss, fmt.Sprintf("the writes of the last %s: the archive ends at %s, revision %d",
			formatAge(loss), r.ArchiveEndTime.Format(time.RFC3339), r.ArchiveEndRevision)
	case !knowsEnd && isCurrent && !facts.isStatusOutdated && r.ArchiveInterval != nil:
		return r.ArchiveInterval.Duration, fmt.Sprintf("the writes of about %s, which is the interval of the archive", formatAge(r.ArchiveInterval.Duration))
	}

	loss := max(facts.now.Sub(r.BackupTime.Time), time.Second)
	if r.Archive != v1alpha1.ArchiveNone && !knowsEnd {
		return loss, fmt.Sprintf("the writes of up to %s: the end of the archive is unknown", formatAge(loss))
	}
	return loss, fmt.Sprintf("the writes of the last %s, since the newest backup", formatAge(loss))
}

// mayPreventRestore is false for the reasons of BackupHealthy that only concern new backups and segments, and for "".
func mayPreventRestore(problem reason.Reason) bool {
	switch problem {
	case "", reason.BackupFailed, reason.BackupOverdue, reason.ArchiveBroken:
		return false
	default:
		return true
	}
}

// formatCell returns the recovery point for a table. r may be nil.
func (r *RecoverySummary) formatCell() string {
	switch {
	case r == nil:
		return "-"
	case r.BackupTime == nil:
		return "none"
	case r.LossSeconds == nil:
		return "unknown"
	case r.InDoubt:
		return formatAge(time.Duration(*r.LossSeconds)*time.Second) + "?"
	default:
		return formatAge(time.Duration(*r.LossSeconds) * time.Second)
	}
}

// formatAge returns 0s for a time that another clock has put into the future.
func formatAge(age time.Duration) string { return duration.HumanDuration(max(0, age)) }
