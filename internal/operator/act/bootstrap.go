package act

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"uuid"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// beginBootstrap confirms with the agents that their volumes are still empty, and records a new bootstrap token for them.
func (a *Actor) beginBootstrap(ctx context.Context, s *Scope, step action.BeginBootstrap) error {
	if err := a.checkNeverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	for _, m := range step.Members {
		report, err := a.fetchReport(ctx, s, m.Name)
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
	origin := a.originOf(step.Timeline)
	origin.Request = cmp.Or(origin.Request, timeline.Request{Kind: v1alpha1.KindEtcdCluster, Name: s.Cluster.Name, UID: string(s.Cluster.UID)})
	return a.recordBootstrap(ctx, s, step, newBootstrapRecord(uuid.New().String(), step.Members, step.Restore, origin))
}

// resumeBootstrap records an existing bootstrap again, if all of its volumes still store its token.
func (a *Actor) resumeBootstrap(ctx context.Context, s *Scope, step action.ResumeBootstrap) error {
	var restore *memberapi.Restore
	var origin timeline.Origin
	for _, m := range step.Members {
		report, err := a.fetchReport(ctx, s, m.Name)
		if err != nil {
			return err
		}
		v := report.Volume
		if v.ID != m.VolumeID || v.Authorization == nil || v.Authorization.Token != step.Token {
			return fmt.Errorf("the volume of %s does not remember the bootstrap any more", m.Name)
		}
		origin = v.Authorization.Timeline.Origin()
		if v.Authorization.Restored != nil {
			restore = v.Authorization.Restored
		}
	}
	return a.recordBootstrap(ctx, s, step, newBootstrapRecord(step.Token, step.Members, restore, origin))
}

// failBootstrap records that a bootstrap has failed.
func (a *Actor) failBootstrap(ctx context.Context, s *Scope, step action.FailBootstrap) error {
	if err := a.checkNeverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	bootstrap := newBootstrapRecord(step.Token, step.Members, nil, timeline.Origin{})
	bootstrap.Discarding = true
	return a.recordBootstrap(ctx, s, step, bootstrap)
}

func (a *Actor) recordBootstrap(ctx context.Context, s *Scope, step action.Action, bootstrap *v1alpha1.BootstrapRecord) error {
	if s.Cluster.Status.ClusterID != "" {
		return errors.New("the cluster is formed")
	}
	if resource.AwaitsBootstrapBackup(s.Cluster) && bootstrap.Restore != nil && activeRestore(s.Cluster) == nil {
		bootstrap.Restore.OriginUnchecked = s.RestoreFrom == nil || s.RestoreFrom.OriginUnchecked // recorded, because the spec may change
		if _, isNew := step.(action.BeginBootstrap); isNew && s.RestoreFrom != nil {              // A resumed bootstrap has the snapshot of an earlier Job.
			bootstrap.Restore.Reached, bootstrap.Restore.VerifiedSegments = s.RestoreFrom.Reached, s.RestoreFrom.VerifiedSegments
		}
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Bootstrap = bootstrap })
}

func newBootstrapRecord(token string, members []state.BootstrapMember, restore *memberapi.Restore, origin timeline.Origin) *v1alpha1.BootstrapRecord {
	bootstrap := &v1alpha1.BootstrapRecord{Token: token, Origin: resource.OriginToAPI(origin)}
	for _, m := range members {
		bootstrap.Members = append(bootstrap.Members, v1alpha1.BootstrapMember{Name: string(m.Name), VolumeID: m.VolumeID})
	}
	if restore != nil {
		bootstrap.Restore = &v1alpha1.BootstrapRestore{SHA256: restore.SHA256}
	}
	return bootstrap
}

// forgetBootstrap clears the record of a failed bootstrap.
func (a *Actor) forgetBootstrap(ctx context.Context, s *Scope, step action.ForgetBootstrap) error {
	if b := s.Cluster.Status.Record.Bootstrap; b == nil || !b.Discarding {
		return errors.New("no failed bootstrap is recorded")
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Bootstrap = nil })
}

// authorizeVolumes sends the recorded bootstrap to the agents. The record is current, because the intent was just
// written with a resourceVersion precondition. Each agent rejects a request for a volume other than its own.
func (a *Actor) authorizeVolumes(ctx context.Context, s *Scope, step action.AuthorizeVolumes) error {
	bootstrap := s.Cluster.Status.Record.Bootstrap
	if bootstrap == nil || bootstrap.Discarding {
		return errors.New("no bootstrap is granted")
	}
	gate, err := s.buildUserGate()
	if err != nil {
		return err
	}
	request := memberapi.AuthorizeRequest{Token: bootstrap.Token, Origin: resource.OriginFromAPI(bootstrap.Origin), Gate: gate}
	if r := bootstrap.Restore; r != nil {
		request.Restore = &memberapi.Restore{SHA256: r.SHA256}
	}
	volumeIDs := map[etcd.MemberName]string{}
	for _, m := range bootstrap.Members {
		volumeIDs[etcd.MemberName(m.Name)] = m.VolumeID
		request.Members = append(request.Members, memberapi.Peer{
			Name: etcd.MemberName(m.Name), PeerURL: names.PeerURL(s.Cluster, etcd.PodName(m.Name)),
		})
	}
	return a.forEachAgent(s, step.Members, func(c *memberclient.Client, name etcd.MemberName) error {
		authorization := request
		authorization.VolumeID = volumeIDs[name]
		_, err := c.Authorize(ctx, authorization)
		return err
	})
}

