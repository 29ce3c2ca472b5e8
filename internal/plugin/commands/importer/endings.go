package importer

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
)

// end prints the outcome of a run, or returns it as an error.
func (n narrator) end(ctx context.Context, why moveplan.Reason) error {
	switch why {
	case moveplan.Previewed:
		return nil
	case moveplan.AlreadyBegun:
		n.sess.PrintLinef(n.sess.Out, "The move to %s has already begun, and nothing was done.\n%s", n.targetName(), n.adviseNextRun())
		return nil
	case moveplan.NothingToUndo:
		fmt.Fprintf(n.sess.Out, "No import is blocking writes to %s. Nothing was done.\n", n.sourceName())
		return nil
	case moveplan.HasMoved, moveplan.Repaired:
		return n.printLastSteps(context.WithoutCancel(ctx), why)
	case moveplan.RolledBack:
		return n.endRolledBack(ctx)
	case moveplan.NotGivenUp:
		return n.endNotGivenUp(ctx)
	case moveplan.NotStopped:
		n.sess.PrintLinef(n.sess.Out, "\nThen continue: %s --source-stopped\nTo go back instead: %s", n.options.command, n.undoCommand())
		return exit.Errorf(exit.Stalled, "writes stay paused until you continue or go back")
	}

	err, mode := n.explain(why), n.state.Run.Mode
	code := n.exitCode(ctx, cmp.Or(n.cancelCause, err))
	switch {
	case mode == moveplan.Canceling:
		return exit.Errorf(code, "%w.\nWhile canceling: %w", n.cancelCause, n.adviseOnRollBack(why, err))
	case mode.IsGoingBack():
		return exit.Errorf(code, "%w", n.adviseOnRollBack(why, err))
	case n.goal == moveplan.Finish && n.state.HasTarget() && why != moveplan.NothingWaitsForStop:
		return exit.Errorf(code, "%w.\n%s", err, n.adviseNextRun())
	}
	return err
}

// exitCode tells a script the state of the move. After Ctrl-C, the text of a plain failure is not printed.
func (n narrator) exitCode(ctx context.Context, err error) int {
	switch {
	case ctx.Err() != nil:
		return exit.Interrupted
	case n.state.AreWritesPaused():
		return exit.Stalled
	}
	return exit.Code(err)
}

// endNotGivenUp names each way forward, because the same command would end here again unless the source changes.
func (n narrator) endNotGivenUp(ctx context.Context) error {
	command := n.options.command
	text := fmt.Sprintf("not confirmed, so %s was not stopped. --yes does not give up an etcd that may have writes that %s lacks.", n.sourceName(), n.targetName())
	if n.state.AreWritesPaused() {
		text += fmt.Sprintf(" %s accepts no writes until you continue.", n.targetName())
	}

	if n.silence != nil {
		text += "\nIf it is only starting or unreachable, continue once it answers: " + command
	}
	text += "\nTo continue and lose those writes: " + command + " --discard-source-writes"
	if n.goal == moveplan.Finish && !n.state.OwnClaim().Open {
		text += "\nTo go back: " + n.undoCommand()
	}

	err := exit.Errorf(exit.NotConfirmed, "%s", text)
	return exit.Errorf(n.exitCode(ctx, err), "%w", err)
}

func (n narrator) endRolledBack(ctx context.Context) error {
	isBlocked := n.state.Run.Inspection.HasAlarm()
	code := n.exitCode(ctx, n.cancelCause)

	switch {
	case n.cancelCause != nil && isBlocked:
		return exit.Errorf(code, "%w.\nThe move is canceled, but another alarm still blocks writes to %s", n.cancelCause, n.sourceName())
	case n.cancelCause != nil:
		return exit.Errorf(code, "%w.\nThe move is canceled: %s", n.cancelCause, n.describeRollBack())
	case isBlocked:
		return exit.Errorf(exit.Stalled, "the move is canceled, but another alarm still blocks writes to %s. List the alarms: etcdctl alarm list", n.sourceName())
	}
	n.sess.PrintLinef(n.sess.Out, "Done. %s.", n.describeRollBack())
	return nil
}

