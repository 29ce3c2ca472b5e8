package resource

import (
	"encoding/json"
	"time"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

const (
	// LabelWitnessFor on the pod of a witness Job names its cluster, so that the end of the pod triggers a reconcile. The pod lacks
	// the cluster label, which an anti-affinity of the members may select.
	LabelWitnessFor = v1alpha1.GroupName + "/witness-for"

	annotationWitnessAttempt = v1alpha1.GroupName + "/witness-attempt"

	// witnessDeadline applies while clients wait, and ends before the members admit them by themselves. lateWitnessDeadline applies
	// afterwards, and leaves time for a very long archive.
	witnessDeadline     = 150 * time.Second
	lateWitnessDeadline = 15 * time.Minute
)

// WitnessJobName returns the name of the Job that asks a cluster's store at a cold start. It has at most 60 characters.
func WitnessJobName(cluster string) string { return cluster + "-witness" }

// WitnessAttempt is what a witness Job records about itself.
type WitnessAttempt struct {
	// Scope identifies the question and the store. An answer holds only for its scope.
	Scope string `json:"scope"`
	// Settings identifies the Secrets and the pod settings. A change may end a failure.
	Settings string `json:"settings"`
	// FirstAsked is when the first Job with this scope was created, and Asked when this one was. Both are by the operator's clock.
	FirstAsked time.Time `json:"firstAsked"`
	Asked      time.Time `json:"asked"`
	// LastFailure is that of the previous Job with this scope, or nil.
	LastFailure *backupformat.Result `json:"lastFailure,omitempty"`
}

// WitnessAttemptOf returns the record of a witness Job, or the zero value if that cannot be read.
func WitnessAttemptOf(job *batchv1.Job) (attempt WitnessAttempt) {
	if json.Unmarshal([]byte(job.Annotations[annotationWitnessAttempt]), &attempt) != nil {
		return WitnessAttempt{}
	}
	return attempt
}

// WitnessRequest has the inputs of a witness Job.
type WitnessRequest struct {
	Question backupformat.Witness
	Attempt  WitnessAttempt
	Store    v1alpha1.EtcdBackupStoreSpec
	// Job holds the pod settings with which the cluster's other Jobs reach the store.
	Job v1alpha1.JobTemplate
}

// WitnessJob builds the Job that asks the store for newer data than the members have. It makes one attempt, because Kubernetes
// would wait ten seconds before the next.
func WitnessJob(c *v1alpha1.EtcdCluster, w WitnessRequest, in JobInputs) *batchv1.Job {
	r := backupformat.Request{Timeout: witnessDeadline, Cluster: backupformat.Cluster{Namespace: c.Namespace, Name: c.Name}, Witness: &w.Question}
	if !w.Question.Before.IsZero() {
		r.Timeout = lateWitnessDeadline
	}

	in.Store = w.Store
	job := in.newJob(jobOwner{c, v1alpha1.KindEtcdCluster, backupLabels(LabelWitnessFor, c.Name)}, WitnessJobName(c.Name), w.Job, r)
	job.Labels[v1alpha1.LabelCluster] = c.Name
	job.Spec.BackoffLimit = new(int32(0))

	attempt, _ := json.Marshal(w.Attempt) // It fails only for a time after the year 9999.
	job.Annotations[annotationWitnessAttempt] = string(attempt)
	return job
}
