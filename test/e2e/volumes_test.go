//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"sync/atomic"
	"syscall"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestVolumeGrows verifies that volumes are expanded while members run, and that a smaller size changes nothing. A
// change of StorageClass migrates the members with one extra member. If the class cannot expand volumes, a condition
// reports that, and reverting the size resolves it.
func TestVolumeGrows(t *testing.T) {
	tier.Declare(t, 80*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	expandableClass, fixedClass := ns.createStorageClass("grows", true), ns.createStorageClass("fixed", false)
	c := ns.createReadyCluster("demo", 3, withStorageClass(expandableClass))
	l := c.startLoad(lightLoad)
	before := c.identities()

	l.startPhase("volumes grow")
	c.update(withStorageSize("2Gi"))
	c.waitForReady()
	c.waitForVolumeSize(2 << 30)
	c.assertUnchanged(before)

	c.update(withStorageSize("1Gi"))
	c.waitForReady()
	c.assertUnchanged(before)

	l.startPhase("to another class")
	minVoters, stopWatch := c.watchMinVoters()
	c.update(withStorageClass(fixedClass))
	o := c.waitForReady()
	stopWatch()
	if n := minVoters.Load(); n < 3 {
		t.Errorf("there were only %d voters at a time", n)
	}
	c.assertStorageClass(fixedClass)
	c.waitForVolumeSize(2 << 30) // the new volumes also have 2Gi, although the spec requests 1Gi
	c.assertConverged(o)
	if current := memberIDs(o); hasCommonValue(current, before.memberIDs) {
		t.Errorf("the members are %v, they were %v", current, before.memberIDs)
	}

	l.startPhase("cannot grow")
	before = c.identities()
	c.update(withStorageSize("3Gi"))
	c.waitForStalled("VolumeNotExpandable", fixedClass, "To keep the size that the volumes have, set spec.storage.size to 2Gi")
	c.update(withStorageSize("2Gi"))
	c.waitForReady()
	c.waitForVolumeSize(2 << 30)
	c.assertUnchanged(before)
	l.stopAndVerify()
}

// createStorageClass creates a copy of the default StorageClass and returns its name.
func (ns *namespace) createStorageClass(name string, expandable bool) string {
	ns.t.Helper()
	template := &storagev1.StorageClass{}
	if err := testEnv.Get(callContext(ns.t), client.ObjectKey{Name: "standard"}, template); err != nil {
		ns.t.Fatal(err)
	}
	class := &storagev1.StorageClass{
		Name:        ns.name + "-" + name,
		Provisioner: template.Provisioner, ReclaimPolicy: template.ReclaimPolicy, VolumeBindingMode: template.VolumeBindingMode,
		AllowVolumeExpansion: &expandable,
	}
	if err := testEnv.Create(callContext(ns.t), class); err != nil {
		ns.t.Fatalf("create StorageClass: %v", err)
	}
	deleteOnCleanup(ns.t, class)
	return class.Name
}

func withStorageSize(q string) clusterOption {
	return func(c *v1alpha1.EtcdCluster) {
		quantity := resource.MustParse(q)
		c.Spec.Storage.Size = quantity
	}
}

// waitForVolumeSize waits until every member's filesystem and PVC, and the StatefulSet's PVC template, have the given size.
func (c *cluster) waitForVolumeSize(bytes int64) {
	c.t.Helper()
	eventually(c.t, mediumTimeout, "filesystems and StatefulSet have grown", func(ctx context.Context) error {
		for i := range c.memberNames() {
			var fs syscall.Statfs_t
			if err := syscall.Statfs(c.volumeDir(i), &fs); err != nil {
				return err
			}
			if got := int64(fs.Blocks) * fs.Bsize; got < bytes*9/10 { // XFS reserves some space for its log
				return fmt.Errorf("the filesystem of %s has %d bytes", c.memberName(i), got)
			}
			pvc := c.pvcs()[c.pvcName(i)]
			if got := pvc.Status.Capacity.Storage().Value(); got != bytes {
				return fmt.Errorf("%s has %d bytes", pvc.Name, got)
			}
		}
		sts := &appsv1.StatefulSet{}
		if err := testEnv.Get(ctx, c.key(c.name), sts); err != nil {
			return err
		}
		if requestedBytes := sts.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests.Storage().Value(); requestedBytes != bytes {
			return fmt.Errorf("the StatefulSet asks for %d bytes", requestedBytes)
		}
		return nil
	})
}

// watchMinVoters tracks the lowest number of voters in the status until stopWatch is called.
func (c *cluster) watchMinVoters() (minVoters *atomic.Int32, stopWatch func()) {
	c.t.Helper()
	minVoters = &atomic.Int32{}
	minVoters.Store(100)
	ctx, stop := context.WithCancel(context.Background())
	w, err := testEnv.Watch(ctx, &v1alpha1.EtcdClusterList{}, client.InNamespace(c.namespace.name))
	if err != nil {
		stop()
		c.t.Fatalf("watch %s: %v", c.name, err)
	}
	done := make(chan struct{})
	go func() {
		defer close(done)
		for e := range w.ResultChan() {
			o, ok := e.Object.(*v1alpha1.EtcdCluster)
			if !ok {
				continue
			}
			minVoters.Store(min(minVoters.Load(), int32(voterCount(o))))
		}
	}()
	stopWatch = func() {
		stop()
		w.Stop()
		<-done
	}
	c.t.Cleanup(stop)
	return minVoters, stopWatch
}

// assertStorageClass checks that every PVC and the StatefulSet's PVC template use the StorageClass.
func (c *cluster) assertStorageClass(name string) {
	c.t.Helper()
	for _, pvc := range c.pvcs() {
		if pvc.Spec.StorageClassName == nil || *pvc.Spec.StorageClassName != name {
			c.t.Errorf("%s is of the class %v, not %s", pvc.Name, pvc.Spec.StorageClassName, name)
		}
	}
	sts := &appsv1.StatefulSet{}
	c.read(c.name, sts)
	if class := sts.Spec.VolumeClaimTemplates[0].Spec.StorageClassName; class == nil || *class != name {
		c.t.Errorf("the StatefulSet creates PVCs of the class %v, not %s", class, name)
	}
}

func hasCommonValue(a, b map[string]string) bool {
	for v := range maps.Values(a) {
		for w := range maps.Values(b) {
			if v == w {
				return true
			}
		}
	}
	return false
}
