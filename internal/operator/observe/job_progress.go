package observe

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/podstatus"
)

const (
	// jobProgressInterval is how often the log of a pod is read, and how long a pod runs before the first time.
	jobProgressInterval = 2 * time.Second
	// A kubelet that does not answer within logTimeout is left alone for logRetryDelay, because it holds up a reconcile.
	logTimeout, logRetryDelay = time.Second, 15 * time.Second
	maxLogLines, maxLogBytes  = 4, 16 << 10
)

// JobLogs reads the progress of Jobs from the end of their logs. A Job has no other way to report before it ends.
type JobLogs struct {
	pods corev1client.PodsGetter
	// known has the last progress of each pod, by its UID.
	known *cache.Expiring
}

// NewJobLogs returns a JobLogs that is safe for concurrent use.
func NewJobLogs(pods corev1client.PodsGetter) *JobLogs { return &JobLogs{pods, cache.NewExpiring()} }

// ReadJobProgress returns what the first of the named Jobs that is running has reported. Errors give the zero value, because
// progress is only shown.
func (o *Observer) ReadJobProgress(ctx context.Context, namespace string, jobs ...string) backupformat.Progress {
	if o.JobLogs == nil {
		return backupformat.Progress{}
	}

	for _, name := range jobs {
		job := &batchv1.Job{}
		if o.Cached.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, job) != nil {
			continue
		}

		pods, _ := o.ListJobPods(ctx, job)
		for _, pod := range pods {
			container := podstatus.Container(pod.Pod, pod.Annotations[podstatus.DefaultContainerAnnotation])
			if running := container.State.Running; running != nil && o.Now().Sub(running.StartedAt.Time) >= jobProgressInterval {
				return o.JobLogs.read(ctx, pod.Pod, container.Name)
			}
		}
	}
	return backupformat.Progress{}
}

func (l *JobLogs) read(ctx context.Context, pod *corev1.Pod, container string) backupformat.Progress {
	if known, ok := l.known.Get(pod.UID); ok {
		return known.(backupformat.Progress)
	}

	text, err := l.readTail(ctx, pod, container)
	if err != nil {
		l.known.Set(pod.UID, backupformat.Progress{}, logRetryDelay)
		return backupformat.Progress{}
	}

	progress := findLastProgress(text)
	l.known.Set(pod.UID, progress, jobProgressInterval)
	return progress
}

func (l *JobLogs) readTail(ctx context.Context, pod *corev1.Pod, container string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, logTimeout)
	defer cancel()

	log, err := l.pods.Pods(pod.Namespace).GetLogs(pod.Name, &corev1.PodLogOptions{Container: container, TailLines: new(int64(maxLogLines))}).Stream(ctx)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	return io.ReadAll(io.LimitReader(log, maxLogBytes))
}

func findLastProgress(log []byte) (progress backupformat.Progress) {
	for _, line := range slices.Backward(bytes.Split(log, []byte("\n"))) {
		var fields map[string]json.RawMessage
		if json.Unmarshal(line, &fields) == nil && json.Unmarshal(fields[backupformat.ProgressKey], &progress) == nil {
			return progress
		}
	}
	return backupformat.Progress{}
}
