// Package storejob finds stores and backups, and runs the temporary Jobs through which the plugin reads them. The plugin itself has
// neither the libraries of cloud providers nor the credentials, and cannot mount a volume.
package storejob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// jobLifetime limits a Job whose pod never starts after the plugin was killed.
	jobLifetime       = 12 * time.Hour
	startPollInterval = 200 * time.Millisecond
	settingsAdvice    = "To give the Job the labels, user, resources and placement that this namespace needs, set spec.job of the EtcdBackupStore"
)

// Job is a temporary Job that listens for the plugin.
type Job struct {
	*batchv1.Job
	// Pod is set by Start.
	Pod       *corev1.Pod
	sess      *session.Session
	storeName string
}

// NewJob returns a Job that is not created yet. Kubernetes deletes it if the plugin is killed.
func (s *Settings) NewJob(sess *session.Session, operator v1alpha1.OperatorJobSettings, r backupformat.Request) *Job {
	settings := backuppod.Settings{Image: operator.Image, Defaults: s.Defaults, Job: s.Job, DatabaseBytes: s.DatabaseBytes}
	for _, name := range slices.Sorted(maps.Keys(operator.Proxy)) {
		settings.Proxy = append(settings.Proxy, corev1.EnvVar{Name: name, Value: operator.Proxy[name]})
	}
	r.Timeout = jobLifetime
	job, own := backuppod.NewJob(s.Store.Spec, settings, r), labels.Merge(session.CreatedByLabels, labels.Set{
		"app.kubernetes.io/name": "etcd", "app.kubernetes.io/part-of": "quorate", "app.kubernetes.io/component": "backup",
	})
	job.Namespace, job.GenerateName, job.Labels = sess.Namespace, "quorate-"+r.Operation()+"-", labels.Merge(job.Labels, own)
	job.Spec.BackoffLimit, job.Spec.TTLSecondsAfterFinished = new(int32(0)), new(int32(60))
	own["app.kubernetes.io/managed-by"] = "quorate" // The NetworkPolicy that lets Jobs reach the store selects this label.
	job.Spec.Template.Labels = labels.Merge(job.Spec.Template.Labels, own)
	return &Job{Job: job, sess: sess, storeName: s.Store.Name}
}

// Start creates the Job, and waits until greet succeeds. An error of greet without an exit code means that the pod does not
// listen yet. After a failure, the Job is deleted.
func (j *Job) Start(ctx context.Context, timeout time.Duration, greet func(context.Context) error) error {
	if err := j.sess.Create(ctx, j.Job); err != nil {
		return fmt.Errorf("create the Job: %w. %s", err, settingsAdvice)
	}
	wait := session.WaitOptions{Wait: true, Timeout: timeout, Interval: startPollInterval}.NeverSilent()
	err := j.sess.WaitFor(ctx, wait, "The Job has not answered", func(ctx context.Context) (string, bool, error) {
		running, delay, err := j.observe(ctx)
		if j.Pod = running; running != nil {
			if err = greet(ctx); !exit.HasCode(err) {
				return "", err == nil, nil
			}
		}

		if err != nil && exit.Code(err) == exit.Stalled {
			delay = cmp.Or(delay, err.Error())
		}
		return delay, false, err
	})
	if err != nil {
		j.Delete(ctx)
	}
	return err
}

// Delete deletes the Job, even if ctx is canceled.
func (j *Job) Delete(ctx context.Context) { _ = j.sess.DeleteByUID(ctx, j.Job) }

// Dial connects to the Job's pod. If the port cannot be forwarded, the error has an exit code.
func (j *Job) Dial(ctx context.Context) (net.Conn, error) {
	conn, err := etcdconn.NewPodDialer(j.sess, j.Namespace)(ctx, net.JoinHostPort(j.Pod.Name, transfer.Port))
	if err != nil {
		return nil, exit.Errorf(exit.Stalled, "%w", err)
	}
	return conn, nil
}

