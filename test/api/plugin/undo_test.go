//go:build envtest

package plugin

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realarchive"
)

// undoFixture is a real etcd with a schedule and a store.
type undoFixture struct {
	*cluster
	*realarchive.Archive
	etcd *clientv3.Client
	user *pluginUser
	jobs *atomic.Int32
}

func newUndoFixture(t *testing.T, spec *v1alpha1.Archive) *undoFixture {
	t.Parallel()
	c, dir := newCluster(t, 1), t.TempDir()
	jobs := c.runJobs(dir)
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{"http://" + c.startEtcd()}})
	plugintest.Must(t, err)
	t.Cleanup(func() { _ = etcd.Close() })
	f := &undoFixture{c, realarchive.New(t, etcd, dir, c.namespace, time.Date(2026, 1, 1, 12, 0, 0, 0, time.UTC)), etcd, c.newAdmin(), jobs}
	c.updateStatus(func(o *v1alpha1.EtcdCluster) { o.Status.ClusterID = f.Timeline.ID.String() })
	createStore(t, c.namespace)
	schedule := &v1alpha1.EtcdBackupSchedule{Namespace: c.namespace, Name: "nightly"}
	schedule.Spec.ClusterName, schedule.Spec.StoreName, schedule.Spec.Schedule, schedule.Spec.Archive = "demo", "main", "0 3 * * *", spec
	createObjects(t, schedule)
	return f
}

func (f *undoFixture) do(operations ...clientv3.Op) int64 {
	resp, err := f.etcd.Txn(f.t.Context()).Then(operations...).Commit()
	plugintest.Must(f.t, err)
	return resp.Header.Revision
}

func (f *undoFixture) compact() {
	_, err := f.etcd.Compact(f.t.Context(), f.do(), clientv3.WithCompactPhysical())
	plugintest.Must(f.t, err)
}

func (f *undoFixture) dump() map[string]string {
	resp, err := f.etcd.Get(f.t.Context(), "", clientv3.WithPrefix())
	plugintest.Must(f.t, err)
	keys := map[string]string{}
	for _, kv := range resp.Kvs {
		keys[string(kv.Key)] = string(kv.Value)
	}
	return keys
}

func (f *undoFixture) requireKeys(want map[string]string) {
	if f.t.Helper(); !maps.Equal(f.dump(), want) {
		f.t.Fatalf("the keys are %q, want %q", f.dump(), want)
	}
}

// stopWhenServing ends ui once it has printed its link.
type stopWhenServing struct {
	syncBuffer
	stop func()
}

func (s *stopWhenServing) Write(b []byte) (int, error) {
	if strings.HasPrefix(string(b), "The explorer is at") {
		s.stop()
	}
	return s.syncBuffer.Write(b)
}

// run answers yes to a prompt, and checks the exit code, the output without its alignment, and that at most one Job has run and none remains.
func (f *undoFixture) run(code int, commandLine string, substrings ...string) string {
	f.t.Helper()
	ctx, stop := context.WithCancel(f.t.Context())
	defer stop()
	out, args := &stopWhenServing{stop: stop}, strings.Fields(commandLine)
	if args[0] != "--kubeconfig" {
		args = f.user.withConnectionFlags(args)
	}
	f.jobs.Store(0)
	got := plugin.Run(ctx, args, genericiooptions.IOStreams{In: strings.NewReader("y\n"), Out: out, ErrOut: out})
	if f.t.Logf("%s\n%s", commandLine, out); got != code {
		f.t.Fatalf("got exit code %d, want %d", got, code)
	}
	assertContains(f.t, strings.Join(strings.Fields(out.String()), " "), substrings...)
	jobs := &batchv1.JobList{}
	if plugintest.Must(f.t, server.List(f.t.Context(), jobs, client.InNamespace(f.namespace))); len(jobs.Items) > 0 || f.jobs.Load() > 1 {
		f.t.Errorf("%d Jobs have run, and %d remain", f.jobs.Load(), len(jobs.Items))
	}
	return out.String()
}

