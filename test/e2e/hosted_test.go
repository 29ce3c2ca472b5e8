//go:build e2e

package e2e

import (
	"context"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/tier"
)

const hostedPage = "docs/hosted-control-planes.md"

// TestHostedControlPlanes verifies that two kube-apiservers share an EtcdCluster with the manifests and flags of
// hostedPage. Neither needs or can read a key outside its prefix, etcd compacts, and removing one leaves the other working.
func TestHostedControlPlanes(t *testing.T) {
	tier.Declare(t, 40*tier.Seconds, tier.Kubelets)
	t.Parallel()
	c := &cluster{newNamespace(t), "tenants"}
	smaller := strings.NewReplacer("replicas: 3", "replicas: 1", "size: 20Gi", "size: 1Gi", "retention: 5m", "retention: 10s")
	c.applyText(smaller.Replace(readCodeBlock(t, hostedPage, "cluster")))
	c.create(c.newAPIServerSecret())
	c.waitForReady()
	blue, green := c.startTenant("blue"), c.startTenant("green")
	blueAPI, greenAPI := clientsetFor(t, c.waitForAPIServerPod("blue")), clientsetFor(t, c.waitForAPIServerPod("green"))
	informer := startInformer(t, informers.NewSharedInformerFactory(greenAPI, 0).Core().V1().ConfigMaps().Informer())
	for name, clientset := range map[string]*kubernetes.Clientset{"blue": blueAPI, "green": greenAPI} {
		createConfigMapIn(t, clientset, name)
		log, err := c.podLog(callContext(t), name)
		must(t, err)
		if strings.Contains(log, "etcdserver: permission denied") {
			t.Errorf("etcd has denied a request of %s:\n%s", name, log)
		}
	}
	const blueKey = "/blue/configmaps/default/blue"
	if got, err := blue.dial(0).Get(callContext(t), blueKey); err != nil || got.Count != 1 {
		t.Errorf("%s is %v, %v", blueKey, got, err)
	}
	waitForAccess(t, green.dial(0), "", blueKey)
	c.waitForCompaction()

	blueWatch := openWatch(t, blue.dial(0), "/blue/watched")
	c.remove(c.pod("blue"), client.GracePeriodSeconds(1))
	c.remove(blue.object)
	waitForWatchEnd(t, blueWatch)
	createConfigMapIn(t, greenAPI, "later")
	eventually(t, longTimeout, "green has its own ConfigMaps only", func(context.Context) error {
		return informer.checkConfigMaps(map[string]string{"green": "", "later": ""})
	})
}

// startTenant creates the EtcdUser and the kube-apiserver of hostedPage under the given name.
func (c *cluster) startTenant(name string) *issuedUser {
	c.t.Helper()
	adapt := strings.NewReplacer("blue", name, "=/etcd/", "=/etc/store/")
	c.applyText(adapt.Replace(readCodeBlock(c.t, hostedPage, "user")))
	user, pod := c.waitForUser(name), c.newAPIServerPod()
	pod.Name = name
	args := slices.DeleteFunc(pod.Spec.Containers[0].Args, func(arg string) bool { return strings.HasPrefix(arg, "--etcd-") })
	pod.Spec.Containers[0].Args = append(args, strings.Fields(adapt.Replace(readCodeBlock(c.t, hostedPage, "kube-apiserver")))...)
	for _, volume := range pod.Spec.Volumes {
		if volume.Name == "store" {
			volume.Secret.SecretName = user.secret.Name
		}
	}
	c.create(pod)
	return user
}

// createConfigMapIn creates an empty ConfigMap in the namespace default of another API server.
func createConfigMapIn(t testing.TB, clientset *kubernetes.Clientset, name string) {
	t.Helper()
	eventually(t, longTimeout, "create "+name, func(ctx context.Context) error {
		_, err := clientset.CoreV1().ConfigMaps("default").Create(ctx, &corev1.ConfigMap{Name: name}, metav1.CreateOptions{})
		return client.IgnoreAlreadyExists(err)
	})
}
