package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// compact compacts the key history, after checking that the recorded cluster is the one that responds.
func (a *Actor) compact(ctx context.Context, s *Scope, step action.Compact) error {
	if _, err := a.fetchMemberList(ctx, s); err != nil {
		return err
	}
	return wrapEtcdError(s.Etcd.Compact(ctx, step.Revision))
}

// defragment asks the observed member to defragment its database. The member must not be the leader, unless it is the
// only voter.
func (a *Actor) defragment(ctx context.Context, s *Scope, step action.Defragment) error {
	_, members, err := a.fetchMember(ctx, s, step.Name, step.ID)
	if err != nil {
		return err
	}
	report, err := a.refreshReport(ctx, s, step.Name)
	if err != nil {
		return err
	}
	switch {
	case report.Etcd == nil || report.Etcd.MemberID != step.ID:
		return NotYetf("%s does not run as %s", step.Name, step.ID)
	case report.Etcd.Leader == step.ID && len(members.Voters()) > 1:
		return NotYetf("%s leads", step.Name)
	}
	request := memberapi.DefragmentRequest{ClusterID: report.Etcd.ClusterID, MemberID: step.ID}
	if last := report.Etcd.Defragmented; last != nil {
		request.After = last.Number
	}
	if _, err := a.Agents.Client(s.Agents[step.Name]).Defragment(ctx, request); err != nil {
		return fmt.Errorf("%s: %w", step.Name, err)
	}
	return nil
}

// disarmNoSpace disarms NOSPACE alarms. If a database is still full, the next write raises the alarm again.
func (a *Actor) disarmNoSpace(ctx context.Context, s *Scope, step action.DisarmNoSpace) error {
	if _, err := a.fetchMemberList(ctx, s); err != nil {
		return err
	}
	for _, id := range step.IDs {
		if err := s.Etcd.DisarmNoSpace(ctx, id); err != nil {
			return wrapEtcdError(err)
		}
	}
	return nil
}

// disarmCorrupt disarms the CORRUPT alarm of a member that is no longer in the member list.
func (a *Actor) disarmCorrupt(ctx context.Context, s *Scope, step action.DisarmCorrupt) error {
	members, err := a.fetchMemberList(ctx, s)
	if err != nil {
		return err
	}
	if _, ok := members.ByID(step.ID); ok {
		return fmt.Errorf("the member list still shows %s", step.ID)
	}
	return wrapEtcdError(s.Etcd.Disarm(ctx, step.ID))
}

// compareKeys asks members to start hashing their keys, all at the same revision.
func (a *Actor) compareKeys(ctx context.Context, s *Scope, step action.CompareKeys) error {
	return a.forEachAgentWithReport(ctx, s, step.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		if report.Etcd == nil || report.State == memberapi.StateStopping { // A stopping agent answers no request until it has stopped.
			return NotYetf("etcd does not run")
		}
		_, err := c.Compare(ctx, memberapi.CompareRequest{
			ClusterID: report.Etcd.ClusterID, MemberID: report.Etcd.MemberID, Revision: step.Revision, Round: step.Round,
		})
		return err
	})
}

// writeNoOp commits a Raft entry that changes nothing, after checking that the recorded cluster is the one that responds.
func (a *Actor) writeNoOp(ctx context.Context, s *Scope, _ action.WriteNoOp) error {
	if _, err := a.fetchMemberList(ctx, s); err != nil {
		return err
	}
	return wrapEtcdError(s.Etcd.WriteNoOp(ctx))
}
