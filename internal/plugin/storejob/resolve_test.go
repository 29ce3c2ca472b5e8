package storejob

import (
	"errors"
	"fmt"
	"path"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// newStaging returns a session with the cluster demo. It has the protected store main, and is a copy of live/etcd in the store production.
func newStaging(t *testing.T) (*session.Session, *plugintest.Catalogs) {
	c, main := plugintest.NewCluster(""), plugintest.NewStore("main")
	main.Spec.Encryption, main.Spec.Signing = &v1alpha1.BackupEncryption{SecretName: "keys"}, &v1alpha1.BackupSigning{SecretName: "keys"}
	c.Spec.StoreName, c.Spec.Bootstrap = "main", &v1alpha1.Bootstrap{Copy: true, Restore: &v1alpha1.BackupSelector{
		StoreName: "production", ClusterNamespace: "live", ClusterName: "etcd", At: "2026-01-01T00:00:00Z", Exclude: []string{"c9"},
	}}
	backup := func(name string) *v1alpha1.EtcdBackup { return plugintest.NewBackup("main", backupformat.Name(name)) }
	reused, partial, pending, deleting := backup("prod/demo/reused.u2"), backup("prod/demo/partial"), backup("prod/demo/pending"), backup("prod/demo/deleting.u1")
	reused.Status.Conditions[0].Reason, partial.Status.Conditions, pending.Status.Conditions = string(reason.NameReused), nil, nil
	deleting.Annotations = map[string]string{v1alpha1.AnnotationDeleteData: "true"}
	sess := plugintest.NewSession(t, nil, c, main, plugintest.NewStore("production"), reused, partial, pending, deleting,
		backup("prod/demo/first.u1"), backup("prod/demo/plain.u1"), backup("prod/other/shared.u2"), plugintest.NewBackup("deleted", "prod/demo/orphan.u1"))
	entries := []backupformat.CatalogEntry{
		{Name: "prod/demo/plain.u1"}, {Name: "prod/demo/forged.u1", Encrypted: true}, {Name: "prod/demo/cut.u1", Problem: "Broken\x1b[2J"},
	}
	for name := range strings.FieldsSeq("demo/first.u1 demo/lost.u1 demo/reused.u1 demo/reused.u2 demo/pending.u1 demo/shared.u1 other/shared.u2 gone/last.u1") {
		entries = append(entries, backupformat.CatalogEntry{Name: backupformat.Name("prod/" + name), Encrypted: true, Signed: true})
	}
	catalogs := &plugintest.Catalogs{Entries: map[string][]backupformat.CatalogEntry{"main": entries, "production": {{Name: "live/etcd/nightly.u1"}}}}
	catalogs.Serve(t, sess)
	return sess, catalogs
}

// checkResolve verifies the restore source for a request, in brackets, or a part of the error.
func checkResolve(t *testing.T, sess *session.Session, cluster string, r Request, want string) {
	t.Helper()
	jobs := &Jobs{Session: sess}
	defer jobs.Close()
	selected, err := r.Resolve(t.Context(), jobs, cluster)
	got := fmt.Sprint(err)
	if err == nil {
		s := selected.BackupSelector()
		got = fmt.Sprintf("[%s %t]", path.Join(s.BackupName, s.StoreName, s.ClusterNamespace, s.ClusterName, s.StoredName), s.AllowUnprotected)
	}
	if t.Log(got); !strings.Contains(got, want) {
		t.Errorf("%+v: want %s", r, want)
	}
}

// TestNewerBackup verifies that only a complete backup of the same cluster counts as a newer source.
func TestNewerBackup(t *testing.T) {
	r := resolver{inv: &Inventory{}}
	for i, name := range []string{"prod/other/foreign.u1", "prod/demo/pending.u1", "prod/demo/newest.u1", "prod/demo/older.u1"} {
		b := plugintest.NewBackup("main", backupformat.Name(name))
		b.Status.StartTime = &metav1.Time{Time: time.Unix(int64(100-i), 0)}
		r.inv.Backups = append(r.inv.Backups, *b)
	}
	r.inv.Backups[1].Status.Conditions = nil
	for i, want := range map[int]string{2: "", 3: "newest"} {
		if got := r.findNewer(&Selected{CatalogEntry: EntryOf(&r.inv.Backups[i])}); got != want {
			t.Errorf("newer than %s: got %q, want %q", r.inv.Backups[i].Name, got, want)
		}
	}
}

func TestResolveByName(t *testing.T) {
	for request, want := range map[Request]string{
		{Backup: "first"}:   "[first false]",
		{Backup: "lost"}:    "[main/prod/demo/lost.u1 false]",
		{Backup: "pending"}: "[main/prod/demo/pending.u1 false]",
		{Backup: "reused"}:  "reused.u1 --store main --from prod/demo",
		{Backup: "reused.u1", Store: "main", From: "prod/demo"}: "[main/prod/demo/reused.u1 false]",
		{Backup: "reused.u2"}:                      "[reused false]",
		{Backup: "etcdbackup/reused"}:              "[reused false]",
		{Backup: "shared"}:                         "2 backups are named shared",
		{Backup: "shared", From: "demo"}:           "[main/prod/demo/shared.u1 false]",
		{Backup: "last", From: "gone"}:             "[main/prod/gone/last.u1 false]",
		{Backup: "nightly", Store: "production"}:   "[production/live/etcd/nightly.u1 false]",
		{Backup: "first", Store: "production"}:     "in EtcdBackupStore main, and no other",
		{Backup: "plain"}:                          "not encrypted and not signed",
		{Backup: "plain", AllowUnprotected: true}:  "[plain true]",
		{Backup: "forged"}:                         "add --allow-unprotected",
		{Backup: "forged", AllowUnprotected: true}: "[main/prod/demo/forged.u1 true]",
		{Backup: "cut"}:                            "(Broken [2J)",
		{Backup: "nope"}:                           "no EtcdBackup nope",
		{Backup: "partial"}:                        "not complete",
		{Backup: "deleting"}:                       "being deleted",
		{Backup: "orphan"}:                         "with the URL s3://deleted",
		{Backup: "first", Store: "s3://main"}:      "not a URL",
		{Backup: "first", From: "../x"}:            "neither CLUSTER nor",
	} {
		for _, cluster := range []string{"demo", ""} {
			sess, _ := newStaging(t)
			checkResolve(t, sess, cluster, request, want)
		}
	}
}

// TestResolveWithoutListing verifies that a store that cannot be listed blocks no EtcdBackup, unless its name is known to be ambiguous.
func TestResolveWithoutListing(t *testing.T) {
	sess, catalogs := newStaging(t)
	catalogs.Result.Reason = backupformat.WrongBucket
	for name, want := range map[string]string{"first": "[first false]", "reused": "write etcdbackup/reused", "lost": "WrongBucket"} {
		checkResolve(t, sess, "demo", Request{Backup: name}, want)
	}
	plugintest.RequireOutput(t, sess, "The store was not searched")
}

// TestResolveNewest verifies the refresh of a copy: it reads the directory of the bootstrap, but not up to its time.
func TestResolveNewest(t *testing.T) {
	sess, catalogs := newStaging(t)
	for want, recovery := range map[string]*backupformat.Recovery{
		"[production/live/etcd/nightly.u1 false]": {Backup: "live/etcd/nightly.u1"}, "compete": {Problem: "2 timelines compete"}, "no backup of live/etcd": {},
	} {
		catalogs.Result.Check.Recovery = recovery
		checkResolve(t, sess, "demo", Request{Store: "production"}, want)
	}
	if s := catalogs.LastSelection; s.Dir() != "live/etcd/" || fmt.Sprint(s.Exclude) != "[c9]" || !s.At.IsZero() {
		t.Errorf("the selection is %+v", s)
	}
	checkResolve(t, sess, "demo", Request{Store: "production", AllowUnprotected: true}, "requires the name")
}

// TestDefaultStore adds the objects that name a store, from the lowest precedence to the highest.
func TestDefaultStore(t *testing.T) {
	inv := &Inventory{Namespace: "prod", Clusters: []v1alpha1.EtcdCluster{*plugintest.NewCluster("")}}
	check := func(choose func(string, string) (*v1alpha1.EtcdBackupStore, error), flag, want string) {
		t.Helper()
		store, err := choose("demo", flag)
		got := fmt.Sprintf("[%s] %v", storeref.URL(store), err)
		if t.Log(got); !strings.Contains(got, want) {
			t.Errorf("want %s", want)
		}
	}
	add := func(name string) string { inv.Stores = append(inv.Stores, *plugintest.NewStore(name)); return name }
	check(inv.StoreToWrite, "", "kind: EtcdBackupStore")
	check(inv.StoreToWrite, "gs://bucket", `url: "gs://bucket"`)
	add("production")
	inv.Stores[0].Spec.ReadOnly = true
	add("only")
	check(inv.StoreToWrite, "", "[s3://only]")
	check(inv.StoreToWrite, "production", "production has spec.readOnly")
	rejected := plugintest.NewBackup(add("rejected"), "prod/demo/a")
	rejected.Status.Conditions = nil
	inv.Backups = append(inv.Backups, *rejected)
	check(inv.StoreToWrite, "", "--store only")
	inv.Backups = append(inv.Backups, *plugintest.NewBackup(add("last"), "prod/demo/b"))
	check(inv.StoreToWrite, "", "[s3://last]")
	inv.Schedules = []v1alpha1.EtcdBackupSchedule{{Spec: v1alpha1.EtcdBackupScheduleSpec{ClusterName: "demo", StoreName: add("scheduled")}}}
	check(inv.StoreToWrite, "", "[s3://scheduled]")
	spec := &inv.Clusters[0].Spec
	spec.StoreName, spec.Bootstrap = "own", &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{StoreName: "production"}}
	check(inv.StoreToWrite, "", "no EtcdBackupStore own")
	add("own")
	check(inv.StoreToWrite, "", "[s3://own]")
	check(inv.StoreToRead, "", "[s3://production]")
	spec.Bootstrap.Copy = true
	check(inv.StoreToRead, "", "[s3://own]")
}

// TestResolveKnowsAllStores covers a store that only an older EtcdBackup still names.
func TestResolveKnowsAllStores(t *testing.T) {
	sess, catalogs := newStaging(t)
	old, store := plugintest.NewBackup("former", "prod/demo/a.u1"), plugintest.NewStore("former")
	old.Namespace, store.Namespace = "prod", "prod"
	status := old.Status
	plugintest.Must(t, errors.Join(sess.Create(t.Context(), old), sess.Create(t.Context(), store)))
	old.Status, old.Status.StartTime = status, &metav1.Time{}
	plugintest.Must(t, sess.Status().Update(t.Context(), old))
	catalogs.Entries["former"] = []backupformat.CatalogEntry{{Name: "prod/demo/without-object.u1"}}
	checkResolve(t, sess, "demo", Request{Backup: "without-object"}, "[former/prod/demo/without-object.u1 false]")
	catalogs.Result.Check.Recovery = &backupformat.Recovery{}
	checkResolve(t, sess, "demo", Request{Moment: Moment{Revision: 5}}, "main has no backup")
	plugintest.RequireOutput(t, sess, "kubectl quorate backups demo --store former")
}
