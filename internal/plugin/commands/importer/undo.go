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
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
)

// undoTimeout limits each phase of a rollback, unless --timeout does.
const undoTimeout = 5 * time.Minute

var (
	errTooLate   = errors.New("the move cannot be undone")
	errLeftovers = errors.New("the move is not cleaned up yet")
)

// undo carries out --undo.
func (m *move) undo(ctx context.Context) (err error) {
	description := fmt.Sprintf("%s will accept writes again. EtcdCluster %s and its volumes will be deleted. It has accepted no write.",
		m.old.name, m.manifest.Name)
	if m.record.Source == "" {
		if m.abandoned, err = m.checkUndoWithoutRecord(ctx); len(m.abandoned) == 0 {
			return err
		}
	}
	if m.target == nil && !m.record.Canceled {
		description = fmt.Sprintf("%s will accept writes again. The new cluster of its move is not in this namespace. "+
			"If it runs elsewhere, or has accepted writes, do not continue: the old etcd does not get those writes.", m.old.name)
	}
	if err := m.checkReversible(); err != nil {
		return err
	}
	if proceed, err := m.sess.Confirm(ctx, m.options.confirmation, description); !proceed {
		return err
	}
	outcome, err := m.rollBack(ctx)
	if err != nil {
		return exit.Errorf(exitCode(ctx, err), "%w", m.explainRollBack(err))
	}
	if m.isBlockedByAlarm(ctx) {
		return exit.Errorf(exit.Stalled, "the move is canceled, but another alarm still blocks writes to %s. List the alarms: etcdctl alarm list", m.old.name)
	}
	m.sess.PrintLinef(m.sess.Out, "Done. %s.", outcome)
	return nil
}

