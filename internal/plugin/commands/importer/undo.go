package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
)

// undoTimeout limits each wait of a rollback, unless --timeout does.
const undoTimeout = 5 * time.Minute

var (
	errTooLate   = errors.New("the move cannot be undone")
	errLeftovers = errors.New("the new cluster is not cleaned up yet")
)

// undo carries out --undo.
func (m *move) undo(ctx context.Context) error {
	description := fmt.Sprintf("%s will accept writes again. EtcdCluster %s and its volumes will be deleted. It has accepted no write.",
		m.old.name, m.manifest.Name)
	if m.record.Source == "" {
		if found, err := m.checkUndoWithoutRecord(ctx); err != nil || !found {
			return err
		}
		description = fmt.Sprintf("%s will accept writes again. The new cluster of its move is not in this namespace. "+
			"If it runs elsewhere, or has accepted writes, do not continue: the old etcd does not get those writes.", m.old.name)
	}
	if err := m.checkReversible(); err != nil {
		return err
	}
	if proceed, err := m.sess.Confirm(ctx, m.options.confirmation, description); !proceed {
		return err
	}
	if err := m.rollBack(ctx); err != nil {
		return exit.Errorf(exitCode(ctx, err), "%w", m.explainRollBack(err))
	}
	fmt.Fprintf(m.sess.Out, "Done. %s accepts writes again.\n", m.old.name)
	return nil
}

// checkUndoWithoutRecord reports whether a move has left the source changed. It returns an error if the target of that move may still exist.
func (m *move) checkUndoWithoutRecord(ctx context.Context) (found bool, _ error) {
	if name := m.manifest.Name; name != "" {
		c := &v1alpha1.EtcdCluster{}
		if err := m.sess.Get(ctx, client.ObjectKeyFromObject(m.manifest), c); err == nil && c.Status.ClusterID == "" && c.Status.Move != nil {
			return false, exit.UsageErrorf("this command has not created EtcdCluster %s, which has not started. Delete it and its PVCs yourself", name)
		} else if !apierrors.IsNotFound(err) {
			return false, cmp.Or(err, m.explainOpen(name))
		}
	}
	if w := m.workload; w != nil && w.claim.Fence != 0 {
		switch c := w.claim; {
		case c.Open:
			return false, m.explainOpen(c.Name)
		case !c.isFor(m.sess, m.manifest.Name):
			return false, m.explainClaim()
		}
		return true, nil
	}
	if err := m.old.reconnect(ctx); err != nil {
		return false, fmt.Errorf("%w. Or unblock writes on a member: etcdctl alarm disarm", err)
	}
	fences, err := m.listAbandonedFences(ctx)
	if err == nil && len(fences) == 0 {
		fmt.Fprintf(m.sess.Out, "No import is blocking writes to %s. Nothing was done.\n", m.old.name)
		if m.manifest.Name != "" && !m.options.confirmation.DryRun { // The command may have been killed before it created the target.
			err = m.deleteSecret(ctx)
		}
	}
	return len(fences) > 0, err
}

// listAbandonedFences returns all fences of the source, or an error if one belongs to a cluster of this namespace.
func (m *move) listAbandonedFences(ctx context.Context) ([]etcd.Fence, error) {
	fences, err := m.old.listFences(ctx)
	clusters := &v1alpha1.EtcdClusterList{}
	if err = cmp.Or(err, m.sess.List(ctx, clusters, client.InNamespace(m.sess.Namespace))); err != nil {
		return nil, err
	}
	for _, c := range clusters.Items {
		if slices.Contains(fences, fenceOf(&c)) && m.isTarget(&c) {
			return nil, exit.UsageErrorf("%s is being moved to EtcdCluster %s. Run the command for that cluster", m.old.name, c.Name)
		} else if slices.Contains(fences, fenceOf(&c)) {
			return nil, m.explainOpen(c.Name)
		}
	}
	return fences, nil
}

func (m *move) explainOpen(name string) error {
	return exit.Errorf(exit.Stalled, "%w, because EtcdCluster %s may have accepted writes that %s lacks. To return to the old data anyway, see %s",
		errTooLate, name, m.old.name, output.DocsURL(guide+"#go-back"))
}

