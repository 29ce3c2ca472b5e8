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
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/test/tier"
)

// TestRestoreBeforeNamesResolve verifies that the first pod of a restore Job waits for a member's DNS name instead of
// failing. The operator reaches a new member by IP address, so the Job can start before the name resolves.
func TestRestoreBeforeNamesResolve(t *testing.T) {
	tier.Declare(t, 35*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	ns.create(newBackupPVC(), newPVCStore())
	source := ns.createReadyCluster("source", 1)
	keys, revision := source.writeKeys("before", 10), source.revision()
	source.createBackup("nightly", pvcStore).waitForComplete()

	endpointQuota := ns.createQuota("names", corev1.ResourceList{"count/endpointslices.discovery.k8s.io": kresource.MustParse("0")})
	counter := ns.startObjectCounter()
	c := ns.createCluster("demo", 1, withBootstrapFrom(v1alpha1.BackupSelector{BackupName: "nightly"}))
	eventually(t, longTimeout, "the pod of the Job has started", func(ctx context.Context) error {
		pods := &corev1.PodList{}
		if err := testEnv.List(ctx, pods, client.InNamespace(ns.name), client.MatchingLabels{batchv1.JobNameLabel: "demo-restore"}); err != nil {
			return err
		}
		for _, p := range pods.Items {
			if p.Status.Phase != corev1.PodPending {
				return nil
			}
		}
		return fmt.Errorf("it has %d pods, and none has started", len(pods.Items))
	})
	ns.remove(endpointQuota)
	c.waitForEndpoints()
	c.waitForReady()
	if pods := counter.summary(t)["v1.Pod of demo-restore"]; !strings.HasPrefix(pods, "created 1,") {
		t.Errorf("pods of the Job: %q, want one; failed: %v", pods, counter.failures())
	}
	c.assertRestored(keys, revision)
}

// waitForEndpoints updates the Services until each has an EndpointSlice. Without an update, Kubernetes backs off after
// each rejected EndpointSlice.
func (c *cluster) waitForEndpoints() {
	c.t.Helper()
	for _, name := range []string{names.PeersService(c.name), names.ClientService(c.name)} {
		eventually(c.t, mediumTimeout, "Service "+name+" has an EndpointSlice", func(ctx context.Context) error {
			list := &discoveryv1.EndpointSliceList{}
			err := testEnv.List(ctx, list, client.InNamespace(c.namespace.name), client.MatchingLabels{discoveryv1.LabelServiceName: name})
			if err != nil || len(list.Items) > 0 {
				return err
			}
			updateObject(c.namespace, name, &corev1.Service{}, func(o *corev1.Service) {
				metav1.SetMetaDataAnnotation(&o.ObjectMeta, "e2e.quorate.dev/seen", o.ResourceVersion)
			})
			return errors.New("it has none")
		})
	}
}
