package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// pollInterval is short, because writes pause during most waits.
const pollInterval = 100 * time.Millisecond

// move is one run of the command.
type move struct {
	sess    *session.Session
	options importOptions

	old oldEtcd
	// secret has the endpoints and credentials with which the operator's Job reads the source.
	secret external.Secret
	// workload is nil for an external source, and relay for all others.
	workload *workload
	relay    *relay

	// manifest is the cluster as the user asked for it. With --into or --undo, it may have only a name, or not even that.
	manifest *v1alpha1.EtcdCluster
	// fileHash is zero without -f.
	fileHash uint32
	// target is nil unless the new cluster exists, and belongs to an unfinished move from this source.
	target *v1alpha1.EtcdCluster
	record record
}

func (m *move) close(ctx context.Context) {
	m.old.close()
	if m.relay != nil {
		m.relay.stop(ctx)
	}
}

func (m *move) run(ctx context.Context) error {
	if err := m.load(ctx); err != nil {
		return err
	}
	switch {
	case m.options.undo:
		return m.undo(ctx)
	case m.record.Source != "" && (m.options.confirmation.DryRun || m.options.prepare && m.record.isFenced()):
		m.sess.PrintLinef(m.sess.Out, "The move to %s has already begun, and nothing was done.\n%s", m.manifest.Name, m.adviseNextRun())
		return nil
	case m.options.sourceStopped && (!m.record.isSwitching() || m.record.Canceled):
		return exit.UsageErrorf("no move to %s waits for the old etcd to stop, so nothing was done. Remove --source-stopped", m.manifest.Name)
	case m.record.Canceled || m.hasUselessRehearsal():
		if err := m.rollBack(ctx); err != nil {
			return err
		}
	case m.target == nil && m.workload != nil && m.workload.claim.Open && m.workload.claim.isFor(m.sess, m.manifest.Name):
		return m.printLastSteps(ctx)
	}
	return m.advance(ctx)
}

// load reads the manifest, the source's objects and the state of an earlier run. It does not connect to etcd.
func (m *move) load(ctx context.Context) (err error) {
	m.manifest = &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: m.sess.Namespace, Name: m.options.into}}
	if m.options.file != "" {
		if m.manifest, err = readCluster(m.sess, m.options.file); err != nil {
			return exit.UsageErrorf("read %s: %w", m.options.file, err)
		}
		text, _ := json.Marshal(m.manifest) // Kubernetes' types can always be encoded.
		m.fileHash = crc32.ChecksumIEEE(text)
	}
	m.old.undoCommand = m.options.command + " --undo"
	if m.options.secret != "" {
		err = m.loadExternal(ctx)
	} else {
		err = m.loadWorkload(ctx)
	}
	if err != nil {
		return err
	}
	return m.loadRecord(ctx)
}

// hasUselessRehearsal reports whether the rehearsal of an earlier run has failed, or was for another manifest.
func (m *move) hasUselessRehearsal() bool {
	if m.target == nil || m.record.isFenced() {
		return false
	}
	stalled := etcdcluster.FindTrueCondition(m.target.Status.Conditions, v1alpha1.ConditionStalled)
	return stalled != nil && stalled.Reason == string(reason.MoveFailed) || m.fileHash != 0 && m.fileHash != m.record.FileHash
}

// advance takes all steps that are left. A failure before the switch cancels the move. After that the user decides, unless the source has changed.
func (m *move) advance(ctx context.Context) error {
	isNew := m.target == nil
	if !m.record.isFenced() {
		m.old.retrier = m.sess.NewRetrier()
	}
	if !m.record.isSwitching() {
		if err := m.old.reconnect(ctx); err != nil {
			return m.withAdvice(ctx, err)
		}
		if isNew {
			if err := m.createTarget(ctx); err != nil || m.options.confirmation.DryRun {
				return err
			}
		}
		switch err := m.copyData(ctx); {
		case exit.Code(err) == exit.NotConfirmed && !isNew: // The user has prepared it on purpose.
			return m.withAdvice(ctx, err)
		case err != nil:
			return m.cancel(ctx, err)
		case m.options.prepare:
			m.sess.PrintLinef(m.sess.Out, "%s is prepared, and %s was not changed.\n%s", m.target.Name, m.old.name, m.adviseNextRun())
			return nil
		}
	}
	switch err := m.switchOver(ctx); {
	case errors.Is(err, errSourceChanged):
		return m.cancel(ctx, err)
	case err != nil || !isOpening(m.target):
		return m.withAdvice(ctx, err)
	}
	return m.withAdvice(ctx, m.finish(ctx))
}

