//go:build envtest

package controllers

import (
	"fmt"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	toolscache "k8s.io/client-go/tools/cache"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestCacheBudgetIsShared verifies that tenants that fill the caches in turn leave memory for the next tenant. An
// oversized object affects only its own namespace.
func TestCacheBudgetIsShared(t *testing.T) {
	budget := NewCacheBudget()
	transform := budget.wrapTransform(func(o any) (any, error) { return o, nil })
	addBackup := func(namespace string, i, size int) *v1alpha1.EtcdBackup {
		b := &v1alpha1.EtcdBackup{
			Namespace: namespace, Name: fmt.Sprint(i), UID: types.UID(fmt.Sprint(namespace, i)), CreationTimestamp: metav1.Now(),
		}
		b.Spec.ClusterName = fmt.Sprintf("%0*d", size, i)
		cached, err := transform(b)
		if err != nil {
			t.Fatal(err)
		}
		return cached.(*v1alpha1.EtcdBackup)
	}
	for _, hostile := range []string{"a", "b", "c"} {
		for i := range budget.maxBytes / maxObjectBytes {
			addBackup(hostile, i, maxObjectBytes-1000)
		}
		if budget.describeStubs(hostile) == "" {
			t.Errorf("namespace %s could take %d of %d bytes", hostile, budget.namespaceBytes[hostile], budget.totalBytes)
		}
	}
	if free := budget.maxBytes - budget.totalBytes; free < budget.maxBytes/10 {
		t.Errorf("three namespaces left %d bytes of %d", free, budget.maxBytes)
	}
	if cached := addBackup("honest", 0, maxObjectBytes/2); cached.Spec.ClusterName == "" || budget.describeStubs("honest") != "" {
		t.Errorf("an object of a well-behaved namespace was not cached: %q", budget.describeStubs("honest"))
	}
	if cached := addBackup("honest", 0, maxObjectBytes+1); cached.Spec.ClusterName != "" || cached.Name != "0" {
		t.Error("an object above maxObjectBytes was cached")
	}
	if got := budget.describeStubs("honest"); got != `EtcdBackup "0"` {
		t.Errorf("the stubs are %q", got)
	}
	addBackup("honest", 0, 100) // The same object shrinks.
	if got := budget.describeStubs("honest"); got != "" {
		t.Errorf("%q is still a stub", got)
	}
	for o := range budget.objectBytes {
		budget.release(o)
	}
	if budget.totalBytes != 0 || len(budget.namespaceBytes) != 0 {
		t.Errorf("all objects were released, but %d bytes are reserved", budget.totalBytes)
	}
}

// TestCacheBudgetForSmallObjects verifies that small objects are limited too, but are always cached for a namespace
// that has few of them.
func TestCacheBudgetForSmallObjects(t *testing.T) {
	budget := NewCacheBudget()
	podID := func(namespace string, i int) objectID {
		return objectIDOf(&corev1.Pod{Namespace: namespace, Name: fmt.Sprint(i)})
	}
	for _, hostile := range []string{"a", "b", "c", "d", "e", "f"} {
		for i := range budget.maxBytes / smallObjectBytes {
			budget.tryReserve(podID(hostile, i), smallObjectBytes)
		}
	}
	if budget.totalBytes > budget.maxBytes+budget.maxBytes/4 {
		t.Errorf("six namespaces take %d bytes of %d", budget.totalBytes, budget.maxBytes)
	}
	for i := range 100 {
		if !budget.tryReserve(podID("honest", i), smallObjectBytes) {
			t.Fatalf("object %d of a well-behaved namespace was not cached", i)
		}
	}
}

// TestCacheTransformIsIdempotent verifies that a stub stays a stub when the cache transforms it again.
func TestCacheTransformIsIdempotent(t *testing.T) {
	budget := NewCacheBudget()
	transform := budget.wrapTransform(toolscache.TransformFunc(func(o any) (any, error) { return o, nil }))
	pod := &corev1.Pod{Namespace: "a", Name: "p", CreationTimestamp: metav1.NewTime(time.Now())}
	pod.Spec.Hostname = string(make([]byte, maxObjectBytes+1))
	firstResult, _ := transform(pod)
	secondResult, _ := transform(firstResult)
	if firstResult != secondResult || budget.describeStubs("a") != `Pod "p"` {
		t.Errorf("the stubs are %q", budget.describeStubs("a"))
	}
}

// TestCacheBudgetOfManyNamespaces verifies that normal clusters cannot exhaust the memory either, that the existing ones
// stay managed, and that a higher limit admits more.
func TestCacheBudgetOfManyNamespaces(t *testing.T) {
	countAdmitted := func(memoryLimit int64) (admitted int) {
		budget := NewCacheBudgetFor(memoryLimit)
		addPod := func(namespace, name int) bool {
			return budget.tryReserve(objectIDOf(&corev1.Pod{Namespace: fmt.Sprint(namespace), Name: fmt.Sprint(name)}), 2000)
		}
		for namespace := range 1000 {
			for name := range 15 {
				addPod(namespace, name)
			}
			if budget.describeStubs(fmt.Sprint(namespace)) == "" {
				admitted++
			}
		}
		if !addPod(0, 15) || budget.usage() < 1 {
			t.Errorf("at a usage of %.2f, the first namespace has the stubs %q", budget.usage(), budget.describeStubs("0"))
		}
		for i := range 100 * admitted {
			addPod(i%admitted, 16+i)
		}
		if liveHeap := 3.4 * float64(budget.totalBytes); liveHeap > float64(memoryLimit)*7/8 { // the measured factor, and Go's soft limit
			t.Errorf("%d bytes are cached with a limit of %d", budget.totalBytes, memoryLimit)
		}
		return admitted
	}
	if small, large := countAdmitted(16<<20), countAdmitted(32<<20); small < 100 || large < 2*small-2 {
		t.Errorf("%d namespaces were admitted, and %d with twice the memory", small, large)
	}
}