func (m *move) checkReversible() error {
	if m.target == nil {
		return nil
	}
	if isOpening(m.target) {
		return m.explainOpen(m.target.Name)
	}
	if w := m.workload; w != nil && m.record.isSwitching() && w.isStopped() {
		if cause := w.findRestartObstacle(); cause != "" {
			return exit.Errorf(exit.Stalled, "%w, because %s is stopped, and %s. To continue: %s", errTooLate, m.old.name, cause, m.options.command)
		}
	}
	return nil
}

// cancel rolls back after a failure, even if ctx is canceled, and returns cause with the outcome.
func (m *move) cancel(ctx context.Context, cause error) error {
	code := exitCode(ctx, cause)
	fmt.Fprintf(m.sess.Out, "Canceling the move to %s.\n", m.manifest.Name)
	m.options.timeout = 0 // It may be the cause.
	if err := m.rollBack(context.WithoutCancel(ctx)); err != nil {
		return exit.Errorf(code, "%w.\nWhile canceling: %w", cause, m.explainRollBack(err))
	}
	if m.old.etcd != nil {
		if others, _ := m.old.listAlarms(ctx); len(others) > 0 {
			return exit.Errorf(code, "%w.\nThe move is canceled, but another alarm still blocks writes to %s", cause, m.old.name)
		}
	}
	return exit.Errorf(code, "%w.\nThe move is canceled: %s accepts writes, and EtcdCluster %s is deleted", cause, m.old.name, m.manifest.Name)
}

func (m *move) explainRollBack(err error) error {
	switch {
	case errors.Is(err, errTooLate):
		return err
	case errors.Is(err, errLeftovers):
		return fmt.Errorf("%w. %s accepts writes. To clean up: %s", err, m.old.name, m.old.undoCommand)
	}
	return fmt.Errorf("%w. %s may still refuse writes. Make sure that it runs, then unblock them: %s", err, m.old.name, m.old.undoCommand)
}

// rollBack deletes the target, and restores the source. It can be repeated from any point. The copy is deleted last, in case the source is lost.
func (m *move) rollBack(ctx context.Context) error {
	hadTarget := m.target != nil
	if hadTarget {
		if err := retry.RetryOnConflict(conflictBackoff, func() error { return m.deleteTarget(ctx) }); err != nil && !errors.Is(err, errTargetGone) {
			return err
		}
	}
	m.target = nil
	if err := m.restoreSource(ctx); err != nil {
		return err
	}
	if m.record.Canceled {
		if err := m.deleteVolumes(ctx, hadTarget); err != nil {
			return fmt.Errorf("%w: %w", errLeftovers, err)
		}
	}
	m.record = record{}
	return nil
}

// deleteTarget deletes the target, unless it may have accepted writes.
func (m *move) deleteTarget(ctx context.Context) error {
	if err := m.refresh(ctx); err != nil {
		return err
	}
	if err := m.checkReversible(); err != nil {
		return err
	}
	pvcs, err := m.listPVCs(ctx)
	if err != nil {
		return err
	}
	r := m.record
	r.Canceled, r.PVCs = true, nil
	for _, pvc := range pvcs {
		r.PVCs = append(r.PVCs, pvc.UID)
	}
	if err := m.saveRecord(ctx, m.target.DeepCopy(), r); err != nil {
		return err
	}
	if err := m.writeSecret(ctx); err != nil { // A full quota must not keep the source fenced.
		fmt.Fprintf(m.sess.ErrOut, "Warning: if this command is killed, the PVCs of %s remain: %v\n", m.target.Name, err)
	}
	unchanged := client.Preconditions{UID: &m.target.UID, ResourceVersion: &m.target.ResourceVersion}
	return client.IgnoreNotFound(m.sess.Delete(ctx, m.target, unchanged, client.PropagationPolicy(metav1.DeletePropagationBackground)))
}

