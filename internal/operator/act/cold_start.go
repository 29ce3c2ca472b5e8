package act

import (
	"context"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func (a *Actor) recordIdentity(ctx context.Context, s *Scope, step action.RecordIdentity) error {
	return a.writeProvenance(ctx, s, step.Writes)
}

func (a *Actor) recordFinding(ctx context.Context, s *Scope, step action.RecordFinding) error {
	return a.writeProvenance(ctx, s, step.Writes)
}

// recordMigration writes status.record.migratedVolumes, which has one entry for each name.
func (a *Actor) recordMigration(ctx context.Context, s *Scope, step action.RecordMigration) error {
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		record := &status.Record
		for _, v := range step.Volumes {
			others := slices.DeleteFunc(record.MigratedVolumes, func(old v1alpha1.MigratedVolume) bool { return old.Member == string(v.Member) })
			record.MigratedVolumes = append(others, v1alpha1.MigratedVolume{
				Member: string(v.Member), MemberID: v.MemberID.String(), Volume: v.Identity.Name, Handle: v.Identity.Handle, Node: v.Identity.Node,
			})
		}
	})
}

// writeProvenance sends each write to its agent, which rejects it if the volume has changed since the observation.
func (a *Actor) writeProvenance(ctx context.Context, s *Scope, writes []state.ProvenanceWrite) error {
	members := action.WrittenMembers(writes)
	return wrapAgentError(a.forEachAgent(s, members, func(c *memberclient.Client, name etcd.MemberName) error {
		_, err := c.RecordProvenance(ctx, writes[slices.Index(members, name)].Request)
		return err
	}))
}

// allowStart starts etcd on the members. An agent ignores the request if it has restarted since the check, perhaps on another volume.
func (a *Actor) allowStart(ctx context.Context, s *Scope, step action.AllowStart) error {
	return wrapAgentError(a.forEachAgent(s, step.Members, func(c *memberclient.Client, name etcd.MemberName) error {
		_, err := c.AllowStart(ctx, step.Requests[slices.Index(step.Members, name)])
		return err
	}))
}

// admitClients opens the members' gates. An agent rejects the request if its etcd has started again since the check.
func (a *Actor) admitClients(ctx context.Context, s *Scope, step action.AdmitClients) error {
	return wrapAgentError(a.forEachAgent(s, step.Members, func(c *memberclient.Client, name etcd.MemberName) error {
		_, err := c.Admit(ctx, step.Requests[slices.Index(step.Members, name)])
		return err
	}))
}
