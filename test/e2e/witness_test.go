//go:build e2e

package e2e

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/tier"
)

// TestColdStartAsksStore verifies that an ordinary cold start gets the answer of a protected store, and leaves nothing behind. A
// backup that was ordered meanwhile succeeds, and the archive continues.
func TestColdStartAsksStore(t *testing.T) {
	tier.Declare(t, 18*tier.Seconds, tier.S3Server)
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

// TestWakeWithBrokenStore verifies what ends the wait for a store: the printed command if it is down, and nothing if it refuses.
func TestWakeWithBrokenStore(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main"), clusterManifest("storeName: main"), scheduleManifest())
	s.waitForHealthy()
	keys, volume := s.writeKeys("before", 10), s.volumeDir(0)

	// wakeAfterLongOutage removes the time of the last service, so that a failover is possible, and the member waits for three minutes.
	wakeAfterLongOutage := func(breakStore func()) {
		s.runPlugin("hibernate", s.name, "--yes")
		must(t, os.RemoveAll(filepath.Join(volume, "served")))
		breakStore()
		s.update(withHibernated(false))
	}

	wakeAfterLongOutage(func() { s.server.reconfigure(withStoreDown(true)) })
	waiting := s.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.CheckingColdStart),
		"No client is served", "has not answered", "at the latest")
	s.waitForCondition(v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, string(reason.CheckingColdStart))
	said := readMessage(waiting, v1alpha1.ConditionReady)
	if text := said.String(); strings.Contains(text, "STORE") || strings.Contains(text, "spec.secretName") {
		t.Errorf("the advice does not know the store and its Secret: %s", text)
	}
	status, _ := s.pluginCommand(longContext(t), "status", s.name).CombinedOutput()
	t.Logf("%s", status)

	followed := cure.Follow(t, advice.AdmitClients).Reached(said)
	s.runPrinted(followed.Command())
	s.waitForEvent("AdmitClients", "ends the wait")
	followed.Cured(readyCondition(s.waitForReady()).Reason)

	wakeAfterLongOutage(func() {
		s.server.reconfigure(withStoreDown(false))
		s.runKubectl("patch", "secret", s.server.secretName(), "-p", `{"stringData": {"`+secretAccessKey+`": "wrong"}}`)
	})
	s.waitForReady()
	s.waitForEvent("AdmitClients", "The store refuses to answer")
	keys.verify()
}
