//go:build e2e

package e2e

import (
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestReappliedBackup verifies that an EtcdBackup that is deleted and re-created under the same name is a new backup.
// If an attacker with write access to the store substitutes the old backup, a restore by name rejects it, and so does
// a restore by location from a store that signs. Deleting the new backup's data keeps the old backup's data.
func TestReappliedBackup(t *testing.T) {
	tier.Declare(t, 24*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 1)
	w := c.startWriter("")
	oldBackup := c.createBackup("nightly", pvcStore)
	first := oldBackup.waitForComplete()
	oldFiles := backupFiles{ns.pvcDir("backups"), oldBackup.objectPrefix()}
	kubectl(t, "-n", ns.name, "delete", "etcdbackup", "nightly", "--timeout=10s")
	keys, revision := c.writeKeys("since", 20), c.revision()
	c.runPlugin("backup-keys", "signing")
	ns.create(newBackupStore("signed", pvcStoreURL, func(s *v1alpha1.EtcdBackupStoreSpec) { s.Signing = &v1alpha1.BackupSigning{SecretName: "signing"} }))
	b := c.createBackup("nightly", "signed")
	second := b.waitForComplete()
	b.waitForMessage("This is a new backup")
	if second.Status.Revision < revision || second.Status.SHA256 == first.Status.SHA256 {
		promise.Broken(t, "at revision %d the second backup is complete with %+v", revision, second.Status)
	}
	w.verify(c.client())

	newFiles := backupFiles{oldFiles.dir, b.objectPrefix()}
	genuine, forged := newFiles.read(t), oldFiles.read(t)
	forged.manifest = strings.ReplaceAll(forged.manifest, path.Base(oldFiles.name), path.Base(newFiles.name))
	newFiles.write(t, forged)
	byName := ns.createCluster("by-name", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "nightly"}))
	byLocation := ns.createCluster("by-place", 1, withBootstrapFrom(v1alpha1.BackupSelector{StoreName: "signed", ClusterName: "demo"}))
	byName.waitForStalled(string(reason.RestoreFailed), "is not the backup that was made")
	byLocation.waitForStalled(string(reason.RestoreFailed), "is not signed with a key", "No other backup can be restored")
	newFiles.write(t, genuine)
	kubectl(t, "-n", ns.name, "delete", "job", "by-name-restore", "by-place-restore")
	for _, restored := range []*cluster{byName, byLocation} {
		restored.waitForReady()
		restored.assertRestored(keys, revision)
	}

	b.deleteData()
	if _, err := os.Stat(newFiles.file(".json")); err == nil {
		t.Errorf("%s is still there", newFiles.file(".json"))
	}
	oldFiles.read(t)
}

// backupFiles gives direct access to the files of a backup on a volume.
type backupFiles struct{ dir, name string }

type backupContent struct{ data, manifest string }

func (s backupFiles) file(suffix string) string { return filepath.Join(s.dir, s.name+suffix) }

func (s backupFiles) read(t *testing.T) backupContent {
	t.Helper()
	data, err := os.ReadFile(s.file(".db.zst"))
	must(t, err)
	manifest, err := os.ReadFile(s.file(".json"))
	must(t, err)
	return backupContent{string(data), string(manifest)}
}

func (s backupFiles) write(t *testing.T, c backupContent) {
	t.Helper()
	must(t, os.WriteFile(s.file(".db.zst"), []byte(c.data), 0o600))
	must(t, os.WriteFile(s.file(".json"), []byte(c.manifest), 0o600))
}
