package adopt

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

func day(n int) time.Time { return time.Date(2026, 3, n, 3, 0, 0, 0, time.UTC) }

// forkDays has the day on which each timeline began. The cluster has c3, whose parent is c2, whose parent is c1.
var forkDays = map[etcd.ClusterID]int{0xc2: 5, 0xc3: 15}

func newEntry(n int, id etcd.ClusterID) backupformat.CatalogEntry {
	return backupformat.CatalogEntry{
		Name: backupformat.Name(fmt.Sprintf("prod/demo/nightly-202603%02d0300.%036d", n, n)), CreatedAt: day(n), Timeline: id, SHA256: "ab", Summary: "{}",
		Revision: timeline.MinRevision(day(forkDays[id]), 0) + int64(n), Signed: true, Verification: backupformat.VerificationHash,
	}
}

func newInherited(e backupformat.CatalogEntry) *v1alpha1.EtcdBackup {
	b := plugintest.NewBackup("main", e.Name)
	b.UID, b.Spec.WhenExpired = "restored", v1alpha1.ExpiryDelete
	b.Labels, b.Annotations = map[string]string{v1alpha1.LabelSchedule: "nightly"}, map[string]string{v1alpha1.AnnotationStoredAs: storedAs(e)}
	b.Status.StartTime, b.Status.Verified, b.Status.ClusterID = new(metav1.NewTime(e.CreatedAt)), v1alpha1.VerificationHash, e.Timeline.String()
	return b
}

// newSession returns a session whose store has the entries, and whose operator finds the backup of each new EtcdBackup.
func newSession(t *testing.T, entries []backupformat.CatalogEntry, objects ...client.Object) *session.Session {
	c, store, s := plugintest.NewCluster(""), plugintest.NewStore("main"), &v1alpha1.EtcdBackupSchedule{}
	c.Spec.StoreName, c.Status.ClusterID, store.Spec.Signing = "main", "c3", &v1alpha1.BackupSigning{SecretName: "keys"}
	c.Status.Timeline = &v1alpha1.Timeline{
		ID: "c3", Ancestors: []string{"c2", "c1"}, ForkRevision: newEntry(14, 0xc2).Revision, FirstRevision: timeline.MinRevision(day(15), 0),
	}
	s.Name, s.Spec.ClusterName, s.Spec.Retention = "nightly", "demo", &v1alpha1.BackupRetention{KeepLast: 3}
	s.Spec.Template.WhenExpired, s.Spec.Template.Job.PriorityClassName = v1alpha1.ExpiryDelete, "low"
	sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
		b, ok := o.(*v1alpha1.EtcdBackup)
		if !ok {
			return
		}
		if b.Spec.StoreName != "main" || b.Spec.Job.PriorityClassName != "low" || b.Spec.WhenExpired != v1alpha1.ExpiryDelete {
			t.Errorf("the spec is %+v", b.Spec)
		}
		i := slices.IndexFunc(entries, func(e backupformat.CatalogEntry) bool {
			return storedAs(e) == b.Annotations[v1alpha1.AnnotationStoredAs]
		})
		if b.Annotations[v1alpha1.AnnotationManifest] != string(entries[i].Summary) {
			t.Errorf("%s would need a Job of its own: %v", b.Name, b.Annotations)
		}
		b.Status = newInherited(entries[i]).Status
	}, append(objects, c, store, s)...)
	(&plugintest.Catalogs{Entries: map[string][]backupformat.CatalogEntry{"main": slices.Clone(entries)}}).Serve(t, sess)
	return sess
}

// listDays returns the days in the names of the EtcdBackups that are adopted, or of the others.
func listDays(t *testing.T, api client.Client, adopted bool) (days []string) {
	list := &v1alpha1.EtcdBackupList{}
	plugintest.Must(t, api.List(t.Context(), list))
	for _, b := range list.Items {
		if isAdopted(&b) == adopted {
			days = append(days, strings.TrimPrefix(b.Name, "nightly-202603")[:2])
		}
	}
	return days
}

func requireAdopted(t *testing.T, sess *session.Session, want string) {
	t.Helper()
	if got := strings.Join(listDays(t, sess, true), " "); got != want {
		t.Errorf("adopted %q, want %q", got, want)
	}
}

var confirmed = options{confirmation: session.ConfirmOptions{Yes: true}, timeout: time.Minute}

func TestAdopt(t *testing.T) {
	unsigned, manual, own := newEntry(8, 0xc2), newEntry(9, 0xc2), newInherited(newEntry(20, 0xc3))
	unsigned.Signed, manual.Name = false, "prod/demo/manual.u1"
	own.Status.ScheduleName, own.UID = "nightly", "000000000000000000000000000000000020"
	sess := newSession(t, []backupformat.CatalogEntry{
		newEntry(20, 0xc3), newEntry(16, 0xc2), newEntry(14, 0xc2), newEntry(13, 0xc2), newEntry(12, 0xc2), newEntry(11, 0xc2), newEntry(10, 0xff),
		manual, unsigned, newEntry(7, 0xc1), newEntry(3, 0xc1), newEntry(2, 0xc1), newEntry(1, 0xc1),
	}, own, newInherited(newEntry(13, 0xc2)))
	plugintest.RequireExitCode(t, run(t.Context(), sess, nil, options{timeout: time.Minute}), exit.NotConfirmed)
	plugintest.RequireOutput(t, sess, "130300 yes keep", "120300 yes DELETE", "030300 yes keep", "160300 no - made after the fork",
		"070300 no - made after the fork", "ff is not an ancestor", "--allow-unprotected", "Warning", "adopt: 7. Retention then deletes 4")
	plugintest.Must(t, run(t.Context(), sess, nil, options{confirmation: session.ConfirmOptions{DryRun: true}, timeout: time.Minute}))
	requireAdopted(t, sess, "")
	if n := plugintest.CountObjects(t, sess, &v1alpha1.EtcdBackupList{}); n != 2 {
		t.Errorf("there are %d EtcdBackups without confirmation", n)
	}
	plugintest.Must(t, run(t.Context(), sess, nil, confirmed))
	requireAdopted(t, sess, "01 02 03 11 12 13 14")
	consent := confirmed
	consent.allowUnprotected = true
	plugintest.Must(t, run(t.Context(), sess, nil, consent))
	requireAdopted(t, sess, "01 02 03 08 11 12 13 14")
}

