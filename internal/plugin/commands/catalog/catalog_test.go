package catalog

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

const labelManagedBy = "app.kubernetes.io/managed-by"

const jobLog = `
{"backup":{"name":"prod/demo/nightly-202611280300.u2","createdAt":"2026-11-28T03:00:02.5Z","timeline":"c2","revision":2860000000042,"size":2048}}
{"backup":{"name":"prod/demo/first.u1","createdAt":"2026-11-20T10:00:00Z","timeline":"c1","revision":129,"size":22020096}}
{"backup":{"name":"prod/demo/cut.u0","problem":"BrokenManifest"}}
{"msg":"catalog is done"}
`

// newSession returns a session in which a Job ends with the result while its sidecar still runs, and that Job.
func newSession(t *testing.T, result backupformat.Result, objects ...client.Object) (*session.Session, *batchv1.Job) {
	job := &batchv1.Job{}
	sess := plugintest.NewSession(t, func(c client.Client, o client.Object) {
		o.(*batchv1.Job).DeepCopyInto(job)
		pod := &corev1.Pod{ObjectMeta: job.Spec.Template.ObjectMeta, Spec: job.Spec.Template.Spec}
		pod.Namespace, pod.Name, pod.Labels[batchv1.JobNameLabel], pod.Status.Phase = job.Namespace, "pod", job.Name, corev1.PodRunning
		end := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(result.Encode())}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "proxy"}, {Name: storejob.ContainerName, State: end}}
		plugintest.Must(t, c.Create(t.Context(), pod))
	}, objects...)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, jobLog) }))
	t.Cleanup(server.Close)
	sess.Clientset = kubernetes.NewForConfigOrDie(&rest.Config{Host: server.URL})
	return sess, job
}

// TestListFromManifests verifies that an empty namespace with strict rules needs only the manifests from git.
func TestListFromManifests(t *testing.T) {
	sess, job := newSession(t, backupformat.Result{Logged: 3})
	sess.In = strings.NewReader(`# A comment.
---
kind: EtcdCluster
metadata: {name: demo}
spec: {commonMetadata: {labels: {team: storage}}, podTemplate: {securityContext: {}}, jobs: {serviceAccountName: backups}}
---
kind: EtcdBackupSchedule
spec: {clusterName: demo, template: {store: {url: "s3://bucket/etcd"}, job: {resources: {limits: {memory: 1Gi}}}}}
`)
	plugintest.Must(t, run(t.Context(), sess, options{cluster: "demo", files: []string{"-"}, timeout: time.Minute}))
	pod := job.Spec.Template
	c := pod.Spec.Containers[0]
	if pod.Labels[labelManagedBy] != "quorate" {
		t.Error("the documented NetworkPolicy does not let the pod reach the store")
	}
	if job.Labels["team"] == "" || pod.Labels["team"] == "" || pod.Spec.SecurityContext.RunAsUser != nil || pod.Spec.ServiceAccountName != "backups" ||
		c.Resources.Limits.Memory().IsZero() || !slices.Contains(c.Args, "--store=s3://bucket/etcd") || !slices.Contains(c.Args, "--dir=prod/demo/") {
		t.Errorf("the Job is %v", job)
	}
	if out := fmt.Sprint(sess.Out); strings.Count(out, "\nprod/demo ") != 3 || plugintest.CountObjects(t, sess, &batchv1.JobList{}) != 0 {
		t.Errorf("want three backups and no remaining Job, got:\n%s", out)
	}
}

// TestListFails verifies that no failure looks like an empty or a shorter list.
func TestListFails(t *testing.T) {
	for want, result := range map[string]backupformat.Result{
		"(WrongBucket): volume://backups/etcd is missing": {Reason: backupformat.WrongBucket, Message: "file:///store/etcd is missing"},
		"the store has 4 backups":                         {Logged: 4},
	} {
		sess, _ := newSession(t, result)
		o := options{timeout: time.Minute}
		plugintest.RequireExitCode(t, run(t.Context(), sess, o), exit.Usage, "--store")
		o.store = v1alpha1.BackupStore{URL: "volume://backups/etcd"}
		plugintest.RequireExitCode(t, run(t.Context(), sess, o), exit.Failed, want)
	}
}

// TestJobFollowsOperator verifies that the Job uses the registry and the proxy of the operator's Jobs.
func TestJobFollowsOperator(t *testing.T) {
	earlier := buildJob("prod", source{Settings: storejob.Settings{Image: "registry.example/backup:v1"}}, "", time.Minute)
	earlier.Name, earlier.Labels[labelManagedBy] = "first-save", "quorate"
	earlier.Spec.Template.Spec.Containers[0].Env = []corev1.EnvVar{{Name: "HTTPS_PROXY", Value: "proxy"}, {Name: backupformat.EnvJobExpires}}
	sess, job := newSession(t, backupformat.Result{Logged: 3}, earlier)
	plugintest.Must(t, run(t.Context(), sess, options{store: v1alpha1.BackupStore{URL: "gs://bucket"}, timeout: time.Minute}))
	if c := job.Spec.Template.Spec.Containers[0]; c.Image != "registry.example/backup:v1" || len(c.Env) != 1 {
		t.Errorf("the container is %+v", c)
	}
}

func TestTable(t *testing.T) {
	entries, err := parseLog([]byte(jobLog), 3)
	plugintest.Must(t, err)
	var out strings.Builder
	plugintest.Must(t, printTable(&out, entries, "c2", time.Date(2026, 11, 28, 12, 1, 0, 0, time.UTC)))
	const want = `CLUSTER     BACKUP                 TIME                   AGE   REVISION        SIZE      TIMELINE
prod/demo   nightly-202611280300   2026-11-28T03:00:03Z   9h    2860000000042   2.0 KiB   c2 (current)
prod/demo   first                  2026-11-20T10:00:00Z   8d    129             21 MiB    c1
prod/demo   cut                    -                      -     -               -         unreadable: BrokenManifest
`
	if out.String() != want {
		t.Errorf("the table is:\n%s", &out)
	}
}
