//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// TestForceDeleted: pods are deleted by force while clients write, so that the next
// process of each meets the old one on the volume. A follower, the leader, both others
// of one that stands still, and all at once: each member is the one that it was, on the
// volume that it had, and every write that was acknowledged is there. Where a survivor
// might be made, none is.
func TestForceDeleted(t *testing.T) {
	t.Parallel()
	c := newSpace(t).readyEtcd("demo", 3, func(c *v1alpha1.EtcdCluster) {
		c.Spec.QuorumLoss, c.Spec.QuorumLossAfter = v1alpha1.QuorumLossSurvivor, &metav1.Duration{Duration: 10 * time.Second}
	})
	before, replaced := c.identities(), 0
	l := c.load(pace{40 * time.Millisecond, time.Second, 2 * time.Minute})
	for _, round := range []struct {
		name string
		lose func(leader string, followers []string)
	}{
		{"a follower", func(_ string, followers []string) { c.force(followers[0]) }},
		{"the leader", func(leader string, _ []string) { c.force(leader) }},
		{"the leader and a follower, while the other one stands still", func(leader string, followers []string) {
			resume := c.freeze(followers[1])
			time.Sleep(2 * time.Second) // so that it lacks what the others acknowledge
			c.force(leader, followers[0])
			time.Sleep(6 * time.Second)
			resume()
		}},
		{"all", func(leader string, followers []string) { c.force(append(followers, leader)...) }},
	} {
		l.phase(round.name)
		l.progress(100)
		leader := c.waitReady().Status.Leader
		var followers []string
		for _, name := range c.members() {
			if name != leader {
				followers = append(followers, name)
			}
		}
		begun := time.Now()
		round.lose(leader, followers)
		l.progress(100)
		c.waitReady()
		t.Logf("%s: all voters back after %.1f s", round.name, time.Since(begun).Seconds())
		now := c.identities()
		for name, id := range before.ids {
			if now.ids[name] != id {
				replaced++
			}
		}
		if !maps.Equal(now.ids, before.ids) || !maps.Equal(now.claims, before.claims) {
			promise.Broken(t, "%s: the members are %v on %v, they were %v on %v", round.name, now.ids, now.claims, before.ids, before.claims)
		}
		before = now
	}
	if made := c.restores(); len(made) > 0 {
		promise.Broken(t, "%d EtcdRestores were made", len(made))
	}
	l.finish()
	tellForced(t, l.lost, replaced)
	c.settled(c.waitReady())
}

// tellForced adds a line to .images/forcedelete.jsonl, for make bench.
func tellForced(t *testing.T, lost, replaced int) {
	t.Helper()
	file, err := os.OpenFile(world.path(filepath.Join(".images", "forcedelete.jsonl")), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err == nil {
		_, err = fmt.Fprintf(file, "{\"lost\": %d, \"replaced\": %d}\n", lost, replaced)
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		t.Errorf("write the figures: %v", err)
	}
}

// force deletes pods as kubectl delete --force --grace-period=0 does, and waits until
// others have their names.
func (c *cluster) force(names ...string) {
	c.t.Helper()
	old := c.pods()
	for _, name := range names {
		c.remove(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}}, client.GracePeriodSeconds(0))
	}
	for _, name := range names {
		c.awaitPod(name, "is another", func(p *corev1.Pod) error {
			if p.UID == old[name].UID {
				return fmt.Errorf("it is still the old one")
			}
			return nil
		})
	}
}

// freeze stops a member's process where it stands, as a machine does that is paused.
// The nodes' processes are this machine's, and a cgroup names its pod.
func (c *cluster) freeze(name string) (resume func()) {
	c.t.Helper()
	uid := string(c.pods()[name].UID)
	groups, err := filepath.Glob("/proc/[0-9]*/cgroup")
	if err != nil {
		c.t.Fatal(err)
	}
	for _, file := range groups {
		group, _ := os.ReadFile(file) // it may have ended
		command, _ := os.ReadFile(filepath.Join(filepath.Dir(file), "comm"))
		if !strings.Contains(string(group), uid) || strings.TrimSpace(string(command)) != "member" {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(filepath.Dir(file)))
		if err == nil {
			err = syscall.Kill(pid, syscall.SIGSTOP)
		}
		if err != nil {
			c.t.Fatalf("stop the process of %s: %v", name, err)
		}
		resume = func() { _ = syscall.Kill(pid, syscall.SIGCONT) } // it may have been ended meanwhile
		c.t.Cleanup(resume)
		return resume
	}
	c.t.Fatalf("no process of %s is on this machine", name)
	return nil
}
