//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestRestoreBeforeNamesResolve: the operator reaches a new member by its IP address, so the Job
// of a restore can start before DNS knows the member. Its first pod waits for the name, and does not fail.
func TestRestoreBeforeNamesResolve(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(volumeStore())
	source := s.readyEtcd("source", 1)
	keys, at := source.write("before", 10), source.revision()
	source.backup("nightly", intoVolume).complete()

	noNames := s.limit("names", corev1.ResourceList{"count/endpointslices.discovery.k8s.io": kresource.MustParse("0")})
	seen := s.counts()
	c := s.etcd("demo", 1, beginningWith(v1alpha1.RestoreSource{BackupName: "nightly"}))
	eventually(t, long, "the pod of the Job has started", func(ctx context.Context) error {
		pods := &corev1.PodList{}
		if err := world.List(ctx, pods, client.InNamespace(s.name), client.MatchingLabels{batchv1.JobNameLabel: "demo-restore"}); err != nil {
			return err
		}
		for _, p := range pods.Items {
			if p.Status.Phase != corev1.PodPending {
				return nil
			}
		}
		return fmt.Errorf("it has %d pods, and none has started", len(pods.Items))
	})
	s.remove(noNames)
	c.awaitEndpoints()
	c.waitReady()
	if pods := seen.read(t)["v1.Pod of demo-restore"]; !strings.HasPrefix(pods, "created 1,") {
		t.Errorf("pods of the Job: %q, want one; failed: %v", pods, seen.failures())
	}
	c.beganWith(keys, at)
}

// awaitEndpoints changes the Services until each has an EndpointSlice. Without a change,
// Kubernetes waits longer each time before it tries a refused one again.
func (c *cluster) awaitEndpoints() {
	c.t.Helper()
	for _, name := range []string{resource.PeersService(c.name), resource.ClientService(c.name)} {
		eventually(c.t, medium, "Service "+name+" has an EndpointSlice", func(ctx context.Context) error {
			list := &discoveryv1.EndpointSliceList{}
			err := world.List(ctx, list, client.InNamespace(c.space.name), client.MatchingLabels{discoveryv1.LabelServiceName: name})
			if err != nil || len(list.Items) > 0 {
				return err
			}
			modify(c.space, name, &corev1.Service{}, func(o *corev1.Service) {
				metav1.SetMetaDataAnnotation(&o.ObjectMeta, "e2e.quorate.dev/seen", o.ResourceVersion)
			})
			return errors.New("it has none")
		})
	}
}