// confirmFormed notifies the agents that their cluster has formed.
func (a *Actor) confirmFormed(ctx context.Context, s *Scope, step action.ConfirmFormed) error {
	if s.Cluster.Status.ClusterID != step.ClusterID.String() {
		return fmt.Errorf("the cluster is not recorded as %s", step.ClusterID)
	}
	return a.forEachAgentWithReport(ctx, s, step.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		_, err := c.Formed(ctx, memberapi.FormedRequest{VolumeID: report.Volume.ID, ClusterID: step.ClusterID})
		return err
	})
}

// discardBootstrap wipes the data of a failed bootstrap. An agent rejects the request if its volume is marked as
// formed or if any key was written.
func (a *Actor) discardBootstrap(ctx context.Context, s *Scope, step action.DiscardBootstrap) error {
	bootstrap := s.Cluster.Status.Record.Bootstrap
	if bootstrap == nil || !bootstrap.Discarding || bootstrap.Token != step.Token || s.Cluster.Status.ClusterID != "" {
		return errors.New("no such failed bootstrap is recorded")
	}
	return a.forEachAgentWithReport(ctx, s, step.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		_, err := c.Discard(ctx, memberapi.DiscardRequest{VolumeID: report.Volume.ID, Token: step.Token})
		return err
	})
}

// recordFormed confirms the cluster ID against live state and records it. A recorded ID changes only between the
// timelines before and after a recovery from a survivor.
func (a *Actor) recordFormed(ctx context.Context, s *Scope, step action.RecordFormed) error {
	id := s.Cluster.Status.ClusterID
	hasReplaced := slices.ContainsFunc(step.Timeline.Replaced, func(replaced etcd.ClusterID) bool { return replaced.String() == id })
	if id != "" && !isOwnTimeline(s.Cluster, step.ClusterID.String()) && !isRecoveredFrom(step.Timeline, id) && !hasReplaced {
		return fmt.Errorf("the cluster is recorded as %s", id)
	}
	if err := a.verifyClusterID(ctx, s, step.ClusterID); err != nil {
		return err
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.ClusterID, status.Record.AwaitsDataChoice = step.ClusterID.String(), step.AwaitsDataChoice
		if step.Timeline.ID != 0 {
			status.Timeline = resource.TimelineToAPI(step.Timeline)
		}
	})
}

// verifyClusterID returns an error unless a live source confirms the ID: a quorum, or a PVC or volume that was marked
// while there was a quorum.
func (a *Actor) verifyClusterID(ctx context.Context, s *Scope, id etcd.ClusterID) error {
	if s.Etcd != nil {
		if list, err := s.Etcd.MemberList(ctx); err == nil && list.ClusterID == id {
			return nil
		}
	}
	pvcs, err := a.ListPVCs(ctx, s.Cluster)
	if err != nil {
		return err
	}
	for _, pvc := range pvcs {
		if pvc.Annotations[v1alpha1.AnnotationFormed] == id.String() {
			return nil
		}
	}
	for name := range s.Agents {
		report, err := a.fetchReport(ctx, s, name)
		if err == nil && report.Volume.Authorization != nil && report.Volume.Authorization.Formed && report.Volume.Authorization.ClusterID == id {
			return nil
		}
	}
	return fmt.Errorf("nothing confirms cluster %s any more", id)
}

// checkNeverFormed returns an error if the status or any live PVC shows that the cluster has formed.
func (a *Actor) checkNeverFormed(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	if c.Status.ClusterID != "" {
		return fmt.Errorf("the cluster is formed")
	}
	pvcs, err := a.ListPVCs(ctx, c)
	if err != nil {
		return err
	}
	for _, pvc := range pvcs {
		if resource.ParsePVCEpoch(c.Name, pvc.Name) < resource.Epoch(c) && pvc.Annotations[v1alpha1.AnnotationSuperseded] != "" {
			continue // A PVC that a restore has superseded belongs to a different etcd cluster.
		}
		if pvc.Annotations[v1alpha1.AnnotationFormed] != "" {
			return fmt.Errorf("claim %s remembers a formed cluster", pvc.Name)
		}
	}
	return nil
}

// originOf returns the origin of a timeline that begins now. The members of the earlier timeline must have stopped.
func (a *Actor) originOf(t action.NewTimeline) timeline.Origin {
	return t.OriginFrom(timeline.MinRevision(a.Now(), t.KnownRevision))
}
