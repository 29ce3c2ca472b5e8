//go:build e2e

package e2e

import (
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestPlainBucketIsAChoice verifies that nothing unencrypted reaches a bucket before its store asks for that, or after its keys were
// removed by mistake. A store with unencrypted backups continues without the choice, also after a disaster.
func TestPlainBucketIsAChoice(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	unchosen := s.literalStoreManifest("main")
	manifests := []string{unchosen, clusterManifest("storeName: main", continueFromStore), scheduleManifest(archiveEverySecond)}

	// A new store takes nothing.
	assertContains(t, s.runKubectl("apply", "-f", s.writeManifests(manifests...)), "Warning", "spec.encryption.secretName", "spec.unencrypted")
	s.waitForReady()
	saved := s.writeKeys("saved", 5)
	s.assertNothingIsWritten("first", nil)

	s.apply(s.storeManifest("main"))
	s.waitForStoreCheck("main", reason.Writable)
	s.waitForArchiveBase()
	s.waitForCondition(v1alpha1.ConditionSecured, metav1.ConditionTrue, string(reason.MutualTLS))

	// After a disaster, only the bucket shows that the store was unencrypted.
	s.loseNamespace()
	s.apply(manifests...)
	s.assertData(saved, "none")
	s.waitForStoreCheck("main", reason.Writable)
	s.waitForArchiveBase()
	plain := s.waitForBackupAfter("rare", "")
	s.writeKeys("archived", 5)
	s.waitForSegment(s.revision())
	s.waitForCondition(v1alpha1.ConditionSecured, metav1.ConditionFalse, string(reason.EncryptionNotChosen))
	assertContains(t, s.runPlugin("status", "demo"), "Security", `{"spec":{"unencrypted":true}}`)

	// Once it has had keys, its older backups allow nothing.
	s.apply(s.storeManifest("main", protectedByKeys))
	s.waitForCondition(v1alpha1.ConditionSecured, metav1.ConditionTrue, string(reason.MutualTLS))
	s.waitForBackupAfter("rare", plain.name)
	s.waitForArchiveBase() // The former archiver has stopped.
	before := s.listUnencrypted()
	s.apply(unchosen)
	s.assertNothingIsWritten("second", before)
}

// listUnencrypted returns the keys of the unencrypted backups and segments in the store main.
func (s *site) listUnencrypted() (keys []string) {
	s.t.Helper()
	for _, key := range s.server.listKeys("main/") {
		if strings.HasSuffix(key, ".seg") {
			content, err := s.server.client().Read(callContext(s.t), key)
			must(s.t, err)
			if !strings.Contains(string(content), `"encrypted":true`) {
				keys = append(keys, key)
			}
		} else if strings.HasSuffix(key, ".db.zst") {
			keys = append(keys, key)
		}
	}
	return keys
}

// assertNothingIsWritten checks that a backup, the archiver and the check all refuse the store main, which has the unencrypted objects in before.
func (s *site) assertNothingIsWritten(backupName string, before []string) {
	s.t.Helper()
	const why = reason.EncryptionNotChosen
	s.createBackup(backupName, "main").waitForFailure(string(why), "spec.encryption.secretName", "spec.unencrypted to true")
	s.waitForStoreCheck("main", why)
	s.waitForField(string(reason.ArchiverFailing), "etcdbackupschedule/rare", `{.status.conditions[?(@.type=="Archiving")].reason}`)
	assertContains(s.t, s.runKubectl("get", "etcdbackupschedule/rare", "-o", `jsonpath={.status.conditions[?(@.type=="Archiving")].message}`), string(why))
	s.waitForCondition(v1alpha1.ConditionSecured, metav1.ConditionFalse, string(why))

	for _, key := range s.listUnencrypted() {
		if !slices.Contains(before, key) {
			promise.Broken(s.t, "%s was written unasked", key)
		}
	}
}
