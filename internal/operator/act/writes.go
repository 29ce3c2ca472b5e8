package act

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/resource"
)

// createIfMissing creates an object and ignores AlreadyExists, because the cache may be stale.
func (a *Actor) createIfMissing(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	return client.IgnoreAlreadyExists(a.Client.Create(ctx, o, append(options, client.FieldOwner(FieldManager))...))
}

// JobInputs returns the inputs for a Job of the observed cluster, whose ServiceAccount was checked. See resource.JobDefaults.
func (a *Actor) JobInputs(c *v1alpha1.EtcdCluster, backups ...*v1alpha1.EtcdBackup) resource.JobInputs {
	return resource.JobInputs{
		BackupImage: a.BackupImage, ProxyEnv: a.ProxyEnv, Defaults: resource.JobDefaults(c, backups...), DatabaseBytes: resource.DatabaseBytes(backups),
	}
}

// FindDatabaseBytes returns resource.DatabaseBytes for the EtcdBackups of a namespace that belong to a cluster in the store.
func (a *Actor) FindDatabaseBytes(ctx context.Context, namespace, clusterPath string) (int64, error) {
	var list v1alpha1.EtcdBackupList
	if err := a.Client.List(ctx, &list, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return 0, fmt.Errorf("list EtcdBackups: %w", err)
	}

	var backups []*v1alpha1.EtcdBackup
	for i := range list.Items {
		if b := &list.Items[i]; resource.BackupName(b).ClusterPath() == clusterPath {
			backups = append(backups, b)
		}
	}
	return resource.DatabaseBytes(backups), nil
}

// restoreJobInputs returns the inputs for a Job that reads s.RestoreFrom.
func (a *Actor) restoreJobInputs(ctx context.Context, s *Scope) (in resource.JobInputs, err error) {
	in = a.JobInputs(s.Cluster)
	in.DatabaseBytes, err = a.FindDatabaseBytes(ctx, s.Cluster.Namespace, s.RestoreFrom.ClusterPath())
	return in, err
}

// CreateJob creates a Job unless it exists.
func (a *Actor) CreateJob(ctx context.Context, job *batchv1.Job, options ...client.CreateOption) error {
	if err := a.createIfMissing(ctx, job, options...); err != nil {
		return fmt.Errorf("create Job %q: %w", job.Name, err)
	}
	return nil
}

// Patch sends the difference between base and modified as a merge patch with optimistic locking.
func (a *Actor) Patch(ctx context.Context, base, modified client.Object) error {
	return a.Client.Patch(ctx, modified, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldManager))
}

// PatchStatus is like Patch for the status subresource.
func (a *Actor) PatchStatus(ctx context.Context, base, modified client.Object) error {
	return a.Client.Status().Patch(ctx, modified, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldManager))
}

func (a *Actor) annotatePVC(ctx context.Context, pvc *corev1.PersistentVolumeClaim, mutate func(map[string]string)) error {
	base := pvc.DeepCopy()
	if pvc.Annotations == nil {
		pvc.Annotations = map[string]string{}
	}
	mutate(pvc.Annotations)
	if err := a.Patch(ctx, base, pvc); err != nil {
		return fmt.Errorf("annotate claim %s: %w", pvc.Name, err)
	}
	return nil
}

// annotateMemberPVC sets one annotation on a member's observed PVC. It does nothing if the PVC does not exist.
func (a *Actor) annotateMemberPVC(ctx context.Context, s *Scope, name etcd.MemberName, key, value string) error {
	pvc, err := a.getLivePVC(ctx, s, name)
	if err != nil || pvc == nil {
		return err
	}
	return a.annotatePVC(ctx, pvc, func(annotations map[string]string) { annotations[key] = value })
}

// PreconditionsFor returns preconditions that make a delete request fail if the object was modified or recreated after
// it was read.
func PreconditionsFor(o client.Object) client.Preconditions {
	return client.Preconditions{UID: new(o.GetUID()), ResourceVersion: new(o.GetResourceVersion())}
}

// deleteIfUnchanged deletes an object, and returns a conflict if it has changed since it was read. It ignores NotFound.
func (a *Actor) deleteIfUnchanged(ctx context.Context, o client.Object, options ...client.DeleteOption) error {
	if err := a.Client.Delete(ctx, o, append(options, PreconditionsFor(o))...); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s: %w", o.GetName(), err)
	}
	return nil
}

// DeleteJob deletes the Job with this UID regardless of its progress. Its pods are deleted in the background.
func (a *Actor) DeleteJob(ctx context.Context, job *batchv1.Job) error {
	err := a.Client.Delete(ctx, job, client.Preconditions{UID: &job.UID}, client.PropagationPolicy(metav1.DeletePropagationBackground))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Job %q: %w", job.Name, err)
	}
	return nil
}
