package act

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// sendSnapshot starts the Job that brings the snapshot to volumes that are empty.
func (a *Actor) sendSnapshot(ctx context.Context, s *Scope, step action.SendSnapshot) error {
	if s.From == nil {
		return fmt.Errorf("nobody knows where the backup is")
	}
	if err := a.neverFormed(ctx, s.Cluster); err != nil {
		return err
	}
	volumes := map[etcd.MemberName]string{}
	for _, m := range step.Members {
		volumes[m.Name] = m.VolumeID
	}
	return a.createJob(ctx, resource.SendJob(s.Cluster, s.restorer(), *s.From, volumes, resource.BackupImages{Backup: a.BackupImage}))
}

// deleteSendJob deletes that Job, so that another one can be made.
func (a *Actor) deleteSendJob(ctx context.Context, s *Scope, _ action.DeleteSendJob) error {
	job := &batchv1.Job{}
	job.Namespace, job.Name = s.Cluster.Namespace, resource.SendJobName(s.restorer())
	if err := a.Live.Get(ctx, client.ObjectKeyFromObject(job), job); err != nil {
		return client.IgnoreNotFound(err)
	}
	if !metav1.IsControlledBy(job, s.restorer()) {
		return fmt.Errorf("job %s is not this cluster's", job.Name)
	}
	return a.deleteJob(ctx, job)
}

// restorer is who restores: the EtcdRestore that is carried out, or the cluster that begins
// with a backup.
func (s *Scope) restorer() client.Object {
	if r := restoreUnderWay(s.Cluster); r != nil && s.Restore != nil && string(s.Restore.UID) == r.UID {
		return s.Restore
	}
	return s.Cluster
}
