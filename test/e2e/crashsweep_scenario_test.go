//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// scenario is an operation that the operator performs while a fault is injected into one of its writes.
type scenario struct {
	name string
	// setup creates the initial state, without fault injection. If it is nil, the scenario starts without a cluster.
	setup func(*cluster)
	// perform requests the operation and waits for its steps.
	perform func(*cluster)
}

var scenarios = []scenario{
	{"scale", nil, scaleOutAndIn},
	{"replace", setUpCluster, replaceTwice},
	{"hibernate", setUpCluster, hibernateAndWake},
	{"grow", setUpExpandableCluster, expandVolumes},
	{"rollout", setUpCluster, rollOutConfig},
	{"downgrade", setUpCluster, downgradeMinorVersion},
	{"space", setUpSmallQuotaCluster, recoverFromNoSpace},
	{"rotate", setUpCluster, rotateCAs},
	{"backup", setUpCluster, backUpAndDelete},
	{"restore", setUpSourceBackup, bootstrapFromBackup},
	{"in-place", setUpClusterWithBackup, restoreInPlace},
}

// scaleOutAndIn creates a single-member cluster, scales it to three, makes the highest ordinal the leader, and scales
// it back to one.
func scaleOutAndIn(c *cluster) {
	c.create(newEtcdCluster(c.name, 1, withOperator(c.sweepOperatorID())))
	c.waitForReady()
	c.scaleTo(3)
	c.waitForReady()
	c.moveLeaderInEtcd(c.memberName(2))
	c.scaleTo(1)
}

func setUpCluster(c *cluster) { c.createForSweep() }

// createForSweep creates a three-member cluster that the sweep's operator manages, and waits until it is ready.
func (c *cluster) createForSweep(options ...clusterOption) {
	c.create(newEtcdCluster(c.name, 3, append(options, withOperator(c.sweepOperatorID()))...))
	c.waitForReady()
}

// replaceTwice deletes the PVC of one member, and then wipes the volume of another.
func replaceTwice(c *cluster) {
	before := c.identities()
	c.deleteVolume(1)
	c.waitForReplacement(1, before)
	before = c.identities()
	release := c.stopMember(2)
	if err := wipeVolume(c.volumeDir(2)); err != nil {
		c.t.Fatal(err)
	}
	release()
	c.waitForReplacement(2, before)
}

func hibernateAndWake(c *cluster) {
	c.update(withHibernated(true))
	c.waitForHibernated()
	c.update(withHibernated(false))
}

// rollOutConfig changes the etcd configuration. The leader is the member that would restart first by ordinal.
func rollOutConfig(c *cluster) {
	c.moveLeaderInEtcd(c.memberName(2))
	c.update(withSnapshotCount(5000))
	c.waitForReady()
}

// downgradeMinorVersion downgrades etcd to the previous minor version. The leader is the member that would restart
// first by ordinal.
func downgradeMinorVersion(c *cluster) {
	c.moveLeaderInEtcd(c.memberName(2))
	c.update(withVersion(version36))
	c.waitForVersion(version36)
	c.waitForSnapshotCleanup()
}

// backUpAndDelete creates a backup on a volume, and deletes it with its data.
func backUpAndDelete(c *cluster) {
	c.create(newBackupPVC(), newPVCStore())
	c.writeKeys("before", 10)
	b := c.createBackup("nightly", pvcStore)
	b.waitForComplete()
	c.waitForStoreCheck(pvcStore, reason.Writable)
	b.deleteData()
}

// setUpSourceBackup creates a separate single-member cluster and backs it up.
func setUpSourceBackup(c *cluster) {
	source := &cluster{c.namespace, "source"}
	c.create(newBackupPVC(), newPVCStore(), newEtcdCluster(source.name, 1, withOperator(c.sweepOperatorID())))
	source.waitForReady()
	source.writeKeys("before", 10)
	source.createBackup("nightly", pvcStore).waitForComplete()
	c.waitForStoreCheck(pvcStore, reason.Writable)
}

// bootstrapFromBackup creates a three-member cluster from the backup of setUpSourceBackup.
func bootstrapFromBackup(c *cluster) {
	c.createForSweep(withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "nightly"}))
}

func setUpClusterWithBackup(c *cluster) {
	c.create(newBackupPVC(), newPVCStore())
	setUpCluster(c)
	c.writeKeys("before", 10)
	c.createBackup("nightly", pvcStore).waitForComplete()
	c.waitForStoreCheck(pvcStore, reason.Writable)
	c.writeKeys("later", 5)
}

// restoreInPlace replaces the cluster's data with the backup.
func restoreInPlace(c *cluster) { c.createRestore("nightly", "back").waitForComplete() }

