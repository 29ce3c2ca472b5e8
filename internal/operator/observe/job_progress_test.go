package observe

import (
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/podstatus"
)

// TestReadJobProgress verifies that the last report counts, and that the log is not read for each reconcile, for a pod that has just
// started, or for one that only has the Job's label.
func TestReadJobProgress(t *testing.T) {
	var requests atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if requests.Add(1); r.URL.Path != "/api/v1/namespaces/prod/pods/a/log" || r.URL.Query().Get("container") != "save" {
			t.Errorf("the request is %s", r.URL)
		}
		_, _ = io.WriteString(w, `{"msg":"working","progress":{"step":"list","done":9}}
{"msg":"working","progress":{"step":"segments","done":3,"total":8}}
{"msg":"another line"}
{"progress": {"cut`)
	}))
	defer server.Close()

	job := newSaveJob()
	for age, want := range map[time.Duration]backupformat.Progress{time.Second: {}, time.Minute: {Step: backupformat.StepSegments, Done: 3, Total: 8}} {
		pod := &corev1.Pod{ObjectMeta: newJobMeta("a", job, "Job"), Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{
			Name: "save", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: metav1.NewTime(now.Add(-age))}},
		}}}}
		pod.Annotations = map[string]string{podstatus.DefaultContainerAnnotation: "save"}
		foreign := pod.DeepCopy()
		foreign.Name, foreign.UID, foreign.OwnerReferences = "0-foreign", "foreign", nil
		o := newTestObserver(nil, job.DeepCopy(), foreign, pod)
		o.JobLogs = NewJobLogs(corev1client.NewForConfigOrDie(&rest.Config{Host: server.URL}))

		for range 3 {
			if got := o.ReadJobProgress(t.Context(), "prod", "absent", job.Name); got != want {
				t.Errorf("after %s: got %+v", age, got)
			}
		}
	}
	if requests.Load() != 1 {
		t.Errorf("the log was read %d times", requests.Load())
	}
}
