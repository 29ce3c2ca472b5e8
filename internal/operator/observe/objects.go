package observe

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeObjects renders the desired objects into res.DesiredObjects, compares each with the live object, and stores
// the differences in res.Observation.
func (o *Observer) observeObjects(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	input := res.buildRenderInput(res.ownedStatefulSet(c))
	record, err := o.findImageRecord(ctx, c)
	if err != nil {
		return err
	}
	input.ImageRecord = record
	input.Nodes = o.countEligibleNodes(ctx, c, input.StatefulSet != nil)
	input.SerialEvictions = o.needsSerialEvictions(ctx, res)
	input.Restart = res.observeRestartRequests(c, input)
	res.observeVersion(c, input)
	rendered := o.Renderer.Render(resource.WithVersion(c, res.observeVersionPath(c, input)), input)
	res.DesiredObjects = rendered.Objects
	res.Observation.PVCTemplateDiff = rendered.PVCTemplateDiff
	res.NextStatefulSet, res.VolumeSize = rendered.NextStatefulSet, rendered.VolumeSize
	res.Observation.Template = state.Template{DesiredHash: rendered.DesiredHash, Version: rendered.Version, Changes: rendered.Changes, QuotaBytes: rendered.Quota}
	res.setPodDifferences(res.ownedStatefulSet(c), rendered.Pods)
	res.observeMemberImage(c, rendered)
	for _, want := range res.DesiredObjects {
		object, err := o.observeObject(ctx, c, want, res)
		if err != nil {
			return err
		}
		res.Observation.Objects = append(res.Observation.Objects, object)
	}
	if err := o.observeValidation(ctx, c, res); err != nil {
		return err
	}
	return o.observeSurplusObjects(ctx, c, rendered.Surplus, res)
}

// CacheReader returns the informer cache, even for a confirming observer.
func (o *Observer) CacheReader() client.Reader {
	if o.originalCache != nil {
		return o.originalCache
	}
	return o.Cached
}

// observeSurplusObjects adds to res the objects that the cluster owns but should not have. It reads only the cache,
// which has all objects with the operator's labels, so an absent object costs no request.
func (o *Observer) observeSurplusObjects(ctx context.Context, c *v1alpha1.EtcdCluster, surplus []client.Object, res *Result) error {
	for _, unwanted := range surplus {
		have := resource.EmptyLike(unwanted)
		if err := o.CacheReader().Get(ctx, client.ObjectKeyFromObject(unwanted), have); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("read %s %s: %w", resource.KindOf(have), unwanted.GetName(), err)
		} else if err != nil {
			continue
		}
		if ownership, _ := checkOwnership(have, c); ownership == state.ObjectCurrent {
			unneeded := state.Object{Kind: resource.KindOf(unwanted), Name: unwanted.GetName(), State: state.ObjectUnneeded}
			res.Observation.Objects = append(res.Observation.Objects, unneeded)
		}
	}
	return nil
}

// buildRenderInput describes the current state of the cluster for the renderer.
func (res *Result) buildRenderInput(sts *appsv1.StatefulSet) resource.LiveState {
	p := resource.LiveState{
		StatefulSet:      sts,
		FormerPods:       slices.Collect(maps.Keys(res.leftoverPods)),
		Formed:           res.Observation.WasFormed(),
		Archived:         res.archived,
		Replicas:         res.initialReplicas(),
		Voters:           res.countVoters(),
		RemovedReadyPods: res.countRemovedPods(),
		NeedsLargerQuota: state.NewCluster(res.Desired, res.Observation).NeedsLargerQuota(),
	}
	p.SmallestCapacity, p.SmallestRequest = res.smallestVolume()
	for _, m := range res.Observation.Members {
		if pod := res.Pods[m.Name]; pod != nil {
			p.Pods = append(p.Pods, pod)
		}
	}
	return p
}

// setPodDifferences stores in each member how its pod differs from the spec. diffs has one entry for each existing
// pod, in member order.
func (res *Result) setPodDifferences(sts *appsv1.StatefulSet, diffs []resource.PodDifference) {
	for i := range res.Observation.Members {
		if m := &res.Observation.Members[i]; res.Pods[m.Name] != nil {
			m.RestartChanges, m.InPlaceChanges, m.PendingResize = diffs[0].RestartChanges, diffs[0].InPlaceChanges, diffs[0].PendingResize
			diffs = diffs[1:]
			// The configuration hash lacks the resources, but a pod that cannot be resized gets them only when it is recreated.
			m.PodOutdated = m.PodOutdated || sts != nil && m.RestartChanges != "" &&
				res.Pods[m.Name].Annotations[resource.AnnotationInPlace] != sts.Spec.Template.Annotations[resource.AnnotationInPlace]
		}
	}
}

// smallestVolume returns the smallest capacity and the smallest request among the PVCs that hold a member.
func (res *Result) smallestVolume() (capacity, request *quantity.Quantity) {
	for _, m := range res.Observation.Members {
		if m.PVC != nil && m.PVC.ClusterID != 0 {
			pvc := res.PVCs[m.Name]
			capacity, request = minStorage(capacity, pvc.Status.Capacity), minStorage(request, pvc.Spec.Resources.Requests)
		}
	}
	return capacity, request
}

func minStorage(smallest *quantity.Quantity, resources corev1.ResourceList) *quantity.Quantity {
	if size, ok := resources[corev1.ResourceStorage]; ok && (smallest == nil || size.Cmp(*smallest) < 0) {
		return &size
	}
	return smallest
}

