package source

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// workload is what a StatefulSet and an EtcdCluster have in common: a Kubernetes object with a claim, and pods.
type workload[T client.Object] struct {
	podAccess
	destination *Destination
	// object is that of the last observation or write. If isDeleted, it has only a name.
	object    T
	isDeleted bool
	// isStopped reports whether the spec asks for no pods.
	isStopped func(T) bool
}

// Options are the flags and facts with which a StatefulSet or an EtcdCluster is loaded.
type Options struct {
	Credentials Credentials
	// MayBeDeleted accepts a source that no longer exists.
	MayBeDeleted bool
	// HasMoved accepts a source without credentials. A repair then asks, as for a source that does not answer.
	HasMoved bool
}

// load reads the object, which has its namespace and name.
func (w *workload[T]) load(ctx context.Context, sess *session.Session, kind string, options Options) error {
	w.sess = sess
	err := sess.Get(ctx, client.ObjectKeyFromObject(w.object), w.object)
	if !apierrors.IsNotFound(err) {
		return err
	}

	if w.isDeleted = options.MayBeDeleted || options.HasMoved; w.isDeleted {
		return nil
	}
	return fmt.Errorf("there is no %s %s in the namespace %s. Run `kubectl get %ss -A` to list them. "+
		"If it was deleted during a move, and its pods are gone, add --source-stopped", kind, w.object.GetName(), sess.Namespace, strings.ToLower(kind))
}

// observe returns the part of an observation that does not depend on the kind.
func (w *workload[T]) observe(ctx context.Context) (moveplan.Source, error) {
	if w.isDeleted {
		return moveplan.Source{Control: moveplan.Deleted}, nil
	}

	current := w.object.DeepCopyObject().(T)
	if err := w.sess.Get(ctx, client.ObjectKeyFromObject(current), current); err != nil {
		return moveplan.Source{}, err
	}
	if current.GetUID() != w.object.GetUID() {
		return moveplan.Source{}, exit.Errorf(exit.Failed,
			"%s was deleted and created again, so it is no longer the source of this move, and stays as it is", current.GetName())
	}

	w.object = current
	return w.describe(current), nil
}

func (w *workload[T]) describe(object T) moveplan.Source {
	claim := annotation.Read[Claim](object, v1alpha1.AnnotationMovedTo)
	return moveplan.Source{
		Control: moveplan.Managed, Claim: claim.Claim, ClaimNamesTarget: w.destination.isNamedBy(claim),
		Generation: object.GetGeneration(), IsStopped: w.isStopped(object),
	}
}

// Claim implements Controller.
func (w *workload[T]) Claim() Claim {
	return annotation.Read[Claim](w.object, v1alpha1.AnnotationMovedTo)
}

// swap writes the claim together with another change of the object.
func (w *workload[T]) swap(ctx context.Context, claim Claim, change func(T)) (err error) {
	observed := w.describe(w.object)
	isUnchanged := func(current T) bool { return observed.Permits(w.describe(current)) }

	w.object, err = annotation.Swap(ctx, w.sess, w.object, isUnchanged, func(object T) {
		annotation.Write(object, v1alpha1.AnnotationMovedTo, claim)
		if claim.Fence == 0 {
			delete(object.GetAnnotations(), v1alpha1.AnnotationMovedTo)
		}
		change(object)
	})
	return err
}

// CheckStopped implements Controller. The command sees for itself when the pods are gone.
func (w *workload[T]) CheckStopped(context.Context) error { return nil }

// deletePods shortens the grace period of each member's pod, because etcd would wait for its clients' watches.
func (w *workload[T]) deletePods(ctx context.Context) error {
	const gracePeriodSeconds = 1 // Zero would remove the pod before its process has ended.

	pods, err := w.listPods(ctx)
	for _, p := range pods {
		if p.DeletionGracePeriodSeconds == nil || *p.DeletionGracePeriodSeconds > gracePeriodSeconds {
			err = cmp.Or(err, client.IgnoreNotFound(w.sess.Delete(ctx, &p, client.GracePeriodSeconds(gracePeriodSeconds))))
		}
	}
	return err
}

func mayRun(p corev1.Pod) bool {
	return p.Status.Phase != corev1.PodSucceeded && p.Status.Phase != corev1.PodFailed
}
