package controllers

import (
	"errors"
	"net/http"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plan"
)

// A webhook refuses the Service for clients, as most do: with code 400 and no reason. The
// NetworkPolicy comes back all the same, and the condition says what is refused.
func TestRefusedObjectStopsNothing(t *testing.T) {
	t.Parallel()
	for name, failure := range map[string]*apierrors.StatusError{
		`admission webhook "policies" denied the request: a label is missing`: {ErrStatus: metav1.Status{
			Status: metav1.StatusFailure, Code: http.StatusBadRequest, Message: `admission webhook "policies" denied the request: a label is missing`,
		}},
		`failed calling webhook "policies": connection refused`: apierrors.NewInternalError(errors.New(`failed calling webhook "policies": connection refused`)),
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			refusedObject(t, failure, name)
		})
	}
}

func refusedObject(t *testing.T, denied error, why string) {
	t.Helper()
	f := newFormed(t, 3, nil)
	f.before = func(verb string, o runtime.Object) error {
		if _, service := o.(*corev1.Service); service && verb == "create" {
			return denied
		}
		return nil
	}
	for _, o := range []client.Object{&corev1.Service{}, &networkingv1.NetworkPolicy{}} {
		o.SetNamespace(f.c.Namespace)
		o.SetName("demo")
		if _, service := o.(*corev1.Service); service {
			o.SetName("demo-client")
		}
		remove(t, o)
	}
	c := f.settle(t, f.c)
	get(t, client.ObjectKeyFromObject(c), &networkingv1.NetworkPolicy{})
	stalled := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
	if stalled.Status != metav1.ConditionTrue || stalled.Reason != string(plan.ReasonForbidden) {
		t.Fatalf("Stalled is %+v", stalled)
	}
	for _, words := range []string{"Service/demo-client: ", why, "Everything else continues"} {
		if !strings.Contains(stalled.Message, words) {
			t.Errorf("the condition does not say %q: %s", words, stalled.Message)
		}
	}
}
