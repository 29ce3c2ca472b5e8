package backups

import (
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/lru"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	// gatherPeriod is how long inherited backups wait for more of their kind, so that one Job confirms all.
	gatherPeriod = 5 * time.Second
	// maxGatherTime limits that wait while more and more are created.
	maxGatherTime = 2 * time.Minute
	// quietPeriod is how long that wait is not written to a status. For thousands of backups, those writes would prolong it.
	quietPeriod = time.Minute
)

// decodedClaims maps the UID of a Job to the index of each of its claims. Thousands of reconciles read the same large request.
var decodedClaims = lru.New(8)

// observeBatch returns the state of the Job that confirms b together with others, or nil if b has no usable claim.
func (o Observer) observeBatch(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult) (*backupplan.Batch, error) {
	claim, claimed := claimOf(b)
	if claimed == nil {
		return nil, nil
	}
	batch := &backupplan.Batch{Claimed: claimed, IsNew: len(b.Status.Conditions) == 0 && o.Now().Sub(b.CreationTimestamp.Time) < quietPeriod}

	job := &batchv1.Job{}
	found, err := observe.GetIfExists(ctx, o.Cached, "Job", b.Namespace, resource.ConfirmJobName(b), job)
	if found { // Any of the backups may own the Job.
		owner := &v1alpha1.EtcdBackup{Namespace: b.Namespace}
		owner.UID = ptr.Deref(metav1.GetControllerOf(job), metav1.OwnerReference{}).UID
		res.ConfirmJob, batch.Job, err = o.ObserveJob(ctx, owner, job.Name)
	}
	if err != nil {
		return nil, err
	}

	batch.Answer = findAnswer(res.ConfirmJob, batch.Job.Result, b, claim)
	needsNewJob := batch.Job.State == state.JobAbsent || batch.Job.Result != nil && batch.Answer == backupplan.NotAsked
	if !needsNewJob {
		return batch, nil
	}
	if batch.GatherFor = max(0, min(gatherPeriod, b.CreationTimestamp.Add(gatherPeriod).Sub(o.Now()))); batch.GatherFor > 0 {
		batch.AwaitsOthers = true
		return batch, nil
	}
	return batch, o.observeSiblings(ctx, b, res, batch)
}

// observeSiblings finds out whether b must wait for other backups, and otherwise collects the claims for the next Job.
func (o Observer) observeSiblings(ctx context.Context, b *v1alpha1.EtcdBackup, res *BackupResult, batch *backupplan.Batch) error {
	list := &v1alpha1.EtcdBackupList{}
	if err := o.Cached.List(ctx, list, client.InNamespace(b.Namespace), objectcache.OfSource(b.Spec.SourceName()), client.UnsafeDisableDeepCopy); err != nil {
		return fmt.Errorf("list EtcdBackups: %w", err)
	}

	var waiting []*v1alpha1.EtcdBackup
	mayGather := o.Now().Sub(b.CreationTimestamp.Time) < maxGatherTime
	for i := range list.Items {
		other := &list.Items[i]
		if other.Annotations[v1alpha1.AnnotationManifest] == "" || other.Status.StartTime != nil {
			continue
		}
		if mayGather && o.Now().Sub(other.CreationTimestamp.Time) < gatherPeriod {
			batch.AwaitsOthers = true
			return nil
		}
		waiting = append(waiting, other)
	}

	own, _ := claimOf(b)
	res.Claims = []backupformat.Claim{own}
	for _, other := range waiting {
		claim, claimed := claimOf(other)
		if claimed == nil || other.UID == b.UID || observe.RecordedOutcome(other) != "" || !sharesConfirmJob(b, other) {
			continue
		}
		if answer := findAnswer(res.ConfirmJob, batch.Job.Result, other, claim); answer == backupplan.Confirmed || answer == backupplan.Missing {
			batch.AwaitsOthers = true
			return nil
		}
		res.Claims = append(res.Claims, claim)
	}
	res.Claims = res.Claims[:min(len(res.Claims), backupformat.MaxBatch)]
	return nil
}

func sharesConfirmJob(a, b *v1alpha1.EtcdBackup) bool {
	return resource.ConfirmJobName(a) == resource.ConfirmJobName(b)
}

// claimOf returns what an inherited backup says about its manifest. The manifest is nil if it says nothing that fits its data.
func claimOf(b *v1alpha1.EtcdBackup) (backupformat.Claim, *backupformat.Manifest) {
	ref, inherited := resource.InheritedBackup(b)
	if !inherited || ref.Name.Validate() != nil || ref.Name.Owner() != b.Name {
		return backupformat.Claim{}, nil
	}

	claimed := backupformat.Summary(b.Annotations[v1alpha1.AnnotationManifest]).ManifestOf(ref)
	if claimed == nil {
		return backupformat.Claim{}, nil
	}
	return claimed.Claim(), claimed
}

// findAnswer returns what a Job says about the claim of b. result is nil unless the Job has succeeded.
func findAnswer(job *batchv1.Job, result *backupformat.Result, b *v1alpha1.EtcdBackup, claim backupformat.Claim) backupplan.Answer {
	if result == nil || job.CreationTimestamp.Before(&b.CreationTimestamp) { // The store may have changed since an earlier Job.
		return backupplan.NotAsked
	}

	switch i, isAsked := indexClaims(job)[claim]; {
	case !isAsked:
		return backupplan.NotAsked
	case result.Confirm.Confirmed.Has(i):
		return backupplan.Confirmed
	case result.Confirm.Missing.Has(i):
		return backupplan.Missing
	}
	return backupplan.Differs
}

func indexClaims(job *batchv1.Job) map[backupformat.Claim]int {
	if known, ok := decodedClaims.Get(job.UID); ok {
		return known.(map[backupformat.Claim]int)
	}

	indexes := map[backupformat.Claim]int{}
	for i, claim := range ptr.Deref(backuppod.RequestOf(job).Confirm, backupformat.Confirm{}).Claims {
		indexes[claim] = i
	}
	decodedClaims.Add(job.UID, indexes)
	return indexes
}
