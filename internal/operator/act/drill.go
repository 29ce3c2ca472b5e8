package act

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan/drill"
	"github.com/quorate/quorate/internal/operator/resource"
)

// DrillSituation is what was observed live of the schedule whose drill is acted on.
type DrillSituation struct {
	Schedule *v1alpha1.EtcdBackupSchedule
	// Like is the cluster that is backed up, Drilled the throw-away cluster that is
	// there; nil when none is, until one is made.
	Like, Drilled *v1alpha1.EtcdCluster
}

// Drill begins a drill or removes its cluster. Each does nothing the second time. A cluster is deleted only as it was observed, and only if a drill of
// this very schedule has made it. What a drill showed the status records.
func (a *Actor) Drill(ctx context.Context, s *DrillSituation, d drill.Decision) error {
	switch d.Action {
	case drill.Begin:
		if s.Like == nil {
			return notYetf("EtcdCluster %q was not observed", s.Schedule.Spec.ClusterName)
		}
		made := resource.DrillCluster(s.Schedule, s.Like, d.Name, d.Backup, a.Self)
		err := a.Client.Create(ctx, made, client.FieldOwner(FieldManager))
		if apierrors.IsAlreadyExists(err) {
			return notYetf("there is an EtcdCluster %q already", d.Name) // whose it is the next look shows
		}
		if err != nil {
			return fmt.Errorf("create EtcdCluster %q: %w", d.Name, err)
		}
		s.Drilled = made
		return nil
	case drill.Remove:
		c := s.Drilled
		switch {
		case c == nil || c.Name != d.Name:
			return notYetf("EtcdCluster %q was not observed", d.Name)
		case !resource.OwnDrill(s.Schedule, c):
			return fmt.Errorf("EtcdCluster %q belongs to no drill of EtcdBackupSchedule %q", c.Name, s.Schedule.Name)
		}
		if err := a.ownDrillClaims(ctx, c); err != nil {
			return err
		}
		if err := a.Client.Delete(ctx, c, asRead(c)); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete EtcdCluster %q: %w", c.Name, err)
		}
		return nil
	case drill.Record:
		return nil
	default:
		return fmt.Errorf("unsupported action %s", d.Action)
	}
}

// TieDrill makes the claims of a drill that is under way go with its cluster, and that with the schedule:
// whoever deletes the schedule takes away who would see to it later.
func (a *Actor) TieDrill(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) error {
	if c == nil || c.DeletionTimestamp != nil || !resource.OwnDrill(s, c) {
		return nil
	}
	return a.ownDrillClaims(ctx, c)
}

// ownDrillClaims makes the claims of a throw-away cluster go with it. Those of a cluster that was
// never formed are not marked: they would stay. A claim that is older than the cluster
// was not made for it.
func (a *Actor) ownDrillClaims(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	claims, err := a.claims(ctx, c)
	if err != nil {
		return err
	}
	for i := range claims {
		claim := &claims[i]
		if len(claim.OwnerReferences) > 0 || claim.DeletionTimestamp != nil || claim.CreationTimestamp.Before(&c.CreationTimestamp) {
			continue
		}
		if err := a.own(ctx, c, claim); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}
