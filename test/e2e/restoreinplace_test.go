//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// restore is an EtcdRestore of a test.
type restore struct {
	*namespace
	name string
}

// createRestore creates an EtcdRestore that restores the named backup in place.
func (c *cluster) createRestore(backupName, name string, options ...func(*v1alpha1.EtcdRestore)) *restore {
	c.t.Helper()
	r := &v1alpha1.EtcdRestore{Name: name}
	r.Spec.ClusterName, r.Spec.Source = c.name, v1alpha1.RestoreSourceBackup
	r.Spec.Backup = &v1alpha1.BackupSelector{BackupName: backupName}
	r.Spec.ReplacesClusterID = c.object().Status.ClusterID
	for _, option := range options {
		option(r)
	}
	c.create(r)
	return &restore{c.namespace, name}
}

func withKeepOldFor(d time.Duration) func(*v1alpha1.EtcdRestore) {
	return func(r *v1alpha1.EtcdRestore) { r.Spec.KeepOldFor = &v1alpha1.Duration{Duration: d} }
}

// waitForReason waits until the Complete condition has the reason and its message contains every phrase.
func (r *restore) waitForReason(reason reason.Reason, phrases ...string) *v1alpha1.EtcdRestore {
	r.t.Helper()
	got := &v1alpha1.EtcdRestore{}
	eventually(r.t, 2*longTimeout, fmt.Sprintf("EtcdRestore %s says %s", r.name, reason), func(context.Context) error {
		r.read(r.name, got)
		c := meta.FindStatusCondition(got.Status.Conditions, v1alpha1.ConditionComplete)
		if c == nil || c.Reason != string(reason) {
			return fmt.Errorf("%s", formatConditions(got.Status.Conditions))
		}
		for _, phrase := range phrases {
			if !strings.Contains(c.Message, phrase) {
				return fmt.Errorf("its message lacks %q: %s", phrase, c.Message)
			}
		}
		return nil
	})
	return got
}

func (r *restore) waitForComplete() *v1alpha1.EtcdRestore {
	r.t.Helper()
	got := r.waitForReason(reason.Complete)
	if s := got.Status; s.StartTime == nil || s.CompletionTime == nil || s.KeptUntil == nil || s.ClusterID == "" || s.ClusterID == s.FormerClusterID {
		r.t.Errorf("the status of %s is %+v", r.name, s)
	}
	return got
}

// pvcAnnotations returns the annotations of the cluster's PVCs of all epochs, by PVC name.
func (c *cluster) pvcAnnotations() map[string]map[string]string {
	c.t.Helper()
	list := &corev1.PersistentVolumeClaimList{}
	must(c.t, testEnv.List(callContext(c.t), list, client.InNamespace(c.namespace.name), client.MatchingLabels{v1alpha1.LabelCluster: c.name}))
	annotations := map[string]map[string]string{}
	for _, pvc := range list.Items {
		annotations[pvc.Name] = pvc.Annotations
	}
	return annotations
}

// TestRestoreInPlace verifies that a three-member cluster is restored onto new volumes with the same name, Service and
// certificates. The old volumes are kept for the requested time. A restore of a damaged backup does not stop the cluster.
func TestRestoreInPlace(t *testing.T) {
	tier.Declare(t, 67*tier.Seconds, tier.RestoreInPlace, tier.S3Server)
	t.Parallel()
	ns := newNamespace(t)
	st := ns.startStore("store")
	c := ns.createReadyCluster("demo", 3)
	oldTLS, secrets := c.clientTLS(), c.secretUIDs()
	keys := c.writeKeys("before", 50)
	c.createBackup("first", st.name).waitForComplete()
	damagedBackup := c.createBackup("damaged", st.name)
	damagedBackup.waitForComplete()
	must(t, st.client().Tamper(callContext(t), damagedBackup.objectPrefix()+".db.zst", 1000, 3))
	laterKeys := c.writeKeys("later", 20)
	lastRevision, id := c.revision(), c.object().Status.ClusterID

	c.testDryRunAndDamagedRestore(lastRevision)
	laterKeys.verify()

	r := c.createRestore("first", "back", withKeepOldFor(time.Hour))
	result := r.waitForComplete()
	if result.Status.FormerClusterID != id || result.Status.LastRevision < lastRevision {
		t.Errorf("the previous cluster was %s at revision %d, but the status is %+v", id, lastRevision, result.Status)
	}
	c.assertConverged(c.waitForReady())
	c.assertRestored(keys, lastRevision)
	(&keySet{c, "later", nil}).verify()
	if current := c.secretUIDs(); !hasSameSecrets(current, secrets) {
		t.Errorf("the Secrets are %v, they were %v", current, secrets)
	}
	must(t, c.tryRead(c.portForward(c.memberName(0), clientPort), oldTLS))
	c.assertHashesEqual()
	for i := range 3 {
		oldAnnotations, newAnnotations := c.pvcAnnotations()["data-"+c.memberName(i)], c.pvcAnnotations()["data-2-"+c.memberName(i)]
		if oldAnnotations[v1alpha1.AnnotationKeptUntil] == "" || oldAnnotations[v1alpha1.AnnotationFormed] != id ||
			newAnnotations[v1alpha1.AnnotationFormed] != result.Status.ClusterID {
			t.Errorf("the PVCs of %s: before %v, now %v", c.memberName(i), oldAnnotations, newAnnotations)
		}
	}

	c.testSecondRestore(keys)

	// The first EtcdRestore does nothing when it is re-created, as a GitOps tool would do after its deletion.
	newKeys := c.writeKeys("after", 10)
	kubectl(t, "-n", ns.name, "delete", "etcdrestore", "back")
	c.createRestore("first", "back", func(r *v1alpha1.EtcdRestore) { r.Spec = result.Spec }).waitForReason(reason.ClusterIDMismatch, "already replaced")
	newKeys.verify()

	c.testAdoptsLatestEpoch()
	newKeys.verify()
}

