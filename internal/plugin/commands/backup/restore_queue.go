package backup

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// checkNoEarlierRestore returns an error if another EtcdRestore of the cluster would run before r.
func checkNoEarlierRestore(ctx context.Context, sess *session.Session, r *v1alpha1.EtcdRestore) error {
	list := &v1alpha1.EtcdRestoreList{}
	if err := sess.List(ctx, list, client.InNamespace(r.Namespace)); err != nil {
		return err
	}
	for _, other := range list.Items {
		if !runsBefore(&other, r) {
			continue
		}
		detail := ""
		if progress := etcdcluster.FormatCondition(other.Status.Conditions, other.Status.Diagnoses, v1alpha1.ConditionComplete); progress != "" {
			cause, _, _ := strings.Cut(progress, "\n")
			detail = fmt.Sprintf(" (%s)", strings.TrimSuffix(cause, "."))
		}
		return exit.Errorf(exit.Stalled, "EtcdRestore %s of %s has not finished%s, and only one restore can replace a timeline. "+
			"Nothing was changed. Wait for it to finish, or cancel it with `kubectl delete etcdrestore %s`",
			other.Name, r.Spec.ClusterName, detail, other.Name)
	}
	return nil
}

// runsBefore reports whether the operator would run other before r. If both exist and neither is a dry run, the older
// one runs first.
func runsBefore(other, r *v1alpha1.EtcdRestore) bool {
	switch {
	case other.Spec.ClusterName != r.Spec.ClusterName, other.Spec.DryRun, other.IsFinished(), r.UID != "" && other.UID == r.UID:
		return false
	case other.Spec.ReplacesClusterID == "", other.Spec.ReplacesClusterID != r.Spec.ReplacesClusterID:
		return false
	case other.Spec.Source == v1alpha1.RestoreSourceSurvivor && r.Spec.Source == v1alpha1.RestoreSourceBackup:
		return false // A restore from a backup supersedes a restore from a survivor.
	case r.UID == "" || r.Spec.DryRun:
		return true
	}
	return cmp.Or(other.CreationTimestamp.Compare(r.CreationTimestamp.Time), cmp.Compare(other.Name, r.Name)) < 0
}

// cancelRestore deletes an EtcdRestore that cannot proceed, unless it has already started to replace the cluster's
// data. It returns cause with the outcome appended.
func cancelRestore(ctx context.Context, sess *session.Session, r *v1alpha1.EtcdRestore, cause error) error {
	text := strings.TrimSuffix(cause.Error(), ".")
	c := &v1alpha1.EtcdCluster{}
	err := sess.Get(context.WithoutCancel(ctx), client.ObjectKey{Namespace: r.Namespace, Name: r.Spec.ClusterName}, c)
	if err == nil && c.Status.Record.Restore != nil && c.Status.Record.Restore.UID == string(r.UID) {
		return exit.Errorf(exit.Code(cause), "%s.\nEtcdRestore %s has already started, and continues when the cause is fixed", text, r.Name)
	}
	if err == nil {
		err = sess.DeleteByUID(ctx, r)
	}
	if err != nil {
		return exit.Errorf(exit.Code(cause), "%s.\nEtcdRestore %s still exists and may replace the data later (%w). "+
			"To prevent that, run `kubectl delete etcdrestore %s`", text, r.Name, err, r.Name)
	}
	if stalled := checkRestoreNotStalled(r, true); stalled != nil {
		text = strings.TrimSuffix(stalled.Error(), ".")
	}
	return exit.Errorf(exit.Code(cause), "%s.\nEtcdRestore %s was deleted, and nothing was changed. "+
		"The restore does not begin by itself. To try again, repeat this command", text, r.Name)
}
