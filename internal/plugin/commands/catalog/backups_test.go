package catalog

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

const labelManagedBy = "app.kubernetes.io/managed-by"

var entries = []backupformat.CatalogEntry{
	{
		Name: "prod/demo/nightly-202611280300.u2", CreatedAt: time.Date(2026, 11, 28, 3, 0, 2, 5e8, time.UTC), Timeline: 0xc2,
		Revision: 2860000000042, Size: 2048, Encrypted: true, Signed: true,
	},
	{Name: "prod/demo/first.u1", CreatedAt: time.Date(2026, 11, 20, 10, 0, 0, 0, time.UTC), Timeline: 0xc1, Revision: 129, Size: 22020096},
	{Name: "prod/demo/first.u0", Problem: backupformat.BrokenManifest},
}

func newSession(t *testing.T, result backupformat.Result, objects ...client.Object) (*session.Session, *plugintest.Catalogs) {
	sess := plugintest.NewSession(t, nil, objects...)
	catalogs := &plugintest.Catalogs{Result: result, Entries: map[string][]backupformat.CatalogEntry{"main": entries}}
	catalogs.Serve(t, sess)
	return sess, catalogs
}

// TestListFromManifests verifies that an empty namespace with strict rules needs only the manifests from git.
func TestListFromManifests(t *testing.T) {
	sess, catalogs := newSession(t, backupformat.Result{})
	sess.In = strings.NewReader(`# A comment.
---
kind: EtcdCluster
metadata: {name: demo}
spec: {commonMetadata: {labels: {team: storage}}, podTemplate: {securityContext: {}}, jobs: {serviceAccountName: backups}}
---
kind: EtcdBackupSchedule
spec: {clusterName: demo, storeName: main, template: {job: {resources: {limits: {memory: 1Gi}}}}}
---
kind: EtcdBackupStore
metadata: {name: main}
spec: {url: "s3://main", signing: {secretName: keys}}
`)
	plugintest.Must(t, run(t.Context(), sess, options{cluster: "demo", files: []string{"-"}, timeout: time.Minute}))
	job := catalogs.LastJob
	if backuppod.RequestOf(job).Paths.Signing == "" || catalogs.LastSelection.Dir() != "prod/demo/" {
		t.Error("the Job lacks the keys or the selection")
	}
	pod := job.Spec.Template
	c := pod.Spec.Containers[0]
	if pod.Labels[labelManagedBy] != "quorate" {
		t.Error("the documented NetworkPolicy does not let the pod reach the store")
	}
	if job.Labels["team"] == "" || pod.Labels["team"] == "" || pod.Spec.SecurityContext.RunAsUser != nil || pod.Spec.ServiceAccountName != "backups" ||
		c.Resources.Limits.Memory().IsZero() {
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
		"answer is invalid": {},
	} {
		sess, catalogs := newSession(t, result)
		catalogs.Entries["file:///store/etcd"] = []backupformat.CatalogEntry{{Name: "prod/demo/\x1b[2J"}}
		o := options{timeout: time.Minute}
		plugintest.RequireExitCode(t, run(t.Context(), sess, o), exit.Usage, "kind: EtcdBackupStore")
		store := plugintest.NewStore("main")
		store.Namespace, store.Spec.URL = "prod", "volume://backups/etcd"
		plugintest.Must(t, sess.Create(t.Context(), store))
		plugintest.RequireExitCode(t, run(t.Context(), sess, o), exit.Failed, want)
	}
}

