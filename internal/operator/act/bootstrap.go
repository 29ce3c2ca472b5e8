package act

import (
	"context"
	"errors"
	"fmt"

	"github.com/google/uuid"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// beginBootstrap records a fresh token for volumes that, asked once more, are empty.
func (a *Actor) beginBootstrap(ctx context.Context, s *Scope, step action.BeginBootstrap) error {
	if err := a.neverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	for _, m := range step.Members {
		report, err := a.report(ctx, s, m.Name)
		if err != nil {
			return err
		}
		if v := report.Volume; v.ID != m.VolumeID || v.Contents != memberapi.ContentsEmpty || v.Authorization != nil {
			return fmt.Errorf("the volume of %s is not the empty one that was seen", m.Name)
		}
		if r := step.Restore; r != nil && (report.Snapshot == nil || report.Snapshot.State != memberapi.SnapshotStaged || report.Snapshot.SHA256 != r.SHA256) {
			return fmt.Errorf("the snapshot is no longer on the volume of %s", m.Name)
		}
	}
	return a.recordBootstrap(ctx, s, step, bootstrapOf(uuid.NewString(), step.Members, step.Restore))
}

// resumeBootstrap records a bootstrap that all its volumes remember.
func (a *Actor) resumeBootstrap(ctx context.Context, s *Scope, step action.ResumeBootstrap) error {
	var restore *memberapi.Restore
	for _, m := range step.Members {
		report, err := a.report(ctx, s, m.Name)
		if err != nil {
			return err
		}
		v := report.Volume
		if v.ID != m.VolumeID || v.Authorization == nil || v.Authorization.Token != step.Token {
			return fmt.Errorf("the volume of %s does not remember the bootstrap any more", m.Name)
		}
		if v.Authorization.Restored != nil {
			restore = &v.Authorization.Restored.Restore
		}
	}
	return a.recordBootstrap(ctx, s, step, bootstrapOf(step.Token, step.Members, restore))
}

// failBootstrap records that a bootstrap has failed.
func (a *Actor) failBootstrap(ctx context.Context, s *Scope, step action.FailBootstrap) error {
	if err := a.neverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	bootstrap := bootstrapOf(step.Token, step.Members, nil)
	bootstrap.Discarding = true
	return a.recordBootstrap(ctx, s, step, bootstrap)
}

func (a *Actor) recordBootstrap(ctx context.Context, s *Scope, step action.Action, bootstrap *v1alpha1.BootstrapRecord) error {
	if s.Cluster.Status.ClusterID != "" {
		return errors.New("the cluster is formed")
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Bootstrap = bootstrap })
}

func bootstrapOf(token string, members []state.BootstrapMember, restore *memberapi.Restore) *v1alpha1.BootstrapRecord {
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
func (a *Actor) forgetBootstrap(ctx context.Context, s *Scope, step action.ForgetBootstrap) error {
	if b := s.Cluster.Status.Bootstrap; b == nil || !b.Discarding {
		return errors.New("no failed bootstrap is recorded")
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Bootstrap = nil })
}

// authorizeVolumes hands the recorded grant to agents. The intent's resourceVersion has
// just verified that the record is the live one; the agent refuses any volume
// but the granted one.
func (a *Actor) authorizeVolumes(ctx context.Context, s *Scope, step action.AuthorizeVolumes) error {
	bootstrap := s.Cluster.Status.Bootstrap
	if bootstrap == nil || bootstrap.Discarding {
		return errors.New("no bootstrap is granted")
	}
	request := memberapi.AuthorizeRequest{Token: bootstrap.Token}
	if r := bootstrap.Restore; r != nil {
		request.Restore = &memberapi.Restore{SHA256: r.SHA256, BumpRevisions: r.BumpRevisions, MarkCompacted: r.BumpRevisions > 0}
	}
	volumes := map[etcd.MemberName]string{}
	for _, m := range bootstrap.Members {
		volumes[etcd.MemberName(m.Name)] = m.VolumeID
		request.Members = append(request.Members, memberapi.Peer{
			Name: etcd.MemberName(m.Name), PeerURL: resource.PeerURL(s.Cluster, etcd.PodName(m.Name)),
		})
	}
	return a.each(s, step.Members, func(c *memberclient.Client, name etcd.MemberName) error {
		authorization := request
		authorization.VolumeID = volumes[name]
		_, err := c.Authorize(ctx, authorization)
		return err
	})
}

