//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestAdoptManyBackups adopts the hourly backups of 100 days from a store with latency, and then lets retention delete them. Each takes one
// Job. One backup is exempted here, and one as another Kubernetes would. The test logs how long each step takes.
func TestAdoptManyBackups(t *testing.T) {
	tier.Declare(t, 134*tier.Seconds, tier.S3Server)
	const count = 2400
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 1)
	c.writeKeys("data", 10)
	original := c.createBackup("original", st.name)
	original.waitForComplete()
	names := st.copyBackup(original, "hourly", count)
	c.createRestore(original.name, "fork").waitForComplete() // The copies now belong to an ancestor, as after a disaster.
	c.waitForReady()
	st.reconfigure(withStoreDelay(30 * time.Millisecond))
	c.createSchedule("hourly", "0 0 29 2 *", st.name)
	newest := c.waitForBackupAfter("hourly", "")
	newest.waitForComplete()
	kubectl(t, "-n", ns.name, "wait", "etcdbackupschedule/hourly", "--for=condition=StoreChecked", "--timeout=2m")

	start := time.Now()
	assertContains(t, c.runPlugin("adopt-backups", "demo", "--yes"), fmt.Sprintf("Adopted %d of %[1]d backups", count))
	t.Logf("adopt.seconds.%d: %.1f", count, time.Since(start).Seconds())
	started := kubectl(t, "-n", ns.name, "get", "events", "--field-selector=reason=SuccessfulCreate", "-o", "name")
	if strings.Count(started, "confirm-backups-") != 1 || strings.Contains(started, "-find") {
		t.Errorf("these Jobs have started pods:\n%.2000s", started)
	}

	here, elsewhere := names[1], names[2]
	kubectl(t, "-n", ns.name, "label", "etcdbackup", here.Owner(), v1alpha1.LabelSchedule+"-")
	kubectl(t, "-n", ns.name, "wait", "etcdbackup", here.Owner(), "--for=condition=Exempt", "--timeout=2m")
	must(t, st.client().Write(callContext(t), "etcd/"+elsewhere.ExemptionKey(), nil))

	start = time.Now()
	updateObject(ns, "hourly", &v1alpha1.EtcdBackupSchedule{}, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Retention = &v1alpha1.BackupRetention{KeepLast: 1} })
	ns.deleteExpired("hourly", names[count-2].Owner())
	t.Logf("mark.seconds.%d: %.1f", count, time.Since(start).Seconds())

	start = time.Now()
	want := names[count-1].Owner() + " " + newest.name // Each timeline keeps its newest.
	eventually(t, 3*longTimeout, "only the newest backups belong to the schedule", func(context.Context) error {
		if got := slices.Sorted(slices.Values(ns.listBackups("hourly"))); strings.Join(got, " ") != want {
			time.Sleep(time.Second) // The list is large.
			return fmt.Errorf("there are %d", len(got))
		}
		return nil
	})
	t.Logf("prune.seconds.%d: %.1f", count, time.Since(start).Seconds())

	stored := st.listKeys("etcd/" + ns.name + "/demo/hourly-")
	for _, key := range []string{here.ManifestKey(), here.ExemptionKey(), elsewhere.ManifestKey(), elsewhere.ExemptionKey()} {
		if !slices.Contains(stored, "etcd/"+key) || len(stored) != 10 {
			promise.Broken(t, "want %s among 10 objects, got %d: %.2000s", key, len(stored), strings.Join(stored, " "))
		}
	}
}

// copyBackup stores a backup again under the names of a schedule's last hourly runs, and returns those, the oldest first.
func (st *store) copyBackup(b *backup, schedule string, count int) (names []backupformat.Name) {
	st.t.Helper()
	ctx, direct := st.t.Context(), st.client()
	text, err := direct.Read(ctx, b.objectPrefix()+".json")
	must(st.t, err)
	original, err := backupformat.Decode(text)
	must(st.t, err)
	data, err := direct.Read(ctx, "etcd/"+original.DataKey())
	must(st.t, err)

	var group errgroup.Group
	group.SetLimit(8)
	for i := range count {
		m := original
		m.CreatedAt = m.CreatedAt.Add(time.Duration(i-count) * time.Hour)
		m.Name = backupformat.NewName(m.Name.Namespace(), m.Name.Cluster(), schedule+m.CreatedAt.UTC().Format("-200601021504"), string(uuid.NewUUID()))
		names = append(names, m.Name)
		group.Go(func() error {
			text, err := backupformat.Encode(m)
			return errors.Join(err, direct.Write(ctx, "etcd/"+m.DataKey(), data), direct.Write(ctx, "etcd/"+m.Name.ManifestKey(), text))
		})
	}
	must(st.t, group.Wait())
	return names
}
