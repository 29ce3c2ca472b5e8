package backup

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// confirmRestore shows what r replaces, and reports whether to proceed. If the cluster's status has no timeline, as
// after an interrupted restore, it sets the one that the operator previews.
func confirmRestore(ctx context.Context, sess *session.Session, r *v1alpha1.EtcdRestore, source restoreOptions, options session.ConfirmOptions) (bool, error) {
	preview := r.DeepCopy()
	if source.state != nil {
		metav1.SetMetaDataAnnotation(&preview.ObjectMeta, backupformat.AnnotationSelectedState, source.state.Encode())
	}
	describe := previewRestore
	if isOnlyForLog := options.Yes && !options.DryRun && r.Spec.ReplacesClusterID != ""; isOnlyForLog {
		describe = previewForLog
	}
	effect, err := describe(ctx, sess, preview)
	if err != nil {
		return false, err
	}
	r.Spec.ReplacesClusterID = cmp.Or(r.Spec.ReplacesClusterID, preview.Status.FormerClusterID)

	var description strings.Builder
	output.PrintParagraph(&description, "Replaces", fmt.Sprintf("timeline %s of %s", cmp.Or(r.Spec.ReplacesClusterID, "(unknown)"), r.Spec.ClusterName))
	label := "Backup"
	if namesMoment(r.Spec.Backup) {
		label = "Restores"
	}
	output.PrintParagraph(&description, label, source.backupSummary)
	output.PrintParagraph(&description, "Effect", effect)
	if proceed, err := sess.Confirm(ctx, options, description.String()); !proceed || options.Yes || r.Spec.Source != v1alpha1.RestoreSourceSurvivor {
		return proceed, err
	}
	// An EtcdRestore names neither the survivor nor the volumes that it deletes, so only a second preview shows that they are the same.
	current, err := previewRestore(ctx, sess, r.DeepCopy())
	if err == nil && current != effect {
		err = session.OutdatedError("the members of " + r.Spec.ClusterName + " have changed")
	}
	return err == nil, err
}

// previewRestore returns the operator's description of the effects of a restore, or an error if it could not start.
// The dry-run EtcdRestore is deleted before the confirmation prompt, so killing the command there leaves nothing behind.
func previewRestore(ctx context.Context, sess *session.Session, r *v1alpha1.EtcdRestore) (description string, err error) {
	if err := sess.CreateTimestamped(ctx, r, r.Spec.ClusterName); err != nil {
		return "", err
	}
	defer func() { err = cmp.Or(err, sess.DeleteByUID(ctx, r)) }()
	start, line := time.Now(), session.ProgressLine{}
	err = sess.WaitForObject(ctx, r, session.WaitOptions{Wait: true}.NeverSilent(), "Nothing was done.", func(context.Context) (string, bool, error) {
		switch c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete); {
		case c == nil || r.Status.ObservedGeneration < r.Generation:
			return session.UnobservedHint(start), false, nil
		case c.Reason == string(reason.DryRun):
			description = diagnosis.ForDisplay(r.Status.Conditions, r.Status.Diagnoses, c.Type).Cause // This command follows the advice.
			return "", true, nil
		case c.Reason == string(reason.DryRunBlocked): // The operator repeats a blocked dry run, and the wait ends only if this lasts.
			elapsed := time.Since(start).Round(time.Second)
			cause := diagnosis.ForDisplay(r.Status.Conditions, r.Status.Diagnoses, c.Type).Cause
			return cause, false, exit.Errorf(exit.Stalled, "the dry run is still blocked after %s, so nothing was done. %s", elapsed, explainRestore(r, c.Type, true))
		case r.Status.Progress != nil && r.Status.Progress.Activity != "":
			return line.Format("", &r.Status.Progress.Progress), false, checkRestoreNotStalled(r, true)
		default:
			return c.Reason + ": " + explainRestore(r, c.Type, true), false, checkRestoreNotStalled(r, true)
		}
	})
	return description, err
}

// logPreviewTimeout is how long a preview may delay a restore that is already confirmed.
const logPreviewTimeout = 20 * time.Second

// previewForLog is previewRestore for a restore that is already confirmed. A preview that is slow or blocked does not stop it,
// because the restore makes the same checks, and may be able to wait for the cause.
func previewForLog(ctx context.Context, sess *session.Session, r *v1alpha1.EtcdRestore) (effect string, err error) {
	if err := sess.CreateTimestamped(ctx, r, r.Spec.ClusterName); err != nil {
		return "", err
	}
	defer func() { err = cmp.Or(err, sess.DeleteByUID(ctx, r)) }()

	w := session.WaitOptions{Wait: true, Timeout: logPreviewTimeout}
	err = sess.WaitForObject(ctx, r, w.NeverSilent(), "Nothing was done.", func(context.Context) (string, bool, error) {
		c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete)
		if c == nil || r.Status.ObservedGeneration < r.Generation {
			return "", false, nil
		}
		if effect = diagnosis.ForDisplay(r.Status.Conditions, r.Status.Diagnoses, c.Type).Cause; c.Reason == string(reason.DryRun) {
			return "", true, nil
		}
		effect = "Unknown. " + effect
		return "", c.Reason == string(reason.DryRunBlocked) || checkRestoreNotStalled(r, true) != nil, nil
	})
	if hasTimedOut := session.IsDetached(err) && ctx.Err() == nil; hasTimedOut {
		return cmp.Or(effect, "Unknown. The operator has not answered in time."), nil
	}
	return effect, err
}

// stalePreviewAge is the age at which a dry-run EtcdRestore is assumed to have no command waiting for it.
const stalePreviewAge = 10 * time.Minute

// deleteStalePreviews deletes the dry-run EtcdRestores that killed commands left behind. They are harmless, but
// nothing else removes them.
func deleteStalePreviews(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	restores := &v1alpha1.EtcdRestoreList{}
	if err := sess.List(ctx, restores, client.InNamespace(c.Namespace), client.MatchingLabels(session.CreatedByLabels)); err != nil {
		return err
	}
	for _, r := range restores.Items {
		if r.Spec.DryRun && r.Spec.ClusterName == c.Name && time.Since(r.CreationTimestamp.Time) > stalePreviewAge {
			if err := sess.DeleteByUID(ctx, &r); err != nil {
				return err
			}
		}
	}
	return nil
}
