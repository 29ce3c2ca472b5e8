package plan

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// beginBootstrap records the right to form a cluster when all N volumes report that
// they are empty and were never authorized.
func beginBootstrap(w *world) *Decision {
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
	if absent := silent(candidates); len(absent) > 0 || len(candidates) < w.size() {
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
		return act(BeginBootstrap{asBootstrapMembers(candidates), w.restore()}, ReasonRestoring, fmt.Sprintf("The backup %s is on the volume of each member. Forming a cluster from it.", w.Origin.Where))
	}
	return act(BeginBootstrap{asBootstrapMembers(candidates), nil}, ReasonForming, "The volume of each member is empty. Forming a new cluster.")
}

// awaitDeletedClaims waits for claims that are being deleted: what lies on them ends.
func awaitDeletedClaims(w *world) *Decision {
	for _, m := range w.Members {
		if m.Claim == nil || !m.Claim.Deleting {
			continue
		}
		message := fmt.Sprintf("Waiting until PVC %q is deleted.", m.Claim.Name)
		if m.Pod == PodRunning {
			message += fmt.Sprintf(" Pod %q still uses it: delete that pod.", m.Name)
		}
		return wait(ReasonLeaving, message)
	}
	return nil
}

// unreadClaims forms no cluster beside volumes that may have the data of an earlier one, and that no pod reads.
func unreadClaims(w *world) *Decision {
	old := keep(w.Members[len(w.initialMembers()):], func(m Member) bool { return m.Claim != nil && m.Claim.Inherited })
	if len(old) == 0 {
		return nil
	}
	last := old[len(old)-1]
	return blocked(ReasonVolumeMismatch, fmt.Sprintf("No new cluster is formed: PVC %q is older than this EtcdCluster and may have data. No pod reads it, because spec.replicas is %d. If the data is needed, raise spec.replicas so that %s starts. If not, delete the PVC.",
		last.Claim.Name, w.Replicas, last.Name))
}

// unfinishedBootstrap answers volumes that remember an unfinished bootstrap which the object
// does not: the EtcdCluster was deleted and applied again in between. Members
// that can elect a leader are heard first: what the lost record said of them,
// and whom it let serve, is not known.
func unfinishedBootstrap(w *world, candidates []Member) *Decision {
	holders := map[string][]Member{}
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
			return wait(ReasonForming, fmt.Sprintf("The volumes of %s belong to an unfinished bootstrap and are enough to complete it. Waiting for a leader.", join(memberNames(holders[a.Token]))))
		}
	}
	if sameBootstrap(candidates, first) {
		return act(ResumeBootstrap{first, asBootstrapMembers(candidates)}, ReasonForming, "The volumes belong to an unfinished bootstrap. Continuing it.")
	}
	return act(FailBootstrap{first, asBootstrapMembers(holders[first])}, ReasonRetryingBootstrap, "Only some of the volumes belong to an unfinished bootstrap. Wiping them and starting again.")
}

// electable reports whether the members that hold data of one bootstrap are a
// majority of it.
func electable(holders []Member) bool {
	running := keep(holders, func(m Member) bool { return m.Agent.Volume.Contents == memberapi.ContentsData })
	return etcd.HasQuorum(len(running), len(holders[0].Agent.Volume.Authorization.Members))
}

// sameBootstrap reports whether the candidates are exactly the members of the bootstrap
// under that token.
func sameBootstrap(candidates []Member, token string) bool {
	return !slices.ContainsFunc(candidates, func(m Member) bool {
		a := m.Agent.Volume.Authorization
		return a == nil || a.Token != token || len(a.Members) != len(candidates)
	})
}

// requireEmptyVolumes refuses a volume that does not itself report that it is empty.
func requireEmptyVolumes(candidates []Member) *Decision {
	for _, m := range candidates {
		switch {
		case m.Agent.Volume.Contents != memberapi.ContentsEmpty:
			return blocked(ReasonMemberCannotStart, fmt.Sprintf("%s: its volume %s holds etcd data that Quorate does not know. If the data is not needed, delete the PVC and then the pod. If it is, give the volume back to the pod that it belongs to.", m.Name, m.Agent.Volume.ID))
		case m.Agent.State != memberapi.StateWaiting || m.Agent.Volume.ID == "":
			return wait(ReasonPodsStarting, fmt.Sprintf("Waiting for %s to report its volume.", m.Why()))
		}
	}
	return nil
}

func asBootstrapMembers(ms []Member) []BootstrapMember {
	return collect(ms, func(m Member) BootstrapMember { return BootstrapMember{Name: m.Name, VolumeID: m.Agent.Volume.ID} })
}
