package plugintest

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/session"
)

// BackupImage is the operator's image, as each NewStore reports it.
const BackupImage = "mirror.example/backup:1"

// NewStore returns a store without keys at s3://NAME.
func NewStore(name string) *v1alpha1.EtcdBackupStore {
	s := &v1alpha1.EtcdBackupStore{}
	s.Name, s.Spec.URL, s.Status.Jobs.Image = name, "s3://"+name, BackupImage
	return s
}

// NewBackup returns a complete EtcdBackup whose data is in NewStore(store), under the name NAMESPACE/CLUSTER/NAME.UID.
func NewBackup(store, storedName string) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{}
	b.Name, b.Spec.ClusterName = backupformat.OwnerName(storedName), path.Base(path.Dir(storedName))
	b.Status.StoreName, b.Status.StoreURL, b.Status.Location = store, "s3://"+store, "s3://"+store+"/"+storedName
	b.Status.Conditions = []metav1.Condition{NewCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "It is verified.")}
	return b
}

// Catalogs plays the Jobs that list stores.
type Catalogs struct {
	// Entries holds the content of each NewStore, by its name.
	Entries map[string][]backupformat.CatalogEntry
	// Result is that of every Job. The number of its entries is added to Logged.
	Result backupformat.Result
	// LastJob is the Job that was created last.
	LastJob *batchv1.Job
}

// Serve makes each new Job of the session end at once, while its sidecar still runs.
func (c *Catalogs) Serve(t *testing.T, sess *session.Session) {
	api := sess.Client.(client.WithWatch)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		pod := &corev1.Pod{}
		_ = api.Get(r.Context(), client.ObjectKey{Namespace: sess.Namespace, Name: path.Base(path.Dir(r.URL.Path))}, pod)
		fmt.Fprintln(w, pod.Annotations["log"]+`{"msg":"catalog is done"}`)
	}))
	t.Cleanup(server.Close)
	sess.Clientset = kubernetes.NewForConfigOrDie(&rest.Config{Host: server.URL})
	sess.Client = interceptor.NewClient(api, interceptor.Funcs{
		Create: func(ctx context.Context, _ client.WithWatch, o client.Object, options ...client.CreateOption) error {
			err := api.Create(ctx, o, options...)
			if job, ok := o.(*batchv1.Job); ok && err == nil {
				c.LastJob = job.DeepCopy()
				return api.Create(ctx, c.newPod(t, job))
			}
			return err
		},
	})
}

// Flag returns the value of a flag of the last Job, or "".
func (c *Catalogs) Flag(name string) string {
	for _, arg := range c.LastJob.Spec.Template.Spec.Containers[0].Args {
		if value, ok := strings.CutPrefix(arg, "--"+name+"="); ok {
			return value
		}
	}
	return ""
}

func (c *Catalogs) newPod(t *testing.T, job *batchv1.Job) *corev1.Pod {
	var log strings.Builder
	result := c.Result
	for _, e := range c.Entries[strings.TrimPrefix(c.Flag("store"), "s3://")] {
		if strings.HasPrefix(e.Name, c.Flag("dir")) {
			Must(t, json.NewEncoder(&log).Encode(map[string]any{backupformat.CatalogLogKey: e}))
			result.Logged++
		}
	}
	pod := &corev1.Pod{Spec: job.Spec.Template.Spec}
	pod.Namespace, pod.Name, pod.Status.Phase = job.Namespace, job.Name, corev1.PodRunning
	pod.Labels, pod.Annotations = map[string]string{batchv1.JobNameLabel: job.Name}, map[string]string{"log": log.String()}
	end := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(result.Encode())}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "proxy"}, {Name: pod.Spec.Containers[0].Name, State: end}}
	return pod
}

// RequireOutput fails the test unless stdout and stderr together contain all substrings. It ignores the amount of white space.
func RequireOutput(t *testing.T, sess *session.Session, substrings ...string) {
	t.Helper()
	printed := fmt.Sprintf("%s%s", sess.ErrOut, sess.Out)
	t.Log("\n" + printed)
	for _, part := range substrings {
		if !strings.Contains(strings.Join(strings.Fields(printed), " "), part) {
			t.Errorf("the output lacks %q", part)
		}
	}
}
