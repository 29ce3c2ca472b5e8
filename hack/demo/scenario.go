package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	sampleManifest = "config/samples/etcdcluster.yaml"
	clusterName    = "demo" // as in the sample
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
	Type, Status, Message string
	ObservedGeneration    int64
}

// readyCondition returns the Ready condition of the current generation, or the zero value.
func (c etcdCluster) readyCondition() condition {
	for _, cond := range c.Status.Conditions {
		if cond.Type == "Ready" && cond.ObservedGeneration == c.Metadata.Generation {
			return cond
		}
	}
	return condition{}
}

// milestones are the actions of the operator whose Events the demo shows.
var milestones = []string{"BeginBootstrap", "RecordFormed", "RemoveMember", "AddLearner", "Promote", "ValidateSpec", "MoveLeader", "RestartMember"}

// fetchNewMilestones returns the messages of the milestone Events that no earlier call has returned. It ignores
// errors, because the next call returns the missed messages.
func (d *demo) fetchNewMilestones(ctx context.Context) (messages []string) {
	out, _ := d.kubectl.run(ctx, "get", "events", "--field-selector=involvedObject.kind=EtcdCluster,involvedObject.name="+clusterName,
		"-o", `jsonpath={range .items[*]}{.metadata.uid} {.action} {.message}{"\n"}{end}`)
	for line := range strings.SplitSeq(out, "\n") {
		if fields := strings.SplitN(line, " ", 3); len(fields) == 3 && slices.Contains(milestones, fields[1]) && !slices.Contains(d.seenEvents, fields[0]) {
			d.seenEvents, messages = append(d.seenEvents, fields[0]), append(messages, fields[2])
		}
	}
	return messages
}

// waitUntilReady prints the operator's progress until the cluster is Ready and no longer lists removedMember, which
// may be the zero value.
func (d *demo) waitUntilReady(ctx context.Context, removedMember member) error {
	lastProgress, lastMessage := time.Now(), ""
	return poll(ctx, "the cluster to become Ready", func() (bool, error) {
		out, err := d.kubectl.run(ctx, "get", "etcdcluster", clusterName, "-o", "json")
		if err != nil {
			return false, err
		}
		d.cluster = etcdCluster{}
		if err := json.Unmarshal([]byte(out), &d.cluster); err != nil {
			return false, err
		}
		ready := d.cluster.readyCondition()
		messages := d.fetchNewMilestones(ctx)
		if time.Since(lastProgress) > 15*time.Second && ready.Message != lastMessage { // the condition explains the delay
			messages, lastMessage = append(messages, ready.Message), ready.Message
		}
		for _, message := range messages {
			printIndented("  " + message)
			lastProgress = time.Now()
		}
		return ready.Status == "True" && !slices.Contains(d.cluster.Status.Members, removedMember), nil
	})
}

func (d *demo) createCluster(ctx context.Context) error {
	d.fetchNewMilestones(ctx) // skip the Events of earlier runs
	if err := d.kubectl.printAndRun(ctx, "apply", "-f", sampleManifest); err != nil {
		return err
	}
	if _, err := d.kubectl.run(ctx, "label", "--overwrite", "etcdcluster", clusterName, demoLabel); err != nil {
		return err
	}
	// kubectl apply keeps these fields if the user has set them since the last run, and each of them would block the demo.
	const resetPatch = `{"spec":{"hibernated":null,"paused":null,"update":null}}`
	if _, err := d.kubectl.run(ctx, "patch", "etcdcluster", clusterName, "--type=merge", "-p", resetPatch); err != nil {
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
	pvc, err := d.kubectl.run(ctx, "get", "pod", victim.Name, "-o", "jsonpath={.spec.volumes[*].persistentVolumeClaim.claimName}")
	if err != nil {
		return err
	}

	printIndented("A PVC with data is protected, so its deletion needs an annotation.")
	if err := d.kubectl.printAndRun(ctx, "annotate", "--overwrite", "pvc/"+pvc, "etcd.quorate.dev/allow-deletion=true"); err != nil {
		return err
	}
	if err := d.kubectl.printAndRun(ctx, "delete", "pvc/"+pvc, "pod/"+victim.Name, "--wait=false"); err != nil {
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
	if err := d.kubectl.printAndRun(ctx, "patch", "etcdcluster", clusterName, "--type=merge", "-p", patch); err != nil {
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
	// An overloaded machine can cause an election during the rollout, so a different restart order is reported but
	// does not fail the demo.
	orderNote := "the leader last"
	if !strings.HasSuffix(names, leader) {
		orderNote = leader + " was not the last. If it lost an election meanwhile, its peers' logs show that"
	}
	printIndented(fmt.Sprintf("Quorate has restarted %s: %s.", strings.ReplaceAll(names, " ", ", then "), orderNote))
	return nil
}
