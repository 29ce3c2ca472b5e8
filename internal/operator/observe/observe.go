package observe

import (
	"context"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Observer reads everything that a decision about one cluster depends on.
type Observer struct {
	// Cached is the label-restricted cache, Live the API server itself.
	Cached, Live client.Reader
	Secrets      *Secrets
	Agents       *memberclient.Pool
	Etcd         *etcdclient.Pool
	// DryRun is only sent dry runs; nil sends none.
	DryRun client.Writer
	// Issued remembers the Certificates that were in order; nil remembers none.
	Issued *Issued
	// Renderer says what objects a cluster shall have.
	Renderer resource.Renderer
	// Domains are the cluster domains that certificates shall cover.
	Domains []string
	// Cordoned finds the nodes that are cordoned, and may find others; nil where
	// nodes may not be watched.
	Cordoned client.Reader
	// Nodes remembers how many nodes there are; nil remembers none, and none is counted.
	Nodes *Nodes
	// Self is this operator, "namespace/name".
	Self string
	Now  func() time.Time
	// CompareEvery is how often the keys of all members are compared; zero: only when
	// etcd is compacted.
	CompareEvery time.Duration
	// compared is where objects are read from that are only compared with what
	// they shall be; nil for Cached.
	compared client.Reader
}

// Confirming returns an observer that takes the API server's own word for all
// that a membership rests on: the spec, the record, pods, claims, endpoints, the members'
// certificates and the StatefulSet. What is merely compared with what it shall be still comes from
// the cache: a Service that is behind only makes another decision, or none.
func (o *Observer) Confirming() *Observer {
	confirming := *o
	confirming.Cached, confirming.compared = o.Live, o.Cached
	return &confirming
}

func (o *Observer) confirms() bool { return o.compared != nil }

// Forget lets go of all that is kept of a cluster which is gone, or another
// operator's: connections to its members, and the Secrets of its namespace.
func (o *Observer) Forget(cluster types.NamespacedName) {
	o.Agents.Drop(cluster.String())
	o.Etcd.Drop(cluster.String())
	o.Secrets.forgetAll(cluster.Namespace)
}

// Result is one observation and what acting on it needs.
type Result struct {
	Desired     state.Desired
	Observation state.Observation
	// Agents says how each member's agent is reached.
	Agents map[etcd.MemberName]memberclient.Agent
	// Pods and Claims are the live objects by member.
	Pods   map[etcd.MemberName]*corev1.Pod
	Claims map[etcd.MemberName]*corev1.PersistentVolumeClaim
	// Wanted are the objects that the cluster shall have.
	Wanted []client.Object
	// Next is the StatefulSet that follows the spec; nil when the live one does.
	Next *appsv1.StatefulSet
	// From is the backup to begin with; nil when there is none, or it is not known.
	From *resource.RestoreFrom
	// Restore is the EtcdRestore of the observation's Request; nil for none.
	Restore *v1alpha1.EtcdRestore
	// Restores are all of the cluster, oldest first.
	Restores []v1alpha1.EtcdRestore
	// Restored are the keys of the EtcdRestores that were carried out.
	Restored []string
	// Secrets is what the cluster's Secrets hold, PKI its plan for them.
	Secrets map[pki.Kind]pki.Content
	PKI     pki.Plan
	// Etcd asks the cluster again; nil when no member was there to answer.
	Etcd etcdclient.Changer
	// Backups is how the cluster's backups are.
	Backups series.Health
	// set is the StatefulSet of the cluster's name, whoever owns it; nil when
	// there is none.
	set *appsv1.StatefulSet
	// volumeSize is the size for a new member's volume.
	volumeSize *quantity.Quantity
	// formerPods are those of an earlier StatefulSet that are yet to go.
	formerPods map[string]*corev1.Pod
	// Expires is until when former volumes are kept, the first of them; zero: none is.
	Expires time.Time
	// NextCheck is when certificates want to be looked at again; zero: never.
	NextCheck time.Time
}

// Observe reads one cluster. An error means that Kubernetes could not be read;
// members that cannot be reached are part of the observation.
func (o *Observer) Observe(ctx context.Context, cluster *v1alpha1.EtcdCluster) (*Result, error) {
	s := &Result{
		Desired: desired(cluster, o.Now()),
		Observation: state.Observation{
			Deleting: cluster.DeletionTimestamp != nil,
			Self:     o.Self,
			Record:   record(cluster),
		},
	}
	s.Desired.CompareEvery = o.CompareEvery.Seconds()
	if s.Observation.Deleting || s.Observation.IsOwnedByOther(s.Desired.Operator) {
		return s, nil // none of our business: nothing more is read
	}
	// Each step may use what those before it have found.
	for _, step := range []func(context.Context, *v1alpha1.EtcdCluster, *Result) error{
		o.backupHealth, o.statefulSet, o.members, o.certificates, o.ask, o.clients, o.claims,
		o.objects, o.issued, o.request, o.unlabelledEpochs, o.origin, o.skippedRestore,
	} {
		if err := step(ctx, cluster, s); err != nil {
			return nil, err
		}
	}
	s.trusts()
	s.unused(cluster)
	s.lostLong(cluster, o.Now())
	s.waking(cluster, o.Now())
	if err := o.admission(ctx, cluster, s); err != nil {
		return nil, err
	}
	if err := o.troubles(ctx, s.live(cluster), s); err != nil {
		return nil, err
	}
	if err := o.cordons(ctx, s); err != nil {
		return nil, err
	}
	return s, o.evidence(ctx, s)
}

// desired extracts what decisions depend on.
func desired(c *v1alpha1.EtcdCluster, now time.Time) state.Desired {
	d := state.Desired{
		Defragmentation:  defragmentation(c, now),
		CompactOnNoSpace: c.Spec.Maintenance.CompactOnNoSpace,
		SurvivorWanted:   c.Spec.QuorumLoss == v1alpha1.QuorumLossSurvivor,

		Replicas:     int(c.Spec.Replicas),
		Restores:     resource.Restores(c),
		Exactly:      resource.DrillOf(c) != "",
		Ephemeral:    c.Spec.Storage.Ephemeral != nil,
		Version:      c.Spec.Version,
		Paused:       c.Spec.Paused,
		Operator:     c.Annotations[v1alpha1.AnnotationOperator],
		Supervised:   c.Spec.Update.Mode == v1alpha1.UpdateSupervised,
		Approved:     strings.TrimSpace(c.Annotations[v1alpha1.AnnotationApprove]),
		TLSDisabled:  c.Spec.TLS.Disabled,
		Hibernated:   c.Spec.Hibernated,
		Replace:      memberID(c.Annotations[v1alpha1.AnnotationReplace]),
		StorageClass: ptr.Deref(c.Spec.Storage.StorageClassName, ""),
	}
	if d.Replace == 0 {
		d.NoMember = bounds.Cut(c.Annotations[v1alpha1.AnnotationReplace], 40)
	}
	if size := c.Spec.Storage.Size; size != nil {
		d.StorageSize, d.NewVolumeQuota = size.Value(), resource.QuotaBackendBytes(c.Spec)
	}
	if b := c.Spec.Bootstrap; b != nil && resource.Epoch(c) == 1 { // later volumes have the data of an EtcdRestore
		d.OriginUnchecked = resource.OriginUnchecked(b.Restore)
	}
	return d
}

// memberID parses what a person or we ourselves wrote; zero when it is none.
func memberID(s string) etcd.MemberID {
	var id etcd.MemberID
	if err := id.UnmarshalText([]byte(strings.TrimSpace(s))); err != nil {
		return 0
	}
	return id
}

// clusterID parses an ID. One that cannot be read was written by nobody we
// know; it still means "formed", and can match no volume.
func clusterID(s string) etcd.ClusterID {
	if s == "" {
		return 0
	}
	var id etcd.ClusterID
	if err := id.UnmarshalText([]byte(s)); err != nil || id == 0 {
		return ^etcd.ClusterID(0)
	}
	return id
}

// statefulSet reads the StatefulSet of the cluster's name, once for the whole
// observation: one that is made anew must not be there for one part of it and
// missing for another.
func (o *Observer) statefulSet(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	set := &appsv1.StatefulSet{}
	found, err := o.get(ctx, client.ObjectKeyFromObject(c), set)
	if found {
		s.set = set
	}
	return err
}

// live is the cluster's own StatefulSet, or nil. One of another owner counts
// as none: it is reported among the objects.
func (s *Result) live(c *v1alpha1.EtcdCluster) *appsv1.StatefulSet {
	if s.set == nil || !metav1.IsControlledBy(s.set, c) {
		return nil
	}
	return s.set
}

// get reads through the cache, and from the API server what the cache does not
// show: it is restricted by label, and late. A confirming observer has no cache.
func (o *Observer) get(ctx context.Context, key client.ObjectKey, into client.Object) (bool, error) {
	return o.look(ctx, o.Cached, !o.confirms(), key, into)
}

func (o *Observer) look(ctx context.Context, from client.Reader, cached bool, key client.ObjectKey, into client.Object) (bool, error) {
	err := from.Get(ctx, key, into)
	if apierrors.IsNotFound(err) && cached {
		err = o.Live.Get(ctx, key, into)
	}
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read %T %s: %w", into, key, err)
	}
	return err == nil, nil
}

// read reports whether there is an object of that name. An error calls it by its kind.
func read(ctx context.Context, from client.Reader, kind, namespace, name string, into client.Object) (bool, error) {
	err := from.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("read %s %q: %w", kind, name, err)
	}
	return err == nil, nil
}