// TestAdoptLeavesOtherObjects verifies that no object is adopted whose effect the preview does not show.
func TestAdoptLeavesOtherObjects(t *testing.T) {
	for name, change := range map[string]func(*v1alpha1.EtcdBackup){
		"other data":  func(b *v1alpha1.EtcdBackup) { b.Annotations[v1alpha1.AnnotationStoredAs] += "cd" },
		"other store": func(b *v1alpha1.EtcdBackup) { b.Status.StoreURL = "s3://replica" },
		"deletion":    func(b *v1alpha1.EtcdBackup) { b.Annotations[v1alpha1.AnnotationDeleteData] = "true" },
		"no label":    func(b *v1alpha1.EtcdBackup) { b.Labels = nil },
		"failed":      func(b *v1alpha1.EtcdBackup) { b.Status.Conditions[0].Type = v1alpha1.ConditionFailed },
	} {
		t.Run(name, func(t *testing.T) {
			b := newInherited(newEntry(14, 0xc2))
			change(b)
			sess := newSession(t, []backupformat.CatalogEntry{newEntry(14, 0xc2)}, b)
			plugintest.Must(t, run(t.Context(), sess, nil, confirmed))
			requireAdopted(t, sess, "")
		})
	}
}

func TestAdoptSkipsExemptBackup(t *testing.T) {
	entries := []backupformat.CatalogEntry{newEntry(14, 0xc2), newEntry(13, 0xc2)}
	entries[1].Exempt = true
	sess := newSession(t, entries)
	plugintest.Must(t, run(t.Context(), sess, nil, confirmed))
	plugintest.RequireOutput(t, sess, "130300 no - the store exempts it")
	requireAdopted(t, sess, "14")
}

func TestAdoptStopsIfManifestChanges(t *testing.T) {
	entries := []backupformat.CatalogEntry{newEntry(14, 0xc2), newEntry(13, 0xc2)}
	sess := newSession(t, entries)
	entries[1].CreatedAt = day(30)
	plugintest.RequireExitCode(t, run(t.Context(), sess, nil, confirmed), exit.Failed, "differs from the preview")
	requireAdopted(t, sess, "14")
}

func TestAdoptExternal(t *testing.T) {
	s := &v1alpha1.EtcdBackupSchedule{}
	entries := []backupformat.CatalogEntry{newEntry(16, 0xe1), newEntry(14, 0xe1)}
	for i := range entries {
		entries[i].Name = backupformat.Name(strings.Replace(string(entries[i].Name), "demo", "external.kube", 1))
	}
	sess := newSession(t, entries)
	plugintest.Must(t, sess.Get(t.Context(), client.ObjectKey{Namespace: "prod", Name: "nightly"}, s))
	plugintest.Must(t, sess.Delete(t.Context(), s))
	s.Spec.ClusterName, s.Spec.External, s.Spec.StoreName = "", &v1alpha1.ExternalEtcd{SecretName: "kube"}, "main"
	s.CreationTimestamp, s.ResourceVersion = metav1.NewTime(day(15)), ""
	plugintest.Must(t, sess.Create(t.Context(), s))
	plugintest.Must(t, run(t.Context(), sess, []string{"external.kube"}, confirmed))
	requireAdopted(t, sess, "14")
}

// TestPartialAdoption verifies, for every subset of some backups, that retention deletes only backups that it deletes from the whole set.
func TestPartialAdoption(t *testing.T) {
	const count = 10
	evaluate := func(policy retention.Policy, subset int) (deleted int) {
		var backups []retention.Backup
		for i := range count {
			if subset>>i&1 == 1 {
				backups = append(backups, retention.Backup{
					Name: fmt.Sprint(i), Size: int64(i), Created: day(2 * i), State: retention.Complete, Cluster: fmt.Sprint(i / 6),
					Verified: []retention.Verification{retention.None, retention.Hash, retention.Restore}[i%3],
				})
			}
		}
		for _, v := range retention.Evaluate(backups, policy, day(30)) {
			if v.Delete {
				deleted |= 1 << v.Backup.Size
			}
		}
		return deleted
	}
	for _, policy := range []retention.Policy{{KeepLast: 2}, {KeepWithin: 100 * time.Hour}, {KeepDaily: 1, KeepWeekly: 3}} {
		previewed := evaluate(policy, 1<<count-1)
		for subset := range 1 << count {
			if extra := evaluate(policy, subset) &^ previewed; extra != 0 {
				t.Fatalf("%+v: adopting %b also deletes %b", policy, subset, extra)
			}
		}
	}
}
