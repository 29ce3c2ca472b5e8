package lifecycle

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A move (decision 0041) has two rules. The operator only reads the source: `kubectl quorate import` fences and stops it.

// beginFromSource records a bootstrap once every volume has the same copy of the source, with this cluster's fence in it. The
// fence is a raft entry, so such a copy has every write that the source has acknowledged, and its revisions may continue.
func beginFromSource(c *state.Cluster, candidates []state.Member) *decision.Decision {
	switch snapshot := state.CommonSnapshot(candidates); {
	case snapshot == nil:
	case c.NewVolumeQuota > 0 && snapshot.Size > c.NewVolumeQuota:
		return decision.Blocked(reason.MoveFailed, fmt.Sprintf("The database of the old etcd has %s, and this cluster would refuse writes above %s. "+
			"Raise spec.etcd.quotaBackend and spec.storage.size.", state.FormatMiB(snapshot.Size), state.FormatMiB(c.NewVolumeQuota)))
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
		return decision.Blocked(reason.MoveFailed, fmt.Sprintf("The old etcd cannot be copied: %s. Fix the cause, then delete Job %q to try again.",
			strings.TrimSuffix(job.Failure, "."), job.Job))
	case job.PodProblem != "":
		return decision.Blocked(reason.MoveFailed, fmt.Sprintf("The pod that copies the old etcd does not run: %s. If its settings are the cause, "+
			"correct spec.bootstrap.from.job.", strings.TrimSuffix(job.PodProblem, ".")))
	case phase == state.MoveRehearsed:
		return decision.Wait(reason.Moving, "The rehearsal has succeeded. The members start once the writes of the old etcd are stopped."+moveAdvice(c))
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
	return decision.Blocked(reason.MovedAway, "A move to another cluster has stopped the writes of this one."+movedAwayAdvice(c))
}

// CheckFenceNotRequired blocks a restore or a recovery while the other side of a move may run. Restored data has no fence, and a
// survivor may have missed it. `kubectl quorate import` needs a quorum to finish a move, and to lift the fence of a source.
func CheckFenceNotRequired(c *state.Cluster) *decision.Decision {
	const cause = "A move has stopped this cluster's writes. The restore waits until the move has ended, because both sides could otherwise accept writes."
	switch fence := c.RequiredFence(); {
	case fence == 0:
		return nil
	case fence == c.OwnFence() && (c.HasQuorum() || c.Hibernated):
		return decision.Blocked(reason.MoveFenced, cause+moveAdvice(c))
	case c.HasQuorum() || c.Hibernated:
		return decision.Blocked(reason.MoveFenced, cause+movedAwayAdvice(c))
	case fence == c.OwnFence():
		return decision.BlockedOnceLasted(c, reason.MoveFenced, cause, "Cancel the move with `kubectl quorate import --undo`. "+
			"Only if the old etcd will never run again, set the annotation etcd.quorate.dev/source-stopped="+c.SourceStoppedValue()+" instead.")
	default:
		return decision.BlockedOnceLasted(c, reason.MoveFenced, cause, "The new cluster may have the newest data. Only to give that up, delete its EtcdCluster and "+
			"wait until its pods are gone. Then set the annotation etcd.quorate.dev/target-stopped="+fence.String()+" on this cluster.")
	}
}

// movedAwayAdvice is the next step for the source of a move. The plugin removes its command when the move is complete.
func movedAwayAdvice(c *state.Cluster) string {
	if c.Move.Command == "" {
		return " Use the new cluster, and delete this one."
	}
	return moveAdvice(c)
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
			cmp.Or(state.NotReadyMessages(slices.DeleteFunc(c.MembersWithPods(), state.Member.IsHealthy)), "its pods"))+moveAdvice(c))
	case c.Move.SourceStopped == want:
		return decision.Act(action.OpenCluster{Leader: leader.Name, ClusterID: c.Record.ClusterID, Fence: c.OwnFence()}, reason.Moving,
			fmt.Sprintf("The old etcd has stopped at revision %d. Accepting writes.", c.MoveRevision()))
	case c.Move.SourceStopped != "":
		return decision.Blocked(reason.MoveFailed, fmt.Sprintf("The annotation etcd.quorate.dev/source-stopped is %q, but the fence and the revision of the copy "+
			"are %q. The copy may lack writes, so the cluster accepts none. Remove the annotation.", c.Move.SourceStopped, want)+moveAdvice(c))
	case c.BackupSource != nil && c.BackupSource.State == state.JobRunning:
		return decision.Act(action.DeleteSendJob{}, reason.Moving, fmt.Sprintf("The members have started. Job %q is no longer needed.", c.BackupSource.Job))
	}
	return decision.Wait(reason.Moving, "The cluster serves reads, and accepts writes once the old etcd has stopped."+moveAdvice(c))
}

// moveAdvice names the command that continues or undoes a move.
func moveAdvice(c *state.Cluster) string {
	return fmt.Sprintf(" If the move was interrupted, continue it with `%s`, or add --undo to cancel it.",
		cmp.Or(c.Move.Command, "kubectl quorate import"))
}