// checkUndoWithoutRecord returns the fences that moves have left on the source. It returns an error if the target of one may still exist.
func (m *move) checkUndoWithoutRecord(ctx context.Context) ([]etcd.Fence, error) {
	if name := m.manifest.Name; name != "" {
		c := &v1alpha1.EtcdCluster{}
		if err := m.sess.Get(ctx, client.ObjectKeyFromObject(m.manifest), c); err == nil && c.Status.ClusterID == "" && c.Status.Move != nil {
			return nil, exit.UsageErrorf("this command has not created EtcdCluster %s, which has not started. Delete it and its PVCs yourself", name)
		} else if !apierrors.IsNotFound(err) {
			return nil, cmp.Or(err, m.explainOpen(name))
		}
	}
	if w := m.workload; w != nil && w.claim.Open {
		return nil, m.explainOpen(w.claim.Name)
	} else if w != nil && w.claim.Fence != 0 {
		return nil, m.explainClaim()
	}
	if err := m.old.reconnect(ctx); err != nil {
		return nil, fmt.Errorf("%w. Or unblock writes on a member: etcdctl alarm disarm", err)
	}
	fences, err := m.listAbandonedFences(ctx)
	if err == nil && len(fences) == 0 {
		fmt.Fprintf(m.sess.Out, "No import is blocking writes to %s. Nothing was done.\n", m.old.name)
		if m.manifest.Name != "" && !m.options.confirmation.DryRun { // The command may have been killed before it created the target.
			err = m.deleteSecret(ctx)
		}
	}
	return fences, err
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

// explainLostSource refuses an undo whose source cannot serve its data.
func (m *move) explainLostSource(cause string) error {
	return exit.Errorf(exit.Stalled, "%w, because %s %s.%s", errTooLate, m.old.name, cause, m.adviseOnCopy())
}

// adviseOnCopy says how to go on with a complete copy instead of the source. It is "" if there is none.
func (m *move) adviseOnCopy() string {
	switch {
	case m.record.Revision == 0 && (m.target == nil || m.status().Revision == 0):
		return ""
	case m.target != nil && !m.record.Canceled && (!m.ownClaim().Canceled || m.hasRecreatedTarget()):
		return fmt.Sprintf("\nEtcdCluster %s keeps the data. To finish the move: %s", m.manifest.Name, m.options.command)
	}
	return fmt.Sprintf("\nThe volumes of %s stay. To start on them, create that EtcdCluster again without spec.bootstrap, and repeat the command "+
		"without --undo: %s", m.manifest.Name, output.DocsURL(guide+"#start-on-the-kept-volumes"))
}

func (m *move) checkReversible() error {
	switch w, c := m.workload, m.ownClaim(); {
	case m.target != nil && !isOpening(m.target) && c.Open:
		return exit.Errorf(exit.Stalled, "%w, because %s is about to accept writes. To continue: %s", errTooLate, m.manifest.Name, m.options.command)
	case m.target != nil && isOpening(m.target), c.Open:
		return m.explainOpen(m.manifest.Name)
	case m.record.isFenced() && !m.mayCancelFenced:
		return errContinued
	case m.record.isFenced() && m.target == nil && c.Fence == 0 && w != nil && w.claim.Fence != 0:
		return m.explainClaim()
	case c.Fence != 0 && w.isStopped() && w.findRestartObstacle() != "":
		return m.explainLostSource("is stopped, and " + w.findRestartObstacle())
	}
	return nil
}

// cancel rolls back after a failure, even if ctx is canceled, and returns cause with the outcome.
func (m *move) cancel(ctx context.Context, cause error) error {
	code := exitCode(ctx, cause)
	fmt.Fprintf(m.sess.Out, "Canceling the move to %s.\n", m.manifest.Name)
	m.options.timeout, ctx = 0, context.WithoutCancel(ctx) // The timeout may be the cause.
	outcome, err := m.rollBack(ctx)
	switch {
	case err != nil:
		return exit.Errorf(code, "%w.\nWhile canceling: %w", cause, m.explainRollBack(err))
	case m.isBlockedByAlarm(ctx):
		return exit.Errorf(code, "%w.\nThe move is canceled, but another alarm still blocks writes to %s", cause, m.old.name)
	}
	return exit.Errorf(code, "%w.\nThe move is canceled: %s", cause, outcome)
}

func (m *move) isBlockedByAlarm(ctx context.Context) bool {
	if m.old.etcd == nil {
		return false
	}
	alarms, _ := m.old.listAlarms(ctx)
	return len(alarms) > 0
}

func (m *move) explainRollBack(err error) error {
	switch {
	case errors.Is(err, errTooLate), errors.Is(err, errContinued):
		return err
	case errors.Is(err, errLeftovers):
		return fmt.Errorf("%w. This move no longer blocks writes to %s. To clean up: %s", err, m.old.name, m.old.undoCommand)
	}
	return fmt.Errorf("%w. %s may still refuse writes. Make sure that it runs, then unblock them: %s%s", err, m.old.name, m.old.undoCommand, m.adviseOnCopy())
}

// resume takes back an undo that has done nothing final.
func (m *move) resume(ctx context.Context) error {
	return m.workload.updateClaim(ctx, m.annotatedCommand(), func(c *claim) error {
		if c.Fence != m.record.Fence || c.Canceled && !m.hasRecreatedTarget() {
			return fmt.Errorf("%w. Repeat the command", errCanceled)
		}
		c.Undoing, c.Canceled = false, false
		return nil
	})
}

// rollBack restores the source, and deletes the target. It can be repeated from any point. outcome is a sentence about what it has seen.
func (m *move) rollBack(ctx context.Context) (outcome string, _ error) {
	hadTarget, timeout := m.target != nil, cmp.Or(m.options.timeout, undoTimeout)
	var refusal error
	err := m.poll(ctx, timeout, "The way back is not complete", func(ctx context.Context) (string, bool, error) {
		progress, done, err := m.takeUndoStep(ctx)
		if exit.HasCode(err) { // The wait would repeat a Stalled step for its grace period.
			refusal, done, err = err, true, nil
		} else if apierrors.IsConflict(err) {
			err = nil
		}
		return progress, done, err
	})
	if err = cmp.Or(err, refusal); err != nil {
		return "", err
	}
	if outcome = m.old.name + " accepts writes again"; !m.record.isFenced() && len(m.abandoned) == 0 {
		outcome = "the move has not changed " + m.old.name
	}
	err = m.releaseWorkload(ctx)
	switch {
	case err != nil || !m.record.Canceled:
	case m.record.KeepsVolumes:
		outcome += fmt.Sprintf(". It no longer had the fence of the move, so the volumes of %[1]s stay. If %[2]s has all your data, delete them: "+
			"kubectl delete pvc -l %[3]s=%[1]s", m.manifest.Name, m.old.name, v1alpha1.LabelCluster)
		err = m.deleteSecret(ctx)
	default:
		outcome += fmt.Sprintf(", and EtcdCluster %s is deleted", m.manifest.Name)
		err = m.deleteVolumes(ctx, hadTarget)
	}
	if err != nil {
		return "", fmt.Errorf("%w: %w", errLeftovers, err)
	}
	m.record, m.hasRequestedUndo, m.mayCancelFenced = record{}, false, false
	return outcome, nil
}

// takeUndoStep observes, and takes the first step that is due, until the fence is lifted. The target keeps serving reads, and the move can
// still finish, until the source has shown its data.
func (m *move) takeUndoStep(ctx context.Context) (progress string, done bool, err error) {
	if err := m.observe(ctx); err != nil {
		return "", false, err
	}
	if err := m.checkReversible(); err != nil {
		return "", false, err
	}
	if m.ownClaim().Fence != 0 {
		if isRunning, err := m.restartSource(ctx); !isRunning {
			return "", false, err
		}
	}
	source, copied := sourceState{}, m.record.Revision
	if m.target != nil {
		copied = max(copied, m.status().Revision)
	}
	if m.record.isFenced() || len(m.abandoned) > 0 {
		source = m.old.observe(ctx)
	}
	switch needed := max(copied, m.record.MinRevision); {
	case source.err != nil && (m.workload == nil || exit.HasCode(source.err)): // The user must start an external etcd.
		return "", false, exit.Errorf(exit.Code(source.err), "%w", source.err)
	case source.err != nil:
		return fmt.Sprintf("Waiting for %s to answer: %v", m.old.name, source.err), false, nil
	case source.revision < needed:
		return "", false, m.explainLostSource(fmt.Sprintf("has lost data: it runs with revision %d, and had %d", source.revision, needed))
	case m.mayHaveStartedEmpty(source):
		return "", false, m.explainLostSource("has started again without the fence, so it may have lost its data. If you know that it has not, " +
			"delete EtcdCluster " + m.manifest.Name + ", and repeat --undo")
	}
	return m.takeFinalUndoStep(ctx, source, copied)
}

// mayHaveStartedEmpty reports whether only the user can tell that a restarted source has its data. An empty etcd can reach any revision.
func (m *move) mayHaveStartedEmpty(source sourceState) bool {
	c := m.ownClaim()
	return m.target != nil && c.Revision != 0 && !c.Canceled && !slices.Contains(source.fences, c.Fence)
}

// takeFinalUndoStep is takeUndoStep once the source has shown its data. copied is the revision of the target's copy, or zero.
func (m *move) takeFinalUndoStep(ctx context.Context, source sourceState, copied int64) (progress string, done bool, _ error) {
	if c := m.ownClaim(); c.Fence != 0 {
		if !c.Canceled {
			return "", false, m.updateUndo(ctx, func(c *claim) { c.Canceled = true })
		}
		if err := m.workload.restoreServices(ctx, c.Services, true); err != nil {
			return "", false, err
		}
	}
	own := slices.DeleteFunc(source.fences, func(f etcd.Fence) bool { return f != m.record.Fence && !slices.Contains(m.abandoned, f) })
	if m.target != nil {
		return "", false, m.deleteTarget(ctx, max(copied, m.record.MinRevision), copied > 0 && len(own) == 0)
	}
	if m.record.isSwitching() || len(m.abandoned) > 0 && m.manifest.Name != "" { // Its members would serve outdated reads, and renew leases.
		if pods, err := m.sess.ListMemberPods(ctx, m.manifest); err != nil || len(pods) > 0 {
			return "Waiting for the pods of " + m.manifest.Name + " to stop.", false, err
		}
	}
	if len(own) > 0 {
		return "", false, m.old.etcd.Unfence(ctx, own[0])
	}
	return "", true, nil
}

// restartSource takes the next step to start a workload again, and reports whether none is left.
func (m *move) restartSource(ctx context.Context) (done bool, _ error) {
	w := m.workload
	if !w.claim.Undoing {
		return false, m.updateUndo(ctx, func(c *claim) { c.Undoing = true })
	}
	m.hasRequestedUndo = true
	// The members find each other by this Service. The others lead to the target until the source has shown its data.
	peers := slices.DeleteFunc(slices.Clone(w.claim.Services), func(s savedService) bool { return s.Name != w.set.Spec.ServiceName })
	if err := w.restoreServices(ctx, peers, true); err != nil || !w.isStopped() {
		return err == nil, err
	}
	return false, m.updateUndo(ctx, func(*claim) { w.setStopped(false) })
}

// updateUndo changes the claim, unless a concurrent command has made the undo impossible.
func (m *move) updateUndo(ctx context.Context, change func(*claim)) error {
	return m.workload.updateClaim(ctx, m.annotatedCommand(), func(c *claim) error {
		if err := m.checkReversible(); err != nil || c.Fence != m.record.Fence {
			return err
		}
		if m.hasRequestedUndo && !c.Undoing {
			return errContinued
		}
		change(c)
		return nil
	})
}

// deleteTarget records the cancellation and deletes the target, unless that has changed since it was observed.
func (m *move) deleteTarget(ctx context.Context, minRevision int64, keepsVolumes bool) error {
	pvcs, err := m.listPVCs(ctx)
	if err != nil {
		return err
	}
	r := m.record
	r.Canceled, r.MinRevision, r.KeepsVolumes, r.PVCs = true, minRevision, keepsVolumes, nil
	for _, pvc := range pvcs {
		r.PVCs = append(r.PVCs, pvc.UID)
	}
	if err := m.saveRecord(ctx, m.target.DeepCopy(), r); err != nil {
		return client.IgnoreNotFound(err)
	}
	if err := m.writeSecret(ctx); err != nil { // A full quota must not keep the source fenced.
		fmt.Fprintf(m.sess.ErrOut, "Warning: if this command is killed, the PVCs of %s remain: %v\n", m.target.Name, err)
	}
	unchanged := client.Preconditions{UID: &m.target.UID, ResourceVersion: &m.target.ResourceVersion}
	return client.IgnoreNotFound(m.sess.Delete(ctx, m.target, unchanged, client.PropagationPolicy(metav1.DeletePropagationBackground)))
}

// releaseWorkload removes the claim, once the fence is lifted. The Services keep the pods that are not ready until one is, or they would be empty.
func (m *move) releaseWorkload(ctx context.Context) error {
	w, timeout := m.workload, undoTimeout
	switch {
	case w != nil && w.claim.Fence == 0:
		return w.restoreServices(ctx, m.changedServices, false)
	case m.ownClaim().Fence == 0:
		return nil
	case w.set != nil:
		container := etcdContainer(w.set.Spec.Template.Spec)
		for _, probe := range []*corev1.Probe{container.StartupProbe, container.ReadinessProbe} {
			timeout += time.Duration(ptr.Deref(probe, corev1.Probe{}).InitialDelaySeconds) * time.Second
		}
	}
	unfinished := fmt.Sprintf("No pod of %s is ready, so its Services keep publishNotReadyAddresses", m.old.name)
	return m.poll(ctx, cmp.Or(m.options.timeout, timeout), unfinished, func(ctx context.Context) (string, bool, error) {
		pods, err := w.listPods(ctx)
		if err = cmp.Or(err, w.reload(ctx)); err != nil || m.ownClaim().Fence == 0 {
			return "", err == nil, err
		}
		if slices.ContainsFunc(w.claim.Services, func(s savedService) bool { return !s.PublishNotReady }) &&
			!slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.DeletionTimestamp == nil && etcdcluster.IsPodReady(&p) }) {
			return fmt.Sprintf("The fence of %s is lifted. Waiting for its readiness probe.", m.old.name), false, nil
		}
		if err = w.restoreServices(ctx, w.claim.Services, false); err == nil {
			err = w.updateClaim(ctx, "", func(c *claim) error { *c = claim{}; return nil })
		}
		return "", err == nil, err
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
			err = cmp.Or(err, client.IgnoreNotFound(m.sess.Delete(ctx, ca)))
		}
		if admission.IsDenial(err) { // The policies that guard PVCs and CAs read from a cache, which may still have the EtcdCluster.
			return err.Error(), false, nil
		}
		return "Deleting the volumes of " + m.manifest.Name + ".", err == nil && m.sess.CheckNameAvailable(ctx, m.manifest) == nil, err
	})
	if err != nil {
		return err
	}
	return m.deleteSecret(ctx)
}
