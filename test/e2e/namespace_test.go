//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// namespace is a Kubernetes namespace that belongs to one test.
type namespace struct {
	t    *testing.T
	name string
}

// newNamespace creates a namespace that enforces the restricted Pod Security level, and deletes it after the test. If
// the test failed, the contents are logged first. E2E_KEEP=1 keeps the namespaces of failed tests.
func newNamespace(t *testing.T) *namespace {
	t.Helper()
	ns := &namespace{t, namespaceName(t.Name())}
	if err := createNamespace(callContext(t), ns.name); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			dumpNamespace(t, ns.name)
			if os.Getenv("E2E_KEEP") != "" {
				return
			}
		}
		deleteNamespace(t, ns.name)
	})
	return ns
}

// namespaceName derives a name from the test's name. It is truncated so that DNS names stay within their length limit.
func namespaceName(testName string) string {
	name := strings.ToLower(strings.TrimPrefix(testName, "Test"))
	name = strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, name)
	if len(name) > 36 {
		name = name[:36]
	}
	return fmt.Sprintf("e2e-%s-%s", strings.Trim(name, "-"), rand.String(4))
}

func createNamespace(ctx context.Context, name string) error {
	ns := &corev1.Namespace{Name: name, Labels: map[string]string{
		"pod-security.kubernetes.io/enforce": "restricted",
		"e2e.quorate.dev/suite":              "true",
	}}
	if err := testEnv.Create(ctx, ns); err != nil {
		return fmt.Errorf("create namespace: %w", err)
	}
	return nil
}

func deleteNamespace(t testing.TB, name string) {
	ns := &corev1.Namespace{Name: name}
	if err := testEnv.Delete(callContext(t), ns); client.IgnoreNotFound(err) != nil {
		t.Errorf("delete namespace %s: %v", name, err)
	}
}

// create creates objects in the namespace.
func (ns *namespace) create(objects ...client.Object) {
	ns.t.Helper()
	for _, o := range objects {
		o.SetNamespace(ns.name)
		if err := testEnv.Create(callContext(ns.t), o); err != nil {
			ns.t.Fatalf("create %T %s: %v", o, o.GetName(), err)
		}
	}
}

// read reads an object of the namespace by its name.
func (ns *namespace) read(name string, into client.Object) {
	ns.t.Helper()
	if err := testEnv.Get(callContext(ns.t), ns.key(name), into); err != nil {
		ns.t.Fatalf("read %T %s: %v", into, name, err)
	}
}

// remove deletes an object of the namespace.
func (ns *namespace) remove(o client.Object, options ...client.DeleteOption) {
	ns.t.Helper()
	o.SetNamespace(ns.name)
	if err := testEnv.Delete(callContext(ns.t), o, options...); err != nil {
		ns.t.Fatalf("delete %T %s: %v", o, o.GetName(), err)
	}
}

// waitForDeletion waits until the object no longer exists, or has been re-created with another UID.
func (ns *namespace) waitForDeletion(o client.Object) {
	ns.t.Helper()
	uid := o.GetUID()
	eventually(ns.t, mediumTimeout, fmt.Sprintf("%T %s is gone", o, o.GetName()), func(ctx context.Context) error {
		live := o.DeepCopyObject().(client.Object)
		err := testEnv.Get(ctx, ns.key(o.GetName()), live)
		switch {
		case apierrors.IsNotFound(err), err == nil && uid != "" && live.GetUID() != uid:
			return nil
		case err != nil:
			return err
		}
		return fmt.Errorf("it exists; deletion asked for at %v, finalizers %v", live.GetDeletionTimestamp(), live.GetFinalizers())
	})
}

// updateObject applies mutate to an object in the namespace, and retries on conflicts.
func updateObject[T client.Object](ns *namespace, name string, object T, mutate func(T)) {
	ns.t.Helper()
	eventually(ns.t, shortTimeout, fmt.Sprintf("change %T %s", object, name), func(ctx context.Context) error {
		if err := testEnv.Get(ctx, ns.key(name), object); err != nil {
			return err
		}
		mutate(object)
		return testEnv.Update(ctx, object)
	})
}

func (ns *namespace) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: ns.name, Name: name}
}
