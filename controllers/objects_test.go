//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// What a test does to objects, and wants of them. Each fails the test where the API server refuses.

func create(t *testing.T, o client.Object) {
	t.Helper()
	if err := apiServer.Create(t.Context(), o); err != nil {
		t.Fatalf("create %T: %v", o, err)
	}
}

func get(t *testing.T, key client.ObjectKey, into client.Object) {
	t.Helper()
	if err := apiServer.Get(t.Context(), key, into); err != nil {
		t.Fatalf("get %T %s: %v", into, key, err)
	}
}

// getAs is get into a new object.
func getAs[T any](t *testing.T, key client.ObjectKey) *T {
	t.Helper()
	o := new(T)
	get(t, key, any(o).(client.Object))
	return o
}

func listInto(t *testing.T, into client.ObjectList, options ...client.ListOption) {
	t.Helper()
	if err := apiServer.List(t.Context(), into, options...); err != nil {
		t.Fatalf("list %T: %v", into, err)
	}
}

func update(t *testing.T, o client.Object) {
	t.Helper()
	if err := apiServer.Update(t.Context(), o); err != nil {
		t.Fatalf("update %T: %v", o, err)
	}
}

func updateStatus(t *testing.T, o client.Object) {
	t.Helper()
	if err := apiServer.Status().Update(t.Context(), o); err != nil {
		t.Fatalf("update the status of %T: %v", o, err)
	}
}

func remove(t *testing.T, o client.Object, options ...client.DeleteOption) {
	t.Helper()
	if err := apiServer.Delete(t.Context(), o, options...); err != nil {
		t.Fatalf("delete %T: %v", o, err)
	}
}

// keyIn is that of a name in the namespace of an object.
func keyIn(beside client.Object, name string) client.ObjectKey {
	return client.ObjectKey{Namespace: beside.GetNamespace(), Name: name}
}

func requestFor(o client.Object) ctrl.Request {
	return ctrl.Request{NamespacedName: client.ObjectKeyFromObject(o)}
}

// wantGone fails the test unless there is no object of that kind and name.
func wantGone[T any](t *testing.T, key client.ObjectKey) {
	t.Helper()
	o := any(new(T)).(client.Object)
	if err := apiServer.Get(t.Context(), key, o); !apierrors.IsNotFound(err) {
		t.Fatalf("%T %s must not exist, and reading it gives %v", o, key, err)
	}
}

// wantCondition fails the test unless a condition has that status and reason, and its message all the words.
func wantCondition(t *testing.T, conditions []metav1.Condition, kind string, status metav1.ConditionStatus, reason string, words ...string) {
	t.Helper()
	c := meta.FindStatusCondition(conditions, kind)
	if c == nil || c.Status != status || c.Reason != reason || !containsAll(c.Message, words) {
		t.Fatalf("%s is %+v, want %s %s saying %q", kind, c, status, reason, words)
	}
}

func containsAll(text string, words []string) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(text, word) })
}

// eventually tries until there is no error, and fails the test with the last one.
func eventually(t *testing.T, within time.Duration, try func() error) {
	t.Helper()
	deadline := time.Now().Add(within)
	for err := try(); err != nil; err = try() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// reconcileOnce fails the test where the pass fails.
func reconcileOnce(t *testing.T, r reconcile.Reconciler, o client.Object) {
	t.Helper()
	if _, err := r.Reconcile(t.Context(), requestFor(o)); err != nil {
		t.Fatalf("reconcile: %v", err)
	}
}
