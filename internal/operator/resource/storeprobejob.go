package resource

import (
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
)

// probeDeadline is the time limit for the Job that tests the access to a store.
const probeDeadline = 5 * time.Minute

// StoreProbeJobName returns the name of the Job that tests the access to an EtcdBackupStore.
func StoreProbeJobName(store string) string { return store + "-probe" }

// StoreProbeJob builds the Job that lists a store and, unless it is read-only, writes to it. It writes in the directory of its
// namespace, because a policy may allow no other. c and own are the cluster and the settings of the store's user. c may be nil.
func StoreProbeJob(s *v1alpha1.EtcdBackupStore, c *v1alpha1.EtcdCluster, own v1alpha1.JobTemplate, scope string, in JobInputs) *batchv1.Job {
	r := backupformat.Request{Timeout: time.Minute, Probe: &backupformat.Probe{}}
	r.Cluster.Namespace, r.Predecessor = s.Namespace, backuppod.PredecessorOf(c)
	if c != nil {
		r.Cluster.Name = c.Name
	}
	if in.Store = s.Spec; !s.Spec.ReadOnly {
		r.Probe.WriteIn = s.Namespace
	}
	job := in.newJob(jobOwner{s, v1alpha1.KindEtcdBackupStore, backupLabels(v1alpha1.LabelStore, s.Name)}, StoreProbeJobName(s.Name), own, r)
	job.Spec.BackoffLimit, job.Spec.ActiveDeadlineSeconds = new(int32(1)), new(int64(probeDeadline.Seconds()))
	job.Annotations[AnnotationStoreCheckScope] = scope
	return job
}
