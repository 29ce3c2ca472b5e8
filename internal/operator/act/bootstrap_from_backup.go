package act

import (
	"context"
	"errors"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// sendSnapshot creates the Job that sends the snapshot to the empty volumes, unless a pod has kept it.
func (a *Actor) sendSnapshot(ctx context.Context, s *Scope, step action.SendSnapshot) error {
	if err := a.checkNeverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	volumeIDs := map[etcd.MemberName]string{}
	for _, m := range step.Members {
		volumeIDs[m.Name] = m.VolumeID
	}
	switch {
	case resource.MoveSource(s.Cluster) != nil:
		return a.CreateJob(ctx, resource.MoveJob(s.Cluster, volumeIDs, a.JobInputs(s.Cluster)))
	case s.RestoreFrom == nil:
		return errors.New("the location of the backup is unknown")
	case s.RestoreFrom.KeptBy != "":
		return a.orderKeptSnapshot(ctx, s, volumeIDs)
	}
	if err := a.abandonKeptSnapshot(ctx, s); err != nil {
		return err
	}

	in, err := a.restoreJobInputs(ctx, s)
	if err != nil {
		return err
	}
	return a.CreateJob(ctx, resource.SendJob(s.Cluster, s.sendJobOwner(), *s.RestoreFrom, volumeIDs, in))
}

// orderKeptSnapshot tells the pod that has verified a merge where to send the result.
func (a *Actor) orderKeptSnapshot(ctx context.Context, s *Scope, volumeIDs map[etcd.MemberName]string) error {
	pod := &corev1.Pod{}
	if found, err := a.getLive(ctx, client.ObjectKey{Namespace: s.Cluster.Namespace, Name: s.RestoreFrom.KeptBy}, pod); err != nil {
		return err
	} else if !found {
		return NotYetf("pod %q is gone", s.RestoreFrom.KeptBy)
	}
	base := pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, backupformat.AnnotationSendOrder, resource.SendOrder(s.Cluster, *s.RestoreFrom, volumeIDs))
	return a.Patch(ctx, base, pod)
}

// abandonKeptSnapshot deletes the verification Jobs of an in-place restore that merges, whose record has their result. A replacement of
// their pod would merge beside the send Job, and a pod that has ended would count as that Job.
func (a *Actor) abandonKeptSnapshot(ctx context.Context, s *Scope) error {
	if r := activeRestore(s.Cluster); r == nil || r.Reached == nil || !r.Reached.FromArchive || s.sendJobOwner() == client.Object(s.Cluster) {
		return nil
	}
	return a.deleteVerificationJobs(ctx, s.Restore)
}

// deleteSendJob deletes the Job that has sent the snapshot, so that a new one can be created.
func (a *Actor) deleteSendJob(ctx context.Context, s *Scope, _ action.DeleteSendJob) error {
	if err := a.abandonKeptSnapshot(ctx, s); err != nil {
		return err
	}
	job := &batchv1.Job{}
	job.Namespace, job.Name = s.Cluster.Namespace, resource.SendJobName(s.sendJobOwner())
	if err := a.APIReader.Get(ctx, client.ObjectKeyFromObject(job), job); err != nil {
		return client.IgnoreNotFound(err)
	}
	if !metav1.IsControlledBy(job, s.sendJobOwner()) {
		return fmt.Errorf("job %s is not this cluster's", job.Name)
	}
	return a.DeleteJob(ctx, job)
}

// sendJobOwner returns the EtcdRestore that is in progress, or else the EtcdCluster, which then bootstraps from a backup.
func (s *Scope) sendJobOwner() client.Object {
	if r := activeRestore(s.Cluster); r != nil && s.Restore != nil && string(s.Restore.UID) == r.UID {
		return s.Restore
	}
	return s.Cluster
}
