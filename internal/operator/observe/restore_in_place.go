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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeRestores stores the cluster's EtcdRestore that is in progress, or else the next one that is allowed, in
// res.Restore and res.Observation.RestoreRequest.
func (o *Observer) observeRestores(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	slices.SortFunc(res.Observation.OtherEpochPVCs, func(a, b state.EpochPVC) int { return cmp.Compare(a.Name, b.Name) })
	slices.Sort(res.Observation.OwnerRefsToAdd)
	list := &v1alpha1.EtcdRestoreList{}
	if err := o.Cached.List(ctx, list, client.InNamespace(c.Namespace), objectcache.OfCluster(c.Name)); err != nil {
		return fmt.Errorf("list EtcdRestores: %w", err)
	}
	res.Observation.UnneededRestores = findUnneededRestores(c, list.Items)
	candidates := slices.DeleteFunc(list.Items, func(r v1alpha1.EtcdRestore) bool {
		return r.Spec.DryRun || r.IsFinished() || res.Observation.JudgeRestore(NewRestoreRequest(&r, o.Now())) != state.RestoreAllowed
	})
	slices.SortFunc(candidates, func(a, b v1alpha1.EtcdRestore) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	res.Restore = selectRestore(candidates, c.Status.Record.Restore)
	if res.Restore == nil {
		return nil
	}
	r, from, err := o.ObserveRestore(ctx, c, res.Restore)
	if superseding := findSupersedingRestore(candidates, res.Restore); r != nil && superseding != nil {
		r.SupersededBy = superseding.Name
	}
	res.Observation.RestoreRequest, res.RestoreFrom = r, from
	return err
}

// findUnneededRestores returns the names for Observation.UnneededRestores, in order.
func findUnneededRestores(c *v1alpha1.EtcdCluster, restores []v1alpha1.EtcdRestore) (names []string) {
	for _, r := range restores {
		failed := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionFailed)
		wasUnneeded := failed != nil && failed.Reason == string(reason.QuorumAvailable) && r.Spec.ReplacesClusterID == c.Status.ClusterID
		isGenerated := metav1.IsControlledBy(&r, c) || r.Labels[v1alpha1.LabelCreatedBy] == v1alpha1.CreatedByPlugin
		if wasUnneeded && !isGenerated {
			names = append(names, r.Name)
		}
	}
	slices.Sort(names)
	return names
}

// findSupersedingRestore returns a restore from a backup that was created after the given restore from a
// survivor, or nil.
func findSupersedingRestore(restores []v1alpha1.EtcdRestore, survivor *v1alpha1.EtcdRestore) *v1alpha1.EtcdRestore {
	if survivor.Spec.Source != v1alpha1.RestoreSourceSurvivor {
		return nil
	}
	for i := range restores {
		r := &restores[i]
		if r.Spec.Source == v1alpha1.RestoreSourceBackup && !r.CreationTimestamp.Before(&survivor.CreationTimestamp) {
			return r
		}
	}
	return nil
}

// selectRestore returns the recorded EtcdRestore, or else the oldest one, or nil.
//
// No restore starts until the recorded one has its Complete condition, which is derived from the record. A restore from
// a survivor that has not started yields to a later restore from a backup.
func selectRestore(restores []v1alpha1.EtcdRestore, record *v1alpha1.RestoreRecord) *v1alpha1.EtcdRestore {
	i := slices.IndexFunc(restores, func(r v1alpha1.EtcdRestore) bool { return record != nil && record.UID == string(r.UID) })
	if i < 0 && (record == nil || record.CompletionTime != nil) {
		i = slices.IndexFunc(restores, func(r v1alpha1.EtcdRestore) bool { return findSupersedingRestore(restores, &r) == nil })
	}
	if i < 0 {
		return nil
	}
	return &restores[i]
}

// NewRestoreRequest returns the parts of a request that the EtcdRestore itself determines.
func NewRestoreRequest(r *v1alpha1.EtcdRestore, now time.Time) *state.RestoreRequest {
	request := &state.RestoreRequest{
		Name: r.Name, UID: string(r.UID), ReplacesClusterID: parseClusterID(r.Spec.ReplacesClusterID),
		HasBegun: r.Status.StartTime != nil, Expired: r.HasExpired(now), DiscardsOldVolumes: r.Spec.KeepOldFor != nil && r.Spec.KeepOldFor.Duration == 0,
		FromSurvivor: r.Spec.Source == v1alpha1.RestoreSourceSurvivor, FromPlugin: r.Labels[v1alpha1.LabelCreatedBy] == v1alpha1.CreatedByPlugin,
		BackupSource: state.BackupSource{OriginUnchecked: r.Spec.Backup != nil && r.Spec.Backup.BackupName == ""}, // until its store is observed
	}
	for _, id := range r.Spec.LostMembers {
		request.LostMembers = append(request.LostMembers, parseMemberID(id))
	}
	return request
}

