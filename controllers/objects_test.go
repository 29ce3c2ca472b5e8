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

// The helpers in this file read, write and check objects. They fail the test if the API server returns an error.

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

// getAs reads an object into a new T.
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

// keyIn returns the key for name in the namespace of o.
func keyIn(o client.Object, name string) client.ObjectKey {
	return client.ObjectKey{Namespace: o.GetNamespace(), Name: name}
}

func requestFor(o client.Object) ctrl.Request {
	return ctrl.Request{NamespacedName: client.ObjectKeyFromObject(o)}
}

// wantNotFound fails the test if the object exists.
func wantNotFound[T any](t *testing.T, key client.ObjectKey) {
	t.Helper()
	o := any(new(T)).(client.Object)
	if err := apiServer.Get(t.Context(), key, o); !apierrors.IsNotFound(err) {
		t.Fatalf("%T %s must not exist, and reading it gives %v", o, key, err)
	}
}

// wantCondition checks the status and the reason of a condition, and that its message contains all substrings.
func wantCondition(t *testing.T, conditions []metav1.Condition, conditionType string, status metav1.ConditionStatus, reason string, substrings ...string) {
	t.Helper()
	c := meta.FindStatusCondition(conditions, conditionType)
	if c == nil || c.Status != status || c.Reason != reason || !containsAll(c.Message, substrings) {
		t.Fatalf("%s is %+v, want %s %s containing %q", conditionType, c, status, reason, substrings)
	}
}

func containsAll(text string, substrings []string) bool {
	return !slices.ContainsFunc(substrings, func(s string) bool { return !strings.Contains(text, s) })
}

// eventually calls check until it succeeds. After the timeout it fails the test with the last error.
func eventually(t *testing.T, timeout time.Duration, check func() error) {
	t.Helper()
	deadline := time.Now().Add(timeout)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// reconcileOnce runs one reconcile and fails the test on an error.
func reconcileOnce(t *testing.T, r reconcile.Reconciler, o client.Object) {
	t.Helper()
	if _, err := r.Reconcile(t.Context(), requestFor(o)); err != nil {
		t.Fatalf("reconcile: %v", err)
	}
}
