package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/oldnames"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/redirect"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	operatorTimeout = time.Minute
	minPauseLimit   = 2 * time.Minute
)

// moveHandlers returns those of a move and of its repair, in their order.
func (a *actor) moveHandlers() handlers {
	old, say, timeout := a.source.Etcd(), narrator{a.move}, a.options.timeout
	wait := func(timeout time.Duration, unfinished string, attempt session.PollFunc) func(context.Context) error {
		return func(ctx context.Context) error { return a.repeat(ctx, timeout, unfinished, attempt) }
	}

	noOperator := "No operator has responded in namespace " + a.sess.Namespace + ". Check that it is running, and that its watchNamespaces include this namespace"
	pauseLimit := cmp.Or(a.options.pauseLimit, max(3*a.target.record.ExpectedPause, minPauseLimit))
	podsRemain := "Pods of " + old.Name + " still exist"

	return handlers{
		moveplan.Connect:     old.Connect,
		moveplan.CheckSource: a.checkSource,
		moveplan.Inspect:     func(ctx context.Context) error { return a.inspect(ctx, old.Connect) },
		moveplan.Recheck:     func(ctx context.Context) error { return a.inspect(ctx, a.ensureConnected) },

		moveplan.PlanTarget:   a.planTarget,
		moveplan.PrintTarget:  say.printDryRun,
		moveplan.CreateTarget: a.createTarget,
		moveplan.ShareCredentials: func(ctx context.Context) error {
			return a.target.shareCredentials(ctx, a.source.JobSecret(), a.target.object)
		},
		moveplan.AwaitOperator:  wait(cmp.Or(timeout, operatorTimeout), noOperator, showing("")),
		moveplan.AwaitRehearsal: wait(timeout, "The rehearsal did not finish", a.followTarget()),
		moveplan.PrintPrepared:  say.printPrepared,
		moveplan.AskToMove:      say.askToMove,

		moveplan.TakeClaim:       a.takeClaim,
		moveplan.KeepUnreadyPods: a.restoreServices(true),
		moveplan.RecordFence:     a.recordFence,
		moveplan.RaiseFence:      a.raiseFence,
		moveplan.AwaitCopy:       wait(pauseLimit, fmt.Sprintf("The last copy has not finished. Its --pause-limit is %s", pauseLimit), a.followTarget()),
		moveplan.AskToGiveUp:     func(ctx context.Context) error { return say.askToGiveUp(ctx, a.step.Consent) },
		moveplan.RecordCopy: func(ctx context.Context) error {
			return a.target.writeRecord(ctx, a.step.Record, func(*record, *v1alpha1.EtcdCluster) {})
		},

		moveplan.RedirectServices: a.redirectServices,
		moveplan.StopSource:       wait(timeout, podsRemain, asAttempt(a.stopSource)),
		moveplan.AwaitStop:        wait(timeout, podsRemain, a.deletePods),
		moveplan.AskToStop:        say.askToStop,
		moveplan.CheckStopped:     a.checkStopped,
		moveplan.CommitClaim:      a.writeClaim,
		moveplan.Open:             a.open,
		moveplan.AwaitOpen:        wait(timeout, "The operator continues to open "+a.targetName(), a.followTarget()),
		moveplan.CompleteClaim:    a.writeLastClaim,
		moveplan.RefreshServices:  a.refreshServices,
		moveplan.RemoveRecord:     a.removeRecord,

		moveplan.AskToRepair:   func(ctx context.Context) error { return say.askToRepair(ctx, a.step.Consent) },
		moveplan.RenewOldNames: a.writeOldNames,
		moveplan.RenewClaim:    a.renewClaim,
	}
}

func (a *actor) createTarget(ctx context.Context) error {
	narrator{a.move}.printAuthChange()
	if err := a.target.shareCredentials(ctx, a.source.JobSecret(), nil); err != nil {
		return err
	}

	// Ctrl-C does not cancel the request, because its outcome would be unknown.
	if err := a.sess.Create(context.WithoutCancel(ctx), a.planned, annotation.FieldOwner); err != nil {
		if apierrors.IsForbidden(err) || apierrors.IsInvalid(err) {
			err = errors.Join(err, a.target.deleteSecret(ctx))
		}
		return fmt.Errorf("%w. %s was not changed", err, a.sourceName())
	}

	a.result.CreatedID = fenceOf(a.planned)
	fmt.Fprintf(a.sess.Out, "Created EtcdCluster %s. Rehearsing the copy. Applications can still write.\n", a.planned.Name)
	return nil
}

// followTarget returns the attempt of a wait for the operator. It shows the target's progress, and fails if that is blocked.
func (a *actor) followTarget() session.PollFunc {
	var line session.ProgressLine
	return func(context.Context) (progress string, done bool, _ error) {
		c := a.target.object
		stalled := etcdcluster.CheckNotStalled(c)
		if stalled != nil && a.state.Target.HasUnusableCA && !a.state.Run.Record.IsFenced {
			return "", false, exit.Errorf(exit.Stalled, "writes were not paused, because %s", strings.TrimSuffix(stalled.Error(), "."))
		}

		switch a.target.status().Phase {
		case v1alpha1.MoveCopying:
			progress = line.Format("", c.Status.Progress)
		case v1alpha1.MoveStarting:
			progress = "Starting the members on the copy."
		case "", v1alpha1.MovePreparing:
			progress = etcdcluster.FormatCondition(c.Status.Conditions, c.Status.Diagnoses, v1alpha1.ConditionReady)
		}
		return progress, false, cmp.Or(etcdcluster.CheckNotPaused(c), stalled)
	}
}

