package act

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// haltEtcd stops etcd on the members of a cluster without quorum, or lets it start again if the grant is empty. An
// agent that sees a leader rejects the request to stop.
func (a *Actor) haltEtcd(ctx context.Context, s *Scope, step action.HaltEtcd) error {
	if step.RestoreUID != "" {
		if err := a.checkSurvivorRestore(ctx, s, step.RestoreUID); err != nil {
			return err
		}
	}
	err := a.forEachAgentWithReport(ctx, s, step.Members, func(c *memberclient.Client, name etcd.MemberName, report memberapi.Report) error {
		authorization := report.Volume.Authorization
		if report.Member != name || authorization == nil || authorization.ClusterID.String() != s.Cluster.Status.ClusterID {
			return fmt.Errorf("the volume holds no member of the cluster")
		}
		_, err := c.Halt(ctx, memberapi.HaltRequest{
			VolumeID: report.Volume.ID, ClusterID: authorization.ClusterID, MemberID: authorization.MemberID, Grant: step.RestoreUID,
		})
		return err
	})
	return wrapAgentError(err)
}

// checkSurvivorRestore returns an error unless the survivor restore with the UID grant is in progress, and the cluster
// still has no quorum.
func (a *Actor) checkSurvivorRestore(ctx context.Context, s *Scope, grant string) error {
	r := activeRestore(s.Cluster)
	if r == nil || r.Source != v1alpha1.RestoreSourceSurvivor || r.UID != grant {
		return errors.New("no such restore from a survivor is recorded")
	}
	if s.Etcd == nil {
		return nil
	}
	if list, err := s.Etcd.MemberList(ctx); err == nil {
		return NotYetf("a quorum of cluster %s answers", list.ClusterID)
	}
	return nil
}

// markUniqueWrites annotates the PVCs of lost members whose databases hold writes that no other member has.
func (a *Actor) markUniqueWrites(ctx context.Context, s *Scope, step action.MarkUniqueWrites) error {
	var errs []error
	for _, name := range step.Members {
		errs = append(errs, a.annotateMemberPVC(ctx, s, name, v1alpha1.AnnotationUniqueWrites, "true"))
	}
	return errors.Join(errs...)
}

// deleteLostMember deletes the PVC and the pod of a lost member. No member list is available without quorum, so it
// asks the agent, and keeps a member that responds and has data. The pod is deleted gracefully, because a forced
// deletion would remove only the API object.
func (a *Actor) deleteLostMember(ctx context.Context, s *Scope, step action.DeleteLostMember) error {
	if r := s.Cluster.Status.Record.Restore; r == nil {
		return errors.New("no restore from a survivor is recorded")
	} else if err := a.checkSurvivorRestore(ctx, s, r.UID); err != nil {
		return err
	}
	pvc, err := a.getLivePVC(ctx, s, step.Name)
	if err != nil {
		return err
	}
	pod, err := a.getLivePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if err := a.checkMemberIsLost(ctx, s, step.Name, pvc); err != nil {
		return err
	}
	return a.deletePVCAndPod(ctx, pvc, pod)
}

// checkMemberIsLost returns an error if the member responds and has data, if its PVC belongs to another cluster, or if
// its agent is unreachable and the PVC is annotated as holding unique writes.
func (a *Actor) checkMemberIsLost(ctx context.Context, s *Scope, name etcd.MemberName, pvc *corev1.PersistentVolumeClaim) error {
	if pvc != nil {
		if formed := pvc.Annotations[v1alpha1.AnnotationFormed]; formed != "" && !isOwnTimeline(s.Cluster, formed) {
			return fmt.Errorf("claim %s belongs to cluster %s", pvc.Name, formed)
		}
	}
	hasUniqueWrites := pvc != nil && pvc.Annotations[v1alpha1.AnnotationUniqueWrites] != ""
	report, err := a.fetchReport(ctx, s, name)
	if err != nil && hasUniqueWrites {
		return fmt.Errorf("%s does not answer, and its database had acknowledged writes that no other member has: %w", name, err)
	}
	if err == nil && report.Member == name && report.Volume.Contents == memberapi.ContentsData && report.State != memberapi.StateRefused {
		return fmt.Errorf("%s answers and holds data", name)
	}
	return nil
}

// forceNewCluster asks the survivor to become a single-member cluster. The survivor is recorded before the request is
// sent, and from then on the restore cannot be canceled. The agent rejects the request if it is not halted under this
// grant, or if its log ends at a different position.
func (a *Actor) forceNewCluster(ctx context.Context, s *Scope, step action.ForceNewCluster) error {
	if err := a.checkSurvivorRestore(ctx, s, step.RestoreUID); err != nil {
		return err
	}
	report, err := a.refreshReport(ctx, s, step.Name)
	if err != nil {
		return err
	}
	v := report.Volume
	switch {
	case report.Member != step.Name || v.Authorization == nil || v.Authorization.MemberID != step.ID ||
		v.Authorization.ClusterID.String() != s.Cluster.Status.ClusterID:
		return fmt.Errorf("%s is not member %s any more", step.Name, step.ID)
	case report.State != memberapi.StateHalted || v.Halted != step.RestoreUID || report.Log == nil || *report.Log != step.Log:
		return fmt.Errorf("%s is not halted where it was seen", step.Name)
	}
	gate, err := s.buildUserGate()
	if err != nil {
		return err
	}
	if err := a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Restore.Survivor = step.ID.String() }); err != nil {
		return err
	}
	_, err = a.Agents.Client(s.Agents[step.Name]).ForceNewCluster(ctx, memberapi.ForceNewClusterRequest{
		VolumeID: v.ID, ClusterID: v.Authorization.ClusterID, MemberID: step.ID, Grant: step.RestoreUID, Log: step.Log, Origin: a.originOf(step.Timeline),
		Gate: gate,
	})
	return wrapAgentError(err)
}

// cancelRestore clears the record of a survivor restore.
func (a *Actor) cancelRestore(ctx context.Context, s *Scope, step action.CancelRestore) error {
	r := activeRestore(s.Cluster)
	if r == nil || r.Name != step.Name || r.Source != v1alpha1.RestoreSourceSurvivor {
		return errors.New("there is no restore from a survivor to forget")
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Record.Restore = nil })
}

// createRestore creates the EtcdRestore of an automatic recovery. The name is unique to one loss of quorum, so the action
// is idempotent.
func (a *Actor) createRestore(ctx context.Context, s *Scope, step action.CreateRestore) error {
	if !step.ForCopies && s.Cluster.Spec.QuorumLoss.Policy != v1alpha1.QuorumLossSurvivor {
		return errors.New("spec.quorumLoss.policy is not Survivor")
	}
	if err := a.createIfMissing(ctx, resource.SurvivorRestore(s.Cluster)); err != nil {
		return fmt.Errorf("create EtcdRestore: %w", err)
	}
	return nil
}

// isOwnTimeline reports whether id is the recorded cluster, or one from which it was recovered. The volumes of any
// other cluster are never deleted.
func isOwnTimeline(c *v1alpha1.EtcdCluster, id string) bool {
	current, _ := resource.CurrentTimeline(c)
	return id == c.Status.ClusterID || isRecoveredFrom(current, id)
}

func isRecoveredFrom(t timeline.Record, id string) bool {
	var parsed etcd.ClusterID
	return parsed.UnmarshalText([]byte(id)) == nil && t.RecoveredFrom(parsed)
}
