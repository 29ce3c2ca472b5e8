//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

func withMemoryLimit(limit string) clusterOption {
	return func(c *v1alpha1.EtcdCluster) {
		c.Spec.PodTemplate.Resources = corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("64Mi")},
			Limits:   corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(limit)},
		}
	}
}

// TestLargeReadsKillNoMember has twelve clients that list 100 MB at once from one member, whose limit is twice its quota. It then
// lets one read exceed that limit, which the status must report.
func TestLargeReadsKillNoMember(t *testing.T) {
	tier.Declare(t, 50*tier.Seconds, tier.Kubelets)
	const keys, readers = 100, 12
	c := newNamespace(t).createReadyCluster("demo", 3, withStorageSize("1Gi"), withMemoryLimit("512Mi"))
	writer := c.client()
	for i := range keys {
		c.put(writer, fmt.Sprint("big/", i), strings.Repeat("v", 1_000_000))
	}

	victim := c.memberName(0)
	ctx, cancel := context.WithTimeout(t.Context(), longTimeout)
	defer cancel()

	var lists errgroup.Group
	for range readers {
		client := c.dial(victim)
		lists.Go(func() error {
			list, err := client.Get(ctx, "big/", clientv3.WithPrefix())
			if err == nil && len(list.Kvs) != keys {
				err = fmt.Errorf("a list has %d keys", len(list.Kvs))
			}
			return err
		})
	}
	must(t, lists.Wait())
	for name, pod := range c.pods() {
		if status := pod.Status.ContainerStatuses[0]; status.RestartCount > 0 || status.State.Running == nil {
			t.Fatalf("%s has ended: %+v", name, status)
		}
	}

	sixLists := slices.Repeat([]clientv3.Op{clientv3.OpGet("big/", clientv3.WithPrefix())}, 6)
	if _, err := c.dial(victim).Txn(ctx).Then(sixLists...).Commit(); err == nil {
		t.Fatal("600 MB have fitted into the member")
	}
	c.waitForMessage("Restarted in the last hour: " + victim + ": its container ran out of memory, with a limit of 512Mi")
	c.waitForReady()
	assertContains(t, c.runPlugin("status", c.name), "out of memory", "Next step", "1Gi")

	c.evictWhenAllowed(victim)
	c.waitForReady()
	c.waitForMessage("Restarted in the last hour: " + victim + ": its container ran out of memory")
}
