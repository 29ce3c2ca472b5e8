//go:build e2e

package e2e

import (
	"crypto/sha256"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"filippo.io/age"

	"github.com/quorate/quorate/test/tier"
)

// TestDownloadBackup verifies that an encrypted backup can be compared with its cluster, and downloaded after the
// cluster was deleted. Damaged data leaves no file.
func TestDownloadBackup(t *testing.T) {
	tier.Declare(t, 40*tier.Seconds, tier.Browser)
	t.Parallel()
	ns := newNamespace(t)
	key, err := age.GenerateX25519Identity()
	must(t, err)
	ns.create(newBackupPVC(), newPVCStore(withEncryption("age")), newAgeSecret("age", key.Recipient().String(), key.String()))
	c := ns.createReadyCluster("demo", 1)
	c.writeKeys("before", 20)
	b := c.createBackup("first", pvcStore)
	wantSum := b.waitForComplete().Status.SHA256
	c.writeKeys("after", 3)

	page := ns.startExplorer("ui", "--backup", "first")
	page.tab.WaitForText("Taken", "verified")
	page.tab.Click("Compare")
	page.tab.WaitForText("3 keys created", "20 unchanged")
	page.stop()

	kubectl(t, "-n", ns.name, "delete", "etcd", "demo")
	path := filepath.Join(t.TempDir(), "first.db")
	c.runPlugin("download", "first", "--to", path)
	content, err := os.ReadFile(path)
	must(t, err)
	if sum := fmt.Sprintf("%x", sha256.Sum256(content)); sum != wantSum {
		t.Errorf("the file has SHA-256 %s, want %s", sum, wantSum)
	}

	must(t, os.Truncate(filepath.Join(ns.pvcDir("backups"), b.objectPrefix()+".db.zst.age"), 300))
	dir := t.TempDir()
	out, err := ns.pluginCommand(longContext(t), "download", "first", "--to", filepath.Join(dir, "cut.db")).CombinedOutput()
	assertContains(t, string(out), "(Damaged)", "No file was written")
	if left, _ := os.ReadDir(dir); err == nil || len(left) > 0 {
		t.Errorf("the download of a cut backup returns %v and leaves %v", err, left)
	}
}
