//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestArchiveFaults verifies that a compaction during an outage of the store leads to one new base. A lost archiver, a rollout, new CAs
// and a replacement need none: their writes come back from the archive alone.
func TestArchiveFaults(t *testing.T) {
	tier.Declare(t, 142*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main", protectedByKeys), scheduleManifest(archiveEverySecond))
	s.createReadyCluster("demo", 3, func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = "main" })
	s.waitForArchiveWithGaps(0)

	s.server.reconfigure(withStoreDown(true))
	s.runKubectl("delete", "job", "rare-archive", "--cascade=foreground") // This archiver could keep the next writes in memory.
	written := []*keySet{s.writeKeys("compacted", 5)}
	s.compact()
	s.server.reconfigure(withStoreDown(false))
	afterGap := s.waitForArchiveWithGaps(1)

	s.runKubectl("delete", "pod", "-l", v1alpha1.LabelArchives, "--wait=false")
	written = append(written, s.writeKeys("evicted", 5))
	s.rollOutSetting()
	written = append(written, s.writeKeys("restarted", 5))
	rotateCAs(s.cluster)
	written = append(written, s.writeKeys("rotated", 5))
	s.deleteVolumeAndWait(1)
	s.waitForHealthy("archives every write")
	written = append(written, s.writeKeys("replaced", 5))
	s.waitForSegment(s.revision())
	if now := s.waitForArchiveWithGaps(1); now.Period != afterGap.Period || now.BaseAttempts != 1 {
		t.Errorf("there is more than one base since the gap: %v", s.listBackups("rare"))
	}

	s.createRestore("", "back").waitForComplete()
	s.waitForReady()
	for _, keys := range written {
		keys.verifyWith(s.client())
	}
	s.waitForHealthy("archives every write") // The fork gets its own archiver and base.
}

// waitForArchiveWithGaps waits until the archive has had this many gaps, and has a base again.
func (s *site) waitForArchiveWithGaps(gaps int64) v1alpha1.ArchiveStatus {
	s.t.Helper()
	var schedule v1alpha1.EtcdBackupSchedule
	eventually(s.t, longTimeout, fmt.Sprintf("the archive works after %d gaps", gaps), func(context.Context) error {
		schedule = v1alpha1.EtcdBackupSchedule{}
		s.read("rare", &schedule)
		if status := schedule.Status; status.Record.Archive.Gaps != gaps || !meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionArchiving) {
			return fmt.Errorf("%+v, %s", status.Record.Archive, formatConditions(status.Conditions))
		}
		return nil
	})
	return schedule.Status.Record.Archive
}

// TestBaseDeleted verifies that the loss of the only backup shows within two minutes, and cures itself. It then verifies that a hibernation
// archives its last write, although the next segment is not due.
func TestBaseDeleted(t *testing.T) {
	tier.Declare(t, 126*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	manifests := []string{
		s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore), scheduleManifest("archive: {interval: 1m}"),
	}
	s.apply(manifests...)
	s.waitForHealthy("archives every write")
	first := s.waitForArchiveWithGaps(0)

	for _, key := range s.listStored("main") {
		must(t, s.server.client().Delete(t.Context(), key))
	}
	deletedAt := time.Now()
	s.waitForUnhealthy(reason.ArchiveBroken, "has failed or is gone") // The message comes from the condition Archiving.
	if took := time.Since(deletedAt); took > 2*time.Minute {
		t.Errorf("BackupHealthy stayed true for %s", took)
	}
	if second := s.waitForArchiveWithGaps(0); second.Period == first.Period || len(s.listStored("main")) != 2 {
		t.Errorf("want a new period with one backup, got %+v with %v", second, s.listStored("main"))
	}
	s.waitForHealthy("archives every write")

	keys := s.writeKeys("last", 10)
	revision := s.revision()
	s.update(withHibernated(true))
	s.waitForSegment(revision)
	s.loseNamespace()
	s.apply(manifests...)
	s.waitForReady()
	s.assertRestored(keys, revision)
}
