package storejob

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestRefusedPod verifies that only a refusal that the Job's settings can cure is a failure.
func TestRefusedPod(t *testing.T) {
	observe := func(cause string) (string, error) {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			_ = json.NewEncoder(w).Encode(corev1.EventList{Items: []corev1.Event{{Message: `Error creating: pods "query-" is forbidden: ` + cause}}})
		}))
		defer server.Close()
		job := &Job{Job: &batchv1.Job{}, sess: plugintest.NewSession(t, nil)}
		job.sess.Clientset = kubernetes.NewForConfigOrDie(&rest.Config{Host: server.URL})
		_, delay, err := job.observe(t.Context())
		return delay, err
	}
	if delay, err := observe(`error looking up service account prod/default: serviceaccount "default" not found`); delay == "" || err != nil {
		t.Errorf("in a new namespace, the delay is %q and the error is %v", delay, err)
	}
	_, err := observe("failed quota: team: must specify limits.cpu")
	plugintest.RequireExitCode(t, err, exit.Stalled, "limits.cpu", "spec.job")
}