// describeRollBack returns a sentence without its period.
func (n narrator) describeRollBack() string {
	record, outcome := n.state.Run.Record, n.sourceName()+" accepts writes again"
	if !record.IsFenced {
		outcome = "the move has not changed " + n.sourceName()
	}

	switch {
	case record.KeepsVolumes:
		return outcome + fmt.Sprintf(". It no longer had the fence of the move, so the volumes of %[1]s stay. If %[2]s has all your data, delete them: "+
			"kubectl delete pvc -l %[3]s=%[1]s", n.targetName(), n.sourceName(), v1alpha1.LabelCluster)
	case record.Canceled:
		return outcome + fmt.Sprintf(", and EtcdCluster %s is deleted", n.targetName())
	}
	return outcome
}

// adviseOnRollBack adds the next step to the error of a way back that has failed. A refusal has its own.
func (n narrator) adviseOnRollBack(why moveplan.Reason, err error) error {
	switch why {
	case moveplan.CleanupFailed:
		return fmt.Errorf("the move is not cleaned up yet: %w. This move no longer blocks writes to %s. To clean up: %s", err, n.sourceName(), n.undoCommand())
	case moveplan.StepFailed, moveplan.SourceSilent:
		return fmt.Errorf("%w. %s may still refuse writes. Make sure that it runs, then unblock them: %s%s", err, n.sourceName(), n.undoCommand(), n.adviseOnCopy())
	}
	return err
}

func (n narrator) adviseNextRun() string {
	advice := "To continue: " + n.options.command
	if n.state.Phase() == moveplan.Opening || n.state.OwnClaim().Open {
		return advice
	}

	if n.state.Run.Record.IsFenced {
		advice = "Applications cannot write until you continue or go back.\n" + advice
	}
	return advice + "\nTo go back: " + n.undoCommand()
}

// adviseOnCopy says how to go on with a complete copy instead of the source. It is "" if there is none.
func (n narrator) adviseOnCopy() string {
	switch phase := n.state.Phase(); {
	case n.state.CopiedRevision() == 0:
		return ""
	case phase != moveplan.Canceled && phase != moveplan.TargetGone:
		return fmt.Sprintf("\nEtcdCluster %s keeps the data. To finish the move: %s", n.targetName(), n.options.command)
	}
	return fmt.Sprintf("\nThe volumes of %s stay. To start on them, create that EtcdCluster again without spec.bootstrap, and repeat the command "+
		"without --undo: %s", n.targetName(), output.DocsURL(source.Guide+"#start-on-the-kept-volumes"))
}

// printLastSteps ends a move whose target is open. It claims only what this run has seen.
func (n narrator) printLastSteps(ctx context.Context, why moveplan.Reason) error {
	c := n.target.object
	if c == nil || c.DeletionTimestamp != nil {
		return n.explainMissingTarget()
	}
	if err := n.target.deleteSecret(ctx); err != nil {
		return err
	}

	outcome := ""
	if why == moveplan.Repaired {
		outcome = ", and does not run. Those of its Services that exist lead there"
	} else if n.state.Did(moveplan.RemoveRecord) {
		outcome = ", which accepts writes"
	}

	steps := []string{
		fmt.Sprintf("Give %s a store and a schedule, unless it has them: %s", c.Name, output.DocsURL("backup.md")),
		fmt.Sprintf("Commit its manifest to Git%s, or let Helm adopt it: %s", describeAddedFields(c.Spec), output.DocsURL("after-move.md")),
	}
	if n.options.file != "" {
		steps[0] = "Apply the other objects of your file, such as a store and a schedule. Only its EtcdCluster was created."
	}
	first, last := n.source.LastSteps(c, n.options.command)
	hasTurnedAuthOn := n.goal == moveplan.Finish && c.Spec.Auth.IsEnabled() && !n.state.Run.Record.Auth.Enabled
	if hasTurnedAuthOn {
		first = append(first, "Authentication is on, so applications without a user fail. Give each an EtcdUser: "+output.DocsURL("users.md"))
	}

	left := formatList("Steps that are left", slices.Concat(first, steps, last))
	n.sess.PrintLinef(n.sess.Out, "\n%s has moved to %s%s.%s", n.sourceName(), c.Name, outcome, left)
	return nil
}

// describeAddedFields names the fields that the command may have set. Without them, a cluster that is created again would admit other clients.
func describeAddedFields(spec v1alpha1.EtcdClusterSpec) (text string) {
	for _, field := range [][2]string{
		{"tls.plaintext", string(spec.TLS.Plaintext)}, {"tls.clientCertificates", string(spec.TLS.ClientCertificates)},
		{"networkPolicy.ingress", string(spec.NetworkPolicy.Ingress)},
	} {
		if field[1] != "" {
			text += fmt.Sprintf(", with spec.%s: %s", field[0], field[1])
		}
	}
	return text
}
