package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// beginBootstrap records the right to form a cluster when all N volumes report that
// they are empty and were never authorized.
func beginBootstrap(w *planner) *Decision {
	candidates := w.initialMembers()
	if d := awaitRestore(w); d != nil {
		return d
	}
	if d := awaitDeletedClaims(w); d != nil {
		return d
	}
	if d := refusingMember(candidates); d != nil {
		return d
	}
	if absent := state.MembersWithoutReport(candidates); len(absent) > 0 || len(candidates) < w.TargetSize() {
		return awaitAgents(w, candidates, absent)
	}
	if d := cmp.Or(unreadClaims(w), interruptedRestore(w), unreadFormer(w)); d != nil {
		return d
	}
	if d := unfinishedBootstrap(w, candidates); d != nil {
		return d
	}
	if d := requireEmptyVolumes(candidates); d != nil {
		return d
	}
	if w.Restores {
		if d := copySnapshot(w, candidates); d != nil {
			return d
		}
		return act(action.BeginBootstrap{Members: asBootstrapMembers(candidates), Restore: w.restore()}, reason.Restoring, fmt.Sprintf("The backup %s is on the volume of each member. Forming a cluster from it.", w.BackupSource.Location))
	}
	return act(action.BeginBootstrap{Members: asBootstrapMembers(candidates), Restore: nil}, reason.Forming, "The volume of each member is empty. Forming a new cluster.")
}

// awaitDeletedClaims waits for claims that are being deleted: what lies on them ends.
func awaitDeletedClaims(w *planner) *Decision {
	for _, m := range w.Members {
		if m.Claim == nil || !m.Claim.Deleting {
			continue
		}
		message := fmt.Sprintf("Waiting until PVC %q is deleted.", m.Claim.Name)
		if m.Pod == state.PodRunning {
			message += fmt.Sprintf(" Pod %q still uses it: delete that pod.", m.Name)
		}
		return wait(reason.WaitingForGarbageCollection, message)
	}
	return nil
}

// unreadClaims forms no cluster beside volumes that may have the data of an earlier one, and that no pod reads.
func unreadClaims(w *planner) *Decision {
	old := list.Filter(w.Members[len(w.initialMembers()):], func(m state.Member) bool { return m.Claim != nil && m.Claim.Inherited })
	if len(old) == 0 {
		return nil
	}
	last := old[len(old)-1]
	return blocked(reason.VolumeMismatch, fmt.Sprintf("No new cluster is formed: PVC %q is older than this EtcdCluster and may have data. No pod reads it, because spec.replicas is %d. If the data is needed, raise spec.replicas so that %s starts. If not, delete the PVC.",
		last.Claim.Name, w.Replicas, last.Name))
}

// unfinishedBootstrap answers volumes that remember an unfinished bootstrap which the object
// does not: the EtcdCluster was deleted and applied again in between. Members
// that can elect a leader are heard first: what the lost record said of them,
// and whom it let serve, is not known.
func unfinishedBootstrap(w *planner, candidates []state.Member) *Decision {
	holders := map[string][]state.Member{}
	var first string
	for _, m := range candidates {
		if a := m.Agent.Volume.Authorization; a != nil {
			if first == "" {
				first = a.Token
			}
			holders[a.Token] = append(holders[a.Token], m)
		}
	}
	if first == "" {
		return nil
	}
	if d := recordIfFormed(w, candidates); d != nil {
		return d
	}
	for _, m := range candidates {
		if a := m.Agent.Volume.Authorization; a != nil && electable(holders[a.Token]) && !sameBootstrap(candidates, a.Token) {
			return wait(reason.Forming, fmt.Sprintf("The volumes of %s belong to an unfinished bootstrap and are enough to complete it. Waiting for a leader.", list.Join(state.MemberNames(holders[a.Token]))))
		}
	}
	if sameBootstrap(candidates, first) {
		return act(action.ResumeBootstrap{Token: first, Members: asBootstrapMembers(candidates)}, reason.Forming, "The volumes belong to an unfinished bootstrap. Continuing it.")
	}
	return act(action.FailBootstrap{Token: first, Members: asBootstrapMembers(holders[first])}, reason.RetryingBootstrap, "Only some of the volumes belong to an unfinished bootstrap. Wiping them and starting again.")
}

// electable reports whether the members that hold data of one bootstrap are a
// majority of it.
func electable(holders []state.Member) bool {
	running := list.Filter(holders, func(m state.Member) bool { return m.Agent.Volume.Contents == memberapi.ContentsData })
	return etcd.HasQuorum(len(running), len(holders[0].Agent.Volume.Authorization.Members))
}

// sameBootstrap reports whether the candidates are exactly the members of the bootstrap
// under that token.
func sameBootstrap(candidates []state.Member, token string) bool {
	return !slices.ContainsFunc(candidates, func(m state.Member) bool {
		a := m.Agent.Volume.Authorization
		return a == nil || a.Token != token || len(a.Members) != len(candidates)
	})
}

// requireEmptyVolumes refuses a volume that does not itself report that it is empty.
func requireEmptyVolumes(candidates []state.Member) *Decision {
	for _, m := range candidates {
		switch {
		case m.Agent.Volume.Contents != memberapi.ContentsEmpty:
			return blocked(reason.MemberCannotStart, fmt.Sprintf("%s: its volume %s holds etcd data that Quorate does not know. If the data is not needed, delete the PVC and then the pod. If it is, give the volume back to the pod that it belongs to.", m.Name, m.Agent.Volume.ID))
		case m.Agent.State != memberapi.StateWaiting || m.Agent.Volume.ID == "":
			return wait(reason.PodsStarting, fmt.Sprintf("Waiting for %s to report its volume.", m.NotReadyMessage()))
		}
	}
	return nil
}

func asBootstrapMembers(ms []state.Member) []state.BootstrapMember {
	return list.Map(ms, func(m state.Member) state.BootstrapMember {
		return state.BootstrapMember{Name: m.Name, VolumeID: m.Agent.Volume.ID}
	})
}
