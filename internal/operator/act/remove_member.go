package act

import (
	"context"
	"fmt"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// removeMember permanently removes a member from the cluster. It never removes the last voter or the leader. An
// election stalls clients for more than a second, so leadership must move first.
func (a *Actor) removeMember(ctx context.Context, s *Scope, step action.RemoveMember) error {
	m, members, err := a.fetchMember(ctx, s, step.Name, step.ID)
	if err != nil {
		return err
	}
	if !m.IsLearner {
		if step.OnlyLearner {
			return NotYetf("%s has become a voter", step.Name)
		}
		if len(members.Voters()) == 1 {
			return fmt.Errorf("%s is the last voter", step.ID)
		}
		if a.isLeader(ctx, s, step.Name, step.ID) {
			return NotYetf("%s leads again, and leadership moves first", step.Name)
		}
		if err := a.holdEvictions(ctx, s, step, len(members.Voters())-1); err != nil {
			return err
		}
	}
	if err := a.markForeignVolume(ctx, s, step.Name); err != nil {
		return err
	}
	if err := s.Etcd.Remove(ctx, step.ID); err != nil {
		return wrapEtcdError(err)
	}
	a.notifyRemovedMember(ctx, s, step)
	return nil
}

// markForeignVolume annotates a PVC if its agent reports that the volume belongs to another pod. After the member is
// removed, only this annotation protects the PVC from deletion.
func (a *Actor) markForeignVolume(ctx context.Context, s *Scope, name etcd.MemberName) error {
	report, err := a.fetchReport(ctx, s, name)
	if err != nil || report.State != memberapi.StateRefused || report.Reason != memberapi.ReasonCopiedVolume {
		return nil //nolint:nilerr // without a report there is no evidence of a foreign volume
	}
	return a.annotateMemberPVC(ctx, s, name, v1alpha1.AnnotationForeign, "true")
}

// removalNoticeTimeout limits how long an unreachable removed member can delay the reconcile.
const removalNoticeTimeout = 500 * time.Millisecond

// notifyRemovedMember notifies an agent of its removal, so that its clients move to other members immediately. This is
// best effort: the agent also detects the removal on its own.
func (a *Actor) notifyRemovedMember(ctx context.Context, s *Scope, step action.RemoveMember) {
	agent, reachable := s.Agents[step.Name]
	if !reachable {
		return
	}
	request := memberapi.LeaveRequest{MemberID: step.ID}
	if err := request.ClusterID.UnmarshalText([]byte(s.Cluster.Status.ClusterID)); err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, removalNoticeTimeout)
	defer cancel()
	if _, err := a.Agents.Client(agent).Leave(ctx, request); err != nil {
		log.FromContext(ctx).V(1).Info("a removed member was not told", "member", step.Name, "cause", err.Error())
	}
}

// isLeader asks a member's agent whether the member is the leader. It returns false if the agent does not respond.
func (a *Actor) isLeader(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.MemberID) bool {
	report, err := a.fetchReport(ctx, s, name)
	return err == nil && report.Etcd != nil && report.Etcd.MemberID == id && report.Etcd.Leader == id
}
