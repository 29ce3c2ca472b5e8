package lifecycle

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A move (decision 0041) has two rules. The operator only reads the source: `kubectl quorate import` fences and stops it.

// beginFromSource records a bootstrap once every volume has the same copy of the source, with this cluster's fence in it. The
// fence is a raft entry, so such a copy has every write that the source has acknowledged, and its revisions may continue.
func beginFromSource(c *state.Cluster, candidates []state.Member) *decision.Decision {
	switch snapshot := state.CommonSnapshot(candidates); {
	case snapshot == nil:
	case c.NewVolumeQuota > 0 && snapshot.Size > c.NewVolumeQuota:
		return decision.Blocked(reason.MoveFailed, fmt.Sprintf("The database of the old etcd has %s, and this cluster would refuse writes above %s",
			state.FormatMiB(snapshot.Size), state.FormatMiB(c.NewVolumeQuota)), c.QuotaAdvice(2*snapshot.Size>>20<<20, 0))
	case slices.Contains(snapshot.Fences, c.Move.Fence):
		return decision.Act(action.BeginBootstrap{
			Members: asBootstrapMembers(candidates), Restore: &memberapi.Restore{SHA256: snapshot.SHA256},
			Timeline: action.NewTimeline{Origin: timeline.Origin{Replaces: c.Move.Replaces}},
		}, reason.Moving, "The final copy of the old etcd is on the volume of each member. Forming a read-only cluster from it.")
	}
	return runMoveJob(c, cmp.Or(c.BackupSource, &state.BackupSource{}), candidates)
}

// runMoveJob keeps a Job running that copies the source as a rehearsal, and again once the source is fenced.
func runMoveJob(c *state.Cluster, job *state.BackupSource, candidates []state.Member) *decision.Decision {
	switch phase := c.MovePhase(); {
	case job.JobOutdated:
		return decision.Act(action.DeleteSendJob{}, reason.Moving, fmt.Sprintf("The spec, a volume or the operator has changed. Replacing Job %q.", job.Job))
	case job.State == state.JobFailed:
		return decision.Blocked(reason.MoveFailed, "The old etcd cannot be copied: "+message.Clause(job.Failure), job.Advice...).
			Advise(advice.RetryRestoreJob.With("job", job.Job))
	case job.PodProblem != "":
		return decision.Blocked(reason.MoveFailed, "The pod that copies the old etcd does not run: "+message.Clause(job.PodProblem), job.Advice...).
			Advise(advice.CorrectSpec.With("field", "spec.bootstrap.job, if that is the cause"))
	case phase == state.MoveRehearsed:
		return decision.Wait(reason.Moving, "The rehearsal has succeeded. The members start once the writes of the old etcd are stopped").Advise(moveAdvice(c)...)
	case job.State == state.JobRunning, phase == state.MoveCopying:
		return decision.Wait(reason.Moving, "Copying the old etcd to the members.")
	case job.State == state.JobSucceeded:
		return decision.Act(action.DeleteSendJob{}, reason.Moving, "Some volumes lack the final copy of the old etcd. Copying it again.")
	}
	return decision.Act(action.SendSnapshot{Members: asBootstrapMembers(candidates)}, reason.Moving, "A Job copies the old etcd to the members before they start.")
}

// HoldFencedCluster changes nothing in a cluster whose writes a move has stopped, and opens the target once its source has
// stopped. No fence is lifted before the other side has stopped: that would leave two clusters that accept writes.
func HoldFencedCluster(c *state.Cluster) *decision.Decision {
	switch fence := c.Fence(); {
	case fence == 0:
		return nil
	case fence == c.OwnFence():
		return openMovedCluster(c)
	case !c.HasQuorum(): // Even to lift the fence, the user needs the quorum back.
		return nil
	case c.IsOtherSideStopped(fence):
		return decision.Act(action.DisarmCorrupt{ID: etcd.MemberID(fence)}, reason.Moving, "The other side of the move has stopped. Accepting writes.")
	}
	return decision.Blocked(reason.MovedAway, describeMoveAway(c)+" has stopped the writes of this one", movedAwayAdvice(c)...)
}

// CheckFenceNotRequired blocks a restore or a recovery while the other side of a move may run. Restored data has no fence, and a
// survivor may have missed it. `kubectl quorate import` needs a quorum to finish a move, and to lift the fence of a source.
func CheckFenceNotRequired(c *state.Cluster) *decision.Decision {
	const cause = "A move has stopped this cluster's writes. The restore waits until the move has ended, because both sides could otherwise accept writes."
	switch fence := c.RequiredFence(); {
	case fence == 0:
		return nil
	case fence == c.OwnFence() && (c.HasQuorum() || c.Hibernated):
		return decision.Blocked(reason.MoveFenced, cause, moveAdvice(c)...)
	case c.HasQuorum() || c.Hibernated:
		return decision.Blocked(reason.MoveFenced, cause, movedAwayAdvice(c)...)
	case fence == c.OwnFence():
		return decision.Blocked(reason.MoveFenced, cause, withImportCommand(c, advice.UndoMove), advice.ConfirmSourceStopped.With("value", c.SourceStoppedValue())).
			IfLasting()
	default:
		return decision.Blocked(reason.MoveFenced, cause, advice.BringMembersBack, advice.ConfirmTargetStopped.With("value", fence)).IfLasting()
	}
}