// createTarget checks that the move can succeed, and creates the new cluster. A dry run prints it instead.
func (m *move) createTarget(ctx context.Context) error {
	target, err := m.planTarget(ctx)
	if err != nil {
		return err
	}
	if m.options.confirmation.DryRun {
		return m.printDryRun(ctx, target)
	}
	if err := m.writeSecret(ctx); err != nil {
		return err
	}
	// Ctrl-C does not cancel the request, because its outcome would be unknown.
	if err := m.sess.Create(context.WithoutCancel(ctx), target, fieldOwner); err != nil {
		if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
			err = errors.Join(err, m.deleteSecret(ctx))
		}
		return fmt.Errorf("%w. %s was not changed", err, m.old.name)
	}
	m.setTarget(target)
	fmt.Fprintf(m.sess.Out, "Created EtcdCluster %s. Rehearsing the copy. Applications can still write.\n", target.Name)
	return nil
}

// copyData rehearses, asks, and fences the source. It returns once the target serves all data of the source, or after the rehearsal with --prepare.
func (m *move) copyData(ctx context.Context) error {
	if !m.record.isFenced() {
		services, err := m.rehearseAndAsk(ctx)
		if err != nil || m.options.prepare {
			return err
		}
		if err := m.fence(ctx, services); err != nil {
			return err
		}
	}
	limit := cmp.Or(m.options.pauseLimit, max(3*m.record.ExpectedPause, minPauseLimit))
	err := m.whileUnchanged(ctx, time.Second, func(ctx context.Context) error { // Frequent checks would slow the copy, and one follows it.
		return m.waitForPhase(ctx, v1alpha1.MoveFenced, limit, fmt.Sprintf("The last copy has not finished. Its --pause-limit is %s", limit))
	})
	if err != nil {
		return err
	}
	copied := m.record
	copied.Revision = m.status().Revision
	if err := m.old.checkUnchanged(ctx, copied); err != nil {
		return err
	}
	return m.updateRecord(ctx, func(r *record) error { r.Revision = copied.Revision; return nil })
}

func (m *move) rehearseAndAsk(ctx context.Context) ([]savedService, error) {
	if err := m.writeSecret(ctx); err != nil {
		return nil, err
	}
	noOperator := fmt.Sprintf("No operator has responded in namespace %s. Check that it is running, and that its watchNamespaces include this namespace",
		m.sess.Namespace)
	err := m.poll(ctx, cmp.Or(m.options.timeout, time.Minute), noOperator, func(ctx context.Context) (string, bool, error) {
		err := m.refresh(ctx)
		return "", err == nil && (m.target.Status.ObservedGeneration > 0 || m.target.Status.Move != nil), err
	})
	if err != nil {
		return nil, err
	}
	if err := m.waitForPhase(ctx, v1alpha1.MoveRehearsed, m.options.timeout, "The rehearsal did not finish"); err != nil {
		return nil, err
	}
	if err := m.checkSource(ctx); err != nil { // The rehearsal may have taken long.
		return nil, err
	}
	services, preview, err := m.preview(ctx, m.target)
	if err != nil {
		return nil, err
	}
	preview = fmt.Sprintf("\nExpected pause of writes: %s\n%s", estimatePause(m.status()), preview)
	if m.options.prepare {
		m.sess.PrintLinef(m.sess.Out, "%s", preview)
		return nil, nil
	}
	_, err = m.sess.Confirm(ctx, m.options.confirmation, preview)
	return services, err
}

