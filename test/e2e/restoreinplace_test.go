//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/test/promise"
)

// restore is an EtcdRestore of a test.
type restore struct {
	*space
	name string
}

// restoreFrom applies one that puts a backup in the place of the cluster's data.
func (c *cluster) restoreFrom(backup, name string, edits ...func(*v1alpha1.EtcdRestore)) *restore {
	c.t.Helper()
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Name: name}}
	r.Spec.ClusterName, r.Spec.Source = c.name, v1alpha1.RestoreFromBackup
	r.Spec.Backup = &v1alpha1.RestoreSource{BackupName: backup}
	for _, edit := range edits {
		edit(r)
	}
	c.create(r)
	return &restore{c.space, name}
}

func keepOldFor(d time.Duration) func(*v1alpha1.EtcdRestore) {
	return func(r *v1alpha1.EtcdRestore) { r.Spec.KeepOldFor = &metav1.Duration{Duration: d} }
}

// says waits until the restore's condition has a reason and its message these words.
func (r *restore) says(reason plan.Reason, words ...string) *v1alpha1.EtcdRestore {
	r.t.Helper()
	got := &v1alpha1.EtcdRestore{}
	eventually(r.t, 2*long, fmt.Sprintf("EtcdRestore %s says %s", r.name, reason), func(context.Context) error {
		r.read(r.name, got)
		c := meta.FindStatusCondition(got.Status.Conditions, v1alpha1.ConditionComplete)
		if c == nil || c.Reason != string(reason) {
			return fmt.Errorf("%s", conditionsText(got.Status.Conditions))
		}
		for _, word := range words {
			if !strings.Contains(c.Message, word) {
				return fmt.Errorf("its message lacks %q: %s", word, c.Message)
			}
		}
		return nil
	})
	return got
}

func (r *restore) complete() *v1alpha1.EtcdRestore {
	r.t.Helper()
	got := r.says(plan.ReasonRestored)
	if s := got.Status; s.StartedAt == nil || s.CompletedAt == nil || s.KeptUntil == nil || s.ClusterID == "" || s.ClusterID == s.FormerClusterID {
		r.t.Errorf("the status of %s is %+v", r.name, s)
	}
	return got
}

// claimAnnotations are the cluster's claims by name, with the annotations they bear.
func (c *cluster) claimAnnotations() map[string]map[string]string {
	c.t.Helper()
	list := &corev1.PersistentVolumeClaimList{}
	must(c.t, world.List(bounded(c.t), list, client.InNamespace(c.space.name), client.MatchingLabels{v1alpha1.LabelCluster: c.name}))
	found := map[string]map[string]string{}
	for _, claim := range list.Items {
		found[claim.Name] = claim.Annotations
	}
	return found
}

// TestRestoreInPlace: a cluster of three gets the data of its backup back under the
// same name, Service and certificates, on volumes of its own; those from before are
// kept as long as was asked for. One that is no good does not stop the cluster, and one
// that is deleted in time takes everything back.
func TestRestoreInPlace(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	st := s.store("store")
	c := s.readyEtcd("demo", 3)
	clients, secrets := c.userTLS(), c.secrets()
	keys := c.write("before", 50)
	c.backup("first", st.at()).complete()
	damaged := c.backup("damaged", st.at())
	damaged.complete()
	must(t, st.client().Tamper(bounded(t), damaged.stored()+".db.zst", 1000, 3))
	later := c.write("later", 20)
	seen, id := c.revision(), c.object().Status.ClusterID

	c.survivesDryAndDamagedRestore(seen)
	later.verify()

	r := c.restoreFrom("first", "back", keepOldFor(time.Hour))
	done := r.complete()
	if done.Status.FormerClusterID != id || done.Status.LastRevision < seen {
		t.Errorf("of the cluster before, %s at revision %d, the status has %+v", id, seen, done.Status)
	}
	c.settled(c.waitReady())
	c.beganWith(keys, seen)
	(&keyspace{c, "later", nil}).verify()
	if now := c.secrets(); !sameKeys(now, secrets) {
		t.Errorf("the Secrets are %v, they were %v", now, secrets)
	}
	must(t, c.reads(c.forward(c.member(0), clientPort), clients))
	c.sameEverywhere()
	for i := range 3 {
		old, fresh := c.claimAnnotations()["data-"+c.member(i)], c.claimAnnotations()["data-2-"+c.member(i)]
		if old[v1alpha1.AnnotationKeptUntil] == "" || old[v1alpha1.AnnotationFormed] != id || fresh[v1alpha1.AnnotationFormed] != done.Status.ClusterID {
			t.Errorf("the claims of %s: before %v, now %v", c.member(i), old, fresh)
		}
	}

	c.restoresAgain(keys)

	// Applied again, as GitOps does with what is gone, the first of them does nothing.
	after := c.write("after", 10)
	kubectl(t, "-n", s.name, "delete", "etcdrestore", "back")
	c.restoreFrom("first", "back", keepOldFor(time.Hour)).says(plan.ReasonRepeated, "give it another name")
	after.verify()

	c.returnsToLatestVolumes()
	after.verify()
}