// restoreSource undoes the changes to the source. The target must be deleted.
func (m *move) restoreSource(ctx context.Context) error {
	w, hasRecord := m.workload, m.record.Source != ""
	isClaimed := w != nil && w.claim.Fence != 0 && (w.claim.Fence == m.record.Fence || !hasRecord)
	if isClaimed {
		if err := w.restoreServices(ctx, true); err != nil {
			return err
		}
	}
	if m.record.isSwitching() || !hasRecord && m.manifest.Name != "" { // Its members would serve outdated reads, and renew leases.
		if err := m.waitForTargetPods(ctx); err != nil {
			return err
		}
	}
	if isClaimed && w.isStopped() {
		m.old.close()
		if err := w.setStopped(ctx, false); err != nil {
			return err
		}
	}
	if m.record.isFenced() || !hasRecord {
		if err := m.liftFences(ctx); err != nil {
			return err
		}
	}
	if !isClaimed {
		return nil
	}
	return m.releaseWorkload(ctx)
}

// liftFences lifts the fence of this move, or without a record all fences. It waits for a workload to start.
func (m *move) liftFences(ctx context.Context) error {
	lift := func(ctx context.Context) (err error) {
		if m.old.etcd == nil {
			err = m.old.reconnect(ctx)
		}
		fences := []etcd.Fence{m.record.Fence}
		if err == nil && m.record.Source == "" {
			fences, err = m.listAbandonedFences(ctx)
		}
		for _, fence := range fences {
			if err == nil {
				err = m.old.retry(ctx, func() error { return m.old.etcd.Unfence(ctx, fence) })
			}
		}
		return err
	}
	if m.workload == nil {
		return lift(ctx)
	}
	return m.poll(ctx, cmp.Or(m.options.timeout, undoTimeout), m.old.name+" does not answer", func(ctx context.Context) (string, bool, error) {
		err := lift(ctx)
		return "", err == nil, err
	})
}

func (m *move) waitForTargetPods(ctx context.Context) error {
	return m.poll(ctx, cmp.Or(m.options.timeout, undoTimeout), "Pods of "+m.manifest.Name+" still exist", func(ctx context.Context) (string, bool, error) {
		pods, err := m.sess.ListMemberPods(ctx, m.manifest)
		return "Waiting for the pods of " + m.manifest.Name + " to stop.", err == nil && len(pods) == 0, err
	})
}

func (m *move) listPVCs(ctx context.Context) ([]corev1.PersistentVolumeClaim, error) {
	pvcs := &corev1.PersistentVolumeClaimList{}
	err := m.sess.List(ctx, pvcs, client.InNamespace(m.sess.Namespace), client.MatchingLabels{v1alpha1.LabelCluster: m.manifest.Name})
	return pvcs.Items, err
}

// deleteVolumes deletes the PVCs and CAs of the deleted target, and waits until its name is free. Before the target, no PVC had its label.
// Unless it existed a moment ago, a later cluster may have used the name, so only the recorded PVCs count.
func (m *move) deleteVolumes(ctx context.Context, hadTarget bool) error {
	isOfLaterCluster := func(pvc corev1.PersistentVolumeClaim) bool {
		return !hadTarget && !slices.Contains(m.record.PVCs, pvc.UID)
	}
	err := m.poll(ctx, cmp.Or(m.options.timeout, undoTimeout), "Some of its objects still exist", func(ctx context.Context) (string, bool, error) {
		if err := m.sess.Get(ctx, client.ObjectKeyFromObject(m.manifest), &v1alpha1.EtcdCluster{}); !apierrors.IsNotFound(err) {
			return "", err == nil, err
		}
		pvcs, err := m.listPVCs(ctx)
		if err != nil || slices.ContainsFunc(pvcs, isOfLaterCluster) {
			return "", err == nil, err
		}
		for _, pvc := range pvcs {
			if pvc.DeletionTimestamp == nil {
				err = cmp.Or(err, m.sess.DeleteByUID(ctx, &pvc))
			}
		}
		for _, name := range m.record.NewCAs {
			ca := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: m.sess.Namespace, Name: name}}
			err = cmp.Or(err, client.IgnoreNotFound(m.sess.Delete(ctx, ca))) // The policy that guards CAs may lag, so this is retried.
		}
		return "Deleting the volumes of " + m.manifest.Name + ".", err == nil && m.sess.CheckNameAvailable(ctx, m.manifest) == nil, err
	})
	if err != nil {
		return err
	}
	return m.deleteSecret(ctx)
}
