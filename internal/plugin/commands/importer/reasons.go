package importer

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// explain returns the error for a reason. The reasons that only say that a step has failed get the error of that step.
func (n narrator) explain(why moveplan.Reason) error {
	return cmp.Or(n.explainSource(why), n.explainInterference(why), n.explainRefusal(why), n.failure, error(stepFailure(why)))
}

func (n narrator) explainSource(why moveplan.Reason) error {
	const incomplete = "the copy may be incomplete, because "
	name := n.sourceName()

	switch why {
	case moveplan.SourceSilent:
		if n.goal == moveplan.Undo && n.state.Phase() == moveplan.NotBegun {
			return fmt.Errorf("%w. If an import has left it refusing writes, and the new cluster is gone, you can also run: etcdctl alarm disarm", n.silence)
		}
		return n.silence
	case moveplan.SourceFull:
		return exit.Errorf(exit.Stalled, "%s refuses writes because the database of member %s is full (alarm NOSPACE). "+
			"Compact and defragment it first, then clear the alarm: etcdctl alarm disarm", name, n.report.FullMember)
	case moveplan.SourceCorrupt:
		return exit.Errorf(exit.Stalled, "etcd reports that the data of member %s of %s differs from the other members (alarm CORRUPT). "+
			"Replace that member first, then clear the alarm: etcdctl alarm disarm", n.report.CorruptMember, name)
	case moveplan.OtherImport:
		return exit.Errorf(exit.Stalled, "another import of %s has started. Continue that one, or undo it: %s", name, n.undoCommand())
	case moveplan.FenceLifted:
		return exit.Errorf(exit.Failed, incomplete+"writes to %s are not blocked. `etcdctl alarm disarm`, its operator or --undo may have unblocked them", name)
	case moveplan.RevisionChanged:
		return exit.Errorf(exit.Failed, incomplete+"it has revision %d, and %s has revision %d", n.state.CopiedRevision(), name, n.report.Revision)
	case moveplan.UsersChanged:
		return exit.Errorf(exit.Failed, incomplete+"the users or roles of %s were changed. Check them, then import again", name)
	}
	return nil
}

// explainInterference explains what another command or tool has done to the move.
func (n narrator) explainInterference(why moveplan.Reason) error {
	name, claim := n.sourceName(), n.source.Claim()

	switch why {
	case moveplan.CanceledByOther:
		return exit.Errorf(exit.Failed, "another command has canceled this move")
	case moveplan.ContinuedByOther:
		return exit.Errorf(exit.Stalled, "another command has continued this move. It goes on without this command")
	case moveplan.ClaimedByOther:
		state := "is being moved to EtcdCluster %s in the namespace %s of %s. Run the command for that cluster"
		if claim.Open {
			state = "was moved to EtcdCluster %s in the namespace %s of %s, so nothing was done"
		}
		return exit.Errorf(exit.Stalled, "%s "+state, name, claim.Name, claim.Namespace, claim.Server)
	case moveplan.TargetDeleted:
		if n.goal == moveplan.Repair {
			return n.explainMissingTarget()
		}
		return exit.Errorf(exit.Failed, "the new EtcdCluster was deleted")
	case moveplan.ClaimRemoved:
		return exit.Errorf(exit.Stalled, "the annotation %s of %s was changed, so its Services are unknown", v1alpha1.AnnotationMovedTo, name)
	case moveplan.RecordRemoved:
		return exit.Errorf(exit.Stalled, "the annotation %s was removed from EtcdCluster %s, which accepts no writes yet. "+
			"Delete that cluster, then go back: %s", annotationRecord, n.targetName(), n.undoCommand())
	case moveplan.SourceReplaced:
		return exit.Errorf(exit.Stalled, "the StatefulSet %s was created after the move to %s, so nothing was done. If it should not run, delete it, "+
			"and repeat the command", name, n.targetName())
	case moveplan.ChangedSinceQuestion:
		return session.OutdatedError(name + " has changed")
	}
	return nil
}

// explainRefusal explains why the command does not apply, or the move cannot be undone.
func (n narrator) explainRefusal(why moveplan.Reason) error {
	const tooLate = "the move cannot be undone, because "
	name, target := n.sourceName(), n.targetName()

	mayHaveWrites := func(cluster string) error {
		return exit.Errorf(exit.Stalled, tooLate+"EtcdCluster %s may have accepted writes that %s lacks. To return to the old data anyway, see %s",
			cluster, name, output.DocsURL(source.Guide+"#go-back"))
	}
	lostSource := func(cause string) error {
		return exit.Errorf(exit.Stalled, tooLate+"%s %s.%s", name, cause, n.adviseOnCopy())
	}

	switch why {
	case moveplan.NothingWaitsForStop:
		return exit.UsageErrorf("no move to %s waits for the old etcd to stop, so nothing was done. Remove --source-stopped", target)
	case moveplan.NotServingCopy:
		return exit.Errorf(exit.Stalled, "EtcdCluster %s does not serve the copy of %s, so nothing was done. If it is starting on the kept volumes, "+
			"wait, and repeat the command. See %s", target, name, output.DocsURL(source.Guide+"#start-on-the-kept-volumes"))
	case moveplan.CopyWithoutRecord:
		return exit.Errorf(exit.Stalled, "EtcdCluster %[1]s serves a copy and accepts no writes, but has no record of a move from %[2]s, so nothing was done.\n"+
			"To open it, stop %[2]s for good, and set the annotation that this prints: kubectl quorate status %[1]s\n"+
			"To go back, delete that EtcdCluster, then run: %[3]s", target, name, n.undoCommand())
	case moveplan.NotCreatedByImport:
		return exit.UsageErrorf("this command has not created EtcdCluster %s, which has not started. Delete it and its PVCs yourself", target)
	case moveplan.FenceOfMovingCluster:
		return exit.UsageErrorf("%s is being moved to EtcdCluster %s. Run the command for that cluster", name, n.fenceOwner)
	case moveplan.FenceOfOpenCluster:
		return mayHaveWrites(n.fenceOwner)
	case moveplan.MayHaveWrites:
		if claim := n.source.Claim(); claim.Open && n.state.Target.ID == 0 {
			return mayHaveWrites(claim.Name)
		}
		return mayHaveWrites(target)
	case moveplan.AboutToOpen:
		return exit.Errorf(exit.Stalled, tooLate+"%s is about to accept writes. To continue: %s", target, n.options.command)
	case moveplan.CannotRestart:
		return lostSource("is stopped, and " + n.source.RestartObstacle())
	case moveplan.SourceLostData:
		return lostSource(n.describeLoss())
	case moveplan.SourceMayBeEmpty:
		return lostSource("has started again without the fence, so it may have lost its data. If you know that it has not, " +
			"delete EtcdCluster " + target + ", and repeat --undo")
	}
	return nil
}

func (n narrator) describeLoss() string {
	loss := fmt.Sprintf("has lost data: it started with revision %d, and had %d. ", n.report.Revision, n.state.NeededRevision())
	if n.state.Did(moveplan.StopSource) {
		return loss + "It was stopped again"
	}
	return loss + "It still runs, and its clients may read and write there"
}

// explainMissingTarget is for a completed move.
func (n narrator) explainMissingTarget() error {
	return exit.Errorf(exit.Failed, "%s was moved to EtcdCluster %s, which was deleted. Its PVCs have the newest data: apply that EtcdCluster again, "+
		"and repeat the command. To return to the old data instead, see %s", n.sourceName(), n.targetName(), output.DocsURL(source.Guide+"#go-back"))
}
