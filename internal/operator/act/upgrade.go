package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// prepareMember asks an agent to prepare for another etcd minor version.
func (a *Actor) prepareMember(ctx context.Context, s *Scope, step action.PrepareMember) error {
	return a.sendPrepare(ctx, s, step.Name, step.To)
}

// endPreparation asks an agent to stop preparing for another etcd minor version.
func (a *Actor) endPreparation(ctx context.Context, s *Scope, step action.EndPreparation) error {
	return a.sendPrepare(ctx, s, step.Name, "")
}

func (a *Actor) sendPrepare(ctx context.Context, s *Scope, name etcd.MemberName, targetVersion string) error {
	report, err := a.refreshReport(ctx, s, name)
	if err != nil {
		return err
	}
	if report.Etcd == nil {
		return NotYetf("%s does not run etcd", name)
	}
	request := memberapi.PrepareRequest{ClusterID: report.Etcd.ClusterID, MemberID: report.Etcd.MemberID, To: targetVersion}
	if _, err := a.Agents.Client(s.Agents[name]).Prepare(ctx, request); err != nil {
		return fmt.Errorf("%s: %w", name, err)
	}
	return nil
}

// downgrade starts etcd's downgrade to an earlier minor version. etcd validates the target version itself.
func (a *Actor) downgrade(ctx context.Context, s *Scope, step action.Downgrade) error {
	if _, err := a.fetchMemberList(ctx, s); err != nil {
		return err
	}
	return wrapEtcdError(s.Etcd.Downgrade(ctx, step.To))
}

// cancelDowngrade cancels the downgrade that is in progress in etcd.
func (a *Actor) cancelDowngrade(ctx context.Context, s *Scope, _ action.CancelDowngrade) error {
	if _, err := a.fetchMemberList(ctx, s); err != nil {
		return err
	}
	return wrapEtcdError(s.Etcd.CancelDowngrade(ctx))
}
