package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// request finds the EtcdRestore that is carried out or, where none is, the next one.
func (o *Observer) request(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	slices.SortFunc(s.Observation.OtherEpochPVCs, func(a, b state.Volume) int { return cmp.Compare(a.Claim, b.Claim) })
	slices.Sort(s.Observation.OwnerRefsToAdd)
	list := &v1alpha1.EtcdRestoreList{}
	if err := o.Cached.List(ctx, list, client.InNamespace(c.Namespace)); err != nil {
		return fmt.Errorf("list EtcdRestores: %w", err)
	}
	s.Restores = slices.DeleteFunc(list.Items, func(r v1alpha1.EtcdRestore) bool { return r.Spec.ClusterName != c.Name })
	slices.SortFunc(s.Restores, func(a, b v1alpha1.EtcdRestore) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	fresh := slices.DeleteFunc(slices.Clone(s.Restores), func(r v1alpha1.EtcdRestore) bool {
		repeats, _ := s.Repeats(c, &r)
		return repeats
	})
	s.Restore = next(fresh, c.Status.Restore)
	if s.Restore == nil {
		return nil
	}
	r, from, err := o.Request(ctx, c, s.Restore)
	if later := fromBackup(fresh, s.Restore); r != nil && later != nil {
		r.SupersededBy = later.Name
	}
	s.Observation.RestoreRequest, s.From = r, from
	return err
}

// Repeats reports whether an EtcdRestore was carried out before under its name, and asked for the
// same. The one that is recorded does not repeat itself.
func (s *Result) Repeats(c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore) (repeats, same bool) {
	if c.Status.Restore != nil && c.Status.Restore.UID == string(r.UID) {
		return false, false
	}
	return resource.Repeats(s.Restored, r)
}

// fromBackup is the EtcdRestore from a backup that a person has applied after one from a
// survivor: nil where there is none.
func fromBackup(all []v1alpha1.EtcdRestore, survivor *v1alpha1.EtcdRestore) *v1alpha1.EtcdRestore {
	if survivor.Spec.Source != v1alpha1.RestoreFromSurvivor {
		return nil
	}
	for i := range all {
		r := &all[i]
		if r.Spec.Source == v1alpha1.RestoreFromBackup && !r.Spec.DryRun && !ended(r) && !r.CreationTimestamp.Before(&survivor.CreationTimestamp) {
			return r
		}
	}
	return nil
}

func ended(r *v1alpha1.EtcdRestore) bool {
	return r.DeletionTimestamp != nil || meta.IsStatusConditionTrue(r.Status.Conditions, v1alpha1.ConditionComplete)
}

// next is the EtcdRestore that was recorded and is not complete; otherwise the first
// that wants to begin. Until the one before is known to be complete none does: else
// that one could be taken for one that never began. One from a survivor that never began
// gives way to a later one from a backup.
func next(all []v1alpha1.EtcdRestore, record *v1alpha1.RestoreRecord) *v1alpha1.EtcdRestore {
	active := record != nil && record.CompletedAt == nil
	for i := range all {
		r := &all[i]
		recorded := record != nil && record.UID == string(r.UID)
		switch {
		case ended(r):
		case recorded:
			return r
		case fromBackup(all, r) != nil:
		case !active && !r.Spec.DryRun && !slices.ContainsFunc(all[i:], func(other v1alpha1.EtcdRestore) bool {
			return record != nil && record.UID == string(other.UID) && !meta.IsStatusConditionTrue(other.Status.Conditions, v1alpha1.ConditionComplete)
		}):
			return r
		}
	}
	return nil
}

// Preview adds to an observation what it would have if an EtcdRestore with spec.dryRun were next.
func (o *Observer) Preview(ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, s *Result) (err error) {
	s.Restore = r
	if s.Observation.RestoreRequest, s.From, err = o.Request(ctx, c, r); err != nil {
		return err
	}
	return o.admission(ctx, c, s)
}

// Request observes one EtcdRestore of a cluster, and where its backup is.
func (o *Observer) Request(ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore) (*state.RestoreRequest, *resource.RestoreFrom, error) {
	out := &state.RestoreRequest{Name: r.Name, UID: string(r.UID), Survivor: r.Spec.Source == v1alpha1.RestoreFromSurvivor}
	for _, id := range r.Spec.LostMembers {
		out.Lost = append(out.Lost, memberID(id))
	}
	if r.Spec.Backup == nil {
		return out, nil, nil
	}
	src, from, err := o.originOf(ctx, c, asked{c, r, *r.Spec.Backup, "spec.backup", "The restore begins", "Delete the EtcdRestore and apply it"})
	if err != nil {
		return nil, nil, err
	}
	out.BackupSource = *src
	if err := o.verification(ctx, c, r, out, from); err != nil {
		return nil, nil, err
	}
	if record := c.Status.Restore; record == nil || record.UID != out.UID {
		if out.RunningBackup, err = o.runningBackup(ctx, r); err != nil {
			return nil, nil, err
		}
	}
	return out, from, nil
}

// former notes a claim of another epoch.
func (s *Result) former(c *v1alpha1.EtcdCluster, claim *corev1.PersistentVolumeClaim, now time.Time) {
	epoch := resource.EpochOf(c.Name, claim.Name)
	if epoch == 0 || epoch == resource.Epoch(c) {
		return
	}
	v := state.Volume{
		Claim: claim.Name, Epoch: epoch, Formed: clusterID(claim.Annotations[v1alpha1.AnnotationFormed]),
		SupersededBy: claim.Annotations[v1alpha1.AnnotationSupersededBy], Deleting: claim.DeletionTimestamp != nil,
		Bound: claim.Spec.VolumeName != "",
	}
	v.Superseded, _ = strconv.Atoi(claim.Annotations[v1alpha1.AnnotationSuperseded])
	if until, err := time.Parse(time.RFC3339, claim.Annotations[v1alpha1.AnnotationKeptUntil]); err == nil {
		v.Kept, v.Due = true, !now.Before(until)
		if !v.Due && (s.Expires.IsZero() || until.Before(s.Expires)) {
			s.Expires = until
		}
	}
	if resource.OldClaimUnowned(c, claim) {
		s.Observation.OwnerRefsToAdd = append(s.Observation.OwnerRefsToAdd, claim.Name)
	}
	s.Observation.OtherEpochPVCs = append(s.Observation.OtherEpochPVCs, v)
}
