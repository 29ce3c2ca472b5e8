package importer

import (
	"cmp"
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// importOrUndo runs the command, and closes the source.
func importOrUndo(ctx context.Context, sess *session.Session, src source, options importOptions) error {
	defer src.close(ctx)
	if options.undo {
		return undoImport(ctx, sess, src.connection(), options.confirmation)
	}
	target, err := src.planCluster(ctx, sess)
	if err != nil {
		return err
	}
	if err := src.connection().checkAlarms(ctx); err != nil {
		return err
	}
	if proceed, err := sess.Confirm(ctx, options.confirmation, src.describeImport(target)); !proceed {
		return err
	}
	if err := waitForOperator(ctx, sess, target, options.wait.Timeout); err != nil {
		return err
	}
	if err := copyAndFence(ctx, sess, src, target); err != nil {
		return err
	}
	return createClusterAndWait(ctx, sess, src, target, options.wait)
}

// copyAndFence takes a test copy while clients can still write, then fences the source and takes the final copy. On
// error, it removes the fence.
func copyAndFence(ctx context.Context, sess *session.Session, src source, target *v1alpha1.EtcdCluster) error {
	old, start := src.connection(), time.Now()
	if err := src.takeTestCopy(ctx, sess, target); err != nil {
		return fmt.Errorf("%w. %s was not changed", err, old.name)
	}
	finalCopyTimeout := time.Minute + 3*time.Since(start)
	if err := old.checkAlarms(ctx); err != nil { // The test copy may have taken long.
		return err
	}
	auth, err := old.readAuthVersion(ctx)
	if err != nil {
		return err
	}
	sess.PrintLinef(sess.Out, "The test copy succeeded. %s refuses writes from now on. Taking the final copy.\nIf this command is killed, unblock writes: %s",
		old.name, old.undoCommand)
	if err = old.stopWrites(ctx); err == nil {
		err = src.takeFinalCopy(ctx, sess, target, finalCopyTimeout)
	}
	if err == nil {
		err = old.checkAuthUnchanged(ctx, auth)
	}
	if err == nil {
		err = old.checkStillFenced(ctx)
	}
	if err != nil {
		return old.unfenceAfterFailure(ctx, err)
	}
	return nil
}

// createClusterAndWait creates the new cluster after the source has been fenced and copied. The operator continues to
// build the cluster if the command stops waiting.
func createClusterAndWait(ctx context.Context, sess *session.Session, src source, target *v1alpha1.EtcdCluster, w session.WaitOptions) error {
	old, bootstrap := src.connection(), target.Spec.Bootstrap.DeepCopy()
	if err := createOrUnfence(ctx, sess, old, target); err != nil {
		return err
	}
	rollBack := fmt.Sprintf("%s still refuses writes. To roll back: %s", old.name, old.undoCommand)
	detachMessage := fmt.Sprintf("Creation of %s continues in the background. %s", target.Name, rollBack)
	err := sess.WaitForCluster(ctx, w, target, detachMessage, etcdcluster.ReadyOrStalled)
	switch {
	case session.IsDetached(err) || !w.Wait:
		return err
	case err != nil:
		return exit.Errorf(exitCode(ctx, err), "%w\n%s", err, rollBack)
	case !startsFrom(target, bootstrap):
		err = fmt.Errorf("spec.bootstrap of %s was changed while it started, so it may have other data", target.Name)
	default:
		err = old.checkStillFenced(ctx)
	}
	if err != nil {
		return exit.Errorf(exitCode(ctx, err), "%w. Delete EtcdCluster %s and its PVCs, then import again. First unblock writes to %s: %s",
			err, target.Name, old.name, old.undoCommand)
	}
	sess.PrintLinef(sess.Out, "%s", src.finish(ctx, sess, target))
	return nil
}

// replaceBootstrap removes a running cluster's reference to the copy, which is now outdated. `kubectl apply` would otherwise merge it
// with the bootstrap of the user's manifest, which may be invalid.
func replaceBootstrap(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster, bootstrap *v1alpha1.Bootstrap) {
	patch := client.MergeFrom(target.DeepCopy())
	target.Spec.Bootstrap = bootstrap
	if err := sess.Patch(ctx, target, patch); err != nil {
		fmt.Fprintf(sess.ErrOut, "Warning: spec.bootstrap of %s still names the copy (%v). Remove it before you apply a manifest.\n", target.Name, err)
	}
}

// startsFrom reports whether a cluster names the same copy as want. GitOps may apply a manifest of the same name at any time.
func startsFrom(c *v1alpha1.EtcdCluster, want *v1alpha1.Bootstrap) bool {
	got := c.Spec.Bootstrap
	return got != nil && got.Restore != nil && got.Restore.BackupName == want.Restore.BackupName && got.Restore.ClaimName == want.Restore.ClaimName
}

// waitForOperator verifies that an operator watches the namespace. Otherwise the import would block writes for a
// cluster that is never built. The probe is a dry-run EtcdRestore, which changes nothing.
func waitForOperator(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster, timeout time.Duration) (err error) {
	r := &v1alpha1.EtcdRestore{Spec: v1alpha1.EtcdRestoreSpec{ClusterName: target.Name, Source: v1alpha1.RestoreSourceSurvivor, DryRun: true}}
	r.Namespace, r.Labels = target.Namespace, session.CreatedByLabels
	podsettings.AddMetadata(r, target.Spec.CommonMetadata)
	if err := sess.CreateTimestamped(ctx, r, target.Name); err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, sess.DeleteByUID(ctx, r)) }()
	noResponseMessage := fmt.Sprintf("No operator has responded in namespace %s, so nothing was done. "+
		"Check that the operator is running and that its watchNamespaces include this namespace", target.Namespace)
	waitOptions := session.WaitOptions{Wait: true, Timeout: cmp.Or(timeout, time.Minute)}
	return sess.WaitForObject(ctx, r, waitOptions, noResponseMessage, func(context.Context) (string, bool, error) {
		return "", len(r.Status.Conditions) > 0, nil
	})
}

