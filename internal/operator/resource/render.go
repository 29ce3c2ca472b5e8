package resource

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Renderer renders the objects of clusters. Its fields are operator-wide settings.
type Renderer struct {
	// MemberImage is the member's image, with "{version}" for the etcd version.
	MemberImage string
	// Digests maps etcd versions to digests of MemberImage. A digest replaces the image's tag.
	Digests map[string]string
	// OperatorNamespace is the namespace of the operator's pods.
	OperatorNamespace string
	// CanResizePods is true if the Kubernetes cluster supports in-place pod resize.
	CanResizePods bool
}

// LiveState holds the observed objects and facts of a cluster that rendering depends on.
type LiveState struct {
	// StatefulSet is the cluster's StatefulSet, or nil.
	StatefulSet *appsv1.StatefulSet
	// Pods are the member pods.
	Pods []*corev1.Pod
	// FormerPods names the pods of a previous StatefulSet that still exist.
	FormerPods []string
	// Formed is true if the cluster has ever formed.
	Formed bool
	// ImageRecord is the recorded member image, or nil.
	ImageRecord *v1alpha1.MemberImageRecord
	// Archived is true if a schedule archives the cluster.
	Archived bool
	// NeedsLargerQuota is the result of state.Cluster.NeedsLargerQuota.
	NeedsLargerQuota bool
	// Restart is the number of the last requested restart. See NextRestartRecord.
	Restart int64
	// Replicas is the replica count for a new StatefulSet. An existing StatefulSet keeps its count, which only the
	// planner changes.
	Replicas int
	// Voters is the best known number of voters.
	Voters int
	// RemovedReadyPods is the number of pods that are still ready although their members were removed.
	RemovedReadyPods int
	// SerialEvictions limits the PodDisruptionBudget to one eviction at a time, even if the quorum would allow more.
	SerialEvictions bool
	// Nodes is the number of nodes that can run members, or 0 if it is unknown.
	Nodes int
	// SmallestCapacity is the capacity of the smallest member volume, or nil if there is none. The default quota is
	// based on it, because a requested expansion may not have finished.
	SmallestCapacity *resource.Quantity
	// SmallestRequest is the smallest size that the PVC of a member requests; nil when there is none.
	SmallestRequest *resource.Quantity
}

// Rendered holds the objects that a cluster should have now, and the spec changes that are still pending.
type Rendered struct {
	Objects []Object
	// Surplus lists objects that the cluster should not have. Only their type and metadata matter.
	Surplus []Object
	// PVCTemplateDiff describes how the StatefulSet's volume claim template differs from the spec, or is empty. The
	// template is immutable, so an apply cannot fix it.
	PVCTemplateDiff string
	// VolumeSize is the size for a new member's volume: spec.storage.size, or more if all volumes are larger.
	VolumeSize resource.Quantity
	// DesiredHash is the first 8 characters of the RestartHash that members should have.
	DesiredHash string
	// Version is the etcd version in the rendered pod template.
	Version string
	// Changes lists the spec changes that require a restart and are not yet in the StatefulSet's pod template.
	Changes state.Changes
	// Quota is the desired size limit of etcd's database, in bytes.
	Quota int64
	// NextStatefulSet is the StatefulSet with Changes applied, or nil if there are none.
	NextStatefulSet *appsv1.StatefulSet
	// Image is the member image in the rendered pod template. DesiredImage is the operator's image for the spec.
	Image, DesiredImage string
	// NewImageStatefulSet is the StatefulSet with Changes and DesiredImage. It is nil unless the cluster keeps another
	// image of the same etcd version, which NextStatefulSet then has too.
	NewImageStatefulSet *appsv1.StatefulSet
	// ImageRecord is the member image to record, or nil.
	ImageRecord *v1alpha1.MemberImageRecord
	// Pods describes how each pod differs from the spec, in the order of LiveState.Pods.
	Pods []PodDifference
}

