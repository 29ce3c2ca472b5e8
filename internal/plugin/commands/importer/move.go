package importer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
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
	// oldNames is zero unless a cluster with the name in manifest has replaced this StatefulSet.
	oldNames oldnames.Record

	// abandoned are the fences that --undo lifts if there is no record. It has asked about only these.
	abandoned []etcd.Fence

	// The other fields are what this run has done. A later run does it again.
	hasCreated, isConfirmed, hasVerifiedSource, hasStoppedSource, hasRequestedUndo bool
	// changedServices lets a run restore what it has changed just after a concurrent undo has removed the claim.
	changedServices []savedService
	// mayCancelFenced is false for a run that was still at its question when another one fenced the source.
	mayCancelFenced bool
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
	m.mayCancelFenced = m.options.undo || m.record.isFenced()
	switch {
	case m.options.printOldNames:
		return m.printOldNames(ctx)
	case m.record.Source == "" && m.hasUnopenedClaim(): // A cluster has the name of the deleted target.
		return exit.Errorf(exit.Stalled, "EtcdCluster %s does not serve the copy of %s, so nothing was done. If it is starting on the kept volumes, "+
			"wait, and repeat the command. See %s", m.manifest.Name, m.old.name, output.DocsURL(guide+"#start-on-the-kept-volumes"))
	case m.options.undo:
		return m.undo(ctx)
	case m.target == nil && (m.oldNames.UID != "" || m.workload != nil && m.workload.claim.Open && m.workload.claim.isFor(m.sess, m.manifest.Name)):
		return m.repair(ctx)
	case m.record.Source == "" && m.options.sourceStopped:
		return m.explainNothingStopped()
	case m.record.Source == "":
		return m.advance(ctx)
	}
	return m.continueMove(ctx)
}

func (m *move) explainNothingStopped() error {
	return exit.UsageErrorf("no move to %s waits for the old etcd to stop, so nothing was done. Remove --source-stopped", m.manifest.Name)
}

