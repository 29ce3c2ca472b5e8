package lifecycle

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// beginBootstrap records a new bootstrap once the agents of all initial members report volumes that are empty and were
// never authorized.
func beginBootstrap(c *state.Cluster) *decision.Decision {
	candidates := c.InitialMembers()
	if d := awaitRestoreResumption(c); d != nil {
		return d
	}
	if d := awaitPVCDeletion(c); d != nil {
		return d
	}
	if d := checkMembersCanStart(candidates); d != nil {
		return d
	}
	if absent := state.MembersWithoutReport(candidates); len(absent) > 0 || len(candidates) < c.TargetSize() {
		return awaitAgents(c, candidates, absent)
	}
	if d := cmp.Or(checkNoUnreadPVCs(c), checkNoAbandonedRestore(c), checkNoOlderEpochData(c)); d != nil {
		return d
	}
	if d := resolveUnrecordedBootstrap(c, candidates); d != nil {
		return d
	}
	if d := checkVolumesEmpty(candidates); d != nil {
		return d
	}
	if c.Move.Fence != 0 {
		return beginFromSource(c, candidates)
	}
	if c.FromBackup {
		if d := copySnapshot(c, candidates); d != nil {
			return d
		}
		if c.BackupSource.EmptyStore != nil {
			return beginWithoutBackup(c, candidates)
		}
		return decision.Act(beginFromBackup(c, candidates), reason.Restoring,
			fmt.Sprintf("The backup %s is on the volume of each member. Forming a cluster from it.", c.BackupSource.Location))
	}
	return decision.Act(action.BeginBootstrap{Members: asBootstrapMembers(candidates), Restore: nil}, reason.Forming,
		"The volume of each member is empty. Forming a new cluster.")
}

// awaitPVCDeletion waits for PVCs that are being deleted, because any data on them is about to be lost.
func awaitPVCDeletion(c *state.Cluster) *decision.Decision {
	for _, m := range c.Members {
		if m.PVC == nil || !m.PVC.Deleting {
			continue
		}
		return decision.Wait(reason.WaitingForGarbageCollection, fmt.Sprintf("Waiting until PVC %q is deleted", m.PVC.Name)).
			Advise(advice.ReleaseDeletedPVCs.With("pods", m.Name).Proven().If(m.Pod == state.PodRunning))
	}
	return nil
}

// checkNoUnreadPVCs blocks the bootstrap while a PVC that no pod mounts may have the data of an earlier cluster.
func checkNoUnreadPVCs(c *state.Cluster) *decision.Decision {
	inherited := list.Filter(c.Members[len(c.InitialMembers()):], func(m state.Member) bool { return m.PVC != nil && m.PVC.Inherited })
	if len(inherited) == 0 {
		return nil
	}
	last := inherited[len(inherited)-1]
	replicas := (slices.IndexFunc(c.Members, func(m state.Member) bool { return m.Name == last.Name }) + 1) | 1
	return decision.Blocked(reason.VolumeMismatch, fmt.Sprintf(
		"No new cluster is formed, because PVC %q is older than this EtcdCluster and may have data. No pod reads it while spec.replicas is %d",
		last.PVC.Name, c.Replicas), advice.StartUnreadMember.With("replicas", replicas), advice.DeleteUnusedPVCs.With("pvcs", last.PVC.Name).Proven())
}

// resolveUnrecordedBootstrap resumes or fails an unfinished bootstrap that is stored on the volumes but not in the
// status, because the EtcdCluster was deleted and applied again. If its members can elect a leader, it waits for them
// instead of wiping them: the lost status may have recorded them as formed, and allowed some to serve clients.
func resolveUnrecordedBootstrap(c *state.Cluster, candidates []state.Member) *decision.Decision {
	membersByToken := map[string][]state.Member{}
	var firstToken string
	for _, m := range candidates {
		if auth := m.Agent.Volume.Authorization; auth != nil {
			if firstToken == "" {
				firstToken = auth.Token
			}
			membersByToken[auth.Token] = append(membersByToken[auth.Token], m)
		}
	}
	if firstToken == "" {
		return nil
	}
	if d := recordIfFormed(c, candidates); d != nil {
		return d
	}
	for _, m := range candidates {
		if auth := m.Agent.Volume.Authorization; auth != nil && canElectLeader(membersByToken[auth.Token]) && !matchesBootstrap(candidates, auth.Token) {
			return decision.Wait(reason.Forming, fmt.Sprintf(
				"The volumes of %s belong to an unfinished bootstrap and are enough to complete it. Waiting for a leader.",
				list.Join(state.MemberNames(membersByToken[auth.Token]))))
		}
	}
	if matchesBootstrap(candidates, firstToken) {
		return decision.Act(action.ResumeBootstrap{Token: firstToken, Members: asBootstrapMembers(candidates)}, reason.Forming,
			"The volumes belong to an unfinished bootstrap. Continuing it.")
	}
	return decision.Act(action.FailBootstrap{Token: firstToken, Members: asBootstrapMembers(membersByToken[firstToken])}, reason.RetryingBootstrap,
		"Only some of the volumes belong to an unfinished bootstrap. Wiping them and starting again.")
}

// canElectLeader reports whether a majority of a bootstrap's members has data. All given members must be authorized
// for that bootstrap.
func canElectLeader(authorized []state.Member) bool {
	withData := list.Filter(authorized, func(m state.Member) bool { return m.Agent.Volume.Contents == memberapi.ContentsData })
	return etcd.HasQuorum(len(withData), len(authorized[0].Agent.Volume.Authorization.Members))
}

// matchesBootstrap reports whether the candidates are exactly the members of the bootstrap with this token.
func matchesBootstrap(candidates []state.Member, token string) bool {
	return !slices.ContainsFunc(candidates, func(m state.Member) bool {
		auth := m.Agent.Volume.Authorization
		return auth == nil || auth.Token != token || len(auth.Members) != len(candidates)
	})
}

// checkVolumesEmpty holds the bootstrap until every agent reports that its volume is empty.
func checkVolumesEmpty(candidates []state.Member) *decision.Decision {
	for _, m := range candidates {
		switch {
		case m.Agent.Volume.Contents != memberapi.ContentsEmpty:
			return decision.Blocked(reason.MemberCannotStart, fmt.Sprintf("%s: its volume %s holds etcd data that Quorate does not know", m.Name, m.Agent.Volume.ID),
				advice.ReturnVolume, state.WithVolumesOf(advice.DiscardVolume, m).Proven())
		case m.Agent.State != memberapi.StateWaiting || m.Agent.Volume.ID == "":
			return decision.Wait(reason.PodsStarting, fmt.Sprintf("Waiting for %s to report its volume.", m.NotReadyMessage()))
		}
	}
	return nil
}

func asBootstrapMembers(members []state.Member) []state.BootstrapMember {
	return list.Map(members, func(m state.Member) state.BootstrapMember {
		return state.BootstrapMember{Name: m.Name, VolumeID: m.Agent.Volume.ID}
	})
}
