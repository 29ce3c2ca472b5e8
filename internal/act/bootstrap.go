package act

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/memberapi"
	"github.com/quorate/quorate/internal/plan"
)

// beginBootstrap records a fresh token for volumes that, asked once more, are empty.
func (a *Actor) beginBootstrap(ctx context.Context, s *Situation, action plan.BeginBootstrap) error {
	if err := a.neverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	for _, m := range action.Members {
		report, err := a.report(ctx, s, m.Name)
		if err != nil {
			return err
		}
		if v := report.Volume; v.ID != m.VolumeID || v.Contents != memberapi.ContentsEmpty || v.Authorization != nil {
			return fmt.Errorf("the volume of %s is not the empty one that was seen", m.Name)
		}
		if r := action.Restore; r != nil && (report.Snapshot == nil || report.Snapshot.State != memberapi.SnapshotStaged || report.Snapshot.SHA256 != r.SHA256) {
			return fmt.Errorf("the snapshot does not lie on the volume of %s any more", m.Name)
		}
	}
	return a.recordBootstrap(ctx, s, action, bootstrapOf(uuid.NewString(), action.Members, action.Restore))
}

// resumeBootstrap records a bootstrap that all its volumes remember.
func (a *Actor) resumeBootstrap(ctx context.Context, s *Situation, action plan.ResumeBootstrap) error {
	var restore *memberapi.Restore
	for _, m := range action.Members {
		report, err := a.report(ctx, s, m.Name)
		if err != nil {
			return err
		}
		v := report.Volume
		if v.ID != m.VolumeID || v.Authorization == nil || v.Authorization.Token != action.Token {
			return fmt.Errorf("the volume of %s does not remember the bootstrap any more", m.Name)
		}
		if v.Authorization.Restored != nil {
			restore = &v.Authorization.Restored.Restore
		}
	}
	return a.recordBootstrap(ctx, s, action, bootstrapOf(action.Token, action.Members, restore))
}

// failBootstrap records that a bootstrap has failed.
func (a *Actor) failBootstrap(ctx context.Context, s *Situation, action plan.FailBootstrap) error {
	if err := a.neverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	bootstrap := bootstrapOf(action.Token, action.Members, nil)
	bootstrap.Discarding = true
	return a.recordBootstrap(ctx, s, action, bootstrap)
}

func (a *Actor) recordBootstrap(ctx context.Context, s *Situation, action plan.Action, bootstrap *v1alpha1.BootstrapRecord) error {
	if s.Cluster.Status.ClusterID != "" {
		return errors.New("the cluster is formed")
	}
	return a.record(ctx, s, action, func(status *v1alpha1.EtcdClusterStatus) { status.Bootstrap = bootstrap })
}

func bootstrapOf(token string, members []plan.BootstrapMember, restore *memberapi.Restore) *v1alpha1.BootstrapRecord {
	bootstrap := &v1alpha1.BootstrapRecord{Token: token}
	for _, m := range members {
		bootstrap.Members = append(bootstrap.Members, v1alpha1.BootstrapMember{Name: string(m.Name), VolumeID: m.VolumeID})
	}
	if restore != nil {
		bootstrap.Restore = &v1alpha1.BootstrapRestore{SHA256: restore.SHA256, BumpRevisions: restore.BumpRevisions}
	}
	return bootstrap
}

// forgetBootstrap clears the record of a failed bootstrap.
func (a *Actor) forgetBootstrap(ctx context.Context, s *Situation, action plan.ForgetBootstrap) error {
	if b := s.Cluster.Status.Bootstrap; b == nil || !b.Discarding {
		return errors.New("no failed bootstrap is recorded")
	}
	return a.record(ctx, s, action, func(status *v1alpha1.EtcdClusterStatus) { status.Bootstrap = nil })
}
