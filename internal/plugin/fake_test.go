package plugin

import (
	"bytes"
	"context"
	"errors"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
)

// fakeKube has objects, and an operator that at once sets the status of what is created.
func fakeKube(t *testing.T, operator func(client.Client, client.Object), objects ...client.Object) *kube {
	t.Helper()
	scheme := runtime.NewScheme()
	must(t, errors.Join(appsv1.AddToScheme(scheme), corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)))
	for _, o := range objects {
		o.SetNamespace("prod")
	}
	c := fake.NewClientBuilder().WithScheme(scheme).WithObjects(objects...).
		WithStatusSubresource(&v1alpha1.EtcdCluster{}, &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdRestore{}).
		WithInterceptorFuncs(interceptor.Funcs{Create: func(ctx context.Context, c client.WithWatch, o client.Object, options ...client.CreateOption) error {
			o.SetUID(uuid.NewUUID())
			if err := c.Create(ctx, o, options...); err != nil || operator == nil {
				return err
			}
			seen := o.DeepCopyObject().(client.Object)
			operator(c, seen)
			must(t, c.Status().Update(ctx, seen))
			return nil
		}}).Build()
	return &kube{Client: c, namespace: "prod", IOStreams: genericiooptions.IOStreams{In: &bytes.Buffer{}, Out: &bytes.Buffer{}, ErrOut: &bytes.Buffer{}}}
}

// run runs the plugin, and gives all that it prints.
func run(t *testing.T, args ...string) (code int, said string) {
	var out bytes.Buffer
	code = Run(t.Context(), args, genericiooptions.IOStreams{In: &bytes.Buffer{}, Out: &out, ErrOut: &out})
	return code, out.String()
}

// count is how many objects there are.
func count(t *testing.T, k *kube, list client.ObjectList) int {
	t.Helper()
	must(t, k.List(t.Context(), list))
	return meta.LenList(list)
}

func condition(kind string, is metav1.ConditionStatus, reason, message string) metav1.Condition {
	return metav1.Condition{Type: kind, Status: is, Reason: reason, Message: message}
}

// wantError fails the test where an error has another code, or lacks a part.
func wantError(t *testing.T, err error, code int, parts ...string) {
	t.Helper()
	if got := exitCode(err); got != code {
		t.Fatalf("it ends with %d, and not %d: %v", got, code, err)
	}
	for _, part := range parts {
		if !strings.Contains(err.Error(), part) {
			t.Errorf("the error lacks %q: %v", part, err)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
