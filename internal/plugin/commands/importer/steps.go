package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/session"
)

// The steps of a move, in their order. nextStep chooses among them.

// createTarget checks that the move can succeed, and creates the new cluster. A dry run prints it instead.
func (m *move) createTarget(ctx context.Context) (isLast bool, _ error) {
	target, err := m.planTarget(ctx)
	if err != nil {
		return false, err
	}
	if m.options.confirmation.DryRun {
		return true, m.printDryRun(ctx, target)
	}
	if err := m.writeSecret(ctx); err != nil {
		return false, err
	}
	// Ctrl-C does not cancel the request, because its outcome would be unknown.
	if err := m.sess.Create(context.WithoutCancel(ctx), target, fieldOwner); err != nil {
		if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
			err = errors.Join(err, m.deleteSecret(ctx))
		}
		return false, fmt.Errorf("%w. %s was not changed", err, m.old.name)
	}
	m.setTarget(target)
	m.hasCreated = true
	fmt.Fprintf(m.sess.Out, "Created EtcdCluster %s. Rehearsing the copy. Applications can still write.\n", target.Name)
	return false, nil
}

func (m *move) rehearseAndAsk(ctx context.Context) (isLast bool, _ error) {
	if err := m.writeSecret(ctx); err != nil {
		return false, err
	}
	noOperator := fmt.Sprintf("No operator has responded in namespace %s. Check that it is running, and that its watchNamespaces include this namespace",
		m.sess.Namespace)
	err := m.poll(ctx, cmp.Or(m.options.timeout, time.Minute), noOperator, func(ctx context.Context) (string, bool, error) {
		err := m.refresh(ctx)
		return "", err == nil && (m.target.Status.ObservedGeneration > 0 || m.target.Status.Move != nil), err
	})
	if err == nil {
		err = m.waitForPhase(ctx, v1alpha1.MoveRehearsed, m.options.timeout, "The rehearsal did not finish")
	}
	if err == nil && m.record.isFenced() {
		err = errContinued
	}
	if err == nil {
		err = m.checkSource(ctx) // The rehearsal may have taken long.
	}
	if err != nil {
		return false, err
	}
	_, preview, err := m.preview(ctx, m.target)
	if err != nil {
		return false, err
	}
	preview = fmt.Sprintf("\nExpected pause of writes: %s\n%s", m.expectedPause(), preview)
	if m.options.prepare {
		m.sess.PrintLinef(m.sess.Out, "%s\n%s is prepared, and %s was not changed.\n%s", preview, m.target.Name, m.old.name, m.adviseNextRun())
		return true, nil
	}
	m.isConfirmed, err = m.sess.Confirm(ctx, m.options.confirmation, preview)
	m.mayCancelFenced = m.isConfirmed
	return false, err
}

// fence stops the writes of the source. Of two imports that do so at once, at most one succeeds.
func (m *move) fence(ctx context.Context) error {
	if err := m.checkCAsUsable(); err != nil {
		return err
	}
	if err := m.old.reconnect(ctx); err != nil { // The user may have taken long to answer, so nothing from before is used.
		return err
	}
	auth, authErr := m.old.readAuthVersion(ctx)
	revision, revisionErr := m.old.readRevision(ctx)
	if err := cmp.Or(m.old.checkAlarms(ctx, 0), authErr, revisionErr); err != nil {
		return err
	}
	if m.workload != nil {
		if err := m.claimWorkload(ctx); err != nil {
			return err
		}
	}
	expected := m.expectedPause()
	err := m.updateRecord(ctx, func(r *record) error {
		if r.isFenced() { // A second fence with this ID could hide writes that were accepted in between.
			return errContinued
		}
		r.FencedAt, r.Auth, r.ExpectedPause, r.MinRevision = time.Now(), auth, expected, revision
		return nil
	})
	if err != nil {
		return err
	}
	m.sess.PrintLinef(m.sess.Out, "%s refuses writes from now on. If this command is killed, repeat it, or go back: %s", m.old.name, m.old.undoCommand)
	m.old.retrier = session.Retrier{}
	// Ctrl-C does not cancel the request, which could otherwise arrive after the one that lifts the fence.
	if err := m.old.retry(ctx, func() error { return m.old.etcd.Fence(context.WithoutCancel(ctx), m.record.Fence) }); err != nil {
		return err
	}
	return m.old.checkAlarms(ctx, m.record.Fence)
}

