//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/tier"
)

// TestRobustness runs both kinds of traffic of etcd's robustness suite through the operator's operations and a killed
// leader. The suite's validators compare all responses and watch events with a model of etcd and with the members' WALs.
// The member serves the client port itself, so etcd's own runs of the suite do not cover that code.
func TestRobustness(t *testing.T) {
	tier.Declare(t, 160*tier.Seconds, tier.Loopback)
	program := buildRobustnessProgram(t)
	for _, workload := range []string{"etcd", "kubernetes"} {
		t.Run(workload, func(t *testing.T) {
			t.Parallel()
			c := newNamespace(t).createReadyCluster("demo", 3, withSoftSpread, func(o *v1alpha1.EtcdCluster) {
				o.Spec.Etcd.ExtraConfig = map[string]string{"max-wals": "100"} // the validators need every entry since the bootstrap
				o.Spec.PodTemplate.Env = []corev1.EnvVar{{Name: memberapi.TinyReadsEnv, Value: "true"}}
				o.Spec.Maintenance.Defragmentation = v1alpha1.Defragmentation{Policy: v1alpha1.DefragmentWhenFull, MinFree: new(resource.MustParse("1Mi"))}
			})
			traffic := c.startRobustnessTraffic(program, workload)
			traffic.runPhase("rollout", c.rollOutSetting)
			traffic.runPhase("scale-out", func() { c.scaleAndCountVoters(5) })
			traffic.moveClientsTo(c.memberName(4)) // so that the scale-in removes a member with open watches
			traffic.runPhase("scale-in", func() { c.scaleAndCountVoters(3) })
			// The other two members keep the start of the WAL.
			traffic.runPhase("replacement", func() { c.measureReplacement("PVC and pod deleted", 1, c.identities(), func() { c.deleteVolume(1) }) })
			traffic.runPhase("defragmentation", c.defragmentMembers)
			traffic.runPhase("killed leader", func() {
				c.killLeader()
				traffic.waitForWrites() // the member can be back before the lost writes have timed out
			})
			traffic.stopAndVerify()
			c.assertCounted("quorate_member_catch_up_events_total")
			if workload == "kubernetes" { // The other traffic lists no pages.
				c.assertCounted("quorate_member_continued_pages_total")
			}
			c.assertConverged(c.waitForReady())
		})
	}
}

// assertCounted checks that a counter is above zero on one of the members.
func (c *cluster) assertCounted(counter string) {
	c.t.Helper()
	isAboveZero := regexp.MustCompile(`(?m)^` + counter + ` [1-9].*`)
	for _, member := range c.memberNames() {
		if line := isAboveZero.Find(c.scrapeMember(member)); line != nil {
			c.t.Logf("%s has %s", member, line)
			return
		}
	}
	c.t.Errorf("no member has raised %s", counter)
}

func (c *cluster) scrapeMember(member string) []byte {
	c.t.Helper()
	address := net.JoinHostPort(c.pod(member).Status.PodIP, strconv.Itoa(names.PortMetrics))
	request, err := http.NewRequestWithContext(callContext(c.t), http.MethodGet, "http://"+address+"/metrics", nil)
	must(c.t, err)
	response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
	must(c.t, err)

	metrics, err := io.ReadAll(response.Body)
	must(c.t, errors.Join(err, response.Body.Close()))
	return metrics
}

func (c *cluster) rollOutSetting() {
	c.t.Helper()
	before := c.identities()
	c.update(withSnapshotCount(5000))
	c.waitForReady()
	if n := c.countRestarted(before); n != len(before.podUIDs) {
		c.t.Fatalf("%d of %d members have restarted", n, len(before.podUIDs))
	}
}

func (c *cluster) scaleAndCountVoters(replicas int32) {
	c.t.Helper()
	c.scaleTo(replicas)
	c.waitForReady()
	if voters := c.voters(c.dial(c.memberName(0))); len(voters) != int(replicas) {
		c.t.Fatalf("etcd has the voters %v, not %d", voters, replicas)
	}
	eventually(c.t, mediumTimeout, "the pods and PVCs of removed members are gone", func(context.Context) error {
		if pods, pvcs := len(c.pods()), len(c.pvcs()); pods != int(replicas) || pvcs != int(replicas) {
			return fmt.Errorf("there are %d pods and %d PVCs", pods, pvcs)
		}
		return nil
	})
}

// defragmentMembers enables defragmentation, and waits until the operator has shrunk the database of every member.
func (c *cluster) defragmentMembers() {
	c.t.Helper()
	sizes := map[string]int64{}
	for _, member := range c.memberNames() {
		sizes[member] = c.waitForEtcdStatus(member, "has a fragmented database", func(s *clientv3.StatusResponse) bool { return s.DbSizeInUse < s.DbSize/2 }).DbSize
	}
	c.update(func(o *v1alpha1.EtcdCluster) {
		o.Spec.Maintenance.Defragmentation.Policy = v1alpha1.DefragmentWhenNeeded
	})
	for member, size := range sizes {
		c.waitForEtcdStatus(member, "has a smaller database", func(s *clientv3.StatusResponse) bool { return s.DbSize < size })
		c.waitForEvent("Defragment", member)
	}
	c.waitForReady()
}

// killLeader sends SIGKILL to the leader's process, and waits until the same member is back after an election.
func (c *cluster) killLeader() {
	c.t.Helper()
	before, voters := c.identities(), c.voters(c.client())
	status := c.waitForEtcdStatus(c.memberName(0), "knows the leader", func(s *clientv3.StatusResponse) bool { return s.Leader != 0 })
	leader := voters[status.Leader]
	pid, found := embeddedPID(c.pod(leader))
	if !found {
		c.t.Fatalf("%s has no process", leader)
	}
	if err := syscall.Kill(pid, syscall.SIGKILL); err != nil {
		c.t.Fatalf("kill %s: %v", leader, err)
	}
	c.waitForPod(leader, "has restarted", func(p *corev1.Pod) error {
		if current, _ := embeddedPID(p); current == pid {
			return fmt.Errorf("its process is still %d", pid)
		}
		return checkPodReady(p)
	})
	c.waitForEtcdStatus(leader, "knows the leader of a later term", func(s *clientv3.StatusResponse) bool { return s.Leader != 0 && s.RaftTerm > status.RaftTerm })
	c.waitForReady()
	c.assertUnchanged(before)
}

// waitForEtcdStatus waits until accept returns true for the status that a member reports, and returns that status.
func (c *cluster) waitForEtcdStatus(member, description string, accept func(*clientv3.StatusResponse) bool) (status *clientv3.StatusResponse) {
	c.t.Helper()
	etcd := c.dial(member)
	// The client's own Status would open a connection for each poll.
	maintenance := clientv3.NewMaintenanceFromMaintenanceClient(clientv3.RetryMaintenanceClient(etcd, etcd.ActiveConnection()), etcd)
	eventually(c.t, longTimeout, member+" "+description, func(ctx context.Context) (err error) {
		ctx, cancel := context.WithTimeout(ctx, callTimeout)
		defer cancel()
		if status, err = maintenance.Status(ctx, ""); err == nil && !accept(status) {
			return fmt.Errorf("its status is %+v", status)
		}
		return err
	})
	return status
}

// embeddedPID returns the process ID of the pod's first container, if the pod is on an embedded node.
func embeddedPID(p *corev1.Pod) (pid int, found bool) {
	if len(p.Status.ContainerStatuses) == 0 {
		return 0, false
	}
	id, found := strings.CutPrefix(p.Status.ContainerStatuses[0].ContainerID, "process://")
	pid, err := strconv.Atoi(id)
	return pid, found && err == nil
}