func (c *cluster) survivesDryAndDamagedRestore(seen int64) {
	c.t.Helper()
	before := c.identities()
	dry := c.restoreFrom("first", "dry", func(r *v1alpha1.EtcdRestore) { r.Spec.DryRun = true })
	dry.says(plan.ReasonDryRun, "all members would stop", "spec.replicas 3", "Writes since the backup would be lost", fmt.Sprintf("revision %d", seen))
	bad := c.restoreFrom("damaged", "bad")
	bad.says(plan.ReasonRestoreFailed, "The cluster was not changed")
	c.waitReady()
	c.same(before)
	kubectl(c.t, "-n", c.space.name, "delete", "etcdrestore", "bad", "dry")
}

// restoresAgain restores the same backup once more. No revision is seen twice, the old volumes go at once where
// that is asked for, and a PVC that has the next name already is left alone.
func (c *cluster) restoresAgain(keys *keyspace) {
	c.t.Helper()
	stray := volumeStore()
	stray.Name, stray.Annotations = "data-3-demo-0", map[string]string{v1alpha1.AnnotationFormed: "abc"}
	c.create(stray)
	seen := c.revision()
	c.restoreFrom("first", "again", keepOldFor(0)).complete()
	c.beganWith(keys, seen)
	eventually(c.t, long, "the volumes of epochs 1 and 4 are left", func(context.Context) error {
		if claims := c.claimAnnotations(); len(claims) != 6 || claims["data-demo-0"] == nil || claims["data-4-demo-0"] == nil {
			return fmt.Errorf("the claims are %v", claims)
		}
		return nil
	})
	kubectl(c.t, "-n", c.space.name, "delete", "pvc", stray.Name)
}

// returnsToLatestVolumes: all PVCs lose their annotations and labels while the EtcdCluster is away. It comes back on the latest, and not on the first.
func (c *cluster) returnsToLatestVolumes() {
	c.t.Helper()
	kubectl(c.t, "-n", c.space.name, "delete", "etcdrestore", "--all")
	id := c.object().Status.ClusterID
	c.delete()
	for name := range c.claimAnnotations() {
		modify(c.space, name, &corev1.PersistentVolumeClaim{}, func(claim *corev1.PersistentVolumeClaim) {
			maps.DeleteFunc(claim.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.GroupName) })
			claim.Labels = nil
		})
	}
	stalled := c.etcd("demo", 3).waitStalled(string(plan.ReasonVolumeMismatch), "data-4-demo-0", "labels are missing")
	_, advice, _ := strings.Cut(meta.FindStatusCondition(stalled.Status.Conditions, v1alpha1.ConditionStalled).Message, "kubectl ")
	kubectl(c.t, append([]string{"-n", c.space.name}, strings.Fields(advice)...)...)
	if now := c.waitReady().Status.ClusterID; now != id {
		promise.Broken(c.t, "cluster %s is served in the place of %s", now, id)
	}
}

func sameKeys(a, b map[string]string) bool {
	for name, content := range a {
		if b[name] != content && !strings.HasSuffix(name, "-operator-tls") {
			return false
		}
	}
	return len(a) == len(b)
}
