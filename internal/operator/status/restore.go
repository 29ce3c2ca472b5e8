package status

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// ForRestore returns the status of an EtcdRestore. cluster is nil if the EtcdCluster does not exist.
func ForRestore(r *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster, s decision.RestoreStatus, now metav1.Time) v1alpha1.EtcdRestoreStatus {
	out := *r.Status.DeepCopy()
	if s.Reason == reason.MembersUnreachable && hasDryRunResult(r) { // GitOps tools would show the finished dry run as progressing at each restart of a member.
		return out
	}
	out.ObservedGeneration, out.ExpiryTime = r.Generation, expiryTime(r, s, now)
	printer := diagnosis.NewPrinter(r.Namespace, r.Spec.ClusterName, r.Status.Diagnoses)
	text := printer.Print(s.Message.Join(describeOtherHistory(r, cluster, s).AsNote()).Note(describeExpiry(r, s, out.ExpiryTime)))
	complete := metav1.Condition{Type: v1alpha1.ConditionComplete, Status: ConditionStatus(s.Complete), Reason: string(s.Reason), Message: text}
	SetCondition(&out.Conditions, complete, r.Generation, now)
	if s.Failed {
		failed := metav1.Condition{Type: v1alpha1.ConditionFailed, Status: metav1.ConditionTrue, Reason: string(s.Reason), Message: text}
		SetCondition(&out.Conditions, failed, r.Generation, now)
	}
	out.Progress, out.Reached = nil, toRestorePoint(s.PreviewedPoint)
	if p := s.Progress; p != nil {
		out.Progress = &v1alpha1.RestoreProgress{Step: v1alpha1.RestoreStep(p.Step)}
		previous := ptr.Deref(r.Status.Progress, v1alpha1.RestoreProgress{}).Progress
		out.Progress.Progress = ptr.Deref(ProgressOf(p.Copy, &previous), v1alpha1.Progress{Percent: int32(p.Percent)})
	}
	if s.PreviewedTimeline != 0 {
		out.FormerClusterID = s.PreviewedTimeline.String()
	}
	kstatusType := v1alpha1.ConditionReconciling
	switch {
	case s.Complete, isDryRunResult(s.Reason): // A dry run is finished once it has a result.
		kstatusType = ""
	case s.Reason == reason.ClusterNotFound:
		kstatusType = StalledAfterGracePeriod(out.Conditions, v1alpha1.ConditionComplete, now)
	case s.Blocked:
		kstatusType = v1alpha1.ConditionStalled
	}
	out.Conditions = WithKstatusCondition(out.Conditions, kstatusType, v1alpha1.ConditionComplete, now)
	out.Diagnoses = printer.Diagnoses(out.Conditions)
	if cluster == nil || cluster.Status.Record.Restore == nil || cluster.Status.Record.Restore.UID != string(r.UID) {
		return out
	}
	record := cluster.Status.Record.Restore
	out.StartTime, out.CompletionTime, out.ExpiryTime = record.StartTime, record.CompletionTime, nil
	out.FormerClusterID, out.LastRevision, out.Reached = record.FormerClusterID, record.LastRevision, record.Reached
	if s.Complete {
		out.ClusterID = cluster.Status.ClusterID
		if record.CompletionTime != nil && record.Source == v1alpha1.RestoreSourceBackup {
			out.KeptUntil = new(metav1.NewTime(record.CompletionTime.Add(oldPVCRetention(r))))
		}
	}
	return out
}

// expiryTime returns status.expiryTime. A time that has passed stays, so that a later outage does not revive the restore.
func expiryTime(r *v1alpha1.EtcdRestore, s decision.RestoreStatus, now metav1.Time) *metav1.Time {
	switch {
	case s.Complete, s.Expiry == decision.ExpiryCleared && !r.HasExpired(now.Time):
		return nil
	case s.Expiry == decision.ExpiryRunning && r.Status.ExpiryTime == nil:
		return new(metav1.NewTime(now.Add(state.RestoreExpiryMinutes * time.Minute).Truncate(time.Second)))
	default:
		return r.Status.ExpiryTime
	}
}

// describeExpiry returns a sentence with the expiry time of a delayed restore, or with what delayed an expired one, or "".
func describeExpiry(r *v1alpha1.EtcdRestore, s decision.RestoreStatus, expiry *metav1.Time) string {
	if previous := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete); previous != nil && s.Reason == reason.RestoreExpired {
		return "It was waiting with the reason " + previous.Reason
	}

	isDeletedByPlugin := s.Blocked && r.Labels[v1alpha1.LabelCreatedBy] == v1alpha1.CreatedByPlugin
	if expiry == nil || !s.Delayed || s.Reason == reason.VerifyingBackup || isDeletedByPlugin {
		return ""
	}
	return fmt.Sprintf("If this lasts until %s, this EtcdRestore expires and never runs", expiry.UTC().Format(time.RFC3339))
}

// describeOtherHistory returns a note for the dry run or the result of a restore that leaves out a diverged backup.
func describeOtherHistory(r *v1alpha1.EtcdRestore, cluster *v1alpha1.EtcdCluster, s decision.RestoreStatus) message.Message {
	p := toRestorePoint(s.PreviewedPoint)
	if s.Complete && cluster != nil && cluster.Status.Record.Restore != nil && cluster.Status.Record.Restore.UID == string(r.UID) {
		p = cluster.Status.Record.Restore.Reached
	}
	if p == nil || p.OtherHistory == "" {
		return message.Message{}
	}
	return message.Newf("The backup %s has another history than the archive, as after a volume was reverted, and is not used", p.OtherHistory).
		Advise(advice.RestoreOtherHistory.With("backup", p.OtherHistory).Proven()).AsNote()
}

func isDryRunResult(r reason.Reason) bool { return r == reason.DryRun || r == reason.DryRunBlocked }

func hasDryRunResult(r *v1alpha1.EtcdRestore) bool {
	complete := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete)
	return complete != nil && complete.ObservedGeneration == r.Generation && isDryRunResult(reason.Reason(complete.Reason))
}

func toRestorePoint(p *state.RestorePoint) *v1alpha1.RestorePoint {
	if p == nil {
		return nil
	}
	return &v1alpha1.RestorePoint{
		Time: metav1.NewMicroTime(time.UnixMilli(p.UnixMilli)), Revision: p.Revision, FromArchive: p.FromArchive, LastSegment: p.LastSegment,
		OtherHistory: p.OtherHistory,
	}
}

// CompletedRestore returns the result of the EtcdRestore whose record is complete.
func CompletedRestore(record *v1alpha1.RestoreRecord) decision.RestoreStatus {
	s := plan.RestoreComplete(record.OriginUnchecked)
	switch p := record.Reached; {
	case p == nil:
	case p.FromArchive:
		s.Message = s.Message.Note(fmt.Sprintf("The archive was restored up to %s, revision %d.", backupformat.FormatMoment(p.Time.Time), p.Revision))
	default:
		s.Message = s.Message.Note(fmt.Sprintf("No archive was used: the data is that of the backup from %s, revision %d, without later writes.",
			backupformat.FormatMoment(p.Time.Time), p.Revision))
	}
	return s
}

func oldPVCRetention(r *v1alpha1.EtcdRestore) time.Duration {
	return ptr.Deref(r.Spec.KeepOldFor, v1alpha1.Duration{Duration: v1alpha1.DefaultKeepOldFor}).Duration
}
