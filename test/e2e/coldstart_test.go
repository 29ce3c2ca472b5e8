//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestVolumesFromSnapshots verifies a namespace that is restored from older snapshots of its volumes, under its own name. All
// objects are new, so the operator remembers nothing. No client ever sees a revision twice.
func TestVolumesFromSnapshots(t *testing.T) {
	tier.Declare(t, 282*tier.Seconds, tier.StartOnCopies, tier.S3Server)
	t.Parallel()
	t.Run("without a store", testSnapshotsWithoutStore)
	t.Run("restore from the store", func(t *testing.T) {
		t.Parallel()
		s, lost := restoreSnapshotsBehindStore(t)
		s.followColdStartAdvice(cure.Follow(t, advice.RestoreMissingWrites))

		lost.keys.verify()
		s.assertNewTimeline(lost)
	})
	t.Run("accept older volumes", func(t *testing.T) {
		t.Parallel()
		s, lost := restoreSnapshotsBehindStore(t)
		s.followColdStartAdvice(cure.Follow(t, advice.AcceptVolumes))

		s.assertNewTimeline(lost)
		s.waitForHealthy()
	})
	t.Run("one copy beside originals", testOneVolumeFromSnapshot)
}

// lostWrites describes what a cluster has served after the snapshots of its volumes were taken.
type lostWrites struct {
	timeline string
	keys     *keySet
	lock     int64
}

// loseNamespaceAfterSnapshots copies the volumes, writes on, and replaces the cluster's objects by the copies. The caller creates
// the EtcdCluster again. beforeLoss is called after the last write.
func (c *cluster) loseNamespaceAfterSnapshots(dir string, beforeLoss func(lostWrites)) (copied *keySet, lost lostWrites) {
	c.t.Helper()
	c.waitForPVCsMarked(c.waitForReady())
	copied = c.writeKeys("copied", 20)
	c.assertHashesEqual()
	restore := c.copyTo(dir)

	lost = lostWrites{c.object().Status.ClusterID, c.writeKeys("lost", 20), c.takeLock(0)}
	beforeLoss(lost)
	restore(c.namespace)
	return copied, lost
}

func testSnapshotsWithoutStore(t *testing.T) {
	t.Parallel()
	dir := t.TempDir() // created first, so that it is removed last
	ns := newNamespace(t)
	c := ns.createReadyCluster("demo", 3)
	copied, lost := c.loseNamespaceAfterSnapshots(dir, func(lostWrites) {
		c.delete()
		kubectl(t, "-n", ns.name, "delete", "pvc,secrets", "--all")
	})

	c = ns.createCluster("demo", 3)
	c.assertFirstAnswerIsAfter(lost)
	c.waitForEvent("CreateRestore", "copies of their volumes")
	c.assertNewTimeline(lost)
	copied.verify()
}

// restoreSnapshotsBehindStore returns a site that is held, because its archive has writes that the restored volumes lack.
func restoreSnapshotsBehindStore(t *testing.T) (*site, lostWrites) {
	t.Helper()
	dir := t.TempDir()
	s := newSite(t)
	create := func() {
		s.apply(s.storeManifest("main", protectedByKeys), scheduleManifest(archiveEverySecond))
		s.createCluster("demo", 3, withStore("main"))
	}
	create()
	s.waitForArchiveBase()
	_, lost := s.loseNamespaceAfterSnapshots(dir, func(lost lostWrites) {
		s.waitForSegment(lost.lock)
		s.loseNamespace()
	})

	create()
	s.waitForStalled(string(reason.WentBackInTime), fmt.Sprint("its store has revision ", lost.lock))
	s.forceDeletePods(s.memberNames()...)
	s.assertNoMemberServes()
	s.waitForStalled(string(reason.WentBackInTime), fmt.Sprint("its store has revision ", lost.lock))
	if backups := s.listBackups("rare"); len(backups) > 0 {
		promise.Broken(t, "the schedule has backed up the older data: %v", backups)
	}
	return s, lost
}