// movedAwayAdvice is the next step for the source of a move. The plugin removes its command when the move is complete.
func movedAwayAdvice(c *state.Cluster) []advice.Advice {
	switch target := c.Move.Target; {
	case len(c.Move.Arguments) > 0:
		return moveAdvice(c)
	case target.IsOpen:
		return []advice.Advice{advice.UseNewCluster, advice.MoveBack.With("target", target.Reference)}
	default:
		return []advice.Advice{advice.UseNewCluster}
	}
}

// describeMoveAway returns the subject of a sentence about the move whose source is this cluster.
func describeMoveAway(c *state.Cluster) string {
	return "A move to " + cmp.Or(c.Move.Target.Description, "another cluster")
}

// isStoppedByMove reports whether a hibernated cluster is the source of a move. The plugin may have stopped the members before
// the operator saw their fence, so the annotation counts too.
func isStoppedByMove(c *state.Cluster) bool {
	hasForeignFence := c.Fence() != 0 && c.Fence() != c.OwnFence()
	return c.WasFormed() && (hasForeignFence || c.Move.Target != state.MoveTarget{})
}

// BlockUntilAwake blocks a restore or a recovery of a hibernated cluster. Waking does not help the source of a move, which keeps its fence.
func BlockUntilAwake(c *state.Cluster, r reason.Reason, cause string) *decision.Decision {
	if isStoppedByMove(c) {
		return decision.Blocked(reason.MoveFenced, describeMoveAway(c)+" has stopped this cluster, so it cannot be restored", movedAwayAdvice(c)...)
	}
	return decision.Blocked(r, cause, advice.Wake)
}

func openMovedCluster(c *state.Cluster) *decision.Decision {
	leader, hasLeader := c.LeaderWithQuorum()
	switch want := c.SourceStoppedValue(); {
	case !c.HasQuorum() && c.Move.SourceStopped == want: // There is no way back to the source, so the usual recoveries apply.
		return nil
	case !c.HasQuorum() && c.RestoreRequest != nil && c.RestoreRequest.FromSurvivor:
		return CheckFenceNotRequired(c)
	case !hasLeader:
		return decision.Wait(reason.Moving, fmt.Sprintf("The cluster accepts no writes until the move is complete, and has no leader. Waiting for %s.",
			cmp.Or(state.NotReadyMessages(slices.DeleteFunc(c.MembersWithPods(), state.Member.IsHealthy)), "its pods"))).
			Advise(state.AdviceFor(c.Members...)...).Advise(moveAdvice(c)...)
	case c.Move.SourceStopped == want:
		return decision.Act(action.OpenCluster{Leader: leader.Name, ClusterID: c.Record.ClusterID, Fence: c.OwnFence()}, reason.Moving,
			fmt.Sprintf("The old etcd has stopped at revision %d. Accepting writes.", c.MoveRevision()))
	case c.Move.SourceStopped != "":
		return decision.Blocked(reason.MoveFailed, fmt.Sprintf("The annotation etcd.quorate.dev/source-stopped is %q, but the fence and the revision of the copy "+
			"are %q. The copy may lack writes, so the cluster accepts none.", c.Move.SourceStopped, want), advice.RemoveSourceStopped).Advise(moveAdvice(c)...)
	case c.BackupSource != nil && c.BackupSource.State == state.JobRunning:
		return decision.Act(action.DeleteSendJob{}, reason.Moving, fmt.Sprintf("The members have started. Job %q is no longer needed.", c.BackupSource.Job))
	}

	next := moveAdvice(c)
	if len(c.Move.Arguments) == 0 { // The cluster may have been created again on the volumes of a move that no command can continue.
		next = append(next, advice.ConfirmSourceStopped.With("value", c.SourceStoppedValue()))
	}
	return decision.Wait(reason.Moving, "The cluster serves reads, and accepts writes once the old etcd has stopped").Advise(next...)
}

// moveAdvice is to continue or to undo a move.
func moveAdvice(c *state.Cluster) []advice.Advice {
	return []advice.Advice{withImportCommand(c, advice.ContinueMove), withImportCommand(c, advice.UndoMove)}
}

func withImportCommand(c *state.Cluster, a advice.Advice) advice.Advice {
	return a.With("namespace", c.Move.Namespace, "flags", list.Join(c.Move.Arguments))
}
