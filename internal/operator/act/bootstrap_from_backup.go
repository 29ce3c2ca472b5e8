package act

import (
	"context"
	"errors"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// sendSnapshot creates the Job that sends the snapshot to the empty volumes.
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
	}
	return a.CreateJob(ctx, resource.SendJob(s.Cluster, s.sendJobOwner(), *s.RestoreFrom, volumeIDs, a.JobInputs(s.Cluster)))
}

// deleteSendJob deletes the send Job, so that a new one can be created.
func (a *Actor) deleteSendJob(ctx context.Context, s *Scope, _ action.DeleteSendJob) error {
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
