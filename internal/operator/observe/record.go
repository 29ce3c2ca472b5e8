package observe

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// stoppingSteps has the actions after which members start again that were serving just before, by name.
var stoppingSteps = map[string]state.Step{
	action.Describe(action.RestartMember{}).Name:    state.StepRestart,
	action.Describe(action.LiftSupersession{}).Name: state.StepRollback,
}

// readRecord returns the state that the operator has persisted in the cluster's status.
func readRecord(c *v1alpha1.EtcdCluster) state.Record {
	r := state.Record{Operator: c.Status.Operator, ClusterID: parseClusterID(c.Status.ClusterID), CompletedRotation: c.Status.CompletedCARotation}
	if intent := c.Status.Record.Intent; intent != nil {
		r.LastStep = stoppingSteps[intent.Action]
	}
	if b := c.Status.Record.Bootstrap; b != nil {
		r.Bootstrap = &state.Bootstrap{Token: b.Token, Discarding: b.Discarding}
		if b.Restore != nil {
			r.Bootstrap.Restore = &memberapi.Restore{SHA256: b.Restore.SHA256}
		}
		for _, m := range b.Members {
			r.Bootstrap.Members = append(r.Bootstrap.Members, state.BootstrapMember{Name: etcd.MemberName(m.Name), VolumeID: m.VolumeID})
		}
	}
	r.Version, r.Fence = c.Status.Record.Version, parseMemberID(c.Status.Record.Fence).Fence()
	r.HadFinding = c.Status.Record.DataCheck == v1alpha1.DataCheckFailed
	r.Epoch, r.Timeline = resource.Epoch(c), resource.TimelineFromAPI(c.Status.Timeline)
	r.RolledBack, r.AwaitsDataChoice = c.Status.Record.RolledBack, c.Status.Record.AwaitsDataChoice
	if restore := c.Status.Record.Restore; restore != nil {
		r.Restore = &state.RestoreRecord{
			Name: restore.Name, UID: restore.UID, FromSurvivor: restore.Source == v1alpha1.RestoreSourceSurvivor,
			Epoch: int(restore.Epoch), FormerEpoch: max(1, int(restore.FormerEpoch)), FormerClusterID: parseClusterID(restore.FormerClusterID),
			LastRevision: restore.LastRevision, ChosenSurvivor: parseMemberID(restore.Survivor), Completed: restore.CompletionTime != nil,
		}
	}
	r.Hibernation = readHibernation(c)
	if j := c.Status.Record.Joining; j != nil {
		r.JoiningLearner = &state.JoiningLearner{ID: parseMemberID(j.ID), Name: etcd.MemberName(j.Name), VolumeID: j.VolumeID}
	}
	for _, id := range c.Status.Record.OutvotedMembers {
		r.OutvotedMembers = append(r.OutvotedMembers, parseMemberID(id))
	}
	if rewind := c.Status.Record.Rewind; rewind != nil {
		r.Rewind = &state.Rewind{ClusterID: parseClusterID(rewind.ClusterID), Revision: rewind.Revision}
		for _, id := range rewind.Holders {
			r.Rewind.Holders = append(r.Rewind.Holders, parseMemberID(id))
		}
	}
	return r
}
