package resource

import (
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

const (
	// annotationContainers lists Quorate's containers in a Job. The template cannot tell, because admission may add to it.
	annotationContainers = "etcd.quorate.dev/containers"
	// annotationResult holds the result of a Job that the operator has completed.
	annotationResult = "etcd.quorate.dev/result"
)

// tolerateSidecars prepares a new Job so that only its present containers decide its result (decision 0060).
func tolerateSidecars(job *batchv1.Job) *batchv1.Job {
	var names []string
	for _, c := range job.Spec.Template.Spec.Containers {
		names = append(names, c.Name)
	}
	job.Annotations = mergeMaps(job.Annotations, map[string]string{annotationContainers: strings.Join(names, ",")})
	// Only an indexed Job allows CompletedJob to change its completions.
	job.Spec.CompletionMode, job.Spec.Completions = new(batchv1.IndexedCompletion), new(int32(1))
	return job
}

// OwnContainers returns the names of Quorate's containers in the pods of a Job. The first one reports the result.
func OwnContainers(job *batchv1.Job) []string {
	return strings.Split(job.Annotations[annotationContainers], ",")
}

// CompletedJob returns a copy of the Job that holds its result and needs no more pods. Kubernetes then deletes the
// running pods, starts no other, and marks the Job Complete. result may be nil.
func CompletedJob(job *batchv1.Job, result *backupformat.Result) *batchv1.Job {
	job = job.DeepCopy()
	var text []byte
	if result != nil {
		text = result.Encode()
	}
	metav1.SetMetaDataAnnotation(&job.ObjectMeta, annotationResult, string(text))
	job.Spec.Completions, job.Spec.Parallelism = new(int32(0)), new(int32(0))
	return job
}

// RecordedResult reports whether CompletedJob was applied to the Job, and returns the result that it recorded. The
// annotation alone does not count, because users can add annotations to Jobs through the API of Quorate.
func RecordedResult(job *batchv1.Job) (result *backupformat.Result, completed bool) {
	text, found := job.Annotations[annotationResult]
	if !found || ptr.Deref(job.Spec.Completions, 1) != 0 {
		return nil, false
	}
	if r, err := backupformat.DecodeResult([]byte(text)); err == nil {
		result = &r
	}
	return result, true
}

// IsOwnerless reports whether the operator built the Job, and it has lost its owner, as in a restore of the namespace.
func IsOwnerless(job *batchv1.Job) bool {
	return job.Annotations[annotationContainers] != "" && len(job.OwnerReferences) == 0 && job.DeletionTimestamp == nil
}
