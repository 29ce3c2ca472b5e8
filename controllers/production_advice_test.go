//go:build envtest

package controllers

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
)

// TestAdviceFitsProductionGuide breaks the store of config/samples/production.yaml, and repairs it with the files of docs/production.md.
func TestAdviceFitsProductionGuide(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the plugin, and runs kubectl many times")
	}
	t.Parallel()
	sample, err := os.ReadFile("../config/samples/production.yaml")
	if err != nil {
		t.Fatal(err)
	}
	store, _, _ := strings.Cut(string(sample), "\n---\n")
	store = strings.Replace(store, "name: production", "name: "+mainStore, 1)

	f, dir := newClusterFixture(t, 1, setStore), t.TempDir()
	run := func(command string) { runCommand(t, fmt.Sprintf("cd %q && %s", dir, command)) }
	writeManifest := func(text string) {
		if err := os.WriteFile(filepath.Join(dir, "production.yaml"), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	reach := func(c *cure.Cure, why string, first advice.Advice) *cure.Cure {
		t.Helper()
		f.wantStoreReady(metav1.ConditionFalse, why)
		if m := f.storeMessage(); m.Advice[0].Name != first.Name {
			t.Errorf("the first advice is not %s: %s", first.Name, m)
		}
		return c.Reached(f.storeMessage())
	}

	writeManifest(strings.Replace(store, "my-bucket", "my-bukket", 1))
	run("kubectl -n " + f.cluster.Namespace + " apply -f production.yaml")
	newKeys := reach(cure.Follow(t, advice.CreateBackupKeys), "SecretInvalid", advice.ApplySavedKeys)
	run(newKeys.Command() + " && " + newKeys.Command() + " --export --to backup-keys.yaml")
	credentials := reach(cure.Follow(t, advice.CreateS3Secret), "SecretInvalid", advice.CreateS3Secret)
	run(credentials.Command("NEW_KEY_ID", "id", "NEW_SECRET_KEY", "key"))

	f.wantStoreReady(metav1.ConditionUnknown, "Checking")
	finishJob(t, f.probeJobKey(), false, backupformat.Result{Reason: backupformat.WrongBucket, Message: "there is no such bucket"})
	url := reach(cure.Follow(t, advice.CorrectStoreURL), "WrongBucket", advice.CorrectStoreURL)
	writeManifest(store)
	run(url.Command("MANIFEST", "production.yaml"))
	healthy := f.passStoreCheck()
	for _, c := range []*cure.Cure{newKeys, credentials, url} {
		c.Cured(healthy)
	}

	publicKey := f.getStore().Status.PublicKey
	remove(t, getAs[corev1.Secret](t, keyIn(f.cluster, "backup-keys")))
	f.Observer.Secrets.Forget(keyIn(f.cluster, "backup-keys"))
	saved := reach(cure.Follow(t, advice.ApplySavedKeys), "SecretInvalid", advice.ApplySavedKeys)
	run(saved.Command())
	if saved.Cured(f.passStoreCheck()); f.getStore().Status.PublicKey != publicKey {
		t.Error("the store has other keys than before")
	}
}

// TestAdviceNamesOnlyStore verifies that the command for a schedule without a store needs no editing.
func TestAdviceNamesOnlyStore(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.StoreName = "" })
	s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = "" })
	use := cure.Follow(t, advice.UseOnlyStore).Reached(s.scheduleMessage(v1alpha1.ConditionScheduled)).Reached(s.backupHealthMessage())
	runCommand(t, use.Command())
	use.Cured(s.scheduleReason(v1alpha1.ConditionScheduled))
}

// TestArchiveAdviceNamesOtherStore verifies that the command for an archive on a ReadWriteOncePod volume needs no editing.
func TestArchiveAdviceNamesOtherStore(t *testing.T) {
	t.Parallel()
	s := newDefaultArchiveFixture(t)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.StoreName, s.Spec.Archive = "", &v1alpha1.Archive{} })
	exclusive := s.createExclusiveStore()
	s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = exclusive })

	use := cure.Follow(t, advice.UseOnlyStore).Reached(s.scheduleMessage(v1alpha1.ConditionArchiving))
	s.finishBackup(s.settleSchedule().Status.LastBackup, true)
	runCommand(t, use.Command())
	s.wantArchiverAccess(true)
	s.startArchive()
	use.Cured(s.scheduleReason(v1alpha1.ConditionArchiving))
}