// shouldHibernate reports whether hibernation is requested and all pods may stop. Until then the cluster is reconciled
// as usual.
func (res *Result) shouldHibernate() bool {
	return res.Desired.Hibernated && !res.Observation.HasDataOnDeletedPVCs()
}

// initialReplicas returns the replica count for a new or recreated StatefulSet. For a formed cluster it covers the
// existing members and ignores the spec, because the planner scales one member at a time.
func (res *Result) initialReplicas() int {
	if res.shouldHibernate() {
		return 0
	}
	if !res.Observation.WasFormed() {
		if bootstrap := res.Observation.Record.Bootstrap; bootstrap != nil {
			return len(bootstrap.Members)
		}
		return res.Desired.Replicas
	}
	for i, m := range slices.Backward(res.Observation.Members) {
		_, listed := res.Observation.Etcd.Members.ByPeerURL(m.PeerURL)
		if m.Pod != state.PodAbsent || m.PVC != nil && m.PVC.ClusterID != 0 || listed {
			return i + 1
		}
	}
	return res.Desired.Replicas
}

// countVoters returns the number of voters in the member list. Without a quorum it falls back to the number of member
// PVCs, and then of pods. A running learner counts as a voter, so that the PodDisruptionBudget is raised before its
// promotion.
func (res *Result) countVoters() int {
	if view := res.Observation.Etcd; view.QuorumReadOK {
		hasRunningLearner := slices.ContainsFunc(res.Observation.Members, func(m state.Member) bool {
			entry, listed := view.Members.ByPeerURL(m.PeerURL)
			return listed && entry.IsLearner && m.Agent != nil && m.Agent.Etcd != nil
		})
		if hasRunningLearner {
			return len(view.Members.Voters()) + 1
		}
		return len(view.Members.Voters())
	}
	if formed := res.Observation.CountFormedPVCs(); formed > 0 {
		return formed
	}
	return max(0, res.Observation.StatefulSetReplicas)
}

// countRemovedPods counts the ready pods whose members are not in the member list.
func (res *Result) countRemovedPods() (n int) {
	for _, m := range res.Observation.Members {
		if _, listed := res.Observation.Etcd.Members.ByPeerURL(m.PeerURL); res.Observation.Etcd.QuorumReadOK && m.Ready && !listed {
			n++
		}
	}
	return n
}

func (o *Observer) observeObject(ctx context.Context, c *v1alpha1.EtcdCluster, want client.Object, res *Result) (state.Object, error) {
	have, err := o.getExistingObject(ctx, want, res)
	if err != nil {
		return state.Object{}, err
	}
	object := o.compareObject(c, have, want)
	if sts, ok := have.(*appsv1.StatefulSet); ok && object.State == state.ObjectCurrent {
		if object.Detail, err = o.describeForeignFields(ctx, sts, want.(*appsv1.StatefulSet)); object.Detail != "" {
			object.State = state.ObjectDrifted
		}
	}
	return object, err
}

// readmissionInterval is the least time between two applies that check whether admission still changes an object.
const readmissionInterval = time.Minute

// compareObject compares a live object with the desired one. have is nil if the object does not exist.
func (o *Observer) compareObject(c *v1alpha1.EtcdCluster, have, want client.Object) state.Object {
	name := want.GetName()
	object := state.Object{Kind: resource.KindOf(want), Name: name, State: state.ObjectMissing, ClientsOnly: name == names.ClientService(c.Name)}
	if have == nil {
		return object
	}
	if object.State, object.Detail = checkOwnership(have, c); object.State != state.ObjectCurrent {
		return object
	}
	const hashAnnotation = v1alpha1.AnnotationAppliedHash
	drift := resource.FindDrift(have, want)
	object.HidesData = drift.HidesData()
	switch appliedAt, admitted := resource.IsAdmitted(c, want, drift); {
	case len(drift) == 0:
	case admitted:
		object.MayReadmit = o.Now().Sub(appliedAt) >= readmissionInterval
	case have.GetAnnotations()[hashAnnotation] != want.GetAnnotations()[hashAnnotation]:
		object.State = state.ObjectOutdated
	default:
		object.State, object.Detail = state.ObjectDrifted, drift.String()
	}
	return object
}

// describeForeignFields names a field that another client added to the pod template, or returns "". An added
// container, for example, can keep a member from starting. The StatefulSet is read from the API server, because the
// cache does not show which client set a field.
func (o *Observer) describeForeignFields(ctx context.Context, have, want *appsv1.StatefulSet) (string, error) {
	if len(resource.FindExtraPodFields(have, want)) == 0 {
		return "", nil
	}
	live := &appsv1.StatefulSet{}
	if err := o.Live.Get(ctx, client.ObjectKeyFromObject(have), live); err != nil {
		return "", client.IgnoreNotFound(err)
	}
	if added := resource.FindForeignPodFields(live, want); len(added) > 0 {
		return "somebody has added " + strings.Join(added[0], ".") + " to its pods", nil
	}
	return "", nil
}

// getExistingObject returns the live object with the kind and name of want, or nil.
func (o *Observer) getExistingObject(ctx context.Context, want client.Object, res *Result) (client.Object, error) {
	if _, ok := want.(*appsv1.StatefulSet); ok {
		if res.statefulSet == nil {
			return nil, nil
		}
		return res.statefulSet, nil
	}
	have := resource.EmptyLike(want)
	found, err := o.getWithFallback(ctx, o.CacheReader(), true, client.ObjectKeyFromObject(want), have)
	if err != nil || !found {
		return nil, err
	}
	return have, nil
}