// awaitCopy returns once the target serves the last copy.
func (m *move) awaitCopy(ctx context.Context) error {
	if m.old.etcd == nil {
		_ = m.old.reconnect(ctx) // verifySource reports a source that does not answer.
	}
	limit := cmp.Or(m.options.pauseLimit, max(3*m.record.ExpectedPause, minPauseLimit))
	return m.whileUnchanged(ctx, time.Second, func(ctx context.Context) error { // Frequent checks would slow the copy, and one follows it.
		return m.waitForPhase(ctx, v1alpha1.MoveFenced, limit, fmt.Sprintf("The last copy has not finished. Its --pause-limit is %s", limit))
	})
}

// verifySource records that the copy has all data of the source. A repeated command may find a source to which there is no way back.
// Then the user decides whether to give it up.
func (m *move) verifySource(ctx context.Context) error {
	copied := m.record
	copied.Revision = cmp.Or(copied.Revision, m.status().Revision)
	source, mustAsk := sourceState{}, false
	if !m.isConfirmed || m.old.etcd == nil {
		source = m.old.observe(ctx)
		wasStopped := m.ownClaim().Revision != 0 // It may have started empty, and then reached any revision.
		mustAsk = !source.isAt(copied.Fence, copied.Revision) && (source.err != nil || source.revision < copied.Revision || wasStopped)
	}
	if mustAsk {
		m.old.close()
		if _, err := m.sess.Confirm(ctx, m.options.confirmation, m.describeStop(source, copied.Fence, copied.Revision)); err != nil {
			return err
		}
	} else if err := m.old.checkUnchanged(ctx, copied); err != nil {
		return err
	}
	m.hasVerifiedSource = true
	return m.updateRecord(ctx, func(r *record) error { r.Revision = copied.Revision; return nil })
}

// open lets the operator lift the target's fence. The claim is marked first, so that it forbids an undo even if the target is deleted.
func (m *move) open(ctx context.Context) (err error) {
	var names oldnames.Record
	if w := m.workload; w != nil {
		if names, err = m.buildOldNames(ctx, m.record); err != nil {
			return err
		}
		err = w.updateClaim(ctx, m.annotatedCommand(), func(c *claim) error {
			m.hasStoppedSource = w.isStopped()
			c.Open = c.Open || m.hasStoppedSource
			return c.checkActive(m.record.Fence)
		})
		if err != nil || !m.hasStoppedSource {
			return err
		}
	}
	return m.updateRecord(ctx, func(r *record) error {
		if names.UID != "" {
			writeAnnotation(m.target, v1alpha1.AnnotationMovedFrom, names)
		}
		metav1.SetMetaDataAnnotation(&m.target.ObjectMeta, v1alpha1.AnnotationSourceStopped, fmt.Sprintf("%s/%d", r.Fence, r.Revision))
		return nil
	})
}

// finish waits until the target accepts writes, and removes the traces of the move from it.
func (m *move) finish(ctx context.Context) (isLast bool, _ error) {
	if err := m.waitForPhase(ctx, v1alpha1.MoveOpen, m.options.timeout, "The operator continues to open "+m.target.Name); err != nil {
		return false, err
	}
	if !m.hasRecreatedTarget() { // The time of the fence was deleted with the first target.
		fmt.Fprintf(m.sess.Out, "Writes paused for %s\n", time.Since(m.record.FencedAt).Round(10*time.Millisecond))
	}
	if w := m.workload; w != nil {
		if err := w.updateClaim(ctx, "", func(c *claim) error { c.Open = true; return nil }); err != nil {
			return false, err
		}
	}
	m.oldNames, _ = oldnames.Read(m.target)
	if err := m.redirectServices(ctx, m.oldNames); err != nil { // A controller may have listed the old pods again while they stopped.
		return false, err
	}
	// `kubectl apply` would merge bootstrap.from with the bootstrap of the user's manifest, which is invalid.
	err := m.sess.PatchCluster(ctx, m.target, func() {
		m.target.Spec.Bootstrap = m.record.Bootstrap
		m.target.Spec.Storage.WhenDeleted = cmp.Or(m.record.WhenDeleted, m.target.Spec.Storage.WhenDeleted)
		for _, key := range []string{annotationRecord, v1alpha1.AnnotationMoveCommand, v1alpha1.AnnotationSourceStopped} {
			delete(m.target.Annotations, key)
		}
	})
	if err != nil {
		return false, err
	}
	return true, m.printLastSteps(ctx, ", which accepts writes")
}