func (c *cluster) testDryRunAndDamagedRestore(lastRevision int64) {
	c.t.Helper()
	before := c.identities()
	dryRun := c.createRestore("first", "dry", func(r *v1alpha1.EtcdRestore) { r.Spec.DryRun = true })
	dryRun.waitForReason(reason.DryRun,
		"all members would stop", "spec.replicas 3", "Writes since the backup would be lost: ", fmt.Sprintf("revision %d", lastRevision))
	damagedRestore := c.createRestore("damaged", "bad")
	damagedRestore.waitForReason(reason.RestoreFailed, "The cluster was not changed")
	c.waitForReady()
	c.assertUnchanged(before)
	kubectl(c.t, "-n", c.namespace.name, "delete", "etcdrestore", "bad", "dry")
}

// testSecondRestore restores the same backup again. No revision is reused, keepOldFor: 0 deletes the old volumes
// immediately, and an existing PVC with the next epoch's name is not touched.
func (c *cluster) testSecondRestore(keys *keySet) {
	c.t.Helper()
	strayPVC := newBackupPVC()
	strayPVC.Name, strayPVC.Annotations = "data-3-demo-0", map[string]string{v1alpha1.AnnotationFormed: "abc"}
	c.create(strayPVC)
	lastRevision := c.revision()
	c.createRestore("first", "again", withKeepOldFor(0)).waitForComplete()
	c.assertRestored(keys, lastRevision)
	eventually(c.t, longTimeout, "the volumes of epochs 1 and 4 are left", func(context.Context) error {
		if pvcs := c.pvcAnnotations(); len(pvcs) != 6 || pvcs["data-demo-0"] == nil || pvcs["data-4-demo-0"] == nil {
			return fmt.Errorf("the PVCs are %v", pvcs)
		}
		return nil
	})
	kubectl(c.t, "-n", c.namespace.name, "delete", "pvc", strayPVC.Name)
}

// testAdoptsLatestEpoch deletes the EtcdCluster and strips the annotations and labels from all PVCs. The re-created
// cluster must use the volumes of the latest epoch, not the first.
func (c *cluster) testAdoptsLatestEpoch() {
	c.t.Helper()
	kubectl(c.t, "-n", c.namespace.name, "delete", "etcdrestore", "--all")
	id := c.object().Status.ClusterID
	c.delete()
	for name := range c.pvcAnnotations() {
		updateObject(c.namespace, name, &corev1.PersistentVolumeClaim{}, func(pvc *corev1.PersistentVolumeClaim) {
			maps.DeleteFunc(pvc.Annotations, func(key, _ string) bool { return strings.HasPrefix(key, v1alpha1.GroupName) })
			pvc.Labels = nil
		})
	}
	stalled := c.createCluster("demo", 3).waitForStalled(string(reason.VolumeMismatch), "data-4-demo-0", "lacks Quorate's labels")
	label := cure.Follow(c.t, advice.LabelPVCs).Reached(readMessage(stalled, v1alpha1.ConditionStalled))
	c.runPrinted(label.Command())
	ready := c.waitForReady()
	label.Cured(readyCondition(ready).Reason)
	if current := ready.Status.ClusterID; current != id {
		promise.Broken(c.t, "cluster %s is served in the place of %s", current, id)
	}
}

func hasSameSecrets(a, b map[string]string) bool {
	for name, uid := range a {
		if b[name] != uid && !strings.HasSuffix(name, "-operator-tls") {
			return false
		}
	}
	return len(a) == len(b)
}
