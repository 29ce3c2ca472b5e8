package plugintest

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/plugin/session"
)

// BackupImage is the operator's image, as each NewStore reports it.
const BackupImage = "mirror.example/backup:1"

// NewStore returns a store without keys at s3://NAME.
func NewStore(name string) *v1alpha1.EtcdBackupStore {
	s := &v1alpha1.EtcdBackupStore{}
	s.Name, s.Spec.URL, s.Status.Record.Jobs.Image = name, "s3://"+name, BackupImage
	return s
}

// NewBackup returns a complete EtcdBackup whose data is in NewStore(store), under the name NAMESPACE/CLUSTER/NAME.UID.
func NewBackup(store string, storedName backupformat.Name) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{}
	b.Name, b.Spec.ClusterName = storedName.Owner(), storedName.Cluster()
	b.Status.StoreName, b.Status.StoreURL, b.Status.Location = store, "s3://"+store, "s3://"+store+"/"+string(storedName)
	b.Status.Conditions = []metav1.Condition{NewCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "It is verified.")}
	return b
}

// Catalogs plays the Jobs that read stores. It checks no token.
type Catalogs struct {
	// Entries holds the content of each NewStore, by its name.
	Entries map[string][]backupformat.CatalogEntry
	// Result ends every Job at once if it has a reason. Otherwise its Recovery answers each selection.
	Result backupformat.Result
	// Select, if it is set, answers each selection in place of Result.
	Select func(backupformat.Selection) backupformat.Recovery
	// Snapshot answers query.PathSnapshot.
	Snapshot http.HandlerFunc
	// LastJob and LastSelection are what the plugin has sent last.
	LastJob       *batchv1.Job
	LastSelection backupformat.Selection
}

// Serve gives each new Job of the session a pod with a sidecar.
func (c *Catalogs) Serve(t *testing.T, sess *session.Session) {
	var addresses sync.Map
	sess.DialPod = func(_ context.Context, pod string) (net.Conn, error) {
		address, _ := addresses.Load(pod)
		return net.Dial("tcp", address.(string))
	}
	sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
		Create: func(ctx context.Context, api client.WithWatch, o client.Object, options ...client.CreateOption) error {
			job, isJob := o.(*batchv1.Job)
			if err := api.Create(ctx, o, options...); err != nil || !isJob {
				return err
			}
			c.LastJob = job.DeepCopy()
			entries := c.Entries[strings.TrimPrefix(backuppod.RequestOf(job).Store.URL, "s3://")]
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { c.answer(w, r, entries) }))
			t.Cleanup(server.Close)
			addresses.Store(job.Name+":"+transfer.Port, server.Listener.Addr().String())
			state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
			if c.Result.Reason != "" {
				state = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(c.Result.Encode())}}
			}
			pod := &corev1.Pod{Spec: job.Spec.Template.Spec}
			pod.Namespace, pod.Name, pod.Labels = job.Namespace, job.Name, map[string]string{batchv1.JobNameLabel: job.Name}
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "proxy"}, {Name: pod.Spec.Containers[0].Name, State: state}}
			return api.Create(ctx, pod)
		},
	})
}

func (c *Catalogs) answer(w http.ResponseWriter, r *http.Request, entries []backupformat.CatalogEntry) {
	var request query.Request[json.RawMessage]
	_ = json.NewDecoder(r.Body).Decode(&request)
	var answer any = true
	switch r.URL.Path {
	case query.PathCatalog:
		dir := strings.Trim(string(request.Query), `"`)
		answer = slices.DeleteFunc(slices.Clone(entries), func(e backupformat.CatalogEntry) bool { return !strings.HasPrefix(string(e.Name), dir) })
	case query.PathLookAlikes:
		answer = c.Result.Fetch.LookAlikes
	case query.PathSelect, query.PathSnapshot:
		c.LastSelection, answer = backupformat.Selection{}, c.Result.Check.Recovery
		if _ = json.Unmarshal(request.Query, &c.LastSelection); r.URL.Path == query.PathSnapshot {
			c.Snapshot(w, r)
			return
		}
		if c.Select != nil {
			answer = c.Select(c.LastSelection)
		}
	}
	_ = json.NewEncoder(w).Encode(query.Response[any]{Answer: answer})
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
