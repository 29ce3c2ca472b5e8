package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

const (
	sample      = "config/samples/etcdcluster.yaml"
	clusterName = "demo" // as in the sample
	// demoLabel marks an EtcdCluster that the demo may disturb.
	demoLabel = "etcd.quorate.dev/demo=true"
)

// etcdCluster has the fields of an EtcdCluster that the demo reads.
type etcdCluster struct {
	Metadata struct {
		Namespace  string
		Generation int64
	}
	Spec   struct{ Etcd struct{ SnapshotCount int64 } }
	Status struct {
		ServiceName, Leader, Selector string
		Members                       []member
		Conditions                    []condition
	}
}

type member struct{ Name, ID string }

type condition struct {
	Type, Status, Reason, Message string
	ObservedGeneration            int64
}

// readyCondition returns the Ready condition of the current generation, or the zero value.
func (c etcdCluster) readyCondition() condition {
	for _, found := range c.Status.Conditions {
		if found.Type == "Ready" && found.ObservedGeneration == c.Metadata.Generation {
			return found
		}
	}
	return condition{}
}

// waitUntilReady prints the operator's progress until the cluster is Ready and no longer has the member without.
func (d *demo) waitUntilReady(ctx context.Context, without member) error {
	printed := map[string]bool{"": true}
	return poll(ctx, "the cluster to become Ready", func() (bool, error) {
		out, err := d.kubectl.run(ctx, "get", "etcd", clusterName, "-o", "json")
		if err != nil {
			return false, err
		}
		d.cluster = etcdCluster{}
		if err := json.Unmarshal([]byte(out), &d.cluster); err != nil {
			return false, err
		}
		ready := d.cluster.readyCondition()
		if ready.Status != "True" && !printed[ready.Message] {
			printed[ready.Message] = true
			printIndented("  " + ready.Message)
		}
		return ready.Status == "True" && !slices.Contains(d.cluster.Status.Members, without), nil
	})
}

func (d *demo) createCluster(ctx context.Context) error {
	if err := d.kubectl.show(ctx, "apply", "-f", sample); err != nil {
		return err
	}
	if _, err := d.kubectl.run(ctx, "label", "--overwrite", "etcd", clusterName, demoLabel); err != nil {
		return err
	}
	if err := d.waitUntilReady(ctx, member{}); err != nil {
		return err
	}
	printIndented(fmt.Sprintf("%d members are ready.", len(d.cluster.Status.Members)))
	return nil
}

// destroyVolume deletes the PVC and the pod of a follower. In a plain StatefulSet, that member would never start again.
func (d *demo) destroyVolume(ctx context.Context) error {
	victim := d.cluster.Status.Members[0]
	if victim.Name == d.cluster.Status.Leader {
		victim = d.cluster.Status.Members[1]
	}
	claim, err := d.kubectl.run(ctx, "get", "pod", victim.Name, "-o", "jsonpath={.spec.volumes[*].persistentVolumeClaim.claimName}")
	if err != nil {
		return err
	}
	if err := d.kubectl.show(ctx, "delete", "pvc/"+claim, "pod/"+victim.Name, "--wait=false"); err != nil {
		return err
	}
	if err := d.waitUntilReady(ctx, victim); err != nil {
		return err
	}
	for _, m := range d.cluster.Status.Members {
		if m.Name == victim.Name {
			printIndented(fmt.Sprintf("Quorate has replaced %s: its member ID was %s, and is now %s.", m.Name, victim.ID, m.ID))
		}
	}
	return nil
}

// rollOut changes a setting that needs a restart, while the pod that a StatefulSet would restart first is the leader.
func (d *demo) rollOut(ctx context.Context) error {
	leader := slices.MaxFunc(d.cluster.Status.Members, func(a, b member) int { return strings.Compare(a.Name, b.Name) }).Name
	if err := d.runClient(ctx, "lead", leader); err != nil {
		return err
	}
	printIndented(fmt.Sprintf("The demo has made %s the leader. A StatefulSet would restart that pod first.", leader))
	snapshotCount := int64(5000)
	if d.cluster.Spec.Etcd.SnapshotCount == snapshotCount { // from the previous run
		snapshotCount = 6000
	}
	patch := fmt.Sprintf(`{"spec":{"etcd":{"snapshotCount":%d}}}`, snapshotCount)
	if err := d.kubectl.show(ctx, "patch", "etcd", clusterName, "--type=merge", "-p", patch); err != nil {
		return err
	}
	if err := d.waitUntilReady(ctx, member{}); err != nil {
		return err
	}
	names, err := d.kubectl.run(ctx, "get", "pods", "--selector", d.cluster.Status.Selector,
		"--sort-by=.metadata.creationTimestamp", "-o", "jsonpath={.items[*].metadata.name}")
	if err != nil {
		return err
	}
	// An overloaded machine can cause an election during the rollout, so another order is reported, but is no failure.
	verdict := "the leader last"
	if !strings.HasSuffix(names, leader) {
		verdict = leader + " was not the last. If it lost an election meanwhile, its peers' logs show that"
	}
	printIndented(fmt.Sprintf("Quorate has restarted %s: %s.", strings.ReplaceAll(names, " ", ", then "), verdict))
	return nil
}
