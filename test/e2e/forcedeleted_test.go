//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestForceDeleted verifies that pods can be force-deleted under load, so that the old and the new process overlap on
// the volume. It deletes a follower, the leader, two members while the third is frozen, and all members. Each member
// keeps its ID and volume, no acknowledged write is lost, and no recovery from a survivor starts although the policy
// allows it.
func TestForceDeleted(t *testing.T) {
	tier.Declare(t, 58*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.QuorumLoss.Policy, c.Spec.QuorumLoss.After = v1alpha1.QuorumLossSurvivor, &v1alpha1.Duration{Duration: 10 * time.Second}
	})
	before, replacedCount := c.identities(), 0
	l := c.startLoad(loadProfile{40 * time.Millisecond, time.Second, 2 * time.Minute})
	for _, round := range []struct {
		name       string
		deletePods func(leader string, followers []string)
	}{
		{"a follower", func(_ string, followers []string) { c.forceDeletePods(followers[0]) }},
		{"the leader", func(leader string, _ []string) { c.forceDeletePods(leader) }},
		{"the leader and a follower, while the other one is frozen", func(leader string, followers []string) {
			resume := c.freezeMember(followers[1])
			time.Sleep(2 * time.Second) // let the frozen member miss acknowledged writes
			c.forceDeletePods(leader, followers[0])
			time.Sleep(6 * time.Second)
			resume()
		}},
		{"all", func(leader string, followers []string) { c.forceDeletePods(append(followers, leader)...) }},
	} {
		l.startPhase(round.name)
		l.waitForWrites(100)
		leader := c.waitForReady().Status.Leader
		var followers []string
		for _, name := range c.memberNames() {
			if name != leader {
				followers = append(followers, name)
			}
		}
		start := time.Now()
		round.deletePods(leader, followers)
		l.waitForWrites(100)
		c.waitForReady()
		t.Logf("%s: all voters back after %.1f s", round.name, time.Since(start).Seconds())
		current := c.identities()
		for name, id := range before.memberIDs {
			if current.memberIDs[name] != id {
				replacedCount++
			}
		}
		if !maps.Equal(current.memberIDs, before.memberIDs) || !maps.Equal(current.pvcUIDs, before.pvcUIDs) {
			promise.Broken(t, "%s: the members are %v on %v, they were %v on %v", round.name, current.memberIDs, current.pvcUIDs, before.memberIDs, before.pvcUIDs)
		}
		before = current
	}
	if restores := c.listRestores(); len(restores) > 0 {
		promise.Broken(t, "%d EtcdRestores were created", len(restores))
	}
	l.stopAndVerify()
	recordForceDeleteResult(t, l.lostWrites, replacedCount)
	c.assertConverged(c.waitForReady())
}

// recordForceDeleteResult appends a line to .images/forcedelete.jsonl for make bench.
func recordForceDeleteResult(t *testing.T, lostWrites, replacedMembers int) {
	t.Helper()
	dir := testEnv.repoPath(".images")
	must(t, os.MkdirAll(dir, 0o750)) // The embedded Kubernetes builds no images.

	file, err := os.OpenFile(filepath.Join(dir, "forcedelete.jsonl"), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = fmt.Fprintf(file, "{\"lost\": %d, \"replaced\": %d}\n", lostWrites, replacedMembers)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		t.Errorf("write the results: %v", err)
	}
}

// forceDeletePods deletes pods like kubectl delete --force --grace-period=0, and waits until they are re-created.
func (c *cluster) forceDeletePods(names ...string) {
	c.t.Helper()
	oldPods := c.pods()
	for _, name := range names {
		c.remove(&corev1.Pod{Name: name}, client.GracePeriodSeconds(0))
	}
	for _, name := range names {
		c.waitForPod(name, "is re-created", func(p *corev1.Pod) error {
			if p.UID == oldPods[name].UID {
				return fmt.Errorf("it is still the old one")
			}
			return nil
		})
	}
}

// freezeMember sends SIGSTOP to a member's process, which simulates a paused machine.
func (c *cluster) freezeMember(name string) (resume func()) {
	c.t.Helper()
	pid := c.findMemberProcess(name)
	must(c.t, syscall.Kill(pid, syscall.SIGSTOP))

	resume = func() { _ = syscall.Kill(pid, syscall.SIGCONT) } // the process may have exited
	c.t.Cleanup(resume)
	return resume
}
