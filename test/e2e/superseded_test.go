//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestSupersededVolumeNeverServes verifies that the volumes from before an in-place restore do not serve by themselves,
// whatever Kubernetes has forgotten, and that the completed EtcdRestore does not run again. The printed command
// continues with their data, as a new timeline.
func TestSupersededVolumeNeverServes(t *testing.T) {
	tier.Declare(t, 115*tier.Seconds)
	t.Parallel()
	t.Run("Kubernetes goes back", func(t *testing.T) {
		t.Parallel()
		ns := newNamespace(t)
		op := ns.installOperator()
		c := newRestoredCluster(ns, 3, withOperator(op.identity()))

		op.stop()
		c.revertKubernetes()
		c.assertHeld()

		// As git does, apply the EtcdRestore before the operator has seen any volume.
		r := c.createRestore("first", "back")
		op.start()
		if refused := r.waitForReason(reason.AlreadyRestored); !meta.IsStatusConditionTrue(refused.Status.Conditions, v1alpha1.ConditionFailed) {
			t.Errorf("the EtcdRestore has not failed for good: %s", formatConditions(refused.Status.Conditions))
		}
		stalled := c.waitForStalled(string(reason.Superseded), `EtcdRestore "back"`)
		if record := stalled.Status.Record; record.Restore != nil || stalled.Status.ClusterID != c.before.Status.ClusterID {
			promise.Broken(t, "the EtcdRestore has run again: %+v", record.Restore)
		}
		c.assertHeld()

		c.continueWithOldData(cure.Follow(t, advice.AcceptVolumes).Reached(readMessage(stalled, v1alpha1.ConditionStalled)))
	})

	t.Run("the new volume is bound again", func(t *testing.T) {
		t.Parallel()
		ns := newNamespace(t)
		op := ns.installOperator()
		c := newRestoredCluster(ns, 1, withOperator(op.identity()))
		volume := c.pvcs()[c.pvcName(0)].Spec.VolumeName
		kubectl(t, "patch", "pv", volume, "-p", `{"spec":{"persistentVolumeReclaimPolicy":"Retain"}}`)

		op.stop()
		c.revertKubernetes()
		op.start()
		stalled := c.waitForStalled(string(reason.Superseded))
		followed := cure.Follow(t, advice.ReturnVolume).Reached(readMessage(stalled, v1alpha1.ConditionStalled))

		kubectl(t, "patch", "pv", volume, "--type", "merge", "-p", `{"spec":{"claimRef":{"name":"data-demo-0","uid":null,"resourceVersion":null}}}`)
		ns.deletePVC("data-demo-0")
		kubectl(t, "-n", ns.name, "delete", "pod", "demo-0")
		ready := c.waitForReady()
		followed.Cured(readyCondition(ready).Reason)
		kubectl(t, "patch", "pv", volume, "-p", `{"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`)

		if ready.Status.ClusterID != c.restoredID {
			promise.Broken(t, "cluster %s is served in the place of %s", ready.Status.ClusterID, c.restoredID)
		}
		c.restored.verify()
	})

	t.Run("the new volumes are lost", func(t *testing.T) {
		t.Parallel()
		c := newRestoredCluster(newNamespace(t), 1)
		c.delete()
		c.deleteNewPVCs()

		stalled := c.createCluster("demo", 1).waitForStalled(string(reason.VolumesSuperseded))
		c.continueWithOldData(cure.Follow(t, advice.ReturnToOldVolumes).Reached(readMessage(stalled, v1alpha1.ConditionStalled)))
	})

	t.Run("the new volume is empty and the annotations are lost", func(t *testing.T) {
		t.Parallel()
		c := newRestoredCluster(newNamespace(t), 1)
		newVolume := c.volumeDir(0)
		c.delete()
		runCommand(t, "find", newVolume, "-mindepth", "1", "-delete")
		for name := range c.pvcAnnotations() {
			updateObject(c.namespace, name, &corev1.PersistentVolumeClaim{}, func(pvc *corev1.PersistentVolumeClaim) {
				maps.DeleteFunc(pvc.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.GroupName) })
			})
		}

		stalled := c.createCluster("demo", 1).waitForStalled(string(reason.VolumeMismatch), "data-demo-0")
		c.continueWithOldData(cure.Follow(t, advice.UseOlderPVCs).Reached(readMessage(stalled, v1alpha1.ConditionStalled)))
	})
}

