package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Another controller changes users. The planner only waits for it, and keeps clients off a new timeline until then.

// awaitAuthentication reports that authentication does not match spec.auth.
func awaitAuthentication(p *planner) *Decision {
	if !p.IsAuthPending() {
		return nil
	}
	return p.awaitUsers("")
}

// holdClientsForUsers is the decision for a new timeline whose users are unchecked.
func (p *planner) holdClientsForUsers() *Decision {
	note := " Until then, the cluster serves no clients."
	if p.Auth.Reason == reason.TooManyUsers {
		note += " To admit etcdctl and all other clients, remove spec.auth."
	}
	return p.awaitUsers(note)
}

func (p *planner) awaitUsers(note string) *Decision {
	switch cause := p.Auth.Reason; {
	case cause == reason.OperatorNotRoot, cause == reason.TooManyUsers, cause == reason.UsersExist && !p.HasUncheckedUsers():
		return blocked(cause, p.Auth.Message+note)
	case cause == reason.AuthRequestFailed:
		return wait(cause, p.Auth.Message+note)
	default:
		return wait(reason.ReconcilingUsers, "Waiting until the users in etcd match spec.auth and the EtcdUsers."+note)
	}
}

// openSurvivorGate lets a survivor serve clients once its users are reconciled: it may have missed the deletion of one.
// Until then no member is added, because a learner has no gate. The rule does not depend on the record of the recovery,
// which can be lost. confirmFormed does the same for a bootstrap.
func openSurvivorGate(p *planner) *Decision {
	gated := state.MemberNames(list.Filter(p.Members, func(m state.Member) bool {
		return p.HasClusterData(m) && m.HasFormedVolume() && m.Agent.Volume.Authorization.Gate != nil
	}))
	switch {
	case len(gated) == 0 || !p.HasQuorum():
		return nil
	case p.HasUncheckedUsers():
		return p.holdClientsForUsers()
	default:
		return act(action.ConfirmFormed{ClusterID: p.Record.ClusterID, Members: gated}, reason.RecoveringFromSurvivor,
			fmt.Sprintf("Telling %s that it may serve clients.", list.Join(gated)))
	}
}

// awaitUserSecrets delays the next stage of a CA rotation until the Secrets of all EtcdUsers have the current one.
func (p *planner) awaitUserSecrets(rotation *state.Rotation) *Decision {
	if !p.Auth.SecretsOutdated || rotation.Stage == state.RotationNotStarted {
		return nil
	}
	return wait(reason.RotatingCertificateAuthorities, fmt.Sprintf("The certificate authorities are being replaced (rotate-ca=%s). "+
		"Waiting until the Secrets of all EtcdUsers are updated. If this lasts, run kubectl get etcdusers.", rotation.Name))
}
