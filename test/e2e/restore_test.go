//go:build e2e

package e2e

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

func withBootstrapFrom(source v1alpha1.BackupSelector) clusterOption {
	return func(o *v1alpha1.EtcdCluster) { o.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &source} }
}

// assertRestored checks that a restored cluster has all the keys, accepts writes and has converged. Its history must
// start above lastRevision, the highest revision that clients saw before the restore.
func (c *cluster) assertRestored(keys *keySet, lastRevision int64) {
	c.t.Helper()
	client := c.client()
	keys.verifyWith(client)
	resp := <-client.Watch(callContext(c.t), keys.prefix+"/", clientv3.WithPrefix(), clientv3.WithRev(lastRevision))
	if !errors.Is(resp.Err(), rpctypes.ErrCompacted) {
		c.t.Errorf("%s: a watch since revision %d gets %v, want that it was compacted", c.name, lastRevision, resp.Err())
	}
	put, err := client.Put(callContext(c.t), "after the restore", "the same in all")
	must(c.t, err)
	if put.Header.Revision <= lastRevision {
		c.t.Errorf("%s: the next revision is %d, and %d was seen", c.name, put.Header.Revision, lastRevision)
	}
	_, err = client.Delete(callContext(c.t), "after the restore")
	must(c.t, err)
	c.assertConverged(c.waitForReady())
}

// TestRestoreNewCluster verifies that clusters of one, three and five members bootstrap from the same backup, selected
// by name, as the newest in a store, and as the newest up to a given time. They have the same keys and distinct
// cluster IDs.
func TestRestoreNewCluster(t *testing.T) {
	tier.Declare(t, 44*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	source := ns.createReadyCluster("old", 3)
	keys, revision := source.writeKeys("before", 100), source.revision()
	firstBackup := source.createBackup("first", st.name, verifyByRestore).waitForComplete()

	byName := ns.createCluster("one", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "first"}))
	byNewest := ns.createCluster("three", 3, withBootstrapFrom(v1alpha1.BackupSelector{StoreName: st.name, ClusterName: "old"}))
	byName.waitForReady()
	byNewest.waitForReady()
	// A restore up to the time of the first backup must not contain these later writes.
	source.writeKeys("later", 5)
	source.createBackup("second", st.name).waitForComplete()
	byTime := ns.createCluster("five", 5, withBootstrapFrom(v1alpha1.BackupSelector{
		StoreName: st.name, ClusterName: "old", At: firstBackup.Status.CompletionTime.UTC().Format(time.RFC3339),
	}))
	byTime.waitForReady()

	ids := map[string]string{}
	for _, c := range []*cluster{source, byName, byNewest, byTime} {
		if c != source {
			c.assertRestored(keys, revision)
			(&keySet{c, "later", nil}).verify()
			c.waitForEvent("BeginBootstrap", "Forming a cluster from it")
			c.assertHashesEqual()
		}
		ids[c.object().Status.ClusterID] = c.name
	}
	if len(ids) != 4 {
		t.Errorf("some clusters have the same ID: %v", ids)
	}
}

// TestRestoreForeignSnapshot verifies that a cluster bootstraps from a plain snapshot file in a store, as etcdctl
// snapshot save writes it for any etcd. A file with a flipped bit is rejected, and no volume is changed.
func TestRestoreForeignSnapshot(t *testing.T) {
	tier.Declare(t, 43*tier.Seconds, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	source := ns.createReadyCluster("source", 1)
	keys, revision := source.writeKeys("before", 50), source.revision()
	stream, err := source.client().Snapshot(callContext(t))
	must(t, err)
	snapshot, err := io.ReadAll(stream)
	must(t, err)
	must(t, st.client().Write(callContext(t), "by-hand/snapshot.db", snapshot))
	damagedSnapshot := bytes.Clone(snapshot)
	damagedSnapshot[len(damagedSnapshot)/2] ^= 4
	must(t, st.client().Write(callContext(t), "by-hand/damaged.db", damagedSnapshot))
	bucket := st.createBackupStore("bucket", withURL(st.url("")))

	good := ns.createCluster("good", 3, withBootstrapFrom(v1alpha1.BackupSelector{StoreName: bucket, File: "by-hand/snapshot.db"}))
	bad := ns.createCluster("bad", 1, withBootstrapFrom(v1alpha1.BackupSelector{StoreName: bucket, File: "by-hand/damaged.db"}))
	good.waitForReady()
	good.assertRestored(keys, revision)
	bad.waitForStalled(string(reason.RestoreFailed), "No volume was changed", "delete Job")
	// The fix that the condition recommends is sufficient.
	must(t, st.client().Write(callContext(t), "by-hand/damaged.db", snapshot))
	kubectl(t, "-n", ns.name, "delete", "job", "bad-restore")
	bad.waitForReady()
	bad.assertRestored(keys, revision)

	// In an in-place restore, the members receive exactly the file that was verified.
	revision = bad.revision()
	bad.createRestore("", "again", func(r *v1alpha1.EtcdRestore) {
		r.Spec.Backup = &v1alpha1.BackupSelector{StoreName: bucket, File: "by-hand/snapshot.db"}
	}).waitForComplete()
	bad.assertRestored(keys, revision)
	if got, want := bad.object().Status.Record.Restore.SHA256, fmt.Sprintf("%x", sha256.Sum256(snapshot)); got != want {
		t.Errorf("the restore was for SHA-256 %q, and the file has %s", got, want)
	}
}

// TestRestoreMissing verifies that a cluster whose backup does not exist reports the cause and does not bootstrap empty.
func TestRestoreMissing(t *testing.T) {
	tier.Declare(t, 5*tier.Seconds)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createCluster("demo", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "nowhere"}))
	c.waitForStalled(string(reason.BackupMissing), fmt.Sprintf("There is no EtcdBackup %q", "nowhere"))
	if o := c.object(); o.Status.ClusterID != "" || o.Status.Record.Bootstrap != nil {
		t.Errorf("the cluster was bootstrapped without its backup: %+v", o.Status)
	}
}

// TestRestoreFromVolume verifies that a backup on a volume can be restored into a new cluster and in place. It needs
// no S3 server.
func TestRestoreFromVolume(t *testing.T) {
	tier.Declare(t, 41*tier.Seconds, tier.MainPath, tier.BackUp)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	c := ns.createReadyCluster("demo", 3)
	keys, revision := c.writeKeys("before", 20), c.revision()
	c.createBackup("first", pvcStore, verifyByRestore).waitForComplete()
	c.writeKeys("later", 5)

	clone := ns.createCluster("clone", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "first"}))
	c.createRestore("first", "back").waitForComplete()
	for _, restored := range []*cluster{clone, c} {
		restored.waitForReady()
		restored.assertRestored(keys, revision)
		(&keySet{restored, "later", nil}).verify()
	}
}
