//go:build e2e

package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/tier"
)

// TestBackupBadStore verifies that a backup fails with a reason and advice if its store is full, read-only, too slow,
// or goes down during the upload, and that a new backup completes after the repair. A cluster does not bootstrap from
// a backup while the store is down, or on a volume without enough space. The failing cases run concurrently.
func TestBackupBadStore(t *testing.T) {
	tier.Declare(t, 145*tier.Seconds, tier.Kubelets, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createCluster("demo", 1)
	smallCluster := ns.createCluster("small", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "first"}))
	st, slowStore, readOnlyStore := ns.startStore("store"), ns.startStore("slow"), ns.startStore("frozen")
	c.waitForReady()
	keys := c.writeKeys("before", 20)
	c.writeRandomData(8 << 20)
	revision := c.revision()
	smallCluster.waitForStalled(string(reason.BackupMissing), "first")
	must(t, storeserver.DataDir(smallCluster.volumeDir(0)).Fill(4<<20))
	s3Backup, pvcBackup := c.createBackup("good", st.name), c.createBackup("first", pvcStore)
	readOnlyStore.reconfigure(withStoreReadOnly(true))
	slowStore.reconfigure(withStoreRate(32 << 10))
	s3Backup.waitForComplete()
	pvcBackup.waitForComplete()
	backupDir := storeserver.DataDir(ns.pvcDir("backups"))
	must(t, backupDir.Fill(1<<20))

	st.reconfigure(withStoreRate(256 << 10)) // transfers that start now are still in progress when the store goes down
	failingBackups := map[string]*backup{
		"StoreFull":    c.createBackup("full", pvcStore, withShortDeadline),
		"AccessDenied": c.createBackup("read-only", readOnlyStore.name, withShortDeadline),
		"slow":         c.createBackup("slow", slowStore.name, withShortDeadline),
		"gone":         c.createBackup("gone", st.name, withShortDeadline),
	}
	restored := ns.createCluster("restored", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "good"}))
	restored.waitForMessage("A Job reads the backup")
	st.reconfigure(withStoreDown(true))
	for reason, b := range failingBackups {
		switch reason {
		case "AccessDenied": // a client that is rejected during an upload may only see a closed connection
			b.waitForFailureReason(reason, "Interrupted")
		case "slow":
			b.waitForFailureReason("DeadlineExceeded", "TimedOut", "Interrupted")
		case "gone":
			b.waitForFailureReason("DeadlineExceeded", "TimedOut", "Interrupted", "Unreachable")
		default:
			b.waitForFailureReason(reason)
		}
	}
	restored.assertNotBootstrapped()

	st.reconfigure(withStoreDown(false), withStoreRate(0))
	must(t, backupDir.Release())
	s3Retry, pvcRetry := c.createBackup("after", st.name), c.createBackup("again", pvcStore)
	s3Retry.waitForComplete()
	pvcRetry.waitForComplete()
	clusterPrefix := "etcd/" + ns.name + "/demo/"
	manifests := slices.DeleteFunc(slices.Concat(st.listKeys(clusterPrefix), slowStore.listKeys(clusterPrefix), readOnlyStore.listKeys(clusterPrefix)),
		func(key string) bool { return !strings.HasSuffix(key, ".json") })
	if want := []string{s3Retry.objectPrefix() + ".json", s3Backup.objectPrefix() + ".json"}; !slices.Equal(manifests, want) {
		t.Errorf("the stores have the manifests %v, want %v", manifests, want)
	}
	restored.waitForReady()
	restored.assertRestored(keys, revision)
	smallCluster.waitForStalled(string(reason.RestoreFailed), "no room", "No volume was changed", "delete Job")
	smallCluster.assertNotBootstrapped()
	c.assertConverged(c.waitForReady())
}

// assertNotBootstrapped checks that the cluster's bootstrap has not started.
func (c *cluster) assertNotBootstrapped() {
	c.t.Helper()
	if o := c.object(); o.Status.ClusterID != "" || o.Status.Record.Bootstrap != nil {
		c.t.Errorf("%s was bootstrapped without its data: %+v", o.Name, o.Status)
	}
}

// withShortDeadline sets a deadline that is just long enough for a busy machine to start the pod and report its failure.
func withShortDeadline(b *v1alpha1.EtcdBackup) { b.Spec.Timeout = mustParseDuration("2m") }

// writeRandomData grows the database by size bytes of incompressible data.
func (c *cluster) writeRandomData(size int) {
	c.t.Helper()
	client := c.client()
	for i := range size >> 20 {
		value := make([]byte, 1<<20)
		_, _ = rand.Read(value) // rand.Read never fails
		_, err := client.Put(callContext(c.t), fmt.Sprintf("noise/%d", i), string(value))
		must(c.t, err)
	}
}

// waitForFailureReason waits until the backup has failed, and checks that it has one of the reasons and advises a new
// backup.
func (b *backup) waitForFailureReason(reasons ...string) {
	b.t.Helper()
	got := b.waitFor(v1alpha1.ConditionFailed)
	condition := meta.FindStatusCondition(got.Status.Conditions, v1alpha1.ConditionFailed)
	if !slices.Contains(reasons, condition.Reason) || !strings.Contains(condition.Message, "Make a new backup") {
		b.t.Errorf("backup %s failed for %s: %s", b.name, condition.Reason, condition.Message)
	}
}

// waitForMessage waits until one of the cluster's conditions contains the phrase.
func (c *cluster) waitForMessage(phrase string) {
	c.t.Helper()
	eventually(c.t, longTimeout, c.name+" says "+phrase, func(context.Context) error {
		text := formatConditions(c.object().Status.Conditions)
		if !strings.Contains(text, phrase) {
			return fmt.Errorf("%s", text)
		}
		return nil
	})
}
