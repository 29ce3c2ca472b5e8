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

// Tenants fill the caches, one after the other: each finds room, none can take it all, and who makes large objects
// alone is not looked after.
func TestRoomForEverybody(t *testing.T) {
	r := NewRoom()
	keep := r.transform(func(o any) (any, error) { return o, nil })
	add := func(namespace string, i, size int) *v1alpha1.EtcdBackup {
		b := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{
			Namespace: namespace, Name: fmt.Sprint(i), UID: types.UID(fmt.Sprint(namespace, i)), CreationTimestamp: metav1.Now(),
		}}
		b.Spec.ClusterName = fmt.Sprintf("%0*d", size, i)
		kept, err := keep(b)
		if err != nil {
			t.Fatal(err)
		}
		return kept.(*v1alpha1.EtcdBackup)
	}
	for _, hostile := range []string{"a", "b", "c"} {
		for i := range maxAll / maxObject {
			add(hostile, i, maxObject-1000)
		}
		if r.missing(hostile) == "" {
			t.Errorf("namespace %s could take %d of %d bytes", hostile, r.used[hostile], r.all)
		}
	}
	if free := maxAll - r.all; free < maxAll/10 {
		t.Errorf("three namespaces left %d bytes of %d", free, maxAll)
	}
	if kept := add("honest", 0, maxObject/2); kept.Spec.ClusterName == "" || r.missing("honest") != "" {
		t.Errorf("an honest namespace finds no room for its object: %q", r.missing("honest"))
	}
	if kept := add("honest", 0, maxObject+1); kept.Spec.ClusterName != "" || kept.Name != "0" {
		t.Error("an object is held that is larger than any may be")
	}
	if got := r.missing("honest"); got != `EtcdBackup "0"` {
		t.Errorf("missing is %q", got)
	}
	add("honest", 0, 100) // it was made smaller
	if got := r.missing("honest"); got != "" {
		t.Errorf("%q is still missing", got)
	}
	for o := range r.held {
		r.forget(o)
	}
	if r.all != 0 || len(r.used) != 0 {
		t.Errorf("nothing is held, and %d bytes are taken", r.all)
	}
}

// Small objects are bounded too, and nobody who has few of them lacks room for one.
func TestRoomForSmallObjects(t *testing.T) {
	r := NewRoom()
	pod := func(namespace string, i int) held {
		return heldAs(&corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprint(i)}})
	}
	for _, hostile := range []string{"a", "b", "c", "d", "e", "f"} {
		for i := range maxAll / smallObject {
			r.take(pod(hostile, i), smallObject)
		}
	}
	if r.all > maxAll+maxAll/4 {
		t.Errorf("six namespaces take %d bytes of %d", r.all, maxAll)
	}
	for i := range 100 {
		if !r.take(pod("honest", i), smallObject) {
			t.Fatalf("an honest namespace finds no room for its object %d", i)
		}
	}
}

// What was left of an object is left as it is when the cache hands it in once more.
func TestRoomIsAskedOnce(t *testing.T) {
	r := NewRoom()
	keep := r.transform(toolscache.TransformFunc(func(o any) (any, error) { return o, nil }))
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "a", Name: "p", CreationTimestamp: metav1.NewTime(time.Now())}}
	pod.Spec.Hostname = string(make([]byte, maxObject+1))
	once, _ := keep(pod)
	twice, _ := keep(once)
	if once != twice || r.missing("a") != `Pod "p"` {
		t.Errorf("missing is %q", r.missing("a"))
	}
}
