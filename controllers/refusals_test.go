package controllers

import (
	"errors"
	"net/http"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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
			f := newFormed(t, 3, nil)
			failCreation[*corev1.Service](f.operator, failure)
			remove(t, getAs[corev1.Service](t, keyIn(f.c, "demo-client")))
			remove(t, getAs[networkingv1.NetworkPolicy](t, keyIn(f.c, "demo")))
			f.stalls(string(plan.ReasonForbidden), "Service/demo-client: ", name, "Everything else continues")
			get(t, keyIn(f.c, "demo"), &networkingv1.NetworkPolicy{})
		})
	}
}