// ObserveDryRun updates res as if r, an EtcdRestore with spec.dryRun, were the next restore.
func (o *Observer) ObserveDryRun(ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore, res *Result) (err error) {
	res.Restore = r
	if res.Observation.RestoreRequest, res.RestoreFrom, err = o.ObserveRestore(ctx, c, r); err != nil {
		return err
	}
	request := res.Observation.RestoreRequest
	request.BackupTimeline, request.BackupRevision = request.Verification.Timeline, request.Verification.Revision
	if source := r.Spec.Backup; source != nil && source.BackupName != "" {
		b := &v1alpha1.EtcdBackup{}
		if _, err := GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackup, r.Namespace, source.BackupName, b); err != nil {
			return err
		}
		request.BackupTimeline, request.BackupRevision = parseClusterID(b.Status.ClusterID), b.Status.Revision
	}
	return o.observeAdmission(ctx, c, res)
}

// ObserveRestore observes one EtcdRestore. The second result is the location of its backup, or nil if it has none or
// the backup cannot be resolved.
func (o *Observer) ObserveRestore(ctx context.Context, c *v1alpha1.EtcdCluster, r *v1alpha1.EtcdRestore) (*state.RestoreRequest, *resource.RestoreFrom, error) {
	out := NewRestoreRequest(r, o.Now())
	if r.Spec.Backup == nil {
		return out, nil, nil
	}
	src, from, err := o.observeBackupSource(ctx, c, backupRequest{c, r, *r.Spec.Backup, r.Spec.Job, "spec.backup", "The restore begins"})
	if err != nil {
		return nil, nil, err
	}
	out.BackupSource, out.SelectedByJob = *src, from != nil && !from.IsNamed()
	if err := o.observeVerification(ctx, c, r, out, from); err != nil {
		return nil, nil, err
	}
	if from != nil && from.Reached != nil && from.Name != "" {
		p := from.Reached
		out.Reached = &state.RestorePoint{
			UnixMilli: p.Time.UnixMilli(), Revision: p.Revision, FromArchive: p.FromArchive, LastSegment: p.LastSegment, OtherHistory: p.OtherHistory,
		}
		out.BackupSource.Location = describeSelectedBackup(*from, from.Name)
	}
	if record := c.Status.Record.Restore; record == nil || record.UID != out.UID {
		if out.RunningBackup, err = o.findRunningBackup(ctx, r); err != nil {
			return nil, nil, err
		}
	}
	return out, from, nil
}

// observeOtherEpochPVC adds a PVC to res.Observation.OtherEpochPVCs if it belongs to another epoch. It also updates
// NextPVCExpiry and OwnerRefsToAdd.
func (res *Result) observeOtherEpochPVC(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim, now time.Time) {
	epoch := resource.ParsePVCEpoch(c.Name, pvc.Name)
	if epoch == 0 || epoch == resource.Epoch(c) {
		return
	}
	v := state.EpochPVC{
		Name: pvc.Name, Epoch: epoch, ClusterID: parseClusterID(pvc.Annotations[v1alpha1.AnnotationFormed]),
		Deleting: pvc.DeletionTimestamp != nil,
		Bound:    pvc.Spec.VolumeName != "",
	}
	v.SupersededByEpoch, _ = strconv.Atoi(pvc.Annotations[v1alpha1.AnnotationSuperseded])
	if keptUntil, err := time.Parse(time.RFC3339, pvc.Annotations[v1alpha1.AnnotationKeptUntil]); err == nil {
		v.HasExpiry, v.Expired = true, !now.Before(keptUntil)
		if !v.Expired && (res.NextPVCExpiry.IsZero() || keptUntil.Before(res.NextPVCExpiry)) {
			res.NextPVCExpiry = keptUntil
		}
	}
	if resource.OldPVCNeedsOwner(c, pvc) {
		res.Observation.OwnerRefsToAdd = append(res.Observation.OwnerRefsToAdd, pvc.Name)
	}
	res.Observation.OtherEpochPVCs = append(res.Observation.OtherEpochPVCs, v)
}
