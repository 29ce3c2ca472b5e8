package resource

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Renderer renders the objects of any cluster; it is the operator's settings.
type Renderer struct {
	// MemberImage is the member's image, with "{version}" for the etcd version.
	MemberImage string
	// Digests of that image by etcd version take the place of its tag.
	Digests map[string]string
	// OperatorNamespace is where the operator's pods are.
	OperatorNamespace string
	// ResizesPods: this Kubernetes changes the resources of pods that run.
	ResizesPods bool
}

// Present is what there is of a cluster already.
type Present struct {
	// StatefulSet is the cluster's own, or nil.
	StatefulSet *appsv1.StatefulSet
	// Pods are those of the members.
	Pods []*corev1.Pod
	// FormerPods are those of an earlier StatefulSet that are yet to go.
	FormerPods []string
	// Formed: the cluster was ever formed.
	Formed bool
	// Replicas is how many pods a StatefulSet runs that is made anew. One that
	// lives keeps its own number: only the planner changes it.
	Replicas int
	// Voters is how many voters the cluster has, for all that is known.
	Voters int
	// Removed is how many pods are still ready although their members were removed.
	Removed int
	// Nodes is how many nodes may have members; zero where that is not known.
	Nodes int
	// Smallest is the size of the smallest volume of a member; nil when there
	// is none. The default quota follows it: a volume that is to grow has not
	// grown yet.
	Smallest *resource.Quantity
	// SmallestRequest is the smallest size that the PVC of a member requests; nil when there is none.
	SmallestRequest *resource.Quantity
}

// Rendered is what a cluster shall have, and what its spec asks for beyond.
type Rendered struct {
	Objects []Object
	// Surplus are objects of the cluster, by name, that shall not be there.
	Surplus []Object
	// StaleClaims says how the StatefulSet's claim template differs from what
	// the spec asks for; empty when it does not. No apply can change it.
	StaleClaims string
	// VolumeSize is the size for a new member's volume: spec.storage.size, or more if all volumes are larger.
	VolumeSize *resource.Quantity
	// Wanted names what the spec asks members to be started with.
	Wanted string
	// Version is the etcd release in the template.
	Version string
	// Changes says what of it the StatefulSet's template does not follow, as a
	// clause for people; empty when it follows.
	Changes state.Changes
	// Quota is the largest size of etcd's database that the spec asks for.
	Quota int64
	// Next is the StatefulSet as the spec asks for it; nil when nothing changes.
	Next *appsv1.StatefulSet
	// Pods says of each pod of Present how it differs from the spec.
	Pods []PodDifference
}

// Render returns what a cluster shall have, given what it has. Of a
// StatefulSet that lives the number of pods and the claim template stay. Once
// the cluster is formed, what members are started with stays too: it changes
// when the planner says so, as a pod that happens to restart must not be the
// first to try what nobody has approved.
func (r Renderer) Render(c *v1alpha1.EtcdCluster, p Present) Rendered {
	c = p.keepVolumeSize(c)
	in := Inputs{
		Cluster:           c,
		Replicas:          int32(p.Replicas), //nolint:gosec // at most 32
		Voters:            max(int(c.Spec.Replicas), p.Voters),
		Removed:           p.Removed,
		Apart:             p.apart(c.Spec.Replicas),
		Few:               p.Nodes > 0 && p.Nodes < nodesFor(c.Spec.Replicas),
		MemberImage:       r.Image(c.Spec.Version),
		OperatorNamespace: r.OperatorNamespace,
	}
	if p.StatefulSet != nil && p.StatefulSet.Spec.Replicas != nil {
		in.Replicas = *p.StatefulSet.Spec.Replicas
	}
	out := Rendered{Objects: Objects(in), VolumeSize: c.Spec.Storage.Size}
	if PodDisruptionBudget(in) == nil {
		out.Surplus = append(out.Surplus, &policyv1.PodDisruptionBudget{
			TypeMeta: typeMeta("policy/v1", "PodDisruptionBudget"), ObjectMeta: meta(c, c.Name),
		})
	}
	i := slices.IndexFunc(out.Objects, func(o Object) bool { _, ok := o.(*appsv1.StatefulSet); return ok })
	want := out.Objects[i].(*appsv1.StatefulSet)
	noteFormerPods(want, p.FormerPods)
	fitting := in.fitting(p.Smallest, p.held(""))
	want.Spec.Template = podTemplate(fitting)
	if p.StatefulSet != nil {
		out.StaleClaims = staleClaims(c, p.StatefulSet)
		want.Spec.VolumeClaimTemplates = p.StatefulSet.Spec.VolumeClaimTemplates
	}
	asked := inputsOf(fitting.Cluster.Spec)
	out.Wanted, out.Version, out.Quota = digest(asked)[:8], asked.Version, asked.QuotaBytes
	out.Pods = make([]PodDifference, len(p.Pods))
	if p.Formed {
		r.hold(want, in, asked, p, &out)
	}
	out.Objects[i] = setAppliedHash(want)
	return out
}

// hold leaves in the template what members are started with by now.
func (r Renderer) hold(want *appsv1.StatefulSet, in Inputs, asked restartInputs, p Present, out *Rendered) {
	spec := in.Cluster.Spec
	for i, pod := range p.Pods {
		out.Pods[i] = r.differs(pod, spec, asked)
	}
	held := p.held(digest(asked))
	if held == nil || held.follows(asked, spec) {
		return
	}
	out.Changes, out.Next, out.Version = changes(*held, asked), setAppliedHash(want.DeepCopy()), held.Version
	in.Cluster, in.MemberImage = held.restore(in.Cluster), r.Image(held.Version)
	want.Spec.Template = podTemplate(in)
}

// Image is the member's image of an etcd release.
func (r Renderer) Image(version string) string {
	image := strings.ReplaceAll(r.MemberImage, "{version}", version)
	digest := r.Digests[version]
	if digest == "" {
		return image
	}
	if tag := strings.LastIndex(image, ":"); tag > strings.LastIndex(image, "/") {
		image = image[:tag]
	}
	return image + "@" + digest
}

// fitting returns the inputs for volumes of which the smallest has that size. A quota that needs larger ones
// comes with them: until then members keep theirs, and restart once.
func (in Inputs) fitting(smallest *resource.Quantity, held *restartInputs) Inputs {
	size := in.Cluster.Spec.Storage.Size
	if smallest == nil || size == nil || smallest.Cmp(*size) >= 0 {
		return in
	}
	small := in.Cluster.DeepCopy()
	small.Spec.Storage.Size = smallest
	if quota := small.Spec.Etcd.QuotaBackend; quota != nil {
		fits := max(defaultQuota(*smallest), smallest.Value()-quotaReserve)
		if quota.Value() > fits && held != nil && held.QuotaBytes < fits {
			fits = held.QuotaBytes
		}
		small.Spec.Etcd.QuotaBackend = resource.NewQuantity(min(quota.Value(), fits), resource.BinarySI)
	}
	in.Cluster = small
	return in
}
