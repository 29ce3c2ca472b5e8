package backup

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// restoreInPlace replaces the data of c. It deletes an EtcdRestore that cannot start, which could otherwise start
// later and overwrite newer data.
func restoreInPlace(
	ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options restoreOptions, confirmation session.ConfirmOptions, w session.WaitOptions,
) error {
	if err := etcdcluster.CheckActive(c); err != nil {
		return err
	}
	// The EtcdRestore is created as a dry run, so that it is harmless if the response to Create is lost.
	r := &v1alpha1.EtcdRestore{
		Namespace: c.Namespace, Labels: session.CreatedByLabels,
		Spec: v1alpha1.EtcdRestoreSpec{ClusterName: c.Name, Source: v1alpha1.RestoreSourceSurvivor, LostMembers: options.lostMembers, DryRun: true},
	}
	r.Spec.ReplacesClusterID = c.Status.ClusterID // It is not read again: the user confirms the loss of this timeline only.
	podsettings.AddMetadata(r, c.Spec.CommonMetadata)
	if !options.survivor {
		r.Spec.Source, r.Spec.Backup, r.Spec.Job = v1alpha1.RestoreSourceBackup, options.source, options.job
		r.Spec.KeepOldFor = options.keepOldFor
	}
	if err := checkNoEarlierRestore(ctx, sess, r); err != nil {
		return err
	}
	if err := deleteStalePreviews(ctx, sess, c); err != nil {
		return err
	}
	if proceed, err := confirmRestore(ctx, sess, r, options, confirmation); !proceed {
		return err
	}
	if err := checkSameBackup(ctx, sess, options.backup); err != nil {
		return err
	}
	if err := sess.CreateTimestamped(ctx, r, c.Name); err != nil {
		return err
	}
	if err := startRestore(ctx, sess, r); err != nil {
		return cancelRestore(ctx, sess, r, err)
	}
	err := waitForRestore(ctx, sess, w, r)
	if exit.Code(err) == exit.Stalled {
		return cancelRestore(ctx, sess, r, err)
	}
	return err
}

// checkSameBackup fails if the name of the confirmed EtcdBackup, which may be nil, now stands for other data or for none.
func checkSameBackup(ctx context.Context, sess *session.Session, confirmed *v1alpha1.EtcdBackup) error {
	if confirmed == nil {
		return nil
	}
	inv, err := storejob.LoadInventory(ctx, sess)
	if err == nil && !slices.ContainsFunc(inv.Backups, func(b v1alpha1.EtcdBackup) bool { return b.UID == confirmed.UID }) {
		return session.OutdatedError("EtcdBackup " + confirmed.Name + " was deleted")
	}
	return err
}

// startRestore clears spec.DryRun. It checks for a competing restore both before and after, to detect a concurrent command.
func startRestore(ctx context.Context, sess *session.Session, r *v1alpha1.EtcdRestore) error {
	if err := checkNoEarlierRestore(ctx, sess, r); err != nil {
		return err
	}
	before := r.DeepCopy()
	r.Spec.DryRun = false
	if err := sess.Patch(ctx, r, client.MergeFrom(before)); err != nil {
		return err
	}
	return checkNoEarlierRestore(ctx, sess, r)
}

// checkRestoreNotStalled returns an exit.Stalled error if r waits for the user. isDeleted is true if r is gone when the user reads it.
func checkRestoreNotStalled(r *v1alpha1.EtcdRestore, isDeleted bool) error {
	if c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete); c != nil && c.Reason == string(reason.WaitingForOtherRestore) {
		return exit.Errorf(exit.Stalled, "the restore cannot start: %s", explainRestore(r, c.Type, isDeleted))
	}
	if s := etcdcluster.FindTrueCondition(r.Status.Conditions, v1alpha1.ConditionStalled); s != nil {
		return exit.Errorf(exit.Stalled, "the restore cannot continue (%s): %s", s.Reason, explainRestore(r, s.Type, isDeleted))
	}
	return nil
}

func explainRestore(r *v1alpha1.EtcdRestore, conditionType string, isDeleted bool) string {
	d := diagnosis.ForDisplay(r.Status.Conditions, r.Status.Diagnoses, conditionType)
	if isDeleted {
		d = output.WithoutCommandsOn(r.Name, d)
	}
	return output.FormatDiagnosis(d)
}
