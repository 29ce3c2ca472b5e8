//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/reason"
)

// TestStoreMoved verifies that BackupHealthy is false while the schedule writes to another store than the bootstrap reads, and
// while the bootstrap has a forgotten time. Once the advice is followed, a disaster restores the newest data.
func TestStoreMoved(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	oldStore, newStore := s.storeManifest("old", protectedByKeys), s.storeManifest("new", protectedByKeys)
	s.apply(oldStore, clusterManifest("storeName: old", continueFromStore), scheduleManifest())
	s.waitForHealthy(`would restore the newest backup in EtcdBackupStore "old"`)
	first := s.waitForBackupAfter("rare", "")

	beforeMove := s.writeKeys("before-move", 10)
	s.apply(newStore, scheduleManifest("storeName: new"))
	moved := s.waitForBackupAfter("rare", first.name).waitForComplete()
	assertContains(t, moved.Status.Location, s.server.url("new/"))
	s.waitForUnhealthy(reason.RecoveryBroken, `reads EtcdBackupStore "old"`, "set spec.storeName to new")
	status, _ := s.pluginCommand(longContext(t), "status", "demo").CombinedOutput()
	assertContains(t, strings.Join(strings.Fields(string(status)), " "), "would not restore the newest backup")

	corrected := clusterManifest("storeName: new", continueFromStore)
	s.apply(corrected, scheduleManifest())
	s.waitForHealthy(`would restore the newest backup in EtcdBackupStore "new"`)

	afterMove := s.writeKeys("after-move", 10)
	at := moved.Status.CompletionTime.UTC().Add(time.Second).Format(time.RFC3339)
	s.apply(clusterManifest("storeName: new", fmt.Sprintf("bootstrap: {restore: {at: %q}}", at)))
	s.backUp("newest")
	s.waitForUnhealthy(reason.RecoveryBroken, "has at or revision")
	s.apply(corrected)
	s.waitForHealthy()

	s.writeKeys("lost", 3)
	s.loseNamespace()
	s.apply(oldStore, newStore, corrected, scheduleManifest())
	s.assertData(afterMove, "lost")
	beforeMove.verify()
	s.waitForHealthy()
}