// fence stops the writes of the source. Of two imports that do so at once, at most one succeeds.
func (m *move) fence(ctx context.Context, services []savedService) error {
	if err := m.old.checkAlarms(ctx, 0); err != nil { // The user may have taken long to answer.
		return err
	}
	auth, err := m.old.readAuthVersion(ctx)
	if err != nil {
		return err
	}
	if m.workload != nil {
		if err := m.claimWorkload(ctx, services); err != nil {
			return err
		}
	}
	expected := estimatePause(m.status())
	err = m.updateRecord(ctx, func(r *record) error {
		if r.isFenced() { // A second fence with this ID could hide writes that were accepted in between.
			return exit.Errorf(exit.Stalled, "another command has continued this move")
		}
		r.FencedAt, r.Auth, r.ExpectedPause = time.Now(), auth, expected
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

// switchOver has the source stopped, and then lets the operator open the target. It returns without that if the user has yet to stop the source.
func (m *move) switchOver(ctx context.Context) (err error) {
	stopped := true
	switch {
	case isOpening(m.target):
		return nil
	case m.relay != nil:
		stopped, err = m.awaitExternalStop(ctx)
	case m.workload != nil: // Otherwise the user has deleted it, and confirmed that.
		err = m.stopWorkload(ctx)
	}
	if err != nil || !stopped {
		return err
	}
	return m.updateRecord(ctx, func(r *record) error {
		metav1.SetMetaDataAnnotation(&m.target.ObjectMeta, v1alpha1.AnnotationSourceStopped, fmt.Sprintf("%s/%d", r.Fence, r.Revision))
		return nil
	})
}

// finish waits until the target accepts writes, and removes the traces of the move from it.
func (m *move) finish(ctx context.Context) error {
	if err := m.waitForPhase(ctx, v1alpha1.MoveOpen, m.options.timeout, "The operator continues to open "+m.target.Name); err != nil {
		return err
	}
	fmt.Fprintf(m.sess.Out, "Writes paused for %s\n", time.Since(m.record.FencedAt).Round(10*time.Millisecond))
	if w := m.workload; w != nil {
		if err := w.updateClaim(ctx, "", func(c *claim) error { c.Open = true; return nil }); err != nil {
			return err
		}
		if err := m.redirectServices(ctx); err != nil { // A controller may have listed the old pods again while they stopped.
			return err
		}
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
		return err
	}
	return m.printLastSteps(ctx)
}

func (m *move) status() v1alpha1.MoveStatus {
	return ptr.Deref(m.target.Status.Move, v1alpha1.MoveStatus{})
}

func (m *move) poll(ctx context.Context, timeout time.Duration, unfinished string, poll session.PollFunc) error {
	return m.sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: timeout, Interval: pollInterval}, unfinished, poll)
}

func (m *move) waitForPhase(ctx context.Context, phase v1alpha1.MovePhase, timeout time.Duration, unfinished string) error {
	var line session.ProgressLine
	return m.poll(ctx, timeout, unfinished, func(ctx context.Context) (string, bool, error) {
		if err := m.refresh(ctx); err != nil {
			return "", false, err
		}
		progress, status := "", m.status()
		switch status.Phase {
		case phase:
			return "", phase == v1alpha1.MoveRehearsed || status.Revision > 0, nil
		case v1alpha1.MoveCopying:
			progress = line.Format("", m.target.Status.Progress)
		case v1alpha1.MoveStarting:
			progress = "Starting the members on the copy."
		case "", v1alpha1.MovePreparing:
			progress = etcdcluster.FormatCondition(m.target.Status.Conditions, v1alpha1.ConditionReady)
		}
		return progress, false, cmp.Or(etcdcluster.CheckNotPaused(m.target), etcdcluster.CheckNotStalled(m.target))
	})
}

// whileUnchanged runs step, and ends it with errSourceChanged if the source answers that it has changed. step must not use m.old.
func (m *move) whileUnchanged(ctx context.Context, interval time.Duration, step func(context.Context) error) error {
	old, r := m.old, m.record
	if old.etcd == nil {
		return step(ctx)
	}
	old.reconnect = nil // The source may be stopping.
	ctx, cancel := context.WithCancel(ctx)
	changed := make(chan error, 1)
	go func() {
		defer close(changed)
		for ctx.Err() == nil {
			if err := old.checkUnchanged(ctx, r); errors.Is(err, errSourceChanged) {
				changed <- err
				cancel()
			}
			select {
			case <-time.After(interval):
			case <-ctx.Done():
			}
		}
	}()
	err := step(ctx)
	cancel()
	return cmp.Or(<-changed, err)
}

// withAdvice adds the commands that continue or undo an unfinished move to an error, which may be nil.
func (m *move) withAdvice(ctx context.Context, err error) error {
	if err == nil || m.target == nil {
		return err
	}
	return exit.Errorf(exitCode(ctx, err), "%w.\n%s", err, m.adviseNextRun())
}

func (m *move) adviseNextRun() string {
	advice := "To continue: " + m.options.command
	if m.target != nil && isOpening(m.target) {
		return advice
	}
	if m.record.isFenced() {
		advice = "Applications cannot write until you continue or go back.\n" + advice
	}
	return advice + "\nTo go back: " + m.old.undoCommand
}

// exitCode returns the code for an error that tells the state of the source. After Ctrl-C, the text of a plain failure is not printed.
func exitCode(ctx context.Context, err error) int {
	if ctx.Err() != nil {
		return exit.Interrupted
	}
	return exit.Code(err)
}

// fenceOf returns the fence of a move to a cluster.
func fenceOf(c *v1alpha1.EtcdCluster) etcd.Fence { return etcd.FenceOf(string(c.UID)) }
