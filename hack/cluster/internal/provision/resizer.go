package provision

import (
	"context"
	"fmt"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"

	"github.com/quorate/quorate/hack/cluster/internal/storage"
)

const provisionedByAnnotation = "pv.kubernetes.io/provisioned-by"

// resizer expands the volume of a PVC whose request exceeds its capacity.
type resizer struct {
	client kubernetes.Interface
	queue  workqueue.TypedRateLimitingInterface[cache.ObjectName]
}

func newResizer(client kubernetes.Interface, pvcInformer cache.SharedInformer) (*resizer, error) {
	limiter := workqueue.NewTypedItemExponentialFailureRateLimiter[cache.ObjectName](200*time.Millisecond, 10*time.Second)
	r := &resizer{client: client, queue: workqueue.NewTypedRateLimitingQueue(limiter)}
	enqueue := func(o any) {
		if c, ok := o.(*corev1.PersistentVolumeClaim); ok && needsExpansion(c) {
			r.queue.Add(cache.MetaObjectToName(c))
		}
	}
	_, err := pvcInformer.AddEventHandler(cache.ResourceEventHandlerFuncs{
		AddFunc: enqueue, UpdateFunc: func(_, o any) { enqueue(o) },
	})
	return r, err
}

// needsExpansion reports whether the PVC is bound and requests more than its capacity.
func needsExpansion(pvc *corev1.PersistentVolumeClaim) bool {
	capacity := pvc.Status.Capacity[corev1.ResourceStorage]
	return pvc.Status.Phase == corev1.ClaimBound && capacity.Cmp(pvc.Spec.Resources.Requests[corev1.ResourceStorage]) < 0
}

// run processes the queue until ctx is done.
func (r *resizer) run(ctx context.Context) {
	go func() {
		<-ctx.Done()
		r.queue.ShutDown()
	}()
	for {
		key, shutdown := r.queue.Get()
		if shutdown {
			return
		}
		if err := r.expandVolume(ctx, key); err != nil {
			klog.ErrorS(err, "Growing a volume failed; it is tried again", "claim", key)
			r.queue.AddRateLimited(key)
		} else {
			r.queue.Forget(key)
		}
		r.queue.Done(key)
	}
}

// expandVolume enlarges the backing file, loop device and filesystem, and then updates the PV and the PVC. The kubelet
// completes the resize by updating the PVC's capacity.
func (r *resizer) expandVolume(ctx context.Context, key cache.ObjectName) error {
	pvc, err := r.client.CoreV1().PersistentVolumeClaims(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		return nil
	}
	if err != nil {
		return err
	}
	pv, err := r.client.CoreV1().PersistentVolumes().Get(ctx, pvc.Spec.VolumeName, metav1.GetOptions{})
	if err != nil {
		return err
	}
	if !needsExpansion(pvc) || pv.Spec.Local == nil || pv.Annotations[provisionedByAnnotation] != Name {
		return nil
	}
	want := pvc.Spec.Resources.Requests[corev1.ResourceStorage]
	dir, name := filepath.Split(pv.Spec.Local.Path)
	if err := (storage.Volume{Dir: filepath.Clean(dir), Name: name}).Expand(ctx, want.Value()); err != nil {
		return err
	}
	if err := r.updatePVCapacity(ctx, pv, want); err != nil {
		return err
	}
	return r.markResizePending(ctx, pvc)
}

func (r *resizer) updatePVCapacity(ctx context.Context, pv *corev1.PersistentVolume, want resource.Quantity) error {
	if capacity := pv.Spec.Capacity[corev1.ResourceStorage]; capacity.Cmp(want) >= 0 {
		return nil
	}
	pv = pv.DeepCopy()
	pv.Spec.Capacity[corev1.ResourceStorage] = want
	if _, err := r.client.CoreV1().PersistentVolumes().Update(ctx, pv, metav1.UpdateOptions{}); err != nil {
		return fmt.Errorf("raise the capacity of %s: %w", pv.Name, err)
	}
	return nil
}

// markResizePending sets the PVC condition FileSystemResizePending, which the kubelet waits for.
func (r *resizer) markResizePending(ctx context.Context, pvc *corev1.PersistentVolumeClaim) error {
	const pending = corev1.PersistentVolumeClaimFileSystemResizePending
	for _, c := range pvc.Status.Conditions {
		if c.Type == pending && c.Status == corev1.ConditionTrue {
			return nil
		}
	}
	pvc = pvc.DeepCopy()
	pvc.Status.Conditions = []corev1.PersistentVolumeClaimCondition{{
		Type: pending, Status: corev1.ConditionTrue, LastTransitionTime: metav1.Now(),
		Message: "Waiting for the kubelet to conclude the resize of the volume on its node.",
	}}
	_, err := r.client.CoreV1().PersistentVolumeClaims(pvc.Namespace).UpdateStatus(ctx, pvc, metav1.UpdateOptions{})
	if err != nil {
		return fmt.Errorf("announce the resize of %s: %w", pvc.Name, err)
	}
	return nil
}
