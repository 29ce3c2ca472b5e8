//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/test/tier"
)

// TestStuckMember verifies that a member which applies nothing leaves the client Service, that no other member can be
// evicted meanwhile, and that it returns without being replaced.
func TestStuckMember(t *testing.T) {
	tier.Declare(t, 60*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	before, stuck, healthy := c.identities(), c.memberName(2), c.memberNames()[:2]
	writer, release := c.dial(healthy[0]), c.blockDatabase(stuck)

	eventually(t, longTimeout, "the client Service has only the healthy members", func(ctx context.Context) error {
		_, _ = writer.Put(ctx, "ahead", "v") // may fail when leadership moves
		list := &discoveryv1.EndpointSliceList{}
		labels := client.MatchingLabels{discoveryv1.LabelServiceName: names.ClientService(c.name)}
		if err := testEnv.List(ctx, list, client.InNamespace(c.namespace.name), labels); err != nil {
			return err
		}
		var ready []string
		for _, slice := range list.Items {
			for _, e := range slice.Endpoints {
				if ptr.Deref(e.Conditions.Ready, true) {
					ready = append(ready, e.TargetRef.Name)
				}
			}
		}
		if slices.Sort(ready); !slices.Equal(ready, healthy) {
			return fmt.Errorf("it has %v", ready)
		}
		return nil
	})
	c.waitForStalled("MemberStuck", "delete pod "+stuck)
	eventually(t, shortTimeout, "the budget refuses to evict a healthy member", func(ctx context.Context) error {
		eviction := &policyv1.Eviction{
			Namespace: c.namespace.name, Name: healthy[0],
			DeleteOptions: &metav1.DeleteOptions{DryRun: []string{metav1.DryRunAll}},
		}
		evict := testEnv.clientset.CoreV1().RESTClient().Post().Namespace(c.namespace.name).Resource("pods").Name(eviction.Name).SubResource("eviction")
		if err := evict.Body(eviction).MaxRetries(0).Do(ctx).Error(); !apierrors.IsTooManyRequests(err) {
			return fmt.Errorf("the eviction returned %w", err)
		}
		return nil
	})

	release()
	c.assertConverged(c.waitForReady())
	c.assertUnchanged(before)
}

// blockDatabase starts a defragmentation that waits for a snapshot which its client does not read. The member then
// applies no entry, while raft keeps running.
func (c *cluster) blockDatabase(member string) (release func()) {
	c.t.Helper()
	etcdClient := c.dial(member)
	for range 24 { // more than gRPC buffers
		eventually(c.t, mediumTimeout, "a large value is written", func(ctx context.Context) error {
			_, err := etcdClient.Put(ctx, "large", string(make([]byte, 1<<20)))
			return err
		})
	}
	ctx, cancel := context.WithCancel(c.t.Context())
	c.t.Cleanup(cancel)
	maintenance := etcdserverpb.NewMaintenanceClient(etcdClient.ActiveConnection())
	snapshot, err := maintenance.Snapshot(ctx, &etcdserverpb.SnapshotRequest{})
	if err == nil {
		_, err = snapshot.Recv()
	}
	if err != nil {
		c.t.Fatalf("start a snapshot of %s: %v", member, err)
	}
	go func() { _, _ = maintenance.Defragment(ctx, &etcdserverpb.DefragmentRequest{}) }()
	return cancel
}
