package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// compact drops history, of the cluster that is recorded.
func (a *Actor) compact(ctx context.Context, s *Scope, step action.Compact) error {
	if _, err := a.memberList(ctx, s); err != nil {
		return err
	}
	return retryable(s.Etcd.Compact(ctx, step.Revision))
}

// defragment has a member copy its database: the very one that was seen, as a
// voter that does not lead any more, unless it is the only one.
func (a *Actor) defragment(ctx context.Context, s *Scope, step action.Defragment) error {
	_, members, err := a.listed(ctx, s, step.Name, step.ID)
	if err != nil {
		return err
	}
	report, err := a.reportAgain(ctx, s, step.Name)
	if err != nil {
		return err
	}
	switch {
	case report.Etcd == nil || report.Etcd.MemberID != step.ID:
		return notYetf("%s does not run as %s", step.Name, step.ID)
	case report.Etcd.Leader == step.ID && len(members.Voters()) > 1:
		return notYetf("%s leads", step.Name)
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

// disarmNoSpace ends NOSPACE alarms. Where a database is full after all, the next
// write raises it again.
func (a *Actor) disarmNoSpace(ctx context.Context, s *Scope, step action.DisarmNoSpace) error {
	if _, err := a.memberList(ctx, s); err != nil {
		return err
	}
	for _, id := range step.IDs {
		if err := s.Etcd.DisarmNoSpace(ctx, id); err != nil {
			return retryable(err)
		}
	}
	return nil
}

// disarmCorrupt ends the CORRUPT alarm of a member that is not on the list any more.
func (a *Actor) disarmCorrupt(ctx context.Context, s *Scope, step action.DisarmCorrupt) error {
	members, err := a.memberList(ctx, s)
	if err != nil {
		return err
	}
	if _, ok := members.ByID(step.ID); ok {
		return fmt.Errorf("the member list still shows %s", step.ID)
	}
	return retryable(s.Etcd.Disarm(ctx, step.ID))
}

// compareKeys has members begin to hash their keys, all at the same revision.
func (a *Actor) compareKeys(ctx context.Context, s *Scope, step action.CompareKeys) error {
	return a.eachReport(ctx, s, step.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		if report.Etcd == nil || report.State == memberapi.StateStopping { // one that stops answers no request before it has ended
			return notYetf("etcd does not run")
		}
		_, err := c.Compare(ctx, memberapi.CompareRequest{
			ClusterID: report.Etcd.ClusterID, MemberID: report.Etcd.MemberID, Revision: step.Revision, Round: step.Round,
		})
		return err
	})
}

// writeNoOp has the cluster that is recorded commit an entry that changes nothing.
func (a *Actor) writeNoOp(ctx context.Context, s *Scope, _ action.WriteNoOp) error {
	if _, err := a.memberList(ctx, s); err != nil {
		return err
	}
	return retryable(s.Etcd.WriteNoOp(ctx))
}
