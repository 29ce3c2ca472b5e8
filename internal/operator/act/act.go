package act

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// FieldManager owns every field that Quorate applies.
const FieldManager = resource.FieldManager

// Actor performs actions.
type Actor struct {
	// Client writes; Live reads from the API server itself.
	Client client.Client
	Live   client.Reader
	Agents *memberclient.Pool
	// Forget makes the next observation read a Secret again.
	Forget func(types.NamespacedName)
	// BackupImage is the image of the Jobs that reach stores.
	BackupImage string
	// Self is this operator, "namespace/name".
	Self string
	Now  func() time.Time
}

// Scope is what was observed of the cluster that is acted on.
type Scope struct {
	// Cluster is updated in place by what is recorded on it.
	Cluster *v1alpha1.EtcdCluster
	Agents  map[etcd.MemberName]memberclient.Agent
	Pods    map[etcd.MemberName]*corev1.Pod
	Claims  map[etcd.MemberName]*corev1.PersistentVolumeClaim
	Wanted  []client.Object
	// From is where the data to begin with comes from; nil when it is not known.
	From *resource.RestoreFrom
	// Restore is the EtcdRestore that the observation's Request is of; nil for none.
	Restore *v1alpha1.EtcdRestore
	// Restored are the keys of the EtcdRestores that were carried out.
	Restored []string
	// Next is the StatefulSet that follows the spec; nil when the live one does.
	Next *appsv1.StatefulSet
	PKI  pki.Plan
	// Etcd asks the cluster again; nil when no member was there to answer.
	Etcd etcdclient.Changer
}

// ErrNotYet is wrapped by refusals that pass by themselves: the action is under
// way and wants to be tried again soon.
var ErrNotYet = errors.New("not yet")

// notYetError matches ErrNotYet, and has only the cause as its text, so that a condition can quote it.
type notYetError struct{ error }

func (e notYetError) Unwrap() []error { return []error{ErrNotYet, e.error} }

func notYetf(format string, args ...any) error { return notYetError{fmt.Errorf(format, args...)} }

// Do performs one action. A conflict means that the world has moved since it
// was observed: observe again.
func (a *Actor) Do(ctx context.Context, s *Scope, step action.Action) error {
	name := action.Describe(step).Name
	fault("before", name)
	err := a.do(ctx, s, step)
	if last := s.Cluster.Status.Intent; last != nil && last.Action == name {
		fault("after", name) // it was begun; also when it failed, which may be halfway
	}
	return err
}

// do fences all that is not itself a record: of two operators with the same view only one goes on.
func (a *Actor) do(ctx context.Context, s *Scope, step action.Action) error {
	i := slices.IndexFunc(handlers, func(p actionHandler) bool { return p.actionType == reflect.TypeOf(step) })
	if i < 0 {
		return fmt.Errorf("unknown action %T", step)
	}
	if !handlers[i].recordsIntent {
		if err := a.record(ctx, s, step, func(*v1alpha1.EtcdClusterStatus) {}); err != nil {
			return err
		}
	}
	return handlers[i].do(a, ctx, s, step)
}