// rotateCAs rotates the CAs with a minimal grace period, because the scenario has no clients.
func rotateCAs(c *cluster) {
	before := c.identities()
	c.update(withCAGrace("1s"), func(o *v1alpha1.EtcdCluster) {
		o.Annotations = map[string]string{v1alpha1.AnnotationRotateCA: "once"}
	})
	c.waitForCARotation("once")
	c.waitForAllRestarted(before)
}

func setUpSmallQuotaCluster(c *cluster) {
	c.createForSweep(withBackendQuota("16Mi"), withCompaction(v1alpha1.CompactNever))
}

// recoverFromNoSpace fills the database with old revisions, and then allows the operator to compact them.
func recoverFromNoSpace(c *cluster) {
	c.moveLeaderInEtcd(c.memberName(2))
	c.fillDatabase(4)
	c.update(withCompaction(v1alpha1.CompactWhenNeeded))
	c.writeKeys("again", 3).verify()
	c.waitForReady()
}

// setUpExpandableCluster creates a cluster with expandable volumes. It sets the backend quota explicitly, because the
// default depends on the volume size, and the StatefulSet may be re-created before or after the expansion.
func setUpExpandableCluster(c *cluster) {
	quota := func(o *v1alpha1.EtcdCluster) { o.Spec.Etcd.QuotaBackend = new(resource.MustParse("256Mi")) }
	c.createForSweep(withStorageClass(c.createStorageClass("grows", true)), quota)
}

func expandVolumes(c *cluster) {
	c.update(withStorageSize("2Gi"))
	c.waitForReady()
	c.waitForVolumeSize(2 << 30)
}

// sweepOperatorID returns the identity of the sweep's operator, "namespace/name".
func (c *cluster) sweepOperatorID() string { return c.namespace.name + "/" + sweepOperatorName }

// At the end of a run, the operator must send no write for quietPeriod. This is checked up to maxQuietChecks times.
const (
	quietPeriod    = 1500 * time.Millisecond
	maxQuietChecks = 10
)

// run runs the scenario in a new namespace with one injected fault, and returns the outcome. If want is not nil, a
// different outcome fails the test.
func (s scenario) run(t *testing.T, fault string, want *outcome) outcome {
	t.Helper()
	ns := newNamespace(t)
	c := &cluster{ns, "demo"}
	counter := ns.startObjectCounter()
	op := newSweepOperator(c, fault)
	if s.setup != nil {
		op.start(noFault)
		s.setup(c)
		op.stop()
	}
	op.start(withFault)
	s.perform(c)
	c.assertConverged(c.waitForReady())
	var last outcome
	defer func() {
		if want == nil || !t.Failed() {
			return
		}
		if got, needed := last.writes.count("etcd MemberRemove"), want.writes.count("etcd MemberRemove"); got > needed {
			promise.Broken(t, "%d members were removed, and %d had to be: a healthy one was replaced", got, needed)
		}
	}()
	observeOutcome := func() int {
		eventually(t, shortTimeout, "the outcome matches the baseline", func(context.Context) error {
			last = outcome{state: c.normalizedState(), counts: counter.summary(t), writes: op.readWriteLog(), failures: counter.failures()}
			if want != nil {
				return last.compare(*want)
			}
			return c.checkJobsFinished()
		})
		return len(last.writes)
	}
	for range maxQuietChecks {
		n := observeOutcome()
		<-time.After(quietPeriod) // leave time for any remaining writes
		if observeOutcome() == n {
			return last
		}
	}
	t.Fatalf("the operator does not stop writing:\n%s", last.writes)
	return last
}

// outcome is the result of one run.
type outcome struct {
	// state holds the normalized objects of the cluster. counts holds the creations and deletions during the run.
	state  map[string][]string
	counts map[string]string
	writes writeLog
	// failures lists the failed Job pods. They are not compared, but can explain a difference in counts.
	failures map[string]string
}

// compare returns an error that describes how the outcome differs from want, or nil.
func (o outcome) compare(want outcome) error {
	if diff := cmp.Diff(want.counts, o.counts); diff != "" {
		return fmt.Errorf("different creations and deletions (-baseline +with fault):\n%s\nfailed pods of Jobs: %v; baseline: %v", diff, o.failures, want.failures)
	}
	if got, want := o.writes.membershipChanges(), want.writes.membershipChanges(); got != want {
		return fmt.Errorf("changes of the member list: %s; baseline: %s", got, want)
	}
	if diff := cmp.Diff(want.state, o.state); diff != "" {
		return fmt.Errorf("different state (-baseline +with fault):\n%s", diff)
	}
	return nil
}