// findSuggestion returns the command in the line that starts with lead.
func (f *undoFixture) findSuggestion(printed, lead string) string {
	f.t.Helper()
	match := regexp.MustCompile(`(?m)^` + lead + `.*: kubectl quorate (.*)$`).FindStringSubmatch(printed)
	if match == nil {
		f.t.Fatalf("no command follows %q", lead)
	}
	return match[1]
}

// TestRevertFromArchive follows the printed commands after a compaction, and then tries moments and stores that do not work.
func TestRevertFromArchive(t *testing.T) {
	f, put := newUndoFixture(t, &v1alpha1.Archive{}), clientv3.OpPut
	f.do(put("/orders/000", "in the backup"))
	f.Begin("first")
	for i := range 40 {
		f.do(put(fmt.Sprintf("/orders/%03d", i), "paid"))
	}
	want := f.dump()
	lease, err := f.etcd.Grant(t.Context(), 3600)
	plugintest.Must(t, err)
	const object = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"default","uid":"1","creationTimestamp":"2026-01-01T00:00:00Z"}}`
	f.do(put("/orders/lock", "", clientv3.WithLease(lease.ID)), put("/orders/configmaps/default/a", object))
	f.Mark(2 * time.Second)
	f.do(clientv3.OpDelete("/orders/", clientv3.WithPrefix()))
	f.Mark(1250 * time.Millisecond)
	withDeletion := filepath.Join(f.Dir, f.StoreSegment().Key())
	_, err = f.etcd.Revoke(t.Context(), lease.ID)
	plugintest.Must(t, err)
	f.do(put("/orders/007", "newer"), put("/other", "1"))
	f.Mark(time.Second)
	f.StoreSegment()
	f.compact()
	f.do(put("/orders/008", "only in etcd"))
	afterMistake := f.dump()
	maps.Copy(want, afterMistake)

	printed := f.run(0, "history demo --prefix /orders/", "after 2026-01-01T12:00:04Z 46 put 1 /orders/008", "2026-01-01T12:00:03Z 44 delete 42",
		"45 put 1 /orders/007", "revisions 46 to 46 of etcd's history", "revisions 17 to 45 of the archive")
	f.run(0, f.findSuggestion(printed, "To continue"), "revisions 3 to 16 of the archive", "no changes up to revision 2")
	f.run(0, "history --since 2026-01-01T13:00:03+01:00 --at 2026-01-01T12:00:04Z", "revisions 44 to 44 of the archive", "earlier --since")
	f.run(0, "history --deletions --since 2025-01-01T00:00:00Z -o json", `"time": "2026-01-01T12:00:03.25Z"`, `"source": "archive"`)
	f.run(0, "ui demo --no-browser --at 2026-01-01T12:00:03Z", "Showing revision 43 from the archive")
	f.run(0, "ui demo --no-browser --revision 45", "Showing revision 45 from etcd's history")
	f.run(0, "revert --prefix /orders/ --at 2026-01-01T12:00:03Z --dry-run", "to revision 43 of the archive", "Create 38 keys", "Overwrite 2 keys")
	revert := f.findSuggestion(printed, "To undo the deletion of 42 keys")
	printed = f.run(0, revert, "Keep 2 keys written again", "Skip 1 key whose lease has ended", "Skip 1 key that Kubernetes manages", "Wrote 38 keys")
	f.requireKeys(want)
	f.run(0, f.findSuggestion(printed, "To undo this"), "of etcd's history")

	f.Mark(time.Minute)
	f.compact()
	f.Begin("after-gap")
	f.run(0, "revert --prefix /orders/ --at 1s", "was at revision 48", "nothing to write") // The cluster is idle.
	f.do(put("/other", "1"))
	f.run(0, "history --deletions", "44 delete", "The archive lacks the revisions 46 to 48")
	for _, command := range []string{"history", "revert --prefix /orders/", "ui demo"} {
		f.run(2, command+" --at 2026-01-01T12:00:00", "no zone")
		f.run(2, command+" --at 2999-01-01T12:00:00Z", "in the future")
		f.run(1, command+" --at 2026-01-01T12:00:30Z", "in a gap", "(revision 45)", "(revision 48)")
	}
	f.run(1, "revert --prefix /orders/ --at 2025-01-01T00:00:00Z", "before the oldest", "(revision 2)")
	f.run(1, "revert --prefix /orders/ --revision 46", "in a gap", "(revision 45)")

	admin := f.user
	f.user = f.newUserFor("history")
	f.run(0, "history", "49 put 1 /other", "up to revision 48 are not listed", "Warning", "forbidden")
	f.run(1, "history --revision 44", "forbidden", "works from 48 to 49")
	f.user = admin

	setPhase := func(phase corev1.PodPhase) {
		f.pods[0].Status.Phase = phase
		plugintest.Must(t, server.Status().Update(t.Context(), f.pods[0]))
	}
	setPhase(corev1.PodPending)
	f.run(0, "ui demo --no-browser --at 2026-01-01T12:00:03Z", "cannot be compared", "revision 43", "The explorer is at")
	setPhase(corev1.PodRunning)

	plugintest.Must(t, os.Truncate(withDeletion, 500))
	f.run(1, revert, "Nothing was done", "nearest moment")
	f.run(0, "history", "2026-01-01T12:00:04Z 45 put", "Warning")
	plugintest.Must(t, os.RemoveAll(f.Dir))
	f.run(0, "history", "49 put 1 /other", "Warning")
	f.requireKeys(afterMistake)
}

// TestTimeWithoutArchive verifies that no command passes a backup off as the requested time.
func TestTimeWithoutArchive(t *testing.T) {
	f := newUndoFixture(t, nil)
	f.do(clientv3.OpPut("k", "in the backup"))
	f.StoreBackup("first")
	f.do(clientv3.OpPut("k", "later"))
	const at, caveat = " --at 2026-01-01T13:00:00Z", "only the newest backup until 2026-01-01T13:00:00Z"
	f.run(0, "history"+at, caveat, "revisions 2 to 2 of etcd's history")
	f.run(0, "ui demo --no-browser"+at, caveat)
	f.compact()
	f.run(1, "revert --prefix k --revision 2", "there is no archive", "revisions 3 to 3")
	f.run(0, "revert --prefix k"+at, "of the backup first", "state of 2026-01-01T12:00:00Z, and not of 2026-01-01T13:00:00Z")
	f.requireKeys(map[string]string{"k": "in the backup"})
}

func TestRevertFromFormerArchive(t *testing.T) {
	f := newUndoFixture(t, nil)
	f.Begin("first")
	f.do(clientv3.OpPut("k", "archived"))
	f.do(clientv3.OpDelete("k"))
	f.Mark(time.Second)
	f.StoreSegment()
	f.compact()
	f.run(0, "history", "add --store")
	f.run(0, f.findSuggestion(f.run(0, "history --prefix k --store main"), "To undo"), "of the archive")
	f.requireKeys(map[string]string{"k": "archived"})
	if printed := f.run(0, "history --prefix k --store main", "needs no undo"); strings.Contains(printed, "To undo") {
		t.Error("history advises to undo the deletion again")
	}
}

// TestOneJobPerCommand runs the commands that ask a store several questions, each with its documented permissions if it has a row.
func TestOneJobPerCommand(t *testing.T) {
	f := newUndoFixture(t, &v1alpha1.Archive{})
	f.Begin("first")
	f.do(clientv3.OpPut("k", "archived"))
	f.Mark(time.Second)
	f.StoreSegment()
	f.compact()
	admin, dir := f.user, t.TempDir()
	users := map[string]*pluginUser{"backups": f.newUserFor("backups"), "download": f.newUserFor("download"), "restore": admin, "ui": admin}
	for command, want := range map[string]string{
		"backups demo": "would take first, and the archive",
		"download first --to " + filepath.Join(dir, "a"):             "verified its SHA-256",
		"download demo --revision 2 --to " + filepath.Join(dir, "b"): "verified its SHA-256",
		"restore demo --into copy --dry-run":                         "at 2026-01-01T12:00:01Z",
		"ui --no-browser --backup first":                             "The explorer is at",
		"ui demo --no-browser --store main --revision 2":             "The explorer is at",
	} {
		f.user = users[strings.Fields(command)[0]]
		if f.run(0, command, want); f.jobs.Load() != 1 {
			t.Errorf("%s has run %d Jobs", command, f.jobs.Load())
		}
	}
}
