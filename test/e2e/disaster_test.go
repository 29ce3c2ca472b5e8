//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestDisasterTwice verifies that the same manifests and two Secrets, in any order, start an empty cluster on the first day, and
// bring back the newest encrypted and signed backup each time that the namespace is lost. A store whose object is missing, or whose
// server is down, does not count as empty. The backups from before the disasters stay usable without their EtcdBackups.
func TestDisasterTwice(t *testing.T) {
	tier.Declare(t, 238*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	backupStore, etcdCluster := s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore)
	schedule := scheduleManifest()
	s.apply(backupStore, etcdCluster, schedule)
	s.waitForHealthy()
	s.waitForEvent("BeginBootstrap", "The store has no backup")
	s.waitForBackupAfter("rare", "").waitFor(v1alpha1.ConditionComplete)
	s.writeKeys("early", 1)
	// The schedule's own backups can share a name, if two disasters fall into one minute.
	firstScheduled := s.createPastRun("rare", recentRunNames("rare", 40)[0], "main").waitForComplete()
	s.createPastRun("rare", recentRunNames("rare", 30)[0], "main") // Retention keeps the newest backup of each timeline.

	first, firstData := s.surviveDisaster("first", func() {
		s.apply(etcdCluster, schedule)
		s.waitForMessage(`There is no EtcdBackupStore "main"`)
		s.assertNotBootstrapped()
		s.apply(backupStore)
	})
	s.surviveDisaster("second", func() {
		assertContains(t, s.runPlugin("backups", "demo", "-f", s.writeManifests(schedule, backupStore, etcdCluster)), "first", "second")
		s.server.reconfigure(withStoreDown(true))
		s.apply(schedule, backupStore, etcdCluster)
		s.waitForMessage("An attempt failed")
		s.assertNotBootstrapped()
		s.server.reconfigure(withStoreDown(false))
	})

	s.apply(scheduleManifest("retention: {keepLast: 1}, drill: {}"))
	s.assertDrillUsesBootstrap()

	assertContains(t, s.runPlugin("backups", "demo"), first.Name, firstScheduled.Name)
	s.assertDownload(first)
	s.runPlugin("restore", "demo", "--backup", first.Name, "--yes")
	s.assertData(firstData, "second")
	s.waitForHealthy()

	isStored := func(b *v1alpha1.EtcdBackup) bool {
		return strings.Contains(strings.Join(s.listStored("main"), " "), string(b.UID))
	}
	if !isStored(firstScheduled) {
		promise.Broken(t, "retention has deleted %s before it was adopted", firstScheduled.Name)
	}
	assertContains(t, s.runPlugin("adopt-backups", "demo", "--yes"), firstScheduled.Name)
	s.deleteExpired("rare", firstScheduled.Name)
	eventually(t, longTimeout, "retention deletes the adopted backup", func(context.Context) error {
		if isStored(firstScheduled) {
			return fmt.Errorf("the store has %v", s.listStored("main"))
		}
		return nil
	})
	s.assertDownload(first) // Retention does not apply to a manual backup.
}

// surviveDisaster backs up new keys under the name, loses the namespace, and checks that reapply brings exactly that data back.
func (s *site) surviveDisaster(name string, reapply func()) (*v1alpha1.EtcdBackup, *keySet) {
	saved := s.writeKeys(name, 10)
	b := s.backUp(name)
	s.writeKeys("lost", 5)
	revision := s.revision()
	s.loseNamespace()
	reapply()
	s.assertData(saved, "lost")
	s.assertRestored(saved, revision)
	s.waitForHealthy("spec.bootstrap would restore the newest backup")
	return b, saved
}

// assertDrillUsesBootstrap checks that a drill selects its backup in the store, and not by an EtcdBackup, and finds the data equal.
func (s *site) assertDrillUsesBootstrap() {
	s.t.Helper()
	drills := &v1alpha1.EtcdClusterList{}
	eventually(s.t, longTimeout, "a drill begins", func(ctx context.Context) error {
		if err := testEnv.List(ctx, drills, client.InNamespace(s.namespace.name), client.HasLabels{v1alpha1.LabelDrill}); err != nil || len(drills.Items) > 0 {
			return err
		}
		return fmt.Errorf("no EtcdCluster has the label %s", v1alpha1.LabelDrill)
	})
	if source := drills.Items[0].Spec.Bootstrap.Restore; source.StoreName != "main" || source.BackupName != "" || source.StoredName != "" {
		s.t.Errorf("the drill restores %+v", source)
	}
	s.waitForDrill("rare", v1alpha1.DrillEqual, metav1.ConditionTrue)
}
