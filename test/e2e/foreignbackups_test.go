//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
)

// TestForeignBackups: clusters of one name are backed up into one place by schedules of one name: another Kubernetes cluster's
// with the same manifests, whose backups differ by their UIDs alone, and one of another namespace. What retention
// deletes of the one leaves the others' as they were. One that comes later under the name of a former one is another cluster: a
// restore by place takes neither until it is told which, and names them.
func TestForeignBackups(t *testing.T) {
	t.Parallel()
	s, other := newSpace(t), newSpace(t)
	st := s.store("store")
	own := &corev1.Secret{}
	s.read(st.secret(), own)
	other.create(&corev1.Secret{ObjectMeta: metav1.ObjectMeta{Name: own.Name}, Data: own.Data})
	at := st.at()
	c, foreign := s.etcd("demo", 1), other.etcd("demo", 1)
	c.waitReady()
	foreign.waitReady()
	w := c.writer("")
	keys, seen := foreign.write("before", 20), foreign.revision()
	ofYearly := func(b *v1alpha1.EtcdBackup) { // as the schedule makes them
		b.Labels, b.Spec.DeletionPolicy = map[string]string{v1alpha1.LabelSchedule: "yearly"}, v1alpha1.DeletionDelete
	}
	elsewhere := c.backup("yearly-202001010000", at, ofYearly)
	theirs := foreign.backup("yearly-202001010000", at, ofYearly)
	elsewhere.complete()
	theirs.complete()
	stay := []string{elsewhere.stored(), theirs.stored()}
	kubectl(t, "-n", s.name, "delete", "etcdbackup", elsewhere.name, "--timeout=10s") // its data stay, as those that nobody here has an object of

	c.backup("yearly-202001010000", at, ofYearly).complete()
	last := c.backup("yearly-202101010000", at, ofYearly)
	last.complete()
	c.schedule("yearly", "0 0 1 1 *", at, func(o *v1alpha1.EtcdBackupSchedule) { o.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	var want []string
	for _, name := range append(stay, last.stored()) {
		want = append(want, name+".db.zst", name+".json")
	}
	slices.Sort(want)
	eventually(t, long, "the older backup is deleted, and no other", func(context.Context) error {
		if have := st.keys("etcd/"); !slices.Equal(have, want) {
			return fmt.Errorf("the store has %v, want %v", have, want)
		}
		return nil
	})

	w.verify(c.client())

	uid := foreign.object().UID
	foreign.delete()
	foreign = other.readyEtcd("demo", 1)
	foreign.backup("again", at).complete()
	from := v1alpha1.RestoreSource{Store: &at, ClusterName: "demo"}
	restored := other.etcd("restored", 1, beginningWith(from))
	restored.waitStalled(string(plan.ReasonRestoreFailed), "2 clusters", string(uid), string(foreign.object().UID))
	restored.delete()
	from.ClusterUID = string(uid)
	restored = other.etcd("restored", 1, beginningWith(from))
	restored.waitReady()
	restored.beganWith(keys, seen)
}