// continueMove goes on from what an earlier run has left. If that cannot be used, it cleans up and starts again.
func (m *move) continueMove(ctx context.Context) error {
	switch c := m.ownClaim(); {
	case m.options.confirmation.DryRun || m.options.prepare && m.record.isFenced():
		m.sess.PrintLinef(m.sess.Out, "The move to %s has already begun, and nothing was done.\n%s", m.manifest.Name, m.adviseNextRun())
		return nil
	case m.options.sourceStopped && (!m.record.isSwitching() || m.record.Canceled):
		return m.explainNothingStopped()
	case m.target == nil, m.record.Canceled, c.Canceled && !m.hasRecreatedTarget(), m.hasUselessRehearsal():
		if _, err := m.rollBack(ctx); err != nil {
			return exit.Errorf(exitCode(ctx, err), "%w", m.explainRollBack(err))
		}
	case c.Undoing: // That undo has failed or was killed, before it did anything final.
		if err := m.resume(ctx); err != nil {
			return err
		}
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
	if err := m.loadOldNames(ctx); err != nil || m.options.printOldNames && m.oldNames.UID != "" {
		return err
	}
	if m.options.secret != "" {
		err = m.loadExternal(ctx)
	} else {
		err = m.loadWorkload(ctx)
	}
	if err != nil {
		return err
	}
	if err = m.loadRecord(ctx); err == nil {
		err = m.rebuildOldNames(ctx)
	}
	if o := &m.options; o.into+o.file == "" && o.statefulSet != "" { // --undo needs neither flag, but its advice to continue does.
		o.command += " --into " + m.manifest.Name
	} else if o.into+o.file == "" {
		o.command += " -f FILE"
	}
	return err
}

// hasUselessRehearsal reports whether the rehearsal of an earlier run has failed, or was for another manifest.
func (m *move) hasUselessRehearsal() bool {
	if m.target == nil || m.record.isFenced() {
		return false
	}
	stalled := etcdcluster.FindTrueCondition(m.target.Status.Conditions, v1alpha1.ConditionStalled)
	return stalled != nil && stalled.Reason == string(reason.MoveFailed) || m.fileHash != 0 && m.fileHash != m.record.FileHash
}

// step changes one thing, or waits for it. It reports whether the run ends with it.
type step func(context.Context) (isLast bool, _ error)

// then returns a step after which the run continues.
func then(run func(context.Context) error) step {
	return func(ctx context.Context) (bool, error) { return false, run(ctx) }
}

// The errors of a run that another one has overtaken.
var (
	errCanceled  = exit.Errorf(exit.Failed, "another command has canceled this move")
	errContinued = exit.Errorf(exit.Stalled, "another command has continued this move")
)

// nextStep decides from the last observation alone.
func (m *move) nextStep() (step, error) {
	switch r := m.record; {
	case r.Source == "":
		return m.createTarget, nil
	case m.target == nil:
		return nil, errTargetGone
	case isOpening(m.target):
		return m.finish, nil
	case r.Canceled || m.ownClaim().Undoing:
		return nil, errCanceled
	case !r.isFenced() && !m.isConfirmed:
		return m.rehearseAndAsk, nil
	case !r.isFenced():
		return then(m.fence), nil
	case !r.isSwitching() && m.status().Revision == 0:
		return then(m.awaitCopy), nil
	case !r.isSwitching():
		return then(m.verifySource), nil
	}
	return m.nextSwitchStep(), nil
}

// nextSwitchStep is nextStep once the target has all data.
func (m *move) nextSwitchStep() step {
	switch w := m.workload; {
	case w != nil && !w.isStopped() && !m.hasVerifiedSource:
		return then(m.verifySource)
	case w != nil && (!m.hasStoppedSource || !w.isStopped()):
		return then(m.stopWorkload)
	case m.relay != nil && !m.hasStoppedSource:
		return m.awaitExternalStop
	}
	return then(m.open) // If there is no workload, the user has stopped or deleted the source, and confirmed that.
}

// advance takes all steps that are left.
func (m *move) advance(ctx context.Context) error {
	if !m.record.isFenced() {
		m.old.retrier = m.sess.NewRetrier()
		if err := m.old.reconnect(ctx); err != nil {
			return m.withAdvice(ctx, err)
		}
	}
	for {
		next, err := m.nextStep()
		isLast := false
		if err == nil {
			isLast, err = next(ctx)
		}
		if err == nil && isLast {
			return nil
		}
		observeErr := m.observe(ctx)
		if errors.Is(observeErr, errTooLate) { // Another command has completed the move.
			return m.printLastSteps(ctx, "")
		}
		if err = cmp.Or(err, observeErr); err != nil {
			return m.fail(ctx, err)
		}
	}
}

// fail ends a run. A failure before the switch cancels the move. After that the user decides, unless the source has changed.
func (m *move) fail(ctx context.Context, err error) error {
	switch _, canceled := m.nextStep(); {
	case m.record.Source == "":
		return err
	case canceled != nil:
		m.mayCancelFenced = true
		return m.cancel(ctx, canceled)
	case errors.Is(err, errContinued), m.record.isFenced() && !m.mayCancelFenced:
		return m.withAdvice(ctx, fmt.Errorf("%w. It goes on without this command", errContinued))
	case errors.Is(err, errUnusableCA): // Canceling would also delete a CA that the user has supplied since the target was created.
		return m.withAdvice(ctx, err)
	case exit.Code(err) == exit.NotConfirmed && !m.hasCreated: // The user has prepared it on purpose.
		return m.withAdvice(ctx, err)
	case !m.record.isSwitching() || errors.Is(err, errSourceChanged):
		return m.cancel(ctx, err)
	}
	return m.withAdvice(ctx, err)
}

// observe reads the target and the source's object again.
func (m *move) observe(ctx context.Context) error {
	if m.target != nil {
		if err := m.refresh(ctx); errors.Is(err, errTargetGone) {
			m.target = nil
		} else if err != nil {
			return err
		}
	}
	if m.workload == nil {
		return nil
	}
	return m.workload.reload(ctx)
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
		if phase == v1alpha1.MoveRehearsed && m.record.isFenced() || phase == v1alpha1.MoveFenced && (isOpening(m.target) || m.record.Canceled) {
			return "", true, nil // Another command is ahead, so the phase may not come again.
		}
		if err := m.checkCAsUsable(); err != nil {
			return "", false, err
		}
		if phase == v1alpha1.MoveOpen && status.Phase == "" && m.hasRecreatedTarget() { // Without spec.bootstrap.from, the last phase is not reported.
			return "", meta.IsStatusConditionTrue(m.target.Status.Conditions, v1alpha1.ConditionReady), nil
		}
		switch status.Phase {
		case phase:
			return "", phase == v1alpha1.MoveRehearsed || status.Revision > 0, nil
		case v1alpha1.MoveCopying:
			progress = line.Format("", m.target.Status.Progress)
		case v1alpha1.MoveStarting:
			progress = "Starting the members on the copy."
		case "", v1alpha1.MovePreparing:
			progress = etcdcluster.FormatCondition(m.target.Status.Conditions, m.target.Status.Diagnoses, v1alpha1.ConditionReady)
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
	if m.target != nil && isOpening(m.target) || m.ownClaim().Open {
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