// restoredCluster is a cluster after an in-place restore, with the objects that Kubernetes had before it.
type restoredCluster struct {
	*cluster
	before            *v1alpha1.EtcdCluster
	statefulSetBefore *appsv1.StatefulSet
	annotationsBefore map[string]map[string]string
	// undone are the keys that only the old volumes have, and restored those that only the new ones have.
	undone, restored *keySet
	// restoredID and lastRevision are what clients have seen since the restore.
	restoredID   string
	lastRevision int64
}

func newRestoredCluster(ns *namespace, replicas int32, options ...clusterOption) *restoredCluster {
	ns.t.Helper()
	ns.create(newBackupPVC(), newPVCStore())
	c := &restoredCluster{cluster: ns.createReadyCluster("demo", replicas, options...), statefulSetBefore: &appsv1.StatefulSet{}}
	c.writeKeys("before", 5)
	c.createBackup("first", pvcStore).waitForComplete()
	c.undone = c.writeKeys("undone", 5)

	c.before, c.annotationsBefore = c.waitForReady(), c.pvcAnnotations()
	c.read(c.name, c.statefulSetBefore)

	r := c.createRestore("first", "back").waitForComplete()
	c.waitForReady()
	c.restored = c.writeKeys("restored", 5)
	c.restoredID, c.lastRevision = r.Status.ClusterID, c.revision()
	c.remove(r)
	return c
}

// revertKubernetes gives the cluster's objects their content from before the restore, as a restore of Kubernetes' own
// etcd does. The volumes stay as they are. No operator may run.
func (c *restoredCluster) revertKubernetes() {
	c.t.Helper()
	current := &appsv1.StatefulSet{}
	c.read(c.name, current)
	c.remove(current, client.PropagationPolicy(metav1.DeletePropagationForeground))
	eventually(c.t, longTimeout, "the pods are gone", func(context.Context) error {
		if n := len(c.pods()); n > 0 {
			return fmt.Errorf("there are %d", n)
		}
		return nil
	})
	c.waitForDeletion(current)
	c.deleteNewPVCs()

	for name, annotations := range c.annotationsBefore {
		updateObject(c.namespace, name, &corev1.PersistentVolumeClaim{}, func(pvc *corev1.PersistentVolumeClaim) { pvc.Annotations = annotations })
	}
	reverted := c.object()
	reverted.Status = c.before.Status
	must(c.t, testEnv.Status().Update(callContext(c.t), reverted))

	statefulSet := c.statefulSetBefore.DeepCopy()
	statefulSet.UID, statefulSet.ResourceVersion = "", ""
	c.create(statefulSet)
}

func (c *restoredCluster) deleteNewPVCs() {
	c.t.Helper()
	for name := range c.pvcAnnotations() {
		if _, isOld := c.annotationsBefore[name]; !isOld {
			c.deletePVC(name)
			c.waitForDeletion(&corev1.PersistentVolumeClaim{Name: name})
		}
	}
}

// assertHeld waits until every agent has decided on its volume, and checks that none has started etcd.
func (c *restoredCluster) assertHeld() {
	c.t.Helper()
	for ordinal := range len(c.annotationsBefore) {
		name := c.memberName(ordinal)
		eventually(c.t, longTimeout, name+" holds its volume", func(ctx context.Context) error {
			if pod, exists := c.pods()[name]; exists && checkPodReady(&pod) == nil {
				promise.Broken(c.t, "%s serves the volume from before the restore", name)
				c.t.FailNow()
			}
			log, err := c.podLog(ctx, name)
			if err == nil && !strings.Contains(log, string(memberapi.StateHeld)) {
				err = fmt.Errorf("its log is: %s", log)
			}
			return err
		})
	}
}

// continueWithOldData runs the printed command, and checks that the old data returns under an ID and revisions that no client has seen.
func (c *restoredCluster) continueWithOldData(followed *cure.Cure) {
	c.t.Helper()
	c.t.Log(c.runPrinted(followed.Command()))
	ready := c.waitForReady()
	followed.Cured(readyCondition(ready).Reason)

	if id := ready.Status.ClusterID; id == c.before.Status.ClusterID || id == c.restoredID {
		promise.Broken(c.t, "the old volumes serve under the cluster ID %s, which was used before", id)
	}
	c.assertRestored(c.undone, c.lastRevision)
}