// Render returns the desired objects of a cluster, given its live state. An existing StatefulSet keeps its replica
// count and its volume claim template. Once the cluster has formed, the pod template also keeps its image and its restart inputs
// until the planner updates them. Otherwise a pod that restarts by chance would be the first to run an unapproved change.
func (r Renderer) Render(c *v1alpha1.EtcdCluster, p LiveState) Rendered {
	c = p.keepVolumeSize(c)
	in := Inputs{
		Cluster:           c,
		Replicas:          int32(p.Replicas), //nolint:gosec // at most 32
		Voters:            max(int(c.Spec.Replicas), p.Voters),
		RemovedReadyPods:  p.RemovedReadyPods,
		SerialEvictions:   p.SerialEvictions,
		StrictSpread:      p.shouldSpreadStrictly(c.Spec.Replicas),
		TooFewNodes:       p.Nodes > 0 && p.Nodes < minNodeCount(c.Spec.Replicas),
		Archived:          p.Archived,
		Restart:           p.Restart,
		MemberImage:       r.Image(c.Spec.Version),
		OperatorNamespace: r.OperatorNamespace,
	}
	if p.StatefulSet != nil && p.StatefulSet.Spec.Replicas != nil {
		in.Replicas = *p.StatefulSet.Spec.Replicas
	}
	out := Rendered{Objects: BuildObjects(in), VolumeSize: c.Spec.Storage.Size}
	if c.Spec.NetworkPolicy.Egress != v1alpha1.EgressRestricted {
		out.Surplus = append(out.Surplus, jobsNetworkPolicy(c))
	}
	if PodDisruptionBudget(in) == nil {
		out.Surplus = append(out.Surplus, &policyv1.PodDisruptionBudget{
			TypeMeta: typeMeta("policy/v1", "PodDisruptionBudget"), ObjectMeta: ownedObjectMeta(c, c.Name),
		})
	}
	i := slices.IndexFunc(out.Objects, func(o Object) bool { _, ok := o.(*appsv1.StatefulSet); return ok })
	want := out.Objects[i].(*appsv1.StatefulSet)
	annotateFormerPods(want, p.FormerPods)
	if p.StatefulSet != nil {
		out.PVCTemplateDiff = DiffPVCTemplate(c, p.StatefulSet)
		want.Spec.VolumeClaimTemplates = p.StatefulSet.Spec.VolumeClaimTemplates
	}
	r.renderPodTemplate(want, in, p, &out)
	out.Objects[i] = setAppliedHash(want)
	return out
}

// renderPodTemplate sets the pod template that want should have now, and reports the pending changes in out.
func (r Renderer) renderPodTemplate(want *appsv1.StatefulSet, in Inputs, p LiveState, out *Rendered) {
	spec, kept := in.Cluster.Spec, r.findKeptImage(p)
	fitted := in.fitQuotaToVolumes(p.SmallestCapacity, p.currentRestartInputs(""))
	desired, allowed := fitted.restartInputs(), r.withImage(fitted, kept)
	out.DesiredHash, out.DesiredImage, out.Quota = hashJSON(desired)[:8], fitted.MemberImage, desired.QuotaBytes
	if allowed.MemberImage != fitted.MemberImage {
		out.NewImageStatefulSet = withPodTemplate(want, fitted)
	}
	out.Pods = make([]PodDifference, len(p.Pods))
	if p.Formed {
		mayKeepQuota := spec.Etcd.QuotaBackend == nil && !p.NeedsLargerQuota // Nobody has asked for a larger default, or needs it.
		for i, pod := range p.Pods {
			out.Pods[i] = r.diffPod(pod, spec, desired, mayKeepQuota)
		}
		if current := p.currentRestartInputs(hashJSON(desired)); current != nil && !current.satisfies(desired, mayKeepQuota) {
			out.Changes, out.NextStatefulSet = diffInputs(*current, desired), withPodTemplate(want, allowed)
			in.Cluster, in.Restart = current.applyTo(in.Cluster), current.Restart
			allowed = r.withImage(in, kept)
		}
	}
	want.Spec.Template = buildPodTemplate(allowed)
	out.Version, out.Image, out.ImageRecord = allowed.Cluster.Spec.Version, allowed.MemberImage, p.ImageRecord.DeepCopy()
	if p.Formed && p.StatefulSet != nil {
		out.ImageRecord = newImageRecord(out.Image, out.Version, allowed.agentSettings())
	}
}

// withPodTemplate returns a copy of a StatefulSet with the pod template for the inputs.
func withPodTemplate(sts *appsv1.StatefulSet, in Inputs) *appsv1.StatefulSet {
	next := *sts
	next.Spec.Template = buildPodTemplate(in)
	return setAppliedHash(next.DeepCopy())
}

// Image returns the member image for an etcd version.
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

// fitQuotaToVolumes returns the inputs with the quota limited to fit the smallest volume. If the desired quota needs
// larger volumes, members keep their current quota until the expansion has finished, so that they restart only once.
func (in Inputs) fitQuotaToVolumes(smallest *resource.Quantity, current *restartInputs) Inputs {
	if smallest == nil || smallest.Cmp(in.Cluster.Spec.Storage.Size) >= 0 {
		return in
	}
	cluster := in.Cluster.DeepCopy()
	cluster.Spec.Storage.Size = *smallest
	if quota := cluster.Spec.Etcd.QuotaBackend; quota != nil {
		maxQuota := max(etcdsettings.DefaultQuotaBytes(smallest.Value()), smallest.Value()-quotaReserveBytes)
		if quota.Value() > maxQuota && current != nil && current.QuotaBytes < maxQuota {
			maxQuota = current.QuotaBytes
		}
		cluster.Spec.Etcd.QuotaBackend = resource.NewQuantity(min(quota.Value(), maxQuota), resource.BinarySI)
	}
	in.Cluster = cluster
	return in
}
