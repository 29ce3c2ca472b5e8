//go:build envtest

package plugin

import (
	"errors"
	"fmt"
	"io"
	"net"
	"reflect"
	"strings"
	"sync/atomic"
	"testing"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// TestPluginImport moves a StatefulSet with the documented permissions. The API server must accept each object of the command, and
// the manifest that it prints. The package of the command tests its failures.
func TestPluginImport(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	source := c.startSourceEtcd()
	write := func() error { _, err := source.Put(t.Context(), "key", "value"); return err }
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: c.namespace, Name: name} }
	exists := func(name string, o client.Object) bool {
		return server.Get(t.Context(), client.ObjectKey{Namespace: c.namespace, Name: name}, o) == nil
	}
	spec := corev1.ServiceSpec{Selector: map[string]string{"app": "old"}, Ports: []corev1.ServicePort{{Name: "client", Port: 2379}}}
	service := &corev1.Service{ObjectMeta: named("old-clients"), Spec: *spec.DeepCopy()}
	headless := &corev1.Service{ObjectMeta: named("old"), Spec: *spec.DeepCopy()}
	headless.Spec.ClusterIP = corev1.ClusterIPNone
	createObjects(t, service, headless)
	user, args := c.newUserFor("import"), []string{"import", "old", "--into", "fresh"}
	assertContains(t, user.run(0, "", append(args, "--dry-run")...), "name: fresh", "plaintext: Anonymous", "Nothing was done")
	assertContains(t, user.run(2, "", "import", "old", "--into", "with.dot", "--dry-run"), "is invalid", "Nothing was done")
	assertContains(t, user.run(1, "", append(args, "--yes", "--timeout=1s")...), "No operator has responded", "fresh is deleted")

	var hangs atomic.Bool
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		before := o.Status.Move
		o.Status.Record.Move = v1alpha1.MoveRecord{}
		if o.Status.Move = playMove(t, o, source, hangs.Load()); o.Status.Move != nil {
			o.Status.Record.Move.Fence = etcd.FenceOf(string(o.UID)).String()
		}
		if o.Status.Move != nil && o.Status.Move.Phase == v1alpha1.MoveOpen {
			o.Status.ClusterID = "9b0e8d810384b93e" // An open cluster has formed, even while status.move remains.
		}
		return !reflect.DeepEqual(before, o.Status.Move)
	})
	hangs.Store(true)
	assertContains(t, user.run(1, "", append(args, "--yes", "--pause-limit=1s")...), "no EndpointSlice can be created", "old accepts writes")
	hangs.Store(false)
	assertContains(t, user.run(0, "", append(args, "--prepare")...), "Expected pause of writes: ", user.suggestedCommand("import old --into fresh --undo"))
	assertContains(t, user.run(0, "yes\n", append(args, "--undo")...), "will accept writes again")
	if err := write(); err != nil || exists("fresh", &v1alpha1.EtcdCluster{}) {
		t.Fatalf("after --undo, the new cluster exists, or a write to the source returns %v", err)
	}

	// Without a StatefulSet controller, the command cannot know that no pod will appear.
	assertContains(t, user.run(0, "", append(args, "--prepare")...), "is prepared")
	createObjects(t, &corev1.Service{ObjectMeta: named("fresh-client"), Spec: corev1.ServiceSpec{Ports: spec.Ports}})
	admin := c.newAdmin()
	assertContains(t, admin.run(3, "", append(args, "--yes", "--timeout=2s")...), "EndpointSlice old-moved", "Pods of old still exist", "To continue")
	startFakeController(t, &appsv1.StatefulSet{ObjectMeta: named("old")}, &appsv1.StatefulSetList{}, func(set *appsv1.StatefulSet) bool {
		_ = server.Delete(t.Context(), &corev1.Pod{ObjectMeta: named("old-0")}, client.GracePeriodSeconds(0))
		set.Status.ObservedGeneration = set.Generation
		return true
	})
	out, moved := admin.run(0, "", args...), &v1alpha1.EtcdCluster{}
	assertContains(t, out, "Writes paused for ")
	if !exists("fresh", moved) || moved.Spec.Bootstrap != nil || len(moved.Annotations) != 1 || exists("fresh-import", &corev1.Secret{}) {
		t.Errorf("the move has left more or less than the record of the old names: %+v", moved)
	}
	if !exists("old-clients", service) || !exists("old", headless) || service.Spec.Selector["app"] != "" || len(headless.Spec.Selector) > 0 {
		t.Errorf("the Services select %v and %v", service.Spec.Selector, headless.Spec.Selector)
	}
	assertContains(t, moved.Annotations[v1alpha1.AnnotationMovedFrom], `"endpoints":true`)
	assertContains(t, user.run(3, "", append(args, "--undo", "--yes")...), "cannot be undone")
	if err := write(); !errors.Is(err, rpctypes.ErrCorrupt) {
		t.Errorf("after the move, a write to the source returns %v", err)
	}

	manifest := strings.TrimPrefix(user.run(0, "", append(args, "--print-old-names")...), "---\n")
	documents := strings.Split(manifest, "---\n")
	for _, document := range documents {
		o := &unstructured.Unstructured{}
		err := yaml.Unmarshal([]byte(document), o)
		if o.GetKind() != "Endpoints" { // The API server has deleted them with their Service.
			err = errors.Join(err, server.Delete(t.Context(), o.DeepCopy()))
		}
		if err = errors.Join(err, server.Create(t.Context(), o)); err != nil || len(documents) != 4 {
			t.Errorf("one of %d documents cannot replace its object: %v\n%s", len(documents), err, document)
		}
	}
}

// playMove returns the next status.move of a cluster. If it hangs, it never starts on its last copy.
func playMove(t *testing.T, c *v1alpha1.EtcdCluster, source *clientv3.Client, hangs bool) *v1alpha1.MoveStatus {
	if c.Spec.Bootstrap == nil {
		return nil
	}
	status := &v1alpha1.MoveStatus{Phase: v1alpha1.MoveRehearsed}
	alarms, err := source.AlarmList(t.Context())
	if err != nil || len(alarms.Alarms) == 0 || hangs {
		return status
	}
	status.Phase, status.Revision = v1alpha1.MoveFenced, alarms.Header.Revision
	if c.Annotations[v1alpha1.AnnotationSourceStopped] == fmt.Sprintf("%s/%d", etcd.FenceOf(string(c.UID)), status.Revision) {
		status.Phase = v1alpha1.MoveOpen
	}
	return status
}

// startSourceEtcd creates an unmanaged StatefulSet whose pod leads to a real etcd, and returns a client for that etcd.
func (c *cluster) startSourceEtcd() *clientv3.Client {
	c.t.Helper()
	labels := map[string]string{"app": "old"}
	set := &appsv1.StatefulSet{Namespace: c.namespace, Name: "old", Spec: appsv1.StatefulSetSpec{
		Replicas: new(int32(1)), ServiceName: "old", Selector: &metav1.LabelSelector{MatchLabels: labels},
		Template: corev1.PodTemplateSpec{
			Labels: labels,
			Spec:   corev1.PodSpec{Containers: []corev1.Container{{Name: "etcd", Image: "etcd"}}},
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
	source, err := clientv3.New(clientv3.Config{Endpoints: []string{address}})
	if err != nil {
		c.t.Fatal(err)
	}
	c.t.Cleanup(func() { _ = source.Close() })
	return source
}