// observe returns the pod if its container runs, or else perhaps the cause of a delay. If the container cannot start, or has ended,
// the error has an exit code.
func (j *Job) observe(ctx context.Context) (running *corev1.Pod, delay string, err error) {
	pods := &corev1.PodList{}
	if err := j.sess.List(ctx, pods, client.InNamespace(j.Namespace), client.MatchingLabels{batchv1.JobNameLabel: j.Name}); err != nil {
		return nil, "", err
	}
	if len(pods.Items) == 0 {
		switch cause := j.findEvent(ctx, j.Job, "FailedCreate"); {
		case strings.Contains(cause, `serviceaccount "default" not found`): // usual after a disaster, when the namespace is new
			delay = "Kubernetes has not created the namespace's ServiceAccount yet"
		case cause != "":
			err = exit.Errorf(exit.Stalled, "the Job's pod is refused: %s. %s", cause, settingsAdvice)
		}
		return nil, delay, err
	}
	pod := &pods.Items[0]
	if eviction := backuppod.ExplainEviction(pod); eviction != nil {
		return nil, "", exit.Errorf(exit.Failed, "%w", newFailure(backupformat.Failed, j.describeFailure(ctx, "", *eviction)))
	}
	switch state := podstatus.Container(pod, j.Spec.Template.Annotations[podstatus.DefaultContainerAnnotation]).State; {
	case state.Terminated != nil:
		return nil, "", exit.Errorf(exit.Failed, "%w", j.explainEnd(ctx, state.Terminated))
	case state.Running != nil:
		return pod, "", nil
	}
	if delay, err = j.sess.ExplainPodNotRunning(ctx, pod); delay == "" {
		delay = j.findEvent(ctx, pod, "FailedMount")
	}
	return nil, delay, err
}

func (j *Job) explainEnd(ctx context.Context, end *corev1.ContainerStateTerminated) error {
	switch result, err := backupformat.DecodeResult([]byte(end.Message)); {
	case err != nil:
		return fmt.Errorf("the Job ended with code %d (%s) and no result. Check its memory limit, and that --image is of this release", end.ExitCode, end.Reason)
	case result.Reason != "":
		return newFailure(result.Reason, j.describeFailure(ctx, "", result))
	}
	return errors.New("the Job has ended. Check that kubectl port-forward works, and run the command again")
}

func newFailure(reason backupformat.Reason, text string) error {
	return fmt.Errorf("the Job has failed (%s): %s", bounds.SanitizeText(string(reason)), text)
}

// describeFailure returns the cause that the Job has reported and its advice, without a last period. cluster is "" if it is unknown.
func (j *Job) describeFailure(ctx context.Context, cluster string, r backupformat.Result) string {
	if r.Histories != nil {
		r.Histories.OtherHistory = bounds.SanitizeText(r.Histories.OtherHistory)
	}
	advisor := backuppod.Advisor{Job: j.Job, StoreName: j.storeName, Histories: r.Histories, Choice: r.Choice, ReadSecret: func(name string) *corev1.Secret {
		secret := &corev1.Secret{}
		_ = j.sess.Get(ctx, client.ObjectKey{Namespace: j.Namespace, Name: name}, secret) // Without the permission, the advice has the usual keys.
		return secret
	}}
	cause := message.Clause(bounds.SanitizeText(backuppod.WithStoreURL(j.Job, r.Message)))
	m := message.New(cause, advisor.Advise(r.Reason, r.Advice)...)
	return strings.TrimSuffix(m.In(advice.Scope{Namespace: j.Namespace, Cluster: cluster}).String(), ".")
}

// findEvent returns the message of an Event of the object with this reason, or "".
func (j *Job) findEvent(ctx context.Context, o client.Object, reason string) string {
	selector := fmt.Sprintf("involvedObject.uid=%s,reason=%s", o.GetUID(), reason)
	events, err := j.sess.Clientset.CoreV1().Events(j.Namespace).List(ctx, metav1.ListOptions{FieldSelector: selector})
	if err != nil || len(events.Items) == 0 {
		return ""
	}
	return bounds.SanitizeText(events.Items[len(events.Items)-1].Message)
}
