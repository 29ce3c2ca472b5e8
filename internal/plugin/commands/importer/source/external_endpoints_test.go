package source

import (
	"context"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/internal/plugin/plugintest"
)

func newService(name string, publishesNotReady bool) *corev1.Service {
	return &corev1.Service{
		Namespace: "prod", Name: name,
		Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "etcd"}, PublishNotReadyAddresses: publishesNotReady},
	}
}

func TestFindReadyOnlyService(t *testing.T) {
	machines := newService("machines", false)
	machines.Spec.Selector = nil
	sess := plugintest.NewSession(t, nil, newService("etcd", false), newService("headless", true), machines)
	sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
		Get: func(ctx context.Context, c client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			if key.Namespace != "prod" {
				return apierrors.NewForbidden(corev1.Resource("services"), key.Name, nil)
			}
			return c.Get(ctx, key, o)
		},
	})
	for want, hosts := range map[bool][]string{
		true: {"etcd", "etcd.prod", "etcd.prod.svc", "etcd.prod.svc.cluster.local.", "etcd-0.etcd", "etcd-0.etcd.prod.svc", "etcd.other.svc"},
		false: {
			"headless.prod.svc", "etcd-0.headless", "etcd-0.headless.prod.svc", "etcd-0.headless.other.svc", "machines",
			"etcd.example.com", "etcd.internal", "10.0.0.1", "fd00::1", "",
		},
	} {
		for _, host := range hosts {
			if _, got := findReadyOnlyService(t.Context(), sess, host); got != want {
				t.Errorf("%q is refused: %t, want %t", host, got, want)
			}
		}
	}
}