func (a *actor) takeClaim(ctx context.Context) error {
	if err := a.source.Check(ctx); err != nil {
		return err
	}
	claim, err := a.source.NewClaim(ctx, a.target.object)
	if err != nil {
		return err
	}

	claim.Claim = a.step.Claim
	return a.source.WriteClaim(ctx, claim, a.annotatedCommand())
}

func (a *actor) recordFence(ctx context.Context) error {
	return a.target.writeRecord(ctx, a.step.Record, func(r *record, c *v1alpha1.EtcdCluster) {
		r.FencedAt, r.ExpectedPause = time.Now(), expectedPause(c)
	})
}

func (a *actor) raiseFence(ctx context.Context) error {
	a.sess.PrintLinef(a.sess.Out, "%s refuses writes from now on. If this command is killed, repeat it, or go back: %s", a.sourceName(), a.undoCommand())
	return a.source.Etcd().RaiseFence(ctx, a.state.Run.Record.Fence)
}

func (a *actor) redirectServices(ctx context.Context) (err error) {
	if a.goal == moveplan.Finish {
		fmt.Fprintf(a.sess.Out, "%s has all data, and serves reads. Stopping %s.\n", a.targetName(), a.sourceName())
		if a.oldNames, err = a.source.OldNames(ctx, a.state.Run.Record); err != nil {
			return err
		}
	}

	outcome, err := redirect.Apply(ctx, a.sess, a.target.Manifest, a.oldNames)
	a.oldNames.Endpoints = outcome.HasEndpoints
	return err
}

func (a *actor) stopSource(ctx context.Context) error {
	return a.source.Stop(ctx, a.claim(), a.annotatedCommand())
}

func (a *actor) deletePods(ctx context.Context) (progress string, done bool, _ error) {
	if a.goal == moveplan.Repair {
		progress = "Stopping " + a.sourceName() + "."
	}
	return progress, false, a.source.DeletePods(ctx)
}

func (a *actor) checkStopped(ctx context.Context) error {
	err := a.source.CheckStopped(ctx)
	if errors.Is(err, source.ErrStillAnswers) && !a.options.sourceStopped {
		fmt.Fprintf(a.sess.Out, "Not yet: %v.\n", err)
	}
	return err
}

func (a *actor) open(ctx context.Context) error {
	return a.target.writeRecord(ctx, a.step.Record, func(r *record, c *v1alpha1.EtcdCluster) {
		if a.oldNames.UID != "" {
			annotation.Write(c, v1alpha1.AnnotationMovedFrom, a.oldNames)
		}
		metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationSourceStopped, fmt.Sprintf("%s/%d", r.Fence, r.Revision))
	})
}

// refreshServices tells the operator whether the names of the old pods have Endpoints, and warns if they lack them.
func (a *actor) refreshServices(ctx context.Context) error {
	a.oldNames, _ = oldnames.Read(a.target.object)
	outcome, err := redirect.Apply(ctx, a.sess, a.target.object, a.oldNames)
	if err != nil {
		return err
	}

	if outcome.LacksEndpoints {
		fmt.Fprintln(a.sess.ErrOut, "Warning: "+source.EndpointsWarning)
	}
	if a.oldNames.Endpoints == outcome.HasEndpoints {
		return nil
	}
	a.oldNames.Endpoints = outcome.HasEndpoints
	return a.writeOldNames(ctx)
}

func (a *actor) writeOldNames(ctx context.Context) error {
	if a.target.object.DeletionTimestamp != nil {
		return narrator{a.move}.explainMissingTarget()
	}
	return a.target.patch(ctx, func(c *v1alpha1.EtcdCluster) { annotation.Write(c, v1alpha1.AnnotationMovedFrom, a.oldNames) })
}

func (a *actor) removeRecord(ctx context.Context) error {
	r := a.target.record
	if !a.state.HasRecreatedTarget() { // The time of the fence was deleted with the first target.
		fmt.Fprintf(a.sess.Out, "Writes paused for %s\n", a.openedAt.Sub(r.FencedAt).Round(10*time.Millisecond))
	}

	return a.target.patch(ctx, func(c *v1alpha1.EtcdCluster) {
		c.Spec.Bootstrap = r.Bootstrap // `kubectl apply` would merge bootstrap.from with the bootstrap of the user's manifest, which is invalid.
		c.Spec.Storage.WhenDeleted = cmp.Or(r.WhenDeleted, c.Spec.Storage.WhenDeleted)
		for _, key := range []string{annotationRecord, v1alpha1.AnnotationMoveCommand, v1alpha1.AnnotationSourceStopped} {
			delete(c.Annotations, key)
		}
	})
}

func (a *actor) renewClaim(ctx context.Context) error {
	claim := a.source.Claim()
	if claim.Fence == 0 {
		claim = a.target.EmptyClaim()
		claim.Replicas = int32(len(a.oldNames.Pods))
	}

	claim.Claim = a.step.Claim
	return a.source.WriteClaim(ctx, claim, "")
}
