package importer

import (
	"bufio"
	"context"
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// confirm returns nil for a dry run too, which the plan ends.
func (n narrator) confirm(ctx context.Context, description string) error {
	_, err := n.sess.Confirm(ctx, n.options.confirmation, description)
	return err
}

func (n narrator) askToMove(ctx context.Context) error {
	preview, err := n.previewRehearsed(ctx)
	if err != nil {
		return err
	}
	return n.confirm(ctx, preview)
}

func (n narrator) askToGiveUp(ctx context.Context, consent moveplan.Consent) error {
	return n.obtainConsent(ctx, consent, n.describeStop(n.state.CopiedRevision()))
}

// askToStop does not take --yes for an answer.
func (n narrator) askToStop(ctx context.Context) error {
	if !n.hasExplainedStop {
		n.hasExplainedStop = true
		fmt.Fprintf(n.sess.Out, `
%s has all data, and serves reads. Writes pause until you have done this:
1. Lead the applications to %s.
2. Stop every member of the old etcd, and keep its data. Until then, do not clear its alarm.
`, n.targetName(), n.source.Etcd().DescribeAddress(n.target.object))
	}
	if !n.sess.CanAsk() {
		return stepFailure(moveplan.NotStopped)
	}

	fmt.Fprint(n.sess.Out, `Type "stopped" when you have done both: `)
	switch answer, err := session.ReadInput(ctx, func() (string, error) { return bufio.NewReader(n.sess.In).ReadString('\n') }); {
	case err != nil:
		return ctx.Err()
	case strings.TrimSpace(answer) != "stopped":
		return stepFailure(moveplan.NotStopped)
	}
	return nil
}

func (n narrator) askToUndo(ctx context.Context) error {
	if !n.state.HasTarget() && !n.state.Run.Record.Canceled {
		return n.confirm(ctx, n.sourceName()+" will accept writes again. The new cluster of its move is not in this namespace. "+
			"If it runs elsewhere, or has accepted writes, do not continue: the old etcd does not get those writes.")
	}
	return n.confirm(ctx, fmt.Sprintf("%s will accept writes again. EtcdCluster %s and its volumes will be deleted. It has accepted no write.",
		n.sourceName(), n.targetName()))
}

func (n narrator) askToRepair(ctx context.Context, consent moveplan.Consent) error {
	description := fmt.Sprintf("The Services of %s will lead to %s.", n.sourceName(), n.targetName())
	if n.state.Run.Inspection.IsDone {
		description = n.describeStop(n.state.Run.Record.Revision) + "\n" + description
	}
	return n.obtainConsent(ctx, consent, description)
}

// obtainConsent asks, unless a flag gives that kind of consent. It returns nil for --dry-run and --prepare, which the plan ends.
func (n narrator) obtainConsent(ctx context.Context, consent moveplan.Consent, description string) error {
	options := n.options.confirmation
	options.DryRun = options.DryRun || n.options.prepare
	switch consent {
	case moveplan.Implied:
		options.Yes = true
	case moveplan.Explicit:
		options.Yes = n.options.discardSourceWrites
	}

	_, err := n.sess.Confirm(ctx, options, description)
	if consent == moveplan.Explicit && exit.Code(err) == exit.NotConfirmed {
		return stepFailure(moveplan.NotGivenUp)
	}
	return err
}

// describeStop says what is lost if a source is stopped that has run since its copy.
func (n narrator) describeStop(copied int64) string {
	inspection, source, target := n.state.Run.Inspection, n.sourceName(), n.targetName()
	text := fmt.Sprintf("%s has accepted writes that %s lacks: it has revision %d, and had %d at the move.", source, target, inspection.Revision, copied)

	switch {
	case inspection.IsAt(copied):
		return source + " runs again, and has accepted no write since the move. It will be stopped."
	case !inspection.HasAnswered:
		text = fmt.Sprintf("%s does not answer (%v), so it is unknown whether it has accepted writes that %s lacks.", source, n.silence, target)
	case inspection.Revision == 1:
		text = source + " has started without its data. It has accepted no write yet, but would."
	case inspection.Revision == copied: // An etcd that has started empty can reach the same revision with other writes.
		text = fmt.Sprintf("%s no longer refuses writes, and may have accepted writes that %s lacks.", source, target)
	}

	text += "\nIt will be stopped, and its writes are not copied. If you need them, first save them with `etcdctl snapshot save`."
	if obstacle := n.source.RestartObstacle(); obstacle != "" {
		text += " It cannot start again, because " + obstacle + "."
	}
	return text
}