// TestPluginJobSettings verifies that the Job has the operator's image and proxy in a namespace without any Job, as after a disaster.
func TestPluginJobSettings(t *testing.T) {
	const manifest = `{kind: EtcdBackupStore, metadata: {name: main}, spec: {url: "s3://main"}, status: {jobs: {image: forged}}}`
	reported := func(name string) *v1alpha1.EtcdBackupStore {
		s := plugintest.NewStore(name)
		s.Status.Record.Jobs = v1alpha1.OperatorJobSettings{Image: "of-" + name, Proxy: map[string]string{"HTTPS_PROXY": "proxy", "NO_PROXY": "local"}}
		return s
	}
	unseen, ownProxy := reported("main"), plugintest.NewCluster("")
	unseen.Status, ownProxy.Spec.Jobs.Env = v1alpha1.EtcdBackupStoreStatus{}, []corev1.EnvVar{{Name: "https_proxy", Value: "own"}}
	for name, test := range map[string]struct {
		objects []client.Object
		options options
		want    string
	}{
		"its store":       {[]client.Object{reported("a"), reported("main"), reported("z")}, options{store: "main"}, "of-main HTTPS_PROXY=proxy NO_PROXY=local"},
		"just applied":    {[]client.Object{unseen}, options{}, "of-main HTTPS_PROXY=proxy NO_PROXY=local"},
		"overridden":      {[]client.Object{reported("main"), ownProxy}, options{image: "mine"}, "mine https_proxy=own NO_PROXY=local"},
		"only a manifest": {nil, options{files: []string{"-"}}, "of-main HTTPS_PROXY=proxy NO_PROXY=local"},
		"forbidden":       {nil, options{files: []string{"-"}}, "ghcr.io/quorate/backup:" + version.Version},
	} {
		sess, catalogs := newSession(t, backupformat.Result{}, test.objects...)
		sess.In, test.options.timeout = strings.NewReader("# A manifest.\n"+manifest), time.Minute
		reads := 0
		sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
			List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
				err := c.List(ctx, list, options...)
				stores, ok := list.(*v1alpha1.EtcdBackupStoreList)
				if ok && len(stores.Items) == 1 && stores.Items[0].Status.Record.Jobs.Image == "" {
					if reads++; reads > 4 { // The operator is slower than the command.
						stores.Items[0].Status = reported("main").Status
					}
				}
				return err
			},
			Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
				if _, ok := o.(*v1alpha1.EtcdBackupStore); ok && name == "forbidden" {
					return apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("denied"))
				}
				return c.Create(ctx, o, options...)
			},
		})
		before := plugintest.CountObjects(t, sess, &v1alpha1.EtcdBackupStoreList{})
		plugintest.Must(t, run(t.Context(), sess, test.options))
		if after := plugintest.CountObjects(t, sess, &v1alpha1.EtcdBackupStoreList{}); after != before {
			t.Errorf("%s: %d stores are left, want %d", name, after, before)
		}
		c := catalogs.LastJob.Spec.Template.Spec.Containers[0]
		got := c.Image
		for _, e := range c.Env {
			got += " " + e.Name + "=" + e.Value
		}
		if got != test.want {
			t.Errorf("%s: the Job has %q, want %q", name, got, test.want)
		}
		if name == "forbidden" {
			plugintest.RequireOutput(t, sess, "have the store applied first")
		}
	}
}

// TestListIsBounded covers the catalog of a large fleet, and an answer that no store has.
func TestListIsBounded(t *testing.T) {
	sess, catalogs := newSession(t, backupformat.Result{}, plugintest.NewStore("main"))
	catalogs.Entries["main"] = slices.Repeat(entries[:1], 20_000)
	plugintest.Must(t, run(t.Context(), sess, options{timeout: time.Minute}))
	if got := strings.Count(fmt.Sprint(sess.Out), "\nprod/demo "); got != 20_000 {
		t.Errorf("%d backups are listed", got)
	}
	catalogs.Entries["main"] = slices.Repeat([]backupformat.CatalogEntry{{Name: entries[0].Name, SHA256: strings.Repeat("a", 1<<20)}}, 65)
	plugintest.RequireExitCode(t, run(t.Context(), sess, options{timeout: time.Minute}), exit.Failed, "larger than 64 MiB")
}

// TestListNamesOtherStores covers a store that only an older EtcdBackup still names.
func TestListNamesOtherStores(t *testing.T) {
	first, newest := plugintest.NewBackup("local", "prod/demo/first.u1"), plugintest.NewBackup("main", "prod/demo/nightly.u2")
	sess, _ := newSession(t, backupformat.Result{}, plugintest.NewCluster(""), first, newest, plugintest.NewStore("main"), plugintest.NewStore("local"))
	plugintest.Must(t, run(t.Context(), sess, options{timeout: time.Minute}))
	plugintest.RequireOutput(t, sess, "demo also uses EtcdBackupStore local", "kubectl quorate backups demo --store local")
	plugintest.Must(t, run(t.Context(), sess, options{store: "local", timeout: time.Minute}))
	plugintest.RequireOutput(t, sess, "EtcdBackupStore local has no backups under prod/", "kubectl quorate backups demo --store main")
}