// confirmFormed tells agents that their cluster is formed.
func (a *Actor) confirmFormed(ctx context.Context, s *Scope, step action.ConfirmFormed) error {
	if s.Cluster.Status.ClusterID != step.ClusterID.String() {
		return fmt.Errorf("the cluster is not recorded as %s", step.ClusterID)
	}
	return a.eachReport(ctx, s, step.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		_, err := c.Formed(ctx, memberapi.FormedRequest{VolumeID: report.Volume.ID, ClusterID: step.ClusterID})
		return err
	})
}

// discardBootstrap wipes a failed bootstrap. The agent itself refuses once its volume was
// formed or any key was written.
func (a *Actor) discardBootstrap(ctx context.Context, s *Scope, step action.DiscardBootstrap) error {
	bootstrap := s.Cluster.Status.Bootstrap
	if bootstrap == nil || !bootstrap.Discarding || bootstrap.Token != step.Token || s.Cluster.Status.ClusterID != "" {
		return errors.New("no such failed bootstrap is recorded")
	}
	return a.eachReport(ctx, s, step.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		_, err := c.Discard(ctx, memberapi.DiscardRequest{VolumeID: report.Volume.ID, Token: step.Token})
		return err
	})
}

// recordFormed records the cluster's ID, for ever, on fresh evidence.
func (a *Actor) recordFormed(ctx context.Context, s *Scope, step action.RecordFormed) error {
	if id := s.Cluster.Status.ClusterID; id != "" && id != step.ClusterID.String() {
		return fmt.Errorf("the cluster is recorded as %s", id)
	}
	if err := a.evidence(ctx, s, step.ClusterID); err != nil {
		return err
	}
	return a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.ClusterID = step.ClusterID.String() })
}

// evidence asks again: a quorum, or a claim or volume that was marked when
// there was one.
func (a *Actor) evidence(ctx context.Context, s *Scope, id etcd.ClusterID) error {
	if s.Etcd != nil {
		if list, err := s.Etcd.MemberList(ctx); err == nil && list.ClusterID == id {
			return nil
		}
	}
	claims, err := a.claims(ctx, s.Cluster)
	if err != nil {
		return err
	}
	for _, claim := range claims {
		if claim.Annotations[v1alpha1.AnnotationFormed] == id.String() {
			return nil
		}
	}
	for name := range s.Agents {
		report, err := a.report(ctx, s, name)
		if err == nil && report.Volume.Authorization != nil && report.Volume.Authorization.Formed && report.Volume.Authorization.ClusterID == id {
			return nil
		}
	}
	return fmt.Errorf("nothing confirms cluster %s any more", id)
}

// neverFormed fails when the record or any live claim says that the cluster
// was formed.
func (a *Actor) neverFormed(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	if c.Status.ClusterID != "" {
		return fmt.Errorf("the cluster is formed")
	}
	claims, err := a.claims(ctx, c)
	if err != nil {
		return err
	}
	for _, claim := range claims {
		if resource.EpochOf(c.Name, claim.Name) < resource.Epoch(c) && claim.Annotations[v1alpha1.AnnotationSuperseded] != "" {
			continue // what a restore has superseded is another cluster
		}
		if claim.Annotations[v1alpha1.AnnotationFormed] != "" {
			return fmt.Errorf("claim %s remembers a formed cluster", claim.Name)
		}
	}
	return nil
}
