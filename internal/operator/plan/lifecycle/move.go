package plan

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
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A move (decision 0041) has two rules. The operator only reads the source: `kubectl quorate import` fences and stops it.

// beginFromSource records a bootstrap once every volume has the same copy of the source, with this cluster's fence in it. The
// fence is a raft entry, so such a copy has every write that the source has acknowledged, and its revisions may continue.
func beginFromSource(p *planner, candidates []state.Member) *Decision {
	switch snapshot := state.CommonSnapshot(candidates); {
	case snapshot == nil:
	case p.NewVolumeQuota > 0 && snapshot.Size > p.NewVolumeQuota:
		return blocked(reason.MoveFailed, fmt.Sprintf("The database of the old etcd has %s, and this cluster would refuse writes above %s. "+
			"Raise spec.etcd.quotaBackend and spec.storage.size.", state.FormatMiB(snapshot.Size), state.FormatMiB(p.NewVolumeQuota)))
	case slices.Contains(snapshot.Fences, p.Move.Fence):
		return act(action.BeginBootstrap{
			Members: asBootstrapMembers(candidates), Restore: &memberapi.Restore{SHA256: snapshot.SHA256},
			Timeline: action.NewTimeline{Origin: timeline.Origin{Replaces: p.Move.Replaces}},
		}, reason.Moving, "The final copy of the old etcd is on the volume of each member. Forming a read-only cluster from it.")
	}
	return runMoveJob(p, cmp.Or(p.BackupSource, &state.BackupSource{}), candidates)
}

// runMoveJob keeps a Job running that copies the source as a rehearsal, and again once the source is fenced.
func runMoveJob(p *planner, job *state.BackupSource, candidates []state.Member) *Decision {
	switch phase := p.MovePhase(); {
	case job.JobOutdated:
		return act(action.DeleteSendJob{}, reason.Moving, fmt.Sprintf("The spec, a volume or the operator has changed. Replacing Job %q.", job.Job))
	case job.State == state.JobFailed:
		return blocked(reason.MoveFailed, fmt.Sprintf("The old etcd cannot be copied: %s. Fix the cause, then delete Job %q to try again.",
			strings.TrimSuffix(job.Failure, "."), job.Job))
	case job.PodProblem != "":
		return blocked(reason.MoveFailed, fmt.Sprintf("The pod that copies the old etcd does not run: %s. If its settings are the cause, "+
			"correct spec.bootstrap.from.job.", strings.TrimSuffix(job.PodProblem, ".")))
	case phase == state.MoveRehearsed:
		return wait(reason.Moving, "The rehearsal has succeeded. The members start once the writes of the old etcd are stopped."+p.moveAdvice())
	case job.State == state.JobRunning, phase == state.MoveCopying:
		return wait(reason.Moving, "Copying the old etcd to the members.")
	case job.State == state.JobSucceeded:
		return act(action.DeleteSendJob{}, reason.Moving, "Some volumes lack the final copy of the old etcd. Copying it again.")
	}
	return act(action.SendSnapshot{Members: asBootstrapMembers(candidates)}, reason.Moving, "A Job copies the old etcd to the members before they start.")
}

// holdFencedCluster changes nothing in a cluster whose writes a move has stopped, and opens the target once its source has
// stopped. No fence is lifted before the other side has stopped: that would leave two clusters that accept writes.
func holdFencedCluster(p *planner) *Decision {
	switch fence := p.Fence(); {
	case fence == 0:
		return nil
	case fence == p.OwnFence():
		return openMovedCluster(p)
	case !p.HasQuorum(): // Even to lift the fence, the user needs the quorum back.
		return nil
	case p.IsOtherSideStopped(fence):
		return act(action.DisarmCorrupt{ID: etcd.MemberID(fence)}, reason.Moving, "The other side of the move has stopped. Accepting writes.")
	}
	return blocked(reason.MovedAway, "A move to another cluster has stopped the writes of this one."+p.movedAwayAdvice())
}

// checkFenceNotRequired blocks a restore or a recovery while the other side of a move may run. Restored data has no fence, and a
// survivor may have missed it. `kubectl quorate import` needs a quorum to finish a move, and to lift the fence of a source.
func (p *planner) checkFenceNotRequired() *Decision {
	const cause = "A move has stopped this cluster's writes. The restore waits until the move has ended, because both sides could otherwise accept writes."
	switch fence := p.RequiredFence(); {
	case fence == 0:
		return nil
	case fence == p.OwnFence() && (p.HasQuorum() || p.Hibernated):
		return blocked(reason.MoveFenced, cause+p.moveAdvice())
	case p.HasQuorum() || p.Hibernated:
		return blocked(reason.MoveFenced, cause+p.movedAwayAdvice())
	case fence == p.OwnFence():
		return p.blockedOnceLasted(reason.MoveFenced, cause, "Cancel the move with `kubectl quorate import --undo`. "+
			"Only if the old etcd will never run again, set the annotation etcd.quorate.dev/source-stopped="+p.SourceStoppedValue()+" instead.")
	default:
		return p.blockedOnceLasted(reason.MoveFenced, cause, "The new cluster may have the newest data. Only to give that up, delete its EtcdCluster and "+
			"wait until its pods are gone. Then set the annotation etcd.quorate.dev/target-stopped="+fence.String()+" on this cluster.")
	}
}

// movedAwayAdvice is the next step for the source of a move. The plugin removes its command when the move is complete.
func (p *planner) movedAwayAdvice() string {
	if p.Move.Command == "" {
		return " Use the new cluster, and delete this one."
	}
	return p.moveAdvice()
}

func openMovedCluster(p *planner) *Decision {
	leader, hasLeader := p.LeaderWithQuorum()
	switch want := p.SourceStoppedValue(); {
	case !p.HasQuorum() && p.Move.SourceStopped == want: // There is no way back to the source, so the usual recoveries apply.
		return nil
	case !p.HasQuorum() && p.RestoreRequest != nil && p.RestoreRequest.FromSurvivor:
		return p.checkFenceNotRequired()
	case !hasLeader:
		return wait(reason.Moving, fmt.Sprintf("The cluster accepts no writes until the move is complete, and has no leader. Waiting for %s.",
			cmp.Or(state.NotReadyMessages(slices.DeleteFunc(p.MembersWithPods(), state.Member.IsHealthy)), "its pods"))+p.moveAdvice())
	case p.Move.SourceStopped == want:
		return act(action.OpenCluster{Leader: leader.Name, ClusterID: p.Record.ClusterID, Fence: p.OwnFence()}, reason.Moving,
			fmt.Sprintf("The old etcd has stopped at revision %d. Accepting writes.", p.MoveRevision()))
	case p.Move.SourceStopped != "":
		return blocked(reason.MoveFailed, fmt.Sprintf("The annotation etcd.quorate.dev/source-stopped is %q, but the fence and the revision of the copy "+
			"are %q. The copy may lack writes, so the cluster accepts none. Remove the annotation.", p.Move.SourceStopped, want)+p.moveAdvice())
	case p.BackupSource != nil && p.BackupSource.State == state.JobRunning:
		return act(action.DeleteSendJob{}, reason.Moving, fmt.Sprintf("The members have started. Job %q is no longer needed.", p.BackupSource.Job))
	}
	return wait(reason.Moving, "The cluster serves reads, and accepts writes once the old etcd has stopped."+p.moveAdvice())
}

// moveAdvice names the command that continues or undoes a move.
func (p *planner) moveAdvice() string {
	return fmt.Sprintf(" If the move was interrupted, continue it with `%s`, or add --undo to cancel it.",
		cmp.Or(p.Move.Command, "kubectl quorate import"))
}
