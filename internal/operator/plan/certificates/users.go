package certificates

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Another controller changes users. The planner only waits for it, and keeps clients off a new timeline until then.

// AwaitAuthentication reports that authentication does not match spec.auth.
func AwaitAuthentication(c *state.Cluster) *decision.Decision {
	if !c.IsAuthPending() {
		return nil
	}
	return awaitUsers(c)
}

// HoldClientsForUsers is the decision for a new timeline whose users are unchecked.
func HoldClientsForUsers(c *state.Cluster) *decision.Decision {
	return awaitUsers(c).Note("Until then, the cluster serves no clients").Advise(advice.StopManagingUsers.If(c.Auth.Reason == reason.TooManyUsers))
}

func awaitUsers(c *state.Cluster) *decision.Decision {
	switch cause := c.Auth.Reason; {
	case cause == reason.OperatorNotRoot, cause == reason.TooManyUsers, cause == reason.UsersExist && !c.HasUncheckedUsers():
		return decision.Blocked(cause, c.Auth.Message, c.Auth.Advice...)
	case cause == reason.AuthRequestFailed:
		return decision.Wait(cause, c.Auth.Message).Advise(c.Auth.Advice...)
	default:
		return decision.Wait(reason.ReconcilingUsers, "Waiting until the users in etcd match spec.auth and the EtcdUsers.")
	}
}

// OpenSurvivorGate lets a survivor serve clients once its users are reconciled: it may have missed the deletion of one.
// Until then no member is added, because a learner has no gate. The rule does not depend on the record of the recovery,
// which can be lost. lifecycle.confirmFormed does the same for a bootstrap.
func OpenSurvivorGate(c *state.Cluster) *decision.Decision {
	gated := state.MemberNames(list.Filter(c.Members, func(m state.Member) bool {
		return c.HasClusterData(m) && m.HasFormedVolume() && m.Agent.Volume.Authorization.Gate != nil
	}))
	switch {
	case len(gated) == 0 || !c.HasQuorum():
		return nil
	case c.HasUncheckedUsers():
		return HoldClientsForUsers(c)
	default:
		return decision.Act(action.ConfirmFormed{ClusterID: c.Record.ClusterID, Members: gated}, reason.RecoveringFromSurvivor,
			fmt.Sprintf("Telling %s that it may serve clients.", list.Join(gated)))
	}
}

// awaitUserSecrets delays the next stage of a CA rotation until the Secrets of all EtcdUsers have the current one.
func awaitUserSecrets(c *state.Cluster, rotation *state.Rotation) *decision.Decision {
	if !c.Auth.SecretsOutdated || rotation.Stage == state.RotationNotStarted {
		return nil
	}
	return decision.Wait(reason.RotatingCertificateAuthorities, fmt.Sprintf("The certificate authorities are being replaced (rotate-ca=%s). "+
		"Waiting until the Secrets of all EtcdUsers are updated.", rotation.Name)).Advise(advice.ShowUsers)
}
