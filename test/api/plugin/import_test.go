//go:build envtest

package plugin

import (
	"errors"
	"io"
	"net"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestPluginImport verifies that the source rejects writes after a successful import, and accepts them again after a
// failed final copy or --undo.
func TestPluginImport(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	etcd := c.startSourceEtcd()
	write := func() error { _, err := etcd.Put(t.Context(), "key", "value"); return err }
	copyOutcomes := []int32{1, 0, 1, 0, 0} // exit codes
	startFakeController(t, &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace}}, &corev1.PodList{}, func(p *corev1.Pod) bool {
		if p.GenerateName != "fresh-import-" || p.Status.Phase != corev1.PodPending || len(copyOutcomes) == 0 {
			return false
		}
		// The pod stays Running, as with a sidecar.
		ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: copyOutcomes[0]}}
		p.Status.Phase, p.Status.ContainerStatuses = corev1.PodRunning, []corev1.ContainerStatus{{Name: "copy", State: ended}}
		copyOutcomes = copyOutcomes[1:]
		return true
	})
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		if o.Status.ObservedGeneration == o.Generation {
			return false
		}
		setReadyStatus(o)
		return true
	})
	user := c.newUserFor("import")
	assertContains(t, user.run(0, "", "import", "old", "--into", "fresh", "--dry-run"), "name: fresh", "Nothing was done")
	assertContains(t, user.run(2, "", "import", "old", "--into", "with.dot", "--dry-run"), "is invalid", "Nothing was done")
	assertContains(t, user.run(4, "no\n", "import", "old", "--into", "fresh"), "refuses writes", "nothing was done")
	assertContains(t, user.run(1, "", "import", "old", "--into", "fresh", "--yes", "--timeout=1s"), "No operator has responded", "nothing was done")
	prototype := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace}}
	startFakeController(t, prototype, &v1alpha1.EtcdRestoreList{}, func(r *v1alpha1.EtcdRestore) bool {
		unanswered := len(r.Status.Conditions) == 0
		r.Status.Conditions = withCondition(r.Status.Conditions, v1alpha1.ConditionComplete, metav1.ConditionFalse, "ClusterNotFound", "There is none.", r.Generation)
		return unanswered
	})
	assertContains(t, user.run(1, "", "import", "old", "--into", "fresh", "--yes"), "old was not changed")
	assertContains(t, user.run(1, "", "import", "old", "--into", "fresh", "--yes"), "accepts writes again, and no cluster was created")
	if err := write(); err != nil {
		t.Errorf("after a failure a write to the source returns %v", err)
	}
	assertContains(t, user.run(0, "", "import", "old", "--into", "fresh", "--yes"), "https://fresh-client:2379")
	imported := &v1alpha1.EtcdCluster{}
	if err := server.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: "fresh"}, imported); err != nil || imported.Spec.Bootstrap != nil {
		t.Errorf("the cluster still names the copy: %+v, %v", imported.Spec.Bootstrap, err)
	}
	if err := write(); !errors.Is(err, rpctypes.ErrCorrupt) {
		t.Errorf("after the import a write to the source returns %v", err)
	}
	assertContains(t, user.run(3, "", "import", "old", "--into", "other", "--yes"), user.suggestedCommand("import old --undo"))
	assertContains(t, user.run(0, "yes\n", "import", "old", "--undo"), "will accept writes again")
	if err := write(); err != nil {
		t.Errorf("after --undo a write to the source returns %v", err)
	}
	assertContains(t, user.run(2, "", "import", "old", "--into", "fresh", "--yes"), "fresh already")
}

// startSourceEtcd creates an unmanaged StatefulSet whose pod leads to a real etcd, and returns a client for that etcd.
func (c *cluster) startSourceEtcd() *clientv3.Client {
	c.t.Helper()
	labels := map[string]string{"app": "old"}
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "old"}, Spec: appsv1.StatefulSetSpec{
		Replicas: ptr.To[int32](1), ServiceName: "old", Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "etcd", Image: "etcd"}}},
		},
	}}
	createObjects(c.t, set)
	pod := c.createReadyPod("old-0")
	pod.Labels, pod.OwnerReferences = labels, []metav1.OwnerReference{*metav1.NewControllerRef(set, appsv1.SchemeGroupVersion.WithKind("StatefulSet"))}
	if err := server.Update(c.t.Context(), pod); err != nil {
		c.t.Fatal(err)
	}
	pod.Status.PodIP, pod.Status.PodIPs = "10.0.0.1", []corev1.PodIP{{IP: "10.0.0.1"}}
	if err := server.Status().Update(c.t.Context(), pod); err != nil {
		c.t.Fatal(err)
	}
	address := c.startPlaintextEtcd()
	setPortHandler(pod, 2379, func(clientConn net.Conn) {
		defer func() { _ = clientConn.Close() }()
		upstream, err := net.Dial("tcp", strings.TrimPrefix(address, "http://"))
		if err != nil {
			return
		}
		defer func() { _ = upstream.Close() }()
		go func() { _, _ = io.Copy(upstream, clientConn); _ = upstream.Close() }()
		_, _ = io.Copy(clientConn, upstream)
	})
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{address}})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = etcd.Close() })
	return etcd
}
