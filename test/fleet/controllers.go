package fleet

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	toolscache "k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

// workload is the simulation of Kubernetes for a cluster.
type workload struct {
	simcluster.Workload
	// clientSlice and peerSlice are as last written.
	clientSlice, peerSlice discoveryv1.EndpointSlice
	// secret is the content of the member Secret. It is read again after a pod was replaced.
	secret pki.Content
}

// startControllers starts the watches and the workers that play Kubernetes' controllers and the kubelet.
func (f *Fleet) startControllers(ctx context.Context) (err error) {
	f.queue = workqueue.NewTypedRateLimitingQueue(workqueue.NewTypedItemExponentialFailureRateLimiter[*Cluster](20*time.Millisecond, time.Second))
	context.AfterFunc(ctx, f.queue.ShutDown)
	if f.cache, err = cache.New(f.env.Config, cache.Options{Scheme: f.Client.Scheme(), DefaultTransform: cache.TransformStripManagedFields()}); err != nil {
		return err
	}
	handler := toolscache.ResourceEventHandlerFuncs{AddFunc: f.dispatchEvent, UpdateFunc: func(_, object any) { f.dispatchEvent(object) }}
	for _, kind := range []client.Object{
		&v1alpha1.EtcdCluster{}, &appsv1.StatefulSet{}, &corev1.Pod{}, &corev1.PersistentVolumeClaim{}, &policyv1.PodDisruptionBudget{},
	} {
		informer, err := f.cache.GetInformer(ctx, kind)
		if err != nil {
			return err
		}
		if _, err := informer.AddEventHandler(handler); err != nil {
			return err
		}
	}
	f.workers.Go(func() { _ = f.cache.Start(ctx) })
	for range parallelRequests {
		f.workers.Go(func() { f.runWorker(ctx) })
	}
	f.cache.WaitForCacheSync(ctx)
	return ctx.Err()
}

func (f *Fleet) dispatchEvent(event any) {
	object := event.(client.Object)
	key := client.ObjectKeyFromObject(object)
	if owner := metav1.GetControllerOf(object); owner != nil {
		key.Name = owner.Name
	} else if name := object.GetLabels()[v1alpha1.LabelCluster]; name != "" {
		key.Name = name
	}
	f.mu.Lock()
	c := f.clusters[key]
	f.mu.Unlock()
	if c == nil {
		return
	}
	if etcdCluster, ok := object.(*v1alpha1.EtcdCluster); ok {
		c.recordObject(etcdCluster)
	} else {
		f.queue.Add(c)
	}
}

func (f *Fleet) runWorker(ctx context.Context) {
	for {
		c, shutDown := f.queue.Get()
		if shutDown {
			return
		}
		err := c.syncWorkload(ctx)
		c.mu.Lock()
		c.syncError = err
		c.mu.Unlock()
		if err != nil {
			f.queue.AddRateLimited(c)
		} else {
			f.queue.Forget(c)
		}
		f.queue.Done(c)
	}
}

func (c *Cluster) syncWorkload(ctx context.Context) error {
	if err := c.fleet.cache.Get(ctx, c.Key, &appsv1.StatefulSet{}); err != nil {
		return client.IgnoreNotFound(err)
	}

	// SyncPods reads from the API server, so it runs only if the cache shows work. The events of its pods lead back here.
	pods := c.listActivePods(ctx)
	if len(pods) < Replicas {
		_, err := c.workload.SyncPods(ctx, kubelets{c})
		return err
	}

	// Each step is done for all members, because the readiness of one depends on the processes of the others.
	for _, step := range []func(context.Context, *member, *corev1.Pod) error{c.syncProcess, c.syncPodStatus} {
		for n, pod := range pods {
			if err := step(ctx, c.members[n], pod); err != nil {
				return err
			}
		}
	}

	err := errors.Join(
		c.syncEndpoints(ctx, &c.workload.clientSlice, names.ClientService(c.Key.Name), pods, resource.IsServing),
		c.syncEndpoints(ctx, &c.workload.peerSlice, names.PeersService(c.Key.Name), pods, func(resource.Object) bool { return true }),
		c.workload.SyncBudget(ctx), c.workload.CompleteValidators(ctx),
	)
	c.hasWorkload.CompareAndSwap(false, err == nil)
	return err
}

// listActivePods returns the cached pods that are not terminating, in the order of their ordinals.
func (c *Cluster) listActivePods(ctx context.Context) (pods []*corev1.Pod) {
	for _, m := range c.members {
		pod := &corev1.Pod{}
		if err := c.fleet.cache.Get(ctx, client.ObjectKey{Namespace: c.Key.Namespace, Name: string(m.name)}, pod); err == nil && pod.DeletionTimestamp == nil {
			pods = append(pods, pod)
		}
	}
	return pods
}

// syncEndpoints writes the EndpointSlice of a Service if it differs from last, and then updates last.
func (c *Cluster) syncEndpoints(
	ctx context.Context, last *discoveryv1.EndpointSlice, service string, pods []*corev1.Pod, selects func(resource.Object) bool,
) (err error) {
	slice := &discoveryv1.EndpointSlice{
		Namespace: c.Key.Namespace, Name: service, Labels: labels.Merge(resource.Labels(c.Key.Name), labels.Set{discoveryv1.LabelServiceName: service}),
		AddressType: discoveryv1.AddressTypeIPv4, Ports: []discoveryv1.EndpointPort{{Name: new("client"), Port: new(int32(simcluster.EtcdPort.Number))}},
	}
	for n, pod := range pods {
		if ready := resource.IsPodAvailable(pod); selects(pod) {
			slice.Endpoints = append(slice.Endpoints, discoveryv1.Endpoint{
				Addresses:  []string{fmt.Sprintf("192.0.2.%d", n+1)}, // The API server rejects loopback addresses.
				Conditions: discoveryv1.EndpointConditions{Ready: &ready, Serving: &ready, Terminating: new(false)},
				TargetRef:  &corev1.ObjectReference{Kind: "Pod", Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID}, NodeName: new(pod.Spec.NodeName),
			})
		}
	}
	if last.UID == "" {
		err = c.fleet.Client.Create(ctx, slice)
	} else if equality.Semantic.DeepEqual(last.Endpoints, slice.Endpoints) {
		return nil
	} else {
		err = c.fleet.Client.Update(ctx, slice)
	}
	if err == nil {
		*last = *slice
	}
	return err
}
