package act

import (
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/memberapi"
	"github.com/quorate/quorate/internal/memberclient"
	"github.com/quorate/quorate/internal/plan"
)

// compareKeys has members begin to hash their keys, all at the same revision.
func (a *Actor) compareKeys(ctx context.Context, s *Situation, action plan.CompareKeys) error {
	return a.eachReport(ctx, s, action.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		if report.Etcd == nil || report.State == memberapi.StateStopping { // one that stops answers no request before it has ended
			return fmt.Errorf("%w: etcd does not run", ErrNotYet)
		}
		_, err := c.Compare(ctx, memberapi.CompareRequest{
			ClusterID: report.Etcd.ClusterID, MemberID: report.Etcd.MemberID, Revision: action.Revision, Round: action.Round,
		})
		return err
	})
}