// createOrUnfence creates the EtcdCluster, and removes the fence if the creation has certainly failed. It ignores
// Ctrl-C, because the outcome of a canceled request would be unknown.
func createOrUnfence(ctx context.Context, sess *session.Session, src *oldEtcd, target *v1alpha1.EtcdCluster) error {
	createCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	err := sess.Create(createCtx, target)
	if err == nil {
		return nil
	}
	switch getErr := sess.Get(createCtx, client.ObjectKeyFromObject(target), &v1alpha1.EtcdCluster{}); {
	case getErr == nil && !apierrors.IsAlreadyExists(err):
		return nil // The cluster was created, but the response was lost.
	case !apierrors.IsNotFound(getErr): // The cluster may exist, and would miss any new write to the source.
		return exit.Errorf(exit.Stalled, "%w. EtcdCluster %s may exist, so %s still refuses writes. If the EtcdCluster does not exist, unblock writes: %s",
			err, target.Name, src.name, src.undoCommand)
	}
	return src.unfenceAfterFailure(ctx, exit.InvalidAsUsage(err))
}

// undoImport lets the source accept writes again. This loses no data as long as no client has written to the new cluster.
func undoImport(ctx context.Context, sess *session.Session, src *oldEtcd, confirmation session.ConfirmOptions) error {
	fences, err := src.listFences(ctx)
	if err != nil {
		return err
	}
	if len(fences) == 0 {
		fmt.Fprintf(sess.Out, "No import is blocking writes to %s. Nothing was done.\n", src.name)
		return nil
	}
	description := fmt.Sprintf("%s will accept writes again. It does not contain anything that applications wrote to the new cluster.", src.name)
	if proceed, err := sess.Confirm(ctx, confirmation, description); !proceed {
		return err
	}
	if err := src.removeAllFences(ctx); err != nil {
		return err
	}
	fmt.Fprintf(sess.Out, "Done. Delete the new cluster and its PVCs before you import again under the same name.\n")
	return nil
}
