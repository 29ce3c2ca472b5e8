package act

import (
	"context"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// openCluster lifts the cluster's own fence. The annotation that allows this is current, because the intent was just written with
// a resourceVersion precondition. Every error is transient: the usual refusal is that of a member that has lost its leadership.
func (a *Actor) openCluster(ctx context.Context, s *Scope, step action.OpenCluster) error {
	return a.forEachAgent(s, []etcd.MemberName{step.Leader}, func(c *memberclient.Client, _ etcd.MemberName) error {
		if _, err := c.Open(ctx, memberapi.OpenRequest{ClusterID: step.ClusterID, Fence: step.Fence}); err != nil {
			return NotYetf("%w", err)
		}
		return nil
	})
}