func testOneVolumeFromSnapshot(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	c := newNamespace(t).createReadyCluster("demo", 3)
	before, pvc := c.waitForReady(), c.pvcs()[c.pvcName(1)]
	node := c.waitForPod("demo-1", "is ready", checkPodReady).Spec.NodeName
	resume := c.freezeMember("demo-1")
	must(t, exec.Command("cp", "-a", c.volumeDir(1), filepath.Join(dir, "copy")).Run())
	resume()
	keys := c.writeKeys("later", 20)

	c.update(withHibernated(true))
	c.waitForHibernated()
	c.deletePVC(pvc.Name)
	c.waitForDeletion(&pvc)
	c.createLocalPVC(filepath.Join(dir, "copy"), pvc, node) // Elsewhere, its pod would take the node that holds another member's volume.
	c.update(withHibernated(false))

	after := c.waitFor("has replaced demo-1", func(o *v1alpha1.EtcdCluster) error {
		if id := memberIDs(o)["demo-1"]; id == "" || id == memberIDs(before)["demo-1"] {
			return fmt.Errorf("its ID is %q", id)
		}
		return checkReady(o)
	})
	if after.Status.ClusterID != before.Status.ClusterID {
		promise.Broken(t, "the cluster ID has changed from %s to %s", before.Status.ClusterID, after.Status.ClusterID)
	}
	keys.verify()
	c.waitForEvent("AllowStart", "that Quorate expects. Starting etcd")
}

// followColdStartAdvice runs the command of a choice that the Stalled condition offers.
func (c *cluster) followColdStartAdvice(choice *cure.Cure) {
	c.t.Helper()
	c.runPrinted(choice.Reached(readMessage(c.object(), v1alpha1.ConditionStalled)).Command())
	choice.Cured(readyCondition(c.waitForReady()).Reason)
}

// assertNoMemberServes waits until the agents of a quorum keep etcd from running. A member that started too late to be given the
// finding runs etcd behind its gate, which never opens without a leader.
func (c *cluster) assertNoMemberServes() {
	c.t.Helper()
	names := c.memberNames()
	eventually(c.t, mediumTimeout, "a quorum of members is held", func(ctx context.Context) error {
		var held []string
		for _, name := range names {
			if log, err := c.podLog(ctx, name); err == nil && strings.Contains(log, string(memberapi.StateHeld)) {
				held = append(held, name)
			}
		}
		if len(held) <= len(names)/2 {
			return fmt.Errorf("only these are: %v", held)
		}
		return nil
	})

	for _, name := range names {
		if revision, err := c.readLocalRevision(callContext(c.t), name, 3*time.Second); err == nil {
			promise.Broken(c.t, "%s has served revision %d", name, revision)
		}
	}
}

// assertFirstAnswerIsAfter asks each member again and again from its start, as a client in a hurry would.
func (c *cluster) assertFirstAnswerIsAfter(lost lostWrites) {
	c.t.Helper()
	c.waitFor("has certificates", func(*v1alpha1.EtcdCluster) error {
		return testEnv.Get(callContext(c.t), c.key(c.name+"-client-tls"), &corev1.Secret{})
	})

	names, attempts := c.memberNames(), 0
	eventually(c.t, longTimeout, "a member answers", func(ctx context.Context) error {
		attempts++
		revision, err := c.readLocalRevision(ctx, names[attempts%len(names)], 500*time.Millisecond)
		if err == nil && revision <= lost.lock {
			promise.Broken(c.t, "a member has served revision %d, after the cluster had served %d", revision, lost.lock)
		}
		return err
	})
}

