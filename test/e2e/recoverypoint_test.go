//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
)

// TestRecoveryPointAndDrill verifies that the end of the archive gets from a real archiver to the plugin, and that a requested drill shows there.
func TestRecoveryPointAndDrill(t *testing.T) {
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
}
