//nolint:staticcheck // Endpoints are deprecated, but kube-dns reads nothing else.
package importer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/oldnames"
)

// createOldEndpoints creates what Kubernetes' controller leaves when the headless Service loses its selector.
func (f *fixture) createOldEndpoints() {
	f.create(&corev1.Endpoints{
		ObjectMeta: named("old-headless"), Subsets: []corev1.EndpointSubset{{Addresses: []corev1.EndpointAddress{{IP: "10.0.0.1", Hostname: "old-0"}}}},
	})
}

// requireEndpoints verifies what kube-dns would answer for the names of the old pods, and that the operator is told to check it.
func (f *fixture) requireEndpoints(want ...string) {
	f.Helper()
	var got []string
	if endpoints := (&corev1.Endpoints{}); f.find("old-headless", endpoints) && len(endpoints.Subsets) > 0 {
		for _, address := range endpoints.Subsets[0].Addresses {
			got = append(got, address.Hostname+"="+address.IP)
		}
		if endpoints.Labels[discoveryv1.LabelSkipMirror] != "true" {
			f.Errorf("Kubernetes would mirror the Endpoints, which have the labels %v", endpoints.Labels)
		}
	}

	record, _ := oldnames.Read(get[v1alpha1.EtcdCluster](f, "demo"))
	if !slices.Equal(got, want) || record.Endpoints != (len(want) > 0) {
		f.Errorf("the Endpoints have %v, want %v. The operator checks them: %t", got, want, record.Endpoints)
	}
}

// forbidEndpoints lets the plugin only read Endpoints, as the role `edit` does. Kubernetes empties them once the Service selects no pod.
func (f *fixture) forbidEndpoints() (allow func()) {
	allowed := f.sess.Client
	unlessEndpoints := func(o client.Object, write func() error) error {
		if _, isEndpoints := o.(*corev1.Endpoints); isEndpoints {
			return apierrors.NewForbidden(corev1.Resource("endpoints"), o.GetName(), errors.New("no rule allows it"))
		}
		return write()
	}

	f.sess.Client = interceptor.NewClient(allowed.(client.WithWatch), interceptor.Funcs{
		Update: func(ctx context.Context, api client.WithWatch, o client.Object, options ...client.UpdateOption) error {
			return unlessEndpoints(o, func() error { return api.Update(ctx, o, options...) })
		},
		Delete: func(ctx context.Context, api client.WithWatch, o client.Object, options ...client.DeleteOption) error {
			return unlessEndpoints(o, func() error { return api.Delete(ctx, o, options...) })
		},
		Get: func(ctx context.Context, api client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
			err := api.Get(ctx, key, o)
			if endpoints, isEndpoints := o.(*corev1.Endpoints); isEndpoints && err == nil {
				f.followSelector(endpoints.DeepCopy()) // Only the next read shows it.
			}
			return err
		},
	})
	return func() { f.sess.Client = allowed }
}

func (f *fixture) followSelector(endpoints *corev1.Endpoints) {
	if selector := get[corev1.Service](f, endpoints.Name).Spec.Selector; len(selector) > 0 && selector["app"] == "" {
		endpoints.Subsets = nil
		f.must(f.api.Update(f.Context(), endpoints))
	}
}

func TestOldNamesHaveEndpoints(t *testing.T) {
	t.Parallel()

	t.Run("with the permission", func(t *testing.T) {
		t.Parallel()
		f := newFixture(t, "a", "b")
		f.createOldEndpoints()
		f.must(f.run(importStatefulSet + " --prepare"))
		if address := get[corev1.Endpoints](f, "old-headless").Subsets[0].Addresses[0].IP; address != "10.0.0.1" {
			t.Errorf("the preview has led the old name to %s", address)
		}

		f.must(f.run(importStatefulSet))
		f.requireRedirected()
		f.requireEndpoints("old-0=10.96.0.7", "old-1=10.96.0.7")
		if out := fmt.Sprint(f.sess.Out, f.sess.ErrOut); strings.Contains(out, "kube-dns") {
			t.Errorf("the command warns:\n%s", out)
		}

		f.must(f.run(repairCommand + " --print-old-names"))
		f.requireOutput("kind: Endpoints", discoveryv1.LabelSkipMirror, "ip: 10.96.0.7")
	})

	t.Run("without it, and then a repair with it", func(t *testing.T) {
		t.Parallel()
		f := newFixture(t, "a")
		f.createOldEndpoints()
		allow := f.forbidEndpoints()
		f.must(f.run(importStatefulSet))
		f.requireOutput("You may not write Endpoints")
		f.requireRedirected()
		f.requireEndpoints()
		if warnings := fmt.Sprint(f.sess.ErrOut); !strings.Contains(warnings, "kube-dns") {
			t.Errorf("the warnings are %q", warnings)
		}

		allow()
		f.must(f.run(repairCommand))
		f.requireEndpoints("old-0=10.96.0.7")
	})
}
