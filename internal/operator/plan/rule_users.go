package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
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
	return p.awaitUsers(" Until then, the cluster serves no clients.")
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

// withdrawSurvivor takes a survivor out of the client Service, because it becomes ready without the operator, and may have
// missed the deletion of a user.
func (p *planner) withdrawSurvivor(survivor state.Member) *Decision {
	if !p.Auth.Managed || survivor.ClientState != state.ClientsServed {
		return nil
	}
	return act(action.LeaveService{Members: []etcd.MemberName{survivor.Name}}, reason.RecoveringFromSurvivor,
		fmt.Sprintf("Removing %s from the client Service until its users are reconciled.", survivor.Name))
}

// admitClientsToSurvivor reverts withdrawSurvivor once the users are reconciled.
func (p *planner) admitClientsToSurvivor() *Decision {
	switch {
	case !p.Auth.Managed:
		return nil
	case p.HasUncheckedUsers():
		return p.holdClientsForUsers()
	default:
		return p.rejoinService(p.nextVoterToDrain())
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
