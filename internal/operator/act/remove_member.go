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

// removeMember takes a member off the list, for ever. Never the last voter, and
// not the leader: an election costs clients more than a second, so leadership
// moves first.
func (a *Actor) removeMember(ctx context.Context, s *Scope, step action.RemoveMember) error {
	m, members, err := a.listed(ctx, s, step.Name, step.ID)
	if err != nil {
		return err
	}
	if !m.IsLearner {
		if len(members.Voters()) == 1 {
			return fmt.Errorf("%s is the last voter", step.ID)
		}
		if a.leads(ctx, s, step.Name, step.ID) {
			return notYetf("%s leads again, and leadership moves first", step.Name)
		}
		if err := a.holdEvictions(ctx, s, step.Name, len(members.Voters())-1); err != nil {
			return err
		}
	}
	if err := a.markForeign(ctx, s, step.Name); err != nil {
		return err
	}
	if err := s.Etcd.Remove(ctx, step.ID); err != nil {
		return retryable(err)
	}
	a.dismiss(ctx, s, step)
	return nil
}

// markForeign notes on a claim that its volume is another pod's, while its agent says so: once the member is
// removed nothing else would keep it.
func (a *Actor) markForeign(ctx context.Context, s *Scope, name etcd.MemberName) error {
	report, err := a.report(ctx, s, name)
	if err != nil || report.State != memberapi.StateRefused || report.Reason != memberapi.ReasonCopiedVolume {
		return nil //nolint:nilerr // who says nothing has not said that
	}
	return a.annotateClaimOf(ctx, s, name, v1alpha1.AnnotationForeign, "true")
}

// dismissal bounds what a member that is gone may hold up.
const dismissal = 500 * time.Millisecond

// dismiss tells a member that it was removed, so that its clients go elsewhere
// at once. One that does not hear it finds out by itself.
func (a *Actor) dismiss(ctx context.Context, s *Scope, step action.RemoveMember) {
	agent, reachable := s.Agents[step.Name]
	if !reachable {
		return
	}
	request := memberapi.LeaveRequest{MemberID: step.ID}
	if err := request.ClusterID.UnmarshalText([]byte(s.Cluster.Status.ClusterID)); err != nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, dismissal)
	defer cancel()
	if _, err := a.Agents.Client(agent).Leave(ctx, request); err != nil {
		log.FromContext(ctx).V(1).Info("a removed member was not told", "member", step.Name, "cause", err.Error())
	}
}

// leads asks a member whether it leads. One that does not answer does not tell.
func (a *Actor) leads(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.MemberID) bool {
	report, err := a.report(ctx, s, name)
	return err == nil && report.Etcd != nil && report.Etcd.MemberID == id && report.Etcd.Leader == id
}
