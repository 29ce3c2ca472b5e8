//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestRestoreOfDeletedData verifies that a cluster without a schedule stops counting a backup whose data an EtcdRestore has not found
// or found damaged, and counts it again once a restore has read it.
func TestRestoreOfDeletedData(t *testing.T) {
	tier.Declare(t, 71*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main", protectedByKeys))
	s.createReadyCluster("demo", 1, withStore("main"))
	keys := s.writeKeys("before", 5)
	first := s.backUp("first")
	s.waitForHealthy()

	stored := slices.DeleteFunc(s.listStored("main"), func(key string) bool { return strings.HasSuffix(key, ".json") })
	if len(stored) != 1 {
		t.Fatalf("want one object with data, got %v", stored)
	}
	data, err := s.server.client().Read(t.Context(), stored[0])
	must(t, err)
	must(t, s.server.client().Delete(t.Context(), stored[0]))

	back := s.createRestore(first.Name, "back")
	s.waitForUnhealthy(reason.BackupMissing, first.Name)
	back.waitForReason(reason.RestoreFailed, "no data")
	assertContains(t, s.runPluginWithExitCode(3, "status", "demo"), "its restore is stalled", "would lose all data")

	damaged := slices.Clone(data)
	damaged[len(damaged)/2] ^= 1
	must(t, s.server.client().Write(t.Context(), stored[0], damaged))
	kubectl(t, "-n", s.namespace.name, "delete", "job", "back-proof")
	s.waitForUnhealthy(reason.BackupMissing, "is damaged in the store")

	must(t, s.server.client().Write(t.Context(), stored[0], data))
	kubectl(t, "-n", s.namespace.name, "delete", "job", "back-proof")
	back.waitForComplete()
	s.assertData(keys, "later")
	s.read(first.Name, first)
	if !meta.IsStatusConditionTrue(first.Status.Conditions, v1alpha1.ConditionAvailable) {
		t.Errorf("the backup does not count again: %+v", first.Status.Conditions)
	}
}
