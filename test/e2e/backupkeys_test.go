//go:build e2e

package e2e

import (
	"bytes"
	"errors"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestManualBackupIsProtected verifies that backups from the plugin and from a manifest get the encryption and the signature of
// the cluster's store, so that they neither leak data nor stop a disaster recovery.
func TestManualBackupIsProtected(t *testing.T) {
	tier.Declare(t, 74*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	manifests := []string{s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore), scheduleManifest()}
	s.apply(manifests...)
	s.waitForHealthy()
	s.writeKeys("confidential", 10)
	s.apply(formatManifest(v1alpha1.KindEtcdBackup, "applied", "clusterName: demo, compression: None"))
	applied := &backup{s.namespace, "applied"}
	applied.waitForComplete()
	applied.assertNoSecretLeak("backup-keys")
	saved := s.writeKeys("saved", 10)
	s.runPlugin("backup", "demo")

	stored := s.listStored("main")
	if len(stored) != 6 {
		t.Errorf("the store has %v, want three backups", stored)
	}
	for _, key := range stored {
		content, err := s.server.client().Read(callContext(t), key)
		must(t, err)
		if strings.HasSuffix(key, ".json") {
			assertContains(t, string(content), `"signature"`)
		} else if !strings.HasPrefix(string(content), "age-encryption.org/") || strings.Contains(string(content), "confidential") {
			promise.Broken(t, "%s is not encrypted", key)
		}
	}

	s.writeKeys("lost", 3)
	s.loseNamespace()
	s.apply(manifests...)
	s.assertData(saved, "lost")
}

// TestKeyRotation verifies that no backup is lost when a store gets keys, and when those are rotated. The schedule backs up at
// once each time. A backup from before the keys is used only with consent.
func TestKeyRotation(t *testing.T) {
	tier.Declare(t, 115*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	protectedStore, etcdCluster := s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore)
	s.apply(s.storeManifest("main"), etcdCluster)
	s.waitForReady()
	plainData := s.writeKeys("plain", 5)
	s.apply(scheduleManifest())
	plain := s.waitForBackupAfter("rare", "").waitForComplete()

	firstData := s.writeKeys("first", 5)
	s.apply(protectedStore)
	first := s.waitForBackupAfter("rare", plain.Name).waitForComplete()
	s.waitForHealthy(first.Name)
	assertContains(t, s.runRefusedPlugin("restore", "demo", "--backup", plain.Name, "--yes"), "--allow-unprotected")

	secondData, formerKeys := s.writeKeys("second", 5), s.copySecret("backup-keys")
	s.runPlugin("backup-keys", "backup-keys", "--rotate")
	second := s.waitForBackupAfter("rare", first.Name).waitForComplete()
	s.waitForHealthy(second.Name)
	s.assertUndecryptable(second, formerKeys)

	s.loseNamespace()
	s.apply(protectedStore, etcdCluster)
	s.assertData(secondData, "none")
	s.assertDownload(first)
	s.runPlugin("restore", "demo", "--backup", first.Name, "--yes")
	s.assertData(firstData, "second")

	assertContains(t, s.runRefusedPlugin("download", plain.Name, "--to", filepath.Join(t.TempDir(), "plain.db")), "--allow-unprotected")
	s.assertDownload(plain, "--allow-unprotected")
	s.runPlugin("restore", "demo", "--backup", plain.Name, "--yes", "--allow-unprotected")
	s.assertData(plainData, "first")
}

// assertUndecryptable checks that a backup is encrypted, and that the identities in a Secret do not open it.
func (s *site) assertUndecryptable(b *v1alpha1.EtcdBackup, keys *corev1.Secret) {
	s.t.Helper()
	identities, err := age.ParseIdentities(bytes.NewReader(keys.Data["identities"]))
	must(s.t, err)
	content, err := s.server.client().Read(callContext(s.t), strings.TrimPrefix(b.Status.Location, s.server.url(""))+".db.zst.age")
	must(s.t, err)
	_, err = age.Decrypt(bytes.NewReader(content), identities...)
	if _, ok := errors.AsType[*age.NoIdentityMatchError](err); !ok {
		s.t.Errorf("decrypting %s with the former key returns %v", b.Name, err)
	}
}
