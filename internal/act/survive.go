package act

import (
	"context"
	"errors"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/memberapi"
	"github.com/quorate/quorate/internal/plan"
	"github.com/quorate/quorate/internal/resource"
)

// forceNewCluster tells one member to become a cluster of its own. Who it is is recorded
// before it hears of it: from then on the restore is not taken back. The agent
// refuses when it is not halted under this grant, or its log ends elsewhere.
func (a *Actor) forceNewCluster(ctx context.Context, s *Situation, action plan.ForceNewCluster) error {
	if err := a.recovering(ctx, s, action.Grant); err != nil {
		return err
	}
	report, err := a.reportAgain(ctx, s, action.Name)
	if err != nil {
		return err
	}
	v := report.Volume
	switch {
	case report.Member != action.Name || v.Authorization == nil || v.Authorization.MemberID != action.ID || v.Authorization.ClusterID.String() != s.Cluster.Status.ClusterID:
		return fmt.Errorf("%s is not member %s any more", action.Name, action.ID)
	case report.State != memberapi.StateHalted || v.Halted != action.Grant || report.Log == nil || *report.Log != action.Log:
		return fmt.Errorf("%s is not halted where it was seen", action.Name)
	}
	if err := a.record(ctx, s, action, func(status *v1alpha1.EtcdClusterStatus) { status.Restore.Survivor = action.ID.String() }); err != nil {
		return err
	}
	_, err = a.Agents.Client(s.Agents[action.Name]).ForceNewCluster(ctx, memberapi.SurviveRequest{
		VolumeID: v.ID, ClusterID: v.Authorization.ClusterID, MemberID: action.ID, Grant: action.Grant, Log: action.Log,
	})
	return heard(err)
}

// cancelRestore forgets a restore from a survivor.
func (a *Actor) cancelRestore(ctx context.Context, s *Situation, action plan.CancelRestore) error {
	r := s.Cluster.Status.Restore
	if r == nil || r.Name != action.Name || r.Source != v1alpha1.RestoreFromSurvivor || r.CompletedAt != nil {
		return errors.New("there is no restore from a survivor to forget")
	}
	return a.record(ctx, s, action, forgetRestore)
}

// createRestore makes the EtcdRestore of spec.quorumLoss. Its name tells the one loss
// of quorum from the next: made again it is the same.
func (a *Actor) createRestore(ctx context.Context, s *Situation, _ plan.CreateRestore) error {
	if s.Cluster.Spec.QuorumLoss != v1alpha1.QuorumLossSurvivor {
		return errors.New("spec.quorumLoss is not Survivor")
	}
	err := a.Client.Create(ctx, resource.SurvivorRestore(s.Cluster), client.FieldOwner(FieldManager))
	if client.IgnoreAlreadyExists(err) != nil {
		return fmt.Errorf("create EtcdRestore: %w", err)
	}
	return nil
}
