//go:build e2e

package e2e

import (
	"testing"

	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

const defaultClassAnnotation = "storageclass.kubernetes.io/is-default-class"

// TestNoDefaultStorageClass verifies that a PVC without a StorageClass is reported, and that the cluster starts once a
// default class exists. It is not parallel, because it unsets the default class for all tests.
func TestNoDefaultStorageClass(t *testing.T) {
	tier.Declare(t, 10*tier.Seconds)
	restore := unsetDefaultClass(t)
	ns := newNamespace(t)
	c := ns.createCluster("demo", 1)
	c.waitForStalled("NoStorageClass", "data-demo-0", "no default", "spec.storage.storageClassName")
	restore()
	c.waitForReady()
}

// TestRemovedStorageClass verifies that a cluster forms on the default StorageClass once a wrong one is removed.
func TestRemovedStorageClass(t *testing.T) {
	tier.Declare(t, 18*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 1, withStorageClass("fsat"))
	c.waitForStalled("NoStorageClass", `"fsat"`)
	c.update(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = nil })
	c.waitForReady()
}

// unsetDefaultClass unsets the default StorageClass until restore is called or the test ends.
func unsetDefaultClass(t *testing.T) (restore func()) {
	t.Helper()
	list := &storagev1.StorageClassList{}
	if err := testEnv.List(callContext(t), list); err != nil {
		t.Fatal(err)
	}
	var defaultClasses []string
	setDefault := func(name, value string) {
		class := &storagev1.StorageClass{}
		if err := testEnv.Get(callContext(t), client.ObjectKey{Name: name}, class); err != nil {
			t.Fatal(err)
		}
		base := class.DeepCopy()
		class.Annotations[defaultClassAnnotation] = value
		if err := testEnv.Patch(callContext(t), class, client.MergeFrom(base)); err != nil {
			t.Fatal(err)
		}
	}
	restore = func() {
		for _, name := range defaultClasses {
			setDefault(name, "true")
		}
		defaultClasses = nil
	}
	t.Cleanup(restore)
	for _, class := range list.Items {
		if class.Annotations[defaultClassAnnotation] == "true" {
			setDefault(class.Name, "false")
			defaultClasses = append(defaultClasses, class.Name)
		}
	}
	return restore
}
