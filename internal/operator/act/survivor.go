package act

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// haltEtcd stops etcd on members of a cluster without a quorum, or lets it start again.
// The agent refuses where it knows a leader itself.
func (a *Actor) haltEtcd(ctx context.Context, s *Scope, step action.HaltEtcd) error {
	if step.Grant != "" {
		if err := a.recovering(ctx, s, step.Grant); err != nil {
			return err
		}
	}
	err := a.eachReport(ctx, s, step.Members, func(c *memberclient.Client, name etcd.MemberName, report memberapi.Report) error {
		authorized := report.Volume.Authorization
		if report.Member != name || authorized == nil || authorized.ClusterID.String() != s.Cluster.Status.ClusterID {
			return fmt.Errorf("the volume holds no member of the cluster")
		}
		_, err := c.Halt(ctx, memberapi.HaltRequest{
			VolumeID: report.Volume.ID, ClusterID: authorized.ClusterID, MemberID: authorized.MemberID, Grant: step.Grant,
		})
		return err
	})
	return retryUnanswered(err)
}

// recovering fails unless the restore from a survivor is recorded and not complete,
// and no quorum answers at this moment.
func (a *Actor) recovering(ctx context.Context, s *Scope, grant string) error {
	r := restoreUnderWay(s.Cluster)
	if r == nil || r.Source != v1alpha1.RestoreFromSurvivor || r.UID != grant {
		return errors.New("no such restore from a survivor is recorded")
	}
	if s.Etcd == nil {
		return nil
	}
	if list, err := s.Etcd.MemberList(ctx); err == nil {
		return notYetf("a quorum of cluster %s answers", list.ClusterID)
	}
	return nil
}

// markUniqueWrites marks the claims of members that are lost and whose databases hold what nobody else has.
func (a *Actor) markUniqueWrites(ctx context.Context, s *Scope, step action.MarkUniqueWrites) error {
	var errs []error
	for _, name := range step.Members {
		errs = append(errs, a.annotateClaimOf(ctx, s, name, v1alpha1.AnnotationUniqueWrites, "true"))
	}
	return errors.Join(errs...)
}

// deleteLostMember deletes the claim and the pod of a member that counts as lost. There is no
// member list to ask: a member that answers, and holds data, stays. The pod ends in
// its own time: by force it would be gone from Kubernetes alone.
func (a *Actor) deleteLostMember(ctx context.Context, s *Scope, step action.DeleteLostMember) error {
	if r := s.Cluster.Status.Restore; r == nil {
		return errors.New("no restore from a survivor is recorded")
	} else if err := a.recovering(ctx, s, r.UID); err != nil {
		return err
	}
	claim, err := a.liveClaim(ctx, s, step.Name)
	if err != nil {
		return err
	}
	pod, err := a.livePod(ctx, s, step.Name)
	if err != nil {
		return err
	}
	if err := a.holdsNothing(ctx, s, step.Name, claim); err != nil {
		return err
	}
	return a.deleteClaimAndPod(ctx, claim, pod)
}

// holdsNothing fails when a member answers and holds data, when the claim is of another cluster, or when
// nobody answers for a claim that had writes which no other member has.
func (a *Actor) holdsNothing(ctx context.Context, s *Scope, name etcd.MemberName, claim *corev1.PersistentVolumeClaim) error {
	if claim != nil {
		if formed := claim.Annotations[v1alpha1.AnnotationFormed]; formed != "" && formed != s.Cluster.Status.ClusterID {
			return fmt.Errorf("claim %s belongs to cluster %s", claim.Name, formed)
		}
	}
	kept := claim != nil && claim.Annotations[v1alpha1.AnnotationUniqueWrites] != ""
	report, err := a.report(ctx, s, name)
	if err != nil && kept {
		return fmt.Errorf("%s does not answer, and its database had acknowledged writes that no other member has: %w", name, err)
	}
	if err == nil && report.Member == name && report.Volume.Contents == memberapi.ContentsData && report.State != memberapi.StateRefused {
		return fmt.Errorf("%s answers and holds data", name)
	}
	return nil
}

// forceNewCluster tells one member to become a cluster of its own. Who it is is recorded
// before it hears of it: from then on the restore is not taken back. The agent
// refuses when it is not halted under this grant, or its log ends elsewhere.
func (a *Actor) forceNewCluster(ctx context.Context, s *Scope, step action.ForceNewCluster) error {
	if err := a.recovering(ctx, s, step.Grant); err != nil {
		return err
	}
	report, err := a.reportAgain(ctx, s, step.Name)
	if err != nil {
		return err
	}
	v := report.Volume
	switch {
	case report.Member != step.Name || v.Authorization == nil || v.Authorization.MemberID != step.ID || v.Authorization.ClusterID.String() != s.Cluster.Status.ClusterID:
		return fmt.Errorf("%s is not member %s any more", step.Name, step.ID)
	case report.State != memberapi.StateHalted || v.Halted != step.Grant || report.Log == nil || *report.Log != step.Log:
		return fmt.Errorf("%s is not halted where it was seen", step.Name)
	}
	if err := a.record(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Restore.Survivor = step.ID.String() }); err != nil {
		return err
	}
	_, err = a.Agents.Client(s.Agents[step.Name]).ForceNewCluster(ctx, memberapi.SurviveRequest{
		VolumeID: v.ID, ClusterID: v.Authorization.ClusterID, MemberID: step.ID, Grant: step.Grant, Log: step.Log,
	})
	return retryUnanswered(err)
}

// cancelRestore forgets a restore from a survivor.
func (a *Actor) cancelRestore(ctx context.Context, s *Scope, step action.CancelRestore) error {
	r := restoreUnderWay(s.Cluster)
	if r == nil || r.Name != step.Name || r.Source != v1alpha1.RestoreFromSurvivor {
		return errors.New("there is no restore from a survivor to forget")
	}
	return a.record(ctx, s, step, forgetRestore)
}

// createRestore makes the EtcdRestore of spec.quorumLoss. Its name tells the one loss
// of quorum from the next: made again it is the same.
func (a *Actor) createRestore(ctx context.Context, s *Scope, _ action.CreateRestore) error {
	if s.Cluster.Spec.QuorumLoss != v1alpha1.QuorumLossSurvivor {
		return errors.New("spec.quorumLoss is not Survivor")
	}
	if err := a.create(ctx, resource.SurvivorRestore(s.Cluster)); err != nil {
		return fmt.Errorf("create EtcdRestore: %w", err)
	}
	return nil
}