// TestListShowsRecovery verifies that the bootstrap's own selection runs in the bootstrap's store, and that its outcome is shown.
func TestListShowsRecovery(t *testing.T) {
	for _, test := range []struct {
		format   output.Format
		recovery backupformat.Recovery
		want     string
	}{
		{output.Text, backupformat.Recovery{Backup: entries[0].Name}, "A recovery of demo would take nightly-202611280300."},
		{output.Text, backupformat.Recovery{File: "seed.db"}, `A recovery of demo would take the file "seed.db".`},
		{output.Text, backupformat.Recovery{Problem: "2 timelines\x1bcompete"}, "would stop: 2 timelines compete."},
		{output.YAML, backupformat.Recovery{Backup: entries[0].Name}, "0300.u2 recovery: true"},
		{output.Text, backupformat.Recovery{Backup: entries[0].Name, Fork: &backupformat.ForkPeriod{
			Timeline: 0xf0, Revision: 3, Period: backupformat.Period{FirstRevision: 100, LastRevision: 110},
		}}, "100-110 Timeline f0 began with a restore to revision 3"},
		{output.Wide, backupformat.Recovery{}, "nightly-202611280300.u2"},
	} {
		c := plugintest.NewCluster("")
		c.Spec.StoreName, c.Spec.Bootstrap = "moved", &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{StoreName: "main", At: "2026-12-01T00:00:00Z"}}
		sess, catalogs := newSession(t, backupformat.Result{Check: backupformat.CheckResult{
			Recovery: &test.recovery,
		}}, c, plugintest.NewStore("main"), plugintest.NewStore("moved"))
		plugintest.Must(t, run(t.Context(), sess, options{format: test.format, timeout: time.Minute}))
		plugintest.RequireOutput(t, sess, test.want, "--store moved")
		if s := catalogs.LastSelection; s.At.IsZero() || s.NewCluster != "prod/demo" {
			t.Errorf("the selection is %+v", s)
		}
	}
}

// TestTableWithoutKeys verifies that a backup is not called unprotected only because the keys are not applied yet.
func TestTableWithoutKeys(t *testing.T) {
	l := listing{store: plugintest.NewStore("main")}
	l.Entries = []backupformat.CatalogEntry{{Name: "prod/demo/first.u1", Encrypted: true, SignatureUnchecked: true}}
	l.store.Spec.Signing = &v1alpha1.BackupSigning{}
	var out strings.Builder
	plugintest.Must(t, l.printTable(&out, false, time.Now()))
	if !strings.HasSuffix(strings.Join(strings.Fields(out.String()), " "), "yes - -") {
		t.Errorf("the table is:\n%s", &out)
	}
}

func TestTable(t *testing.T) {
	l := listing{store: plugintest.NewStore("main"), timeline: "c2"}
	l.Entries, l.Recovery.Backup, l.store.Spec.Signing = slices.Clone(entries), entries[0].Name, &v1alpha1.BackupSigning{}
	l.Entries[1].WithoutQuorum = true
	var out strings.Builder
	plugintest.Must(t, l.printTable(&out, false, time.Date(2026, 11, 28, 12, 1, 0, 0, time.UTC)))
	const want = `CLUSTER     BACKUP                 TIME                   AGE   REVISION        SIZE      TIMELINE       ENCRYPTED   SIGNED   NOTE
prod/demo   nightly-202611280300   2026-11-28T03:00:03Z   9h    2860000000042   2.0 KiB   c2 (current)   yes         yes      recovery
prod/demo   first.u1               2026-11-20T10:00:00Z   8d    129             21 MiB    c1             no          no       unprotected, without quorum
prod/demo   first.u0               -                      -     -               -         -              -           -        unreadable: BrokenManifest
`
	if out.String() != want {
		t.Errorf("the table is:\n%s", &out)
	}
}

