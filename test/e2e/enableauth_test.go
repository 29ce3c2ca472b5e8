//go:build e2e

package e2e

import (
	"context"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestEnableAuth verifies that turning authentication on does not disturb clients with NAME-client-tls. No write fails or
// is lost, no member restarts, and a kube-apiserver still watches and compacts. Any other certificate loses its open watch.
func TestEnableAuth(t *testing.T) {
	tier.Declare(t, 35*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("store", 3)
	pod := c.newAPIServerPod()
	pod.Spec.Containers[0].Args = append(pod.Spec.Containers[0].Args, "--etcd-compaction-interval=5s")
	c.create(c.newAPIServerSecret(), pod)
	clientset := clientsetFor(t, c.waitForAPIServer())
	informer := startInformer(t, informers.NewSharedInformerFactory(clientset, 0).Core().V1().ConfigMaps().Informer())
	strangerTLS, err := tlsConfigFromSecret(&corev1.Secret{Data: c.expiringClientSecret(time.Now().Add(time.Hour))})
	must(t, err)
	strangerTLS.ServerName = c.serviceHost()
	stranger := c.dialWith(c.portForward(c.memberName(1), clientPort), strangerTLS)
	// Compaction removes the history that the load would be verified with, so the writer detects lost writes.
	before, l, w := c.identities(), c.startLoad(lightLoad), c.startWriter("")
	strangerWatch := openWatch(t, stranger, "stranger")

	c.update(withAuth(v1alpha1.AuthEnabled))
	waitForAccess(t, stranger, "", "stranger")
	waitForWatchEnd(t, strangerWatch)
	c.waitForReady()
	l.waitForWrites(20)
	l.assertNoWriteFailed(l.stop())
	w.verify(c.client())

	c.waitForCompaction()
	createConfigMapIn(t, clientset, "after")
	eventually(t, longTimeout, "the informer receives new writes", func(context.Context) error {
		return informer.checkConfigMaps(map[string]string{"after": ""})
	})
	c.assertUnchanged(before)
}
