package storejob

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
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

// TestFailureHasAdvice verifies that a user of the plugin gets the command that the operator would print, with the Secret's own keys.
func TestFailureHasAdvice(t *testing.T) {
	sess := plugintest.NewSession(t, nil)
	secret := &corev1.Secret{Data: map[string][]byte{"AWS_ACCESS_KEY_ID": []byte("CANARY"), "AWS_SECRET_ACCESS_KEY": []byte("CANARY")}}
	secret.Namespace, secret.Name = sess.Namespace, "s3"
	if err := sess.Create(t.Context(), secret); err != nil {
		t.Fatal(err)
	}
	settings := Settings{Store: &v1alpha1.EtcdBackupStore{Spec: v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", SecretName: secret.Name}}}
	job := settings.NewJob(sess, v1alpha1.OperatorJobSettings{}, backupformat.Request{Query: &backupformat.Query{}})
	got := job.explainEnd(t.Context(), &corev1.ContainerStateTerminated{Message: `{"reason":"BadCredentials","message":"run ` + "`this`" + `"}`}).Error()
	command := "kubectl -n " + sess.Namespace + ` patch secret s3 --type merge -p '{"stringData":{"AWS_ACCESS_KEY_ID":"NEW_KEY_ID",`
	if !strings.Contains(got, "run 'this'. If") || !strings.Contains(got, command) || strings.Contains(got, "CANARY") {
		t.Errorf("got %s", got)
	}
}
