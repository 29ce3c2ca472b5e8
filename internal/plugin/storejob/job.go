// Package storejob finds stores and backups, and runs the temporary Jobs through which the plugin reads them. The plugin itself has
// neither the libraries of cloud providers nor the credentials, and cannot mount a volume.
package storejob

import (
	"context"
	"fmt"
	"maps"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// ContainerName is the name of the container that runs cmd/backup.
const ContainerName = "backup"

const (
	labelComponent  = "app.kubernetes.io/component"
	labelManagedBy  = "app.kubernetes.io/managed-by"
	componentBackup = "backup"
)

// Build returns a Job that carries out a request. Kubernetes deletes it if the plugin is killed.
func (s *Settings) Build(namespace, namePrefix string, r backupformat.Request) *batchv1.Job {
	settings := backuppod.Settings{Image: s.Operator.Image, Defaults: s.Defaults, Job: s.Job}
	for _, name := range slices.Sorted(maps.Keys(s.Operator.Proxy)) {
		settings.Proxy = append(settings.Proxy, corev1.EnvVar{Name: name, Value: s.Operator.Proxy[name]})
	}
	job := backuppod.NewJob(s.Store.Spec, settings, r)
	own := labels.Merge(labels.Set{"app.kubernetes.io/name": "etcd", "app.kubernetes.io/part-of": "quorate", labelComponent: componentBackup}, session.CreatedByLabels)
	job.Namespace, job.GenerateName, job.Labels = namespace, namePrefix, labels.Merge(job.Labels, own)
	job.Spec.BackoffLimit, job.Spec.TTLSecondsAfterFinished = new(int32(0)), new(int32(60))
	pod := &job.Spec.Template
	pod.Labels = labels.Merge(pod.Labels, own)
	pod.Labels[labelManagedBy] = "quorate" // The NetworkPolicy that lets Jobs reach the store selects this label.
	pod.Spec.Containers[0].Name, pod.Annotations[podstatus.DefaultContainerAnnotation] = ContainerName, ContainerName
	return job
}

// State is the state of a Job's container.
type State struct {
	corev1.ContainerState
	// Pod is nil until the Job has one.
	Pod *corev1.Pod
	// Delay tells why the container has not started, if that is known.
	Delay string
}

// Observe returns the state of a Job, or an error if its container cannot start. The error of a refused pod ends with advice.
func Observe(ctx context.Context, sess *session.Session, job *batchv1.Job, advice string) (s State, err error) {
	pods := &corev1.PodList{}
	if err := sess.List(ctx, pods, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name}); err != nil {
		return s, err
	}
	if len(pods.Items) == 0 {
		if cause := findEvent(ctx, sess, job, "FailedCreate"); cause != "" {
			return s, exit.Errorf(exit.Stalled, "the Job's pod is refused: %s. %s", cause, advice)
		}
		return s, nil
	}
	s.Pod = &pods.Items[0]
	if s.ContainerState = podstatus.Container(s.Pod, ContainerName).State; s.Terminated != nil || s.Running != nil {
		return s, nil
	}
	if s.Delay, err = sess.ExplainPodNotRunning(ctx, s.Pod); s.Delay == "" {
		s.Delay = findEvent(ctx, sess, s.Pod, "FailedMount")
	}
	return s, err
}

// ReadResult returns the result of a terminated container. If that is a failure, it returns an error that begins with
// the summary.
func ReadResult(job *batchv1.Job, end *corev1.ContainerStateTerminated, summary string) (backupformat.Result, error) {
	result, err := backupformat.DecodeResult([]byte(end.Message))
	switch {
	case err != nil:
		return result, fmt.Errorf("the Job ended with code %d (%s) and no result. Check its memory limit, and that --image is of this release",
			end.ExitCode, end.Reason)
	case result.Reason != "":
		return result, fmt.Errorf("%s (%s): %s", summary, result.Reason, bounds.SanitizeText(backuppod.WithStoreURL(job, result.Message)))
	}
	return result, nil
}

// findEvent returns the message of an Event of the object with this reason, or "".
func findEvent(ctx context.Context, sess *session.Session, o client.Object, reason string) string {
	selector := fmt.Sprintf("involvedObject.uid=%s,reason=%s", o.GetUID(), reason)
	events, err := sess.Clientset.CoreV1().Events(o.GetNamespace()).List(ctx, metav1.ListOptions{FieldSelector: selector})
	if err != nil || len(events.Items) == 0 {
		return ""
	}
	return bounds.SanitizeText(events.Items[len(events.Items)-1].Message)
}
