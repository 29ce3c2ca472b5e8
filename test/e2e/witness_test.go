//go:build e2e

package e2e

import (
	"context"
	"errors"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/tier"
)

// TestColdStartAsksStore verifies that an ordinary cold start gets the answer of a protected store, and leaves nothing behind. A
// backup that was ordered meanwhile succeeds, and the archive continues.
func TestColdStartAsksStore(t *testing.T) {
	tier.Declare(t, tier.Unmeasured, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main", protectedByKeys), scheduleManifest(archiveEverySecond))
	s.createReadyCluster(s.name, 3, withStore("main"))
	s.waitForHealthy("archives every write")
	keys := s.writeKeys("before", 10)
	s.runPlugin("hibernate", s.name, "--yes")

	s.update(withHibernated(false))
	meanwhile := s.createBackup("meanwhile", "main")
	s.waitForEvent("AskStore", "Asking the store")
	s.waitForEvent("AdmitClients", "No newer data is known")
	keys.verify()
	meanwhile.waitForComplete()

	s.writeKeys("after", 10)
	s.waitForSegment(s.revision())
	s.waitForHealthy("archives every write")
	eventually(t, mediumTimeout, "the Job is deleted", func(ctx context.Context) error {
		if err := testEnv.Get(ctx, s.key(resource.WitnessJobName(s.name)), &batchv1.Job{}); !apierrors.IsNotFound(err) {
			return errors.Join(errors.New("it still exists"), err)
		}
		return nil
	})
	if check := s.object().Status.Record.DataCheck; check != "" {
		t.Errorf("status.record.dataCheck is still %s", check)
	}
}
