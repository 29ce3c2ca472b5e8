//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestRecoveryPointAndDrill verifies that the end of the archive gets from a real archiver to the plugin, that a requested drill shows there,
// and that a change of spec.bootstrap ends these results.
func TestRecoveryPointAndDrill(t *testing.T) {
	tier.Declare(t, 26*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main"), clusterManifest("storeName: main"), scheduleManifest(archiveEverySecond, `drill: {schedule: "0 0 29 2 *"}`))
	s.waitForReady()
	s.waitForArchiveBase()
	s.waitForHealthy()
	s.writeKeys("archived", 5)
	s.waitForSegment(s.revision())

	// The archiver tells the member only after it has stored the segment.
	want := fmt.Sprintf("the archive ends at the current revision, %d", s.revision())
	eventually(t, longTimeout, want, func(context.Context) error {
		if status := s.runPlugin("status", s.name, "-o", "json"); !strings.Contains(status, want) || !strings.Contains(status, "No drill") {
			return errors.New(status)
		}
		return nil
	})

	assertContains(t, s.runPlugin("drill", s.name), "those that were backed up")
	drilled := s.runKubectl("get", "etcdbackupschedule", "rare", "-o", "jsonpath={.status.lastSuccessfulDrillTime}")
	s.waitForField(drilled, "etcdcluster/"+s.name, "{.status.recoveryPoint.lastSuccessfulDrillTime}")
	assertContains(t, s.runPlugin("status", s.name, "-o", "json"), "The last successful drill")

	// The results were for a manifest without a bootstrap. A moment after the newest backup passes the check, and loses the later writes.
	setRestore := func(restore string) {
		s.runKubectl("patch", "etcdcluster", s.name, "--type=merge", "-p", "spec: {bootstrap: {restore: "+restore+"}}")
	}
	setRestore(fmt.Sprintf("{revision: %d}", s.revision()-1))
	s.waitForField("RecoveryBroken Failed", "etcdcluster/"+s.name, `{.status.conditions[?(@.type=="BackupHealthy")].reason} {.status.recoveryPoint.check}`)

	// The check and the drill follow by themselves.
	setRestore("{revision: null}")
	s.waitForHealthy("would restore the newest backup")
	eventually(t, 2*longTimeout, "the drill is repeated with the bootstrap", func(context.Context) error {
		schedule := &v1alpha1.EtcdBackupSchedule{}
		s.read("rare", schedule)
		if status := schedule.Status; status.LastSuccessfulDrillTime == nil || status.Record.LastDrillBootstrap == "" {
			return fmt.Errorf("the last drill is %+v; %s", status.LastDrill, formatConditions(status.Conditions))
		}
		return nil
	})
}
