package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// prepareMember has a member prepare for another release line.
func (a *Actor) prepareMember(ctx context.Context, s *Scope, step action.PrepareMember) error {
	return a.sendPrepare(ctx, s, step.Name, step.To)
}

// endPreparation has a member end that.
func (a *Actor) endPreparation(ctx context.Context, s *Scope, step action.EndPreparation) error {
	return a.sendPrepare(ctx, s, step.Name, "")
}

func (a *Actor) sendPrepare(ctx context.Context, s *Scope, name etcd.MemberName, to string) error {
	report, err := a.reportAgain(ctx, s, name)
	if err != nil {
		return err
	}
	if report.Etcd == nil {
		return notYetf("%s does not run etcd", name)
	}
	request := memberapi.PrepareRequest{ClusterID: report.Etcd.ClusterID, MemberID: report.Etcd.MemberID, To: to}
	if _, err := a.Agents.Client(s.Agents[name]).Prepare(ctx, request); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// downgrade tells etcd that the cluster goes back to a release line. etcd itself
// looks whether it can.
func (a *Actor) downgrade(ctx context.Context, s *Scope, step action.Downgrade) error {
	if _, err := a.memberList(ctx, s); err != nil {
		return err
	}
	return retryable(s.Etcd.Downgrade(ctx, step.To))
}

// cancelDowngrade tells etcd that it does not.
func (a *Actor) cancelDowngrade(ctx context.Context, s *Scope, _ action.CancelDowngrade) error {
	if _, err := a.memberList(ctx, s); err != nil {
		return err
	}
	return retryable(s.Etcd.CancelDowngrade(ctx))
}
