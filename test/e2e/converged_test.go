//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// assertConverged checks that a Ready cluster has no work left. The numbers of voters, pods and PVCs match the spec,
// each PVC is annotated with its member's ID, and all members have the same data.
func (c *cluster) assertConverged(o *v1alpha1.EtcdCluster) {
	c.t.Helper()
	voters := c.voters(c.client())
	if len(voters) != int(o.Spec.Replicas) {
		c.t.Errorf("etcd has the voters %v, not %d", voters, o.Spec.Replicas)
	}
	ids := memberIDs(o)
	for id, name := range voters {
		if ids[name] != fmt.Sprintf("%x", id) {
			c.t.Errorf("the status says that %s is %q; etcd says %x", name, ids[name], id)
		}
	}
	eventually(c.t, mediumTimeout, "only its own pods and PVCs are left", func(context.Context) error {
		want := c.memberNames()
		if got := slices.Sorted(maps.Keys(c.pods())); !slices.Equal(got, want) {
			return fmt.Errorf("the pods are %v, not %v", got, want)
		}
		pvcs := c.pvcs()
		if len(pvcs) != len(want) {
			return fmt.Errorf("the PVCs are %v", slices.Sorted(maps.Keys(pvcs)))
		}
		for i, member := range want {
			pvc, found := pvcs[c.pvcName(i)]
			if !found || pvc.DeletionTimestamp != nil {
				return fmt.Errorf("%s is absent or being deleted", c.pvcName(i))
			}
			if got := pvc.Annotations[v1alpha1.AnnotationMember]; got != ids[member] {
				return fmt.Errorf("%s is marked to hold %q, and %s is %s", pvc.Name, got, member, ids[member])
			}
		}
		return nil
	})
	c.assertHashesEqual()
}

// pvcs returns the existing member PVCs of the current epoch by name.
func (c *cluster) pvcs() map[string]corev1.PersistentVolumeClaim {
	c.t.Helper()
	list := &corev1.PersistentVolumeClaimList{}
	if err := testEnv.List(callContext(c.t), list, client.InNamespace(c.namespace.name)); err != nil {
		c.t.Fatalf("list the PVCs of %s: %v", c.name, err)
	}
	pvcs, prefix := map[string]corev1.PersistentVolumeClaim{}, c.pvcPrefix()+"-"
	for _, pvc := range list.Items {
		if strings.HasPrefix(pvc.Name, prefix) {
			pvcs[pvc.Name] = pvc
		}
	}
	return pvcs
}

// identities holds the member IDs, pod UIDs and PVC UIDs of a cluster. Tests compare them to detect restarts and
// replacements.
type identities struct {
	memberIDs map[string]string // member ID by name
	podUIDs   map[string]types.UID
	pvcUIDs   map[string]types.UID
}

func (c *cluster) identities() identities {
	c.t.Helper()
	result := identities{memberIDs(c.object()), map[string]types.UID{}, map[string]types.UID{}}
	for name, p := range c.pods() {
		result.podUIDs[name] = p.UID
	}
	for name, pvc := range c.pvcs() {
		result.pvcUIDs[name] = pvc.UID
	}
	return result
}

// waitForReplacement waits until a member is a voter again under a new ID. It checks that the member has a new PVC and
// that the other members are unchanged.
func (c *cluster) waitForReplacement(ordinal int, before identities) {
	c.t.Helper()
	name := c.memberName(ordinal)
	c.waitFor(name+" is replaced", func(o *v1alpha1.EtcdCluster) error {
		if id := memberIDs(o)[name]; id == "" || id == before.memberIDs[name] {
			return fmt.Errorf("its ID is %q, it was %q", id, before.memberIDs[name])
		}
		return checkReady(o)
	})
	c.assertUnchangedExcept(ordinal, before)
	if c.identities().pvcUIDs[c.pvcName(ordinal)] == before.pvcUIDs[c.pvcName(ordinal)] {
		c.t.Errorf("%s still has its old PVC", name)
	}
}

// assertUnchangedExcept checks that no member other than the given ordinal was replaced or restarted.
func (c *cluster) assertUnchangedExcept(ordinal int, before identities) {
	c.t.Helper()
	current := c.identities()
	for i := range c.memberNames() {
		if i == ordinal {
			continue
		}
		member, pvc := c.memberName(i), c.pvcName(i)
		if current.memberIDs[member] != before.memberIDs[member] || current.pvcUIDs[pvc] != before.pvcUIDs[pvc] {
			promise.Broken(c.t, "%s was replaced: ID %s, was %s; PVC %s, was %s", member,
				current.memberIDs[member], before.memberIDs[member], current.pvcUIDs[pvc], before.pvcUIDs[pvc])
		}
		if current.podUIDs[member] != before.podUIDs[member] {
			c.t.Errorf("%s was restarted: pod %s, was %s", member, current.podUIDs[member], before.podUIDs[member])
		}
	}
}