// readLocalRevision makes a serializable read, which needs no quorum. The pod does not have to exist.
func (c *cluster) readLocalRevision(ctx context.Context, pod string, timeout time.Duration) (int64, error) {
	c.t.Helper()
	address, stop, err := startPortForward(c.namespace.name, pod, clientPort)
	if err != nil {
		return 0, err
	}
	defer stop()

	member, err := newClient(address, c.clientTLS())
	must(c.t, err)
	defer func() { _ = member.Close() }()

	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	got, err := member.Get(ctx, "lock", clientv3.WithSerializable())
	if err != nil {
		return 0, err
	}
	return got.Header.Revision, nil
}

func (c *cluster) assertNewTimeline(lost lostWrites) {
	c.t.Helper()
	timeline := c.waitForReady().Status.Timeline
	if timeline == nil || timeline.ID == lost.timeline {
		promise.Broken(c.t, "the cluster continues timeline %s: %+v", lost.timeline, timeline)
		return
	}
	if lock := c.takeLock(0); lock <= lost.lock {
		promise.Broken(c.t, "the revision went back from %d to %d", lost.lock, lock)
	}
}

// TestColdStartWithoutWitnesses verifies that members which all restart serve within 30 seconds while the operator or the store
// is down. They keep their cluster ID and revisions, and need nobody afterwards.
func TestColdStartWithoutWitnesses(t *testing.T) {
	tier.Declare(t, 115*tier.Seconds, tier.S3Server)
	t.Parallel()
	for name, takeAway := range map[string]func(*site, *operator) (bringBack func()){
		"operator": func(_ *site, op *operator) func() {
			op.stop()
			return op.start
		},
		"store": func(s *site, _ *operator) func() {
			s.server.reconfigure(withStoreDown(true))
			return func() { s.server.reconfigure(withStoreDown(false)) }
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSite(t)
			op := s.installOperator()
			s.apply(s.storeManifest("main", protectedByKeys), scheduleManifest(archiveEverySecond))
			s.createReadyCluster("demo", 3, withStore("main"), withOperator(op.identity()))
			s.waitForArchiveBase()
			before, keys := s.waitForReady(), s.writeKeys("before", 20)
			revision := s.revision()

			bringBack := takeAway(s, op)
			s.forceDeletePods(s.memberNames()...)
			s.assertServesWithin(30 * time.Second)
			keys.verify()
			if lock := s.takeLock(0); lock != revision+1 {
				promise.Broken(t, "the first write after revision %d has revision %d", revision, lock)
			}

			bringBack()
			s.waitForSegmentWithin(longTimeout, revision+1)
			after := s.waitForCheckedCluster()
			if after.Status.ClusterID != before.Status.ClusterID || !maps.Equal(memberIDs(after), memberIDs(before)) {
				promise.Broken(t, "the cluster is %s with %v, it was %s with %v", after.Status.ClusterID, memberIDs(after), before.Status.ClusterID, memberIDs(before))
			}
		})
	}
}

// assertServesWithin counts from the start of the last member's container.
func (c *cluster) assertServesWithin(limit time.Duration) {
	c.t.Helper()
	var started, ready time.Time
	for _, name := range c.memberNames() {
		pod := c.waitForPod(name, "is ready", checkPodReady)
		if at := pod.Status.ContainerStatuses[0].State.Running.StartedAt.Time; at.After(started) {
			started = at
		}
		if ready.IsZero() {
			ready = time.Now()
		}
	}
	if took := ready.Sub(started); took > limit {
		promise.Broken(c.t, "the members served %s after their start", took)
	}
}

// waitForCheckedCluster waits until the check of the cold start has ended without a finding.
func (c *cluster) waitForCheckedCluster() *v1alpha1.EtcdCluster {
	c.t.Helper()
	for _, name := range c.memberNames() {
		eventually(c.t, longTimeout, "the check of "+name+" is complete", func(ctx context.Context) error {
			log, err := c.podLog(ctx, name)
			if err == nil && !strings.Contains(log, `"complete":true`) {
				return errors.New("its log does not say so")
			}
			return err
		})
	}
	return c.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.Steady))
}
