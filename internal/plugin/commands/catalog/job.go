package catalog

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storepod"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/lib/shape"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	containerName   = "catalog"
	labelComponent  = "app.kubernetes.io/component"
	labelManagedBy  = "app.kubernetes.io/managed-by"
	componentBackup = "backup"
	maxLogBytes     = 64 << 20
	settingsAdvice  = "To give the Job the labels, user, resources and placement that this namespace needs, pass your manifests with -f"
)

// buildJob returns a Job that lists a directory of the store. Kubernetes deletes it if the plugin is killed.
func buildJob(namespace string, src source, dir string, timeout time.Duration) *batchv1.Job {
	labels := map[string]string{"app.kubernetes.io/name": "etcd", "app.kubernetes.io/part-of": "quorate", labelComponent: componentBackup}
	maps.Copy(labels, session.CreatedByLabels)
	args := append([]string{"catalog", "--dir=" + dir, "--timeout=" + timeout.String()}, storepod.AccessArgs(src.store)...)
	pod := corev1.PodTemplateSpec{Spec: storepod.NewSpec(src.store)}
	pod.Labels, pod.Annotations = maps.Clone(labels), map[string]string{podstatus.DefaultContainerAnnotation: containerName}
	pod.Labels[labelManagedBy] = "quorate" // The NetworkPolicy that lets Jobs reach the store selects this label.
	pod.Spec.Containers = []corev1.Container{storepod.NewContainer(src.store, src.job, containerName, src.image, args...)}
	job := &batchv1.Job{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "list-backups-", Labels: labels},
		Spec: batchv1.JobSpec{
			BackoffLimit: new(int32(0)), ActiveDeadlineSeconds: new(int64(timeout.Seconds())), TTLSecondsAfterFinished: new(int32(60)), Template: pod,
		},
	}
	storepod.ApplySettings(job, src.store, shape.ForJob(src.defaults, src.job))
	return job
}

// runJob creates the Job, returns the backups that it has found, and deletes it.
func runJob(ctx context.Context, sess *session.Session, job *batchv1.Job, timeout time.Duration) ([]backupformat.CatalogEntry, error) {
	if err := sess.Create(ctx, job); err != nil {
		return nil, fmt.Errorf("create the Job: %w. %s", err, settingsAdvice)
	}
	defer func() { _ = sess.DeleteByUID(ctx, job) }()
	var pod *corev1.Pod
	err := sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: timeout}, "The store was not listed", func(ctx context.Context) (string, bool, error) {
		pods := &corev1.PodList{}
		if err := sess.List(ctx, pods, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.JobNameLabel: job.Name}); err != nil {
			return "", false, err
		}
		if len(pods.Items) == 0 {
			if cause := findEvent(ctx, sess, job, "FailedCreate"); cause != "" {
				return "", false, exit.Errorf(exit.Stalled, "the Job's pod is refused: %s. %s", cause, settingsAdvice)
			}
			return "", false, nil
		}
		if pod = &pods.Items[0]; podstatus.Container(pod, containerName).State.Terminated != nil {
			return "", true, nil
		}
		cause, err := sess.ExplainPodNotRunning(ctx, pod)
		if cause == "" {
			cause = findEvent(ctx, sess, pod, "FailedMount")
		}
		return cause, false, err
	})
	if err != nil {
		return nil, err
	}
	end := podstatus.Container(pod, containerName).State.Terminated
	result, err := backupformat.DecodeResult([]byte(end.Message))
	switch {
	case err != nil:
		return nil, fmt.Errorf("the Job ended with code %d (%s) and no result. Check its memory limit, and that --image is of this release", end.ExitCode, end.Reason)
	case result.Reason != "":
		return nil, fmt.Errorf("the store cannot be listed (%s): %s", result.Reason, bounds.SanitizeText(storepod.WithStoreURL(job, result.Message)))
	}
	log, err := sess.ReadPodLog(ctx, pod, corev1.PodLogOptions{LimitBytes: new(int64(maxLogBytes))})
	if err != nil {
		return nil, fmt.Errorf("read the log of the Job: %w", err)
	}
	return parseLog(log, result.Logged)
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

// parseLog returns the entries in the Job's log. It fails if some are missing, because the kubelet rotates long logs.
func parseLog(log []byte, want int) ([]backupformat.CatalogEntry, error) {
	entries := []backupformat.CatalogEntry{}
	for line := range bytes.Lines(log) {
		var fields map[string]json.RawMessage
		var e backupformat.CatalogEntry
		if json.Unmarshal(line, &fields) == nil && json.Unmarshal(fields[backupformat.CatalogLogKey], &e) == nil && backupformat.CheckName(e.Name) == nil {
			entries = append(entries, e)
		}
	}
	if len(entries) != want {
		return nil, fmt.Errorf("the store has %d backups, but the log of the Job shows %d. List one cluster at a time, without -A", want, len(entries))
	}
	return entries, nil
}
