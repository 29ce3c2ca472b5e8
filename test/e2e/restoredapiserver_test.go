//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strconv"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"

	"github.com/quorate/quorate/test/tier"
)

// TestRestoredAPIServer verifies that a second kube-apiserver needs no restart after its etcd is restored in place. An
// informer converges to the restored objects, and the resource version keeps increasing.
func TestRestoredAPIServer(t *testing.T) {
	tier.Declare(t, 80*tier.Seconds, tier.Kubelets)
	t.Parallel()
	ns := newNamespace(t)
	c := ns.createReadyCluster("store", 3)
	ns.create(newBackupPVC(), newPVCStore(), ns.newAPIServerSecret(), c.newAPIServerPod())
	config := ns.waitForAPIServer()
	clientset := clientsetFor(t, config)
	configMaps := clientset.CoreV1().ConfigMaps("default")
	put := func(name, value string) {
		t.Helper()
		eventually(t, longTimeout, "write "+name, func(ctx context.Context) error {
			m := &corev1.ConfigMap{Name: name, Data: map[string]string{"value": value}}
			if _, err := configMaps.Update(ctx, m, metav1.UpdateOptions{}); err == nil {
				return nil
			}
			_, err := configMaps.Create(ctx, m, metav1.CreateOptions{})
			return err
		})
	}
	put("stays", "before")
	put("changes", "before")
	c.createBackup("first", pvcStore).waitForComplete()
	put("changes", "later")
	put("goes", "later")

	informer := startInformer(t, informers.NewSharedInformerFactory(clientset, 0).Core().V1().ConfigMaps().Informer())
	eventually(t, longTimeout, "the informer has all ConfigMaps", func(context.Context) error {
		return informer.checkConfigMaps(map[string]string{"stays": "before", "changes": "later", "goes": "later"})
	})
	oldVersion := informer.resourceVersion()

	c.createRestore("first", "back").waitForComplete()
	eventually(t, longTimeout, "the informer shows the restored ConfigMaps", func(context.Context) error {
		return informer.checkConfigMaps(map[string]string{"stays": "before", "changes": "before"})
	})
	if current := informer.resourceVersion(); current <= oldVersion {
		t.Errorf("the informer is at version %d, it was at %d", current, oldVersion)
	}
	put("after", "now")
	eventually(t, longTimeout, "the informer receives new writes", func(context.Context) error {
		return informer.checkConfigMaps(map[string]string{"stays": "before", "changes": "before", "after": "now"})
	})
}

// testInformer is an informer that runs until the test ends.
type testInformer struct{ cache.SharedIndexInformer }

func startInformer(t *testing.T, informer cache.SharedIndexInformer) testInformer {
	t.Helper()
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() {
		informer.Run(ctx.Done())
		close(done)
	}()
	t.Cleanup(func() {
		stop()
		<-done
	})
	return testInformer{informer}
}

// resourceVersion returns the resource version that the informer last synced.
func (w testInformer) resourceVersion() uint64 {
	version, _ := strconv.ParseUint(w.LastSyncResourceVersion(), 10, 64)
	return version
}

// checkConfigMaps returns an error unless the informer's cache holds exactly the wanted values, by ConfigMap name.
func (w testInformer) checkConfigMaps(want map[string]string) error {
	got := map[string]string{}
	for _, o := range w.GetStore().List() {
		if m := o.(*corev1.ConfigMap); m.Namespace == "default" && m.Name != "kube-root-ca.crt" {
			got[m.Name] = m.Data["value"]
		}
	}
	if fmt.Sprint(got) != fmt.Sprint(want) {
		return fmt.Errorf("it shows %v at %s", got, w.LastSyncResourceVersion())
	}
	return nil
}
