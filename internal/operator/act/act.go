package act

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// FieldManager is the field manager of all writes in this package.
const FieldManager = resource.FieldManager

// Actor performs actions.
type Actor struct {
	// Client is used for writes. APIReader reads directly from the API server, bypassing the cache.
	Client    client.Client
	APIReader client.Reader
	// DryRun receives the dry runs that show how admission would change an object.
	DryRun client.Writer
	Agents *memberclient.Pool
	// InvalidateSecret drops a Secret from the observer's cache, so that the next observation reads it again.
	InvalidateSecret func(types.NamespacedName)
	// BackupImage is the image of the Jobs that access backup stores.
	BackupImage string
	// ProxyEnv holds the operator's proxy variables, which these Jobs get too.
	ProxyEnv []corev1.EnvVar
	// Self identifies this operator as "namespace/name". It is compared with status.operator.
	Self string
	Now  func() time.Time
}

// Scope holds the observed objects and the connections of the cluster that an action applies to.
type Scope struct {
	// Cluster is updated in place by each status write.
	Cluster *v1alpha1.EtcdCluster
	Agents  map[etcd.MemberName]memberclient.Agent
	Pods    map[etcd.MemberName]*corev1.Pod
	PVCs    map[etcd.MemberName]*corev1.PersistentVolumeClaim
	// DesiredObjects are the rendered objects that the cluster should have, except for its Secrets.
	DesiredObjects []client.Object
	// RestoreFrom locates the backup to restore. It is nil if the location is unknown.
	RestoreFrom *resource.RestoreFrom
	// Restore is the EtcdRestore behind Observation.RestoreRequest, or nil.
	Restore *v1alpha1.EtcdRestore
	// NextStatefulSet is the StatefulSet with the pending spec changes. It is nil if the live one matches the spec.
	NextStatefulSet *appsv1.StatefulSet
	// NewImageStatefulSet matches the spec and has the operator's member image. It is nil unless the cluster keeps another.
	NewImageStatefulSet *appsv1.StatefulSet
	// RestartRecord is status.record.restart with the observed requests added, or nil.
	RestartRecord *v1alpha1.RestartRecord
	// WitnessJob is the Job that asks the store at a cold start, and NextWitness the one that would replace it. Each may be nil.
	WitnessJob  *batchv1.Job
	NextWitness *resource.WitnessRequest
	// VolumeSize is the size for a new member's volume.
	VolumeSize quantity.Quantity
	PKI        pki.Plan
	// OperatorSecret holds the operator's client certificates.
	OperatorSecret pki.Content
	// Etcd is a client for the cluster. It is nil if no member was available during the observation.
	Etcd etcdclient.Changer
}

// ErrNotYet is wrapped by transient errors. The action has not failed, and the caller should retry it soon.
var ErrNotYet = errors.New("not yet")

// notYetError matches ErrNotYet, and has only the cause as its text, so that a condition can quote it.
type notYetError struct{ error }

func (e notYetError) Unwrap() []error { return []error{ErrNotYet, e.error} }

// NotYetf formats like fmt.Errorf, and returns an error that matches ErrNotYet.
func NotYetf(format string, args ...any) error { return notYetError{fmt.Errorf(format, args...)} }

// Do performs one action. A conflict error means that an object has changed since the observation, so the caller must
// observe again. Transient errors wrap ErrNotYet.
func (a *Actor) Do(ctx context.Context, s *Scope, step action.Action) error {
	name := action.Describe(step).Name
	injectFault("before", name)
	err := a.dispatch(ctx, s, step)
	if last := s.Cluster.Status.Record.Intent; last != nil && last.Action == name {
		injectFault("after", name) // The action has started. A failed action counts too, because it may be half done.
	}
	return err
}

// dispatch records the intent, unless the handler does that itself, and calls the handler. The intent is a fence: of
// two operators with the same observation, only one proceeds.
func (a *Actor) dispatch(ctx context.Context, s *Scope, step action.Action) error {
	i := slices.IndexFunc(handlers, func(h actionHandler) bool { return h.actionType == reflect.TypeOf(step) })
	if i < 0 {
		return fmt.Errorf("unknown action %s", action.Describe(step).Name)
	}
	if !handlers[i].recordsIntent {
		if err := a.recordIntent(ctx, s, step, func(*v1alpha1.EtcdClusterStatus) {}); err != nil {
			return err
		}
	}
	return handlers[i].do(a, ctx, s, step)
}

// AdvisedError is the failure of an action that a user can end.
type AdvisedError struct {
	error
	Advice advice.Advice
}

func (e AdvisedError) Unwrap() error { return e.error }
