package embedded

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"runtime"
	"sync"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	listers "k8s.io/client-go/listers/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/provision"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// Daemon is the name of the daemon that calls Run, and of its subcommand.
const Daemon = "embedded-nodes"

// Register creates the cluster's Node objects and its default StorageClass, unless they exist.
func Register(ctx context.Context, client kubernetes.Interface, l state.Layout, c *state.Cluster) error {
	for _, n := range c.Nodes {
		if err := os.MkdirAll(l.ForNode(n).VolumesDir(), 0o700); err != nil {
			return err
		}
		if _, err := client.CoreV1().Nodes().Create(ctx, nodeObject(c, n), metav1.CreateOptions{}); err != nil && !apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("create Node %s: %w", n.Name, err)
		}
	}
	_, err := client.StorageV1().StorageClasses().Create(ctx, &storagev1.StorageClass{
		Name: "standard", Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"},
		Provisioner:       provision.Name,
		VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer),
	}, metav1.CreateOptions{})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("create the default StorageClass: %w", err)
	}
	return nil
}

// nodeObject returns a Node that is always Ready. Its capacity only serves the scheduler, and is not enforced.
func nodeObject(c *state.Cluster, n state.Node) *corev1.Node {
	return &corev1.Node{
		Name: n.Name, Labels: map[string]string{
			corev1.LabelHostname: n.Name, corev1.LabelTopologyZone: n.Zone(), corev1.LabelOSStable: runtime.GOOS, corev1.LabelArchStable: runtime.GOARCH,
		},
		Status: corev1.NodeStatus{
			Capacity: corev1.ResourceList{
				corev1.ResourceCPU: resource.MustParse("8"), corev1.ResourceMemory: resource.MustParse("32Gi"),
				corev1.ResourceEphemeralStorage: resource.MustParse("100Gi"), corev1.ResourcePods: resource.MustParse("110"),
			},
			Conditions:      []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now()}},
			Addresses:       []corev1.NodeAddress{{Type: corev1.NodeInternalIP, Address: c.Plan().ControlPlaneIPs()[0].String()}},
			DaemonEndpoints: corev1.NodeDaemonEndpoints{KubeletEndpoint: corev1.DaemonEndpoint{Port: network.LoopbackKubeletPort}},
			NodeInfo:        corev1.NodeSystemInfo{KubeletVersion: "embedded", OperatingSystem: runtime.GOOS, Architecture: runtime.GOARCH},
		},
	}
}

// nodeRuntime runs the pods of all nodes of one cluster.
type nodeRuntime struct {
	layout  state.Layout
	cluster *state.Cluster
	client  kubernetes.Interface

	pods       listers.PodLister
	services   listers.ServiceLister
	secrets    listers.SecretLister
	configMaps listers.ConfigMapLister

	workerGroup sync.WaitGroup

	mu      sync.Mutex
	workers map[types.UID]*podWorker
	lastIP  netip.Addr
}

// Run serves the nodes of the cluster in l until ctx ends, and then kills all pods' processes. The next Run starts them again.
func Run(ctx context.Context, l state.Layout) error {
	c, err := l.Load()
	if err != nil {
		return err
	}
	config, err := clientcmd.BuildConfigFromFlags("", l.Kubeconfig())
	if err != nil {
		return fmt.Errorf("read kubeconfig: %w", err)
	}
	config.QPS, config.Burst = 200, 400
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	core := factory.Core().V1()
	n := &nodeRuntime{
		layout: l, cluster: c, client: client, workers: map[types.UID]*podWorker{},
		pods: core.Pods().Lister(), services: core.Services().Lister(), secrets: core.Secrets().Lister(), configMaps: core.ConfigMaps().Lister(),
	}
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return daemon.Set{Dir: l.DaemonsDir()}.KillIfOrphaned(ctx) })
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	if err := errors.Join(
		onChange(ctx, core.Pods().Informer(), n.syncPod),
		onChange(ctx, core.Services().Informer(), newServiceProxy(n).syncService),
	); err != nil {
		return err
	}
	go func() { // the provisioner's library does not return when ctx ends
		if err := provision.Run(ctx, l.Kubeconfig(), l.VolumeRoot(), provision.Directories); err != nil {
			klog.Fatal(err)
		}
	}()
	group.Go(func() error { return n.serveDNS(ctx) })
	group.Go(func() error { return n.serveKubeletAPI(ctx) })
	err = group.Wait()
	factory.Shutdown()
	n.workerGroup.Wait()
	return err
}

// onChange calls handler for each object of the informer, and again after each change. Calls do not overlap.
func onChange[T any](ctx context.Context, informer cache.SharedIndexInformer, handler func(ctx context.Context, object T, deleted bool)) error {
	_, err := informer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: func(object any) { handler(ctx, object.(T), false) },
		UpdateFunc: func(old, object any) {
			// After a relist, an object that was replaced under the same name arrives as an update.
			if old.(metav1.Object).GetUID() != object.(metav1.Object).GetUID() {
				handler(ctx, old.(T), true)
			}
			handler(ctx, object.(T), false)
		},
		DeleteFunc: func(object any) {
			if tombstone, ok := object.(cache.DeletedFinalStateUnknown); ok {
				object = tombstone.Obj
			}
			handler(ctx, object.(T), true)
		},
	})
	return err
}

// syncPod passes the newest version of a scheduled pod to its worker, and starts the worker if there is none.
func (n *nodeRuntime) syncPod(ctx context.Context, pod *corev1.Pod, deleted bool) {
	if pod.Spec.NodeName == "" {
		return
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	if worker := n.workers[pod.UID]; worker != nil {
		worker.update(pod, deleted)
		return
	}
	worker := newPodWorker(ctx, n, pod, n.allocateIP(pod))
	worker.update(pod, deleted)
	n.workers[pod.UID] = worker
	n.workerGroup.Go(func() {
		worker.run(ctx)
		n.mu.Lock()
		defer n.mu.Unlock()
		delete(n.workers, pod.UID)
	})
}

// allocateIP returns the pod's address. It cycles through the pod range, so that an address is reused as late as
// possible. The result is empty if the range is exhausted. The caller holds n.mu.
func (n *nodeRuntime) allocateIP(pod *corev1.Pod) string {
	if pod.Status.PodIP != "" {
		return pod.Status.PodIP
	}
	used := map[string]bool{}
	pods, _ := n.pods.List(labels.Everything()) // a lister's List does not fail
	for _, p := range pods {
		used[p.Status.PodIP] = true
	}
	for _, worker := range n.workers {
		used[worker.ip] = true
	}
	subnet := n.cluster.Plan().PodCIDRs()[0]
	for range len(used) + 1 {
		if n.lastIP = n.lastIP.Next(); !subnet.Contains(n.lastIP) {
			n.lastIP = subnet.Addr().Next()
		}
		if !used[n.lastIP.String()] {
			return n.lastIP.String()
		}
	}
	return ""
}

// findWorker returns the worker of the named pod, or nil.
func (n *nodeRuntime) findWorker(namespace, name string) *podWorker {
	pod, err := n.pods.Pods(namespace).Get(name)
	if err != nil {
		return nil
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.workers[pod.UID]
}

// namespaceOf returns the namespace of the pod with the given address, or "".
func (n *nodeRuntime) namespaceOf(ip string) string {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, worker := range n.workers {
		if worker.ip == ip {
			return worker.pod().Namespace
		}
	}
	return ""
}