// TestListShowsPeriods verifies that the printed ends of a period are within it.
func TestListShowsPeriods(t *testing.T) {
	base := entries[0]
	base.Period = &backupformat.Period{From: base.CreatedAt, To: base.CreatedAt.Add(time.Hour), FirstRevision: 42, LastRevision: 90}
	recovery := &backupformat.Recovery{Backup: base.Name, Point: &backupformat.Point{Revision: 90, Time: base.Period.To}}
	sess, catalogs := newSession(t, backupformat.Result{Check: backupformat.CheckResult{Recovery: recovery}}, plugintest.NewStore("main"))
	catalogs.Entries["main"] = []backupformat.CatalogEntry{base, entries[1]}
	plugintest.Must(t, run(t.Context(), sess, options{cluster: "demo", timeout: time.Minute}))
	plugintest.RequireOutput(t, sess, "prod/demo c2 2026-11-28T03:00:03Z 2026-11-28T04:00:02Z 42-90", "the archive up to 2026-11-28T04:00:02.5Z")
}

func TestListTwoHistories(t *testing.T) {
	end := &backupformat.Point{Revision: 284, Time: time.Date(2026, 11, 28, 3, 0, 2, 5e8, time.UTC)}
	sess := plugintest.NewSession(t, nil)
	l := listing{store: plugintest.NewStore("main")}
	l.store.Namespace, l.Entries = "prod", []backupformat.CatalogEntry{
		{Name: "prod/demo/newest.u3", Timeline: 0xc1, Revision: 300, DivergedFrom: end},
		{Name: "prod/demo/later.u2", Timeline: 0xc1, Revision: 76, DivergedFrom: end},
		{Name: "prod/demo/base.u1", Timeline: 0xc1, Revision: 13, Period: &backupformat.Period{FirstRevision: 13, LastRevision: 284}},
	}
	const command = "kubectl quorate -n prod restore demo --store main --from prod/demo "
	plugintest.Must(t, l.print(sess, "", time.Now()))
	out := fmt.Sprint(sess.Out)
	for text, count := range map[string]int{command + "--at 2026-11-28T03:00:02.5Z\n": 1, command + "--backup newest.u3\n": 1, "other history": 2, command: 2} {
		if strings.Count(out, text) != count {
			t.Errorf("want %q %d times in:\n%s", text, count, out)
		}
	}
}

// TestRecoveryOfTwoHistories verifies that the advice for a recovery that would stop has no placeholders.
func TestRecoveryOfTwoHistories(t *testing.T) {
	recovery := &backupformat.Recovery{
		Problem: "two histories", Reason: backupformat.CompetingTimelines, Advice: []string{"BootstrapArchivedHistory", "BootstrapOtherHistory"},
		Histories: &backupformat.Point{Time: time.Date(2026, 11, 28, 3, 0, 2, 0, time.UTC), OtherHistory: "newest.u3"},
	}
	sess, _ := newSession(t, backupformat.Result{Check: backupformat.CheckResult{Recovery: recovery}}, plugintest.NewStore("main"))
	plugintest.Must(t, run(t.Context(), sess, options{cluster: "demo", timeout: time.Minute}))
	plugintest.RequireOutput(t, sess, "etcdcluster.etcd.quorate.dev demo ", `"at":"2026-11-28T03:00:02Z"`, `"storedName":"newest.u3"`)
}

func TestListShowsExpiredBackup(t *testing.T) {
	b := plugintest.NewBackup("main", entries[0].Name)
	b.Spec.WhenExpired, b.Status.DeletionTime = v1alpha1.ExpiryDelete, new(metav1.Date(2026, 11, 29, 4, 0, 0, 0, time.UTC))
	sess, catalogs := newSession(t, backupformat.Result{}, plugintest.NewStore("main"), b)
	catalogs.Entries["main"] = entries[:1]

	plugintest.Must(t, run(t.Context(), sess, options{timeout: time.Minute}))
	plugintest.RequireOutput(t, sess, "expired, deleted at 2026-11-29T04:00:00Z")
}
