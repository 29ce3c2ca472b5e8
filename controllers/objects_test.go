package controllers

import (
	"testing"

	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// What a test does to objects. Each fails the test where the API server refuses.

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
