package drill

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/resource"
)

// HasAction reports whether a drill is to be begun, recorded or removed.
func (p *Part) HasAction() bool { return p.Decision.Action != None }

// Act creates or deletes the temporary cluster, or lets WriteStatus record the result. Each is idempotent.
func (p *Part) Act(ctx context.Context, a *act.Actor) (*scope.Event, error) {
	d, now := p.Decision, a.Now()
	switch d.Action {
	case None:
		return nil, p.ensurePVCOwners(ctx, a)
	case Record:
		p.Ended, p.Observation = &d.Outcome, p.Observation.AfterAction(d, now)
		return nil, nil // The change of the condition DrillSucceeded is the Event.
	case Begin:
		if err := p.createCluster(ctx, a); err != nil {
			return nil, &scope.CreateError{Object: "the EtcdCluster of the drill that is due", Err: err}
		}
		now = p.Cluster.CreationTimestamp.Time
	case Remove:
		if err := p.deleteCluster(ctx, a); err != nil {
			return nil, err
		}
	}

	p.Observation = p.Observation.AfterAction(d, now)
	related := &v1alpha1.EtcdCluster{Namespace: p.Scope.Schedule.Namespace, Name: d.Name}
	return &scope.Event{Action: string(d.Action), Reason: reason.Drilling, Message: message.New(d.ActionMessage), Related: related}, nil
}

// Reject records that the API server has rejected the temporary cluster.
func (p *Part) Reject(cause message.Message) { p.Observation.CreateError = cause }

func (p *Part) createCluster(ctx context.Context, a *act.Actor) error {
	sc, d := p.Scope, p.Decision
	backup := &v1alpha1.EtcdBackup{}
	if err := a.APIReader.Get(ctx, client.ObjectKey{Namespace: sc.Schedule.Namespace, Name: d.Backup}, backup); err != nil {
		return fmt.Errorf("read EtcdBackup %q: %w", d.Backup, err)
	}
	source := resource.DrillSource(sc.Schedule, sc.Cluster, ptr.Deref(sc.Store, v1alpha1.EtcdBackupStore{}).Spec, backup)
	if source == nil {
		return act.NotYetf("EtcdCluster %q was not observed", sc.Schedule.Spec.ClusterName)
	}

	cluster := resource.DrillCluster(sc.Schedule, source, d.Name, d.Backup, a.Self)
	resource.SetInputs(&cluster.ObjectMeta, p.Observation.Inputs.InputHashes)
	if d.Request != "" {
		cluster.Annotations[resource.AnnotationDrillRequest] = d.Request
	}
	err := a.Client.Create(ctx, cluster, client.FieldOwner(act.FieldManager))
	if apierrors.IsAlreadyExists(err) {
		return act.NotYetf("there is an EtcdCluster %q already", d.Name) // The next observation shows its owner.
	}
	if err != nil {
		return fmt.Errorf("create EtcdCluster %q: %w", d.Name, err)
	}
	p.Cluster = cluster
	return nil
}

// deleteCluster deletes the temporary cluster only if it is unchanged since the observation, and a drill of this schedule created it.
func (p *Part) deleteCluster(ctx context.Context, a *act.Actor) error {
	s, c := p.Scope.Schedule, p.Cluster
	switch {
	case c == nil || c.Name != p.Decision.Name:
		return act.NotYetf("EtcdCluster %q was not observed", p.Decision.Name)
	case !resource.IsDrillClusterOf(s, c):
		return fmt.Errorf("EtcdCluster %q belongs to no drill of EtcdBackupSchedule %q", c.Name, s.Name)
	}

	if err := setDrillPVCOwners(ctx, a, c); err != nil {
		return err
	}
	if err := a.Client.Delete(ctx, c, act.PreconditionsFor(c)); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete EtcdCluster %q: %w", c.Name, err)
	}
	return nil
}

// ensurePVCOwners sets the cluster of a running drill as the owner of its PVCs, so that they are
// garbage-collected with the schedule. Once the schedule is deleted, no reconcile is left to clean them up.
func (p *Part) ensurePVCOwners(ctx context.Context, a *act.Actor) error {
	if c := p.Cluster; c == nil || c.DeletionTimestamp != nil || !resource.IsDrillClusterOf(p.Scope.Schedule, c) {
		return nil
	}
	return setDrillPVCOwners(ctx, a, p.Cluster)
}

// setDrillPVCOwners sets a drill's cluster as the owner of its PVCs. If the cluster never forms, markVolumes does not
// run, and the PVCs would leak. A PVC that is older than the cluster was not created for it, and is skipped.
func setDrillPVCOwners(ctx context.Context, a *act.Actor, c *v1alpha1.EtcdCluster) error {
	pvcs, err := a.ListPVCs(ctx, c)
	if err != nil {
		return err
	}
	for i := range pvcs {
		pvc := &pvcs[i]
		if len(pvc.OwnerReferences) > 0 || pvc.DeletionTimestamp != nil || pvc.CreationTimestamp.Before(&c.CreationTimestamp) {
			continue
		}
		if err := a.SetPVCOwner(ctx, c, pvc); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return nil
}
