package observe

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxOrdinal limits the number of observed members, because users can create any number of pods and PVCs with the
// cluster's labels.
const maxOrdinal = 31

// observeMembers reads the cluster's pods and PVCs into res, and adds an entry for each ordinal to res.Observation.Members.
func (o *Observer) observeMembers(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	sts := res.ownedStatefulSet(c)
	selector := []client.ListOption{client.InNamespace(c.Namespace), client.MatchingLabels(resource.Selector(c.Name))}
	pods, pvcs := &corev1.PodList{}, &corev1.PersistentVolumeClaimList{}
	if err := o.Cached.List(ctx, pods, selector...); err != nil {
		return fmt.Errorf("list pods of %s: %w", c.Name, err)
	}
	if err := o.Cached.List(ctx, pvcs, selector...); err != nil {
		return fmt.Errorf("list claims of %s: %w", c.Name, err)
	}
	res.Pods, res.leftoverPods = map[etcd.MemberName]*corev1.Pod{}, map[string]*corev1.Pod{}
	res.PVCs = map[etcd.MemberName]*corev1.PersistentVolumeClaim{}
	for i := range pods.Items {
		pod := &pods.Items[i]
		n, ok := parseOrdinal(pod.Name, c.Name+"-")
		if ok && isMemberPod(pod, sts) {
			res.Pods[memberName(c, n)] = pod
		}
		if ok && isLeftoverPod(pod, sts) {
			res.leftoverPods[pod.Name] = pod
		}
	}
	res.Observation.OwnerRefsToRemove.DeletableInStatus = c.Status.Record.VolumesOwned && len(resource.VolumeOwnerRefs(c)) == 0
	for i := range pvcs.Items {
		res.observePVCMetadata(c, &pvcs.Items[i])
		if n, ok := parseOrdinal(pvcs.Items[i].Name, resource.PVCName(resource.Epoch(c), etcd.PodName(c.Name+"-"))); ok {
			res.PVCs[memberName(c, n)] = &pvcs.Items[i]
		} else {
			res.observeOtherEpochPVC(c, &pvcs.Items[i], o.Now())
		}
	}
	res.Observation.StatefulSetReplicas = state.NoStatefulSet
	if sts != nil {
		res.Observation.StatefulSetReplicas = replicasOf(sts)
		res.Observation.StatefulSetEpochDiffers = !resource.UsesCurrentEpoch(c, sts)
	}
	if err := o.observeUnlabelledPVCs(ctx, c, res); err != nil {
		return err
	}
	if err := o.observeUnlabelledPods(ctx, c, sts, res); err != nil {
		return err
	}
	for n := range countOrdinals(c, res) {
		res.Observation.Members = append(res.Observation.Members, newMember(c, sts, n, res))
	}
	return nil
}

// observePVCMetadata lists a PVC in OwnerRefsToRemove if it must outlive the EtcdCluster but is owned by it, and in
// PVCsToLabel if needed.
func (res *Result) observePVCMetadata(c *v1alpha1.EtcdCluster, pvc *corev1.PersistentVolumeClaim) {
	if resource.ParsePVCEpoch(c.Name, pvc.Name) != 0 && pvc.DeletionTimestamp == nil && !resource.HasCommonMetadata(pvc, c) {
		res.Observation.PVCsToLabel = append(res.Observation.PVCsToLabel, pvc.Name)
	}
	owned := slices.ContainsFunc(pvc.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == c.UID })
	if owned && len(resource.VolumeOwnerRefs(c)) == 0 && pvc.DeletionTimestamp == nil {
		res.Observation.OwnerRefsToRemove.PVCs = append(res.Observation.OwnerRefsToRemove.PVCs, pvc.Name)
	}
}

// observeUnlabelledPVCs reads by name the PVCs that the label selector missed, and adds them to res.PVCs. A pod mounts
// its PVC regardless of labels, so a PVC counts as missing only if no PVC has its name.
func (o *Observer) observeUnlabelledPVCs(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	for n := range countOrdinals(c, res) {
		name := memberName(c, n)
		if res.PVCs[name] != nil {
			continue
		}
		pvc := &corev1.PersistentVolumeClaim{}
		key := client.ObjectKey{Namespace: c.Namespace, Name: resource.PVCName(resource.Epoch(c), etcd.PodName(name))}
		found, err := o.getCachedOrLive(ctx, key, pvc)
		if err != nil {
			return err
		}
		if found {
			res.PVCs[name] = pvc
			res.observePVCMetadata(c, pvc)
		}
	}
	return nil
}

// observeUnlabelledPods reads by name the pods of a formed cluster that the label selector missed, and adds them to
// res.Pods. A pod that has lost its labels keeps running and still occupies its name.
func (o *Observer) observeUnlabelledPods(ctx context.Context, c *v1alpha1.EtcdCluster, sts *appsv1.StatefulSet, res *Result) error {
	if c.Status.ClusterID == "" || sts == nil {
		return nil
	}
	for n := range min(replicasOf(sts), maxOrdinal+1) {
		if res.Pods[memberName(c, n)] != nil {
			continue
		}
		pod := &corev1.Pod{}
		found, err := o.getCachedOrLive(ctx, client.ObjectKey{Namespace: c.Namespace, Name: string(memberName(c, n))}, pod)
		if err != nil {
			return err
		}
		if found && !resource.HasSelectorLabels(pod) && pod.Annotations[resource.AnnotationConfigHash] != "" && isMemberPod(pod, sts) {
			res.Pods[memberName(c, n)] = pod
		}
	}
	return nil
}

// isMemberPod reports whether a pod belongs to the live StatefulSet. Orphaned pods count too, because they keep
// running while the StatefulSet is recreated.
func isMemberPod(pod *corev1.Pod, sts *appsv1.StatefulSet) bool {
	return sts == nil || metav1.GetControllerOf(pod) == nil || metav1.IsControlledBy(pod, sts)
}

func replicasOf(sts *appsv1.StatefulSet) int { return int(ptr.Deref(sts.Spec.Replicas, 1)) }

// countOrdinals returns the number of ordinals that exist or should exist. It covers the StatefulSet, the bootstrap
// record, and all pods and PVCs. It also covers spec.replicas, except during a bootstrap, which keeps its own size.
func countOrdinals(c *v1alpha1.EtcdCluster, res *Result) int {
	count := max(0, res.Observation.StatefulSetReplicas)
	if bootstrap := c.Status.Record.Bootstrap; bootstrap != nil {
		for _, m := range bootstrap.Members {
			count = max(count, countOrdinalsThrough(m.Name, c.Name+"-"))
		}
	}
	if c.Status.Record.Bootstrap == nil || c.Status.ClusterID != "" {
		count = max(count, int(c.Spec.Replicas))
	}
	for name := range res.Pods {
		count = max(count, countOrdinalsThrough(string(name), c.Name+"-"))
	}
	for name := range res.PVCs {
		count = max(count, countOrdinalsThrough(string(name), c.Name+"-"))
	}
	return count
}

// countOrdinalsThrough returns the ordinal in name plus one, or 0 if name has no valid ordinal.
func countOrdinalsThrough(name, prefix string) int {
	n, ok := parseOrdinal(name, prefix)
	if !ok {
		return 0
	}
	return n + 1
}

// addListedMembers adds the members that appear only in the etcd member list to res.Observation.Members.
func (res *Result) addListedMembers(c *v1alpha1.EtcdCluster) {
	for n := len(res.Observation.Members); n < countListedOrdinals(c, res.Observation.Etcd.Members); n++ {
		m := newMember(c, nil, n, res)
		m.AgentFailure.Message = noAddressMessage
		res.Observation.Members = append(res.Observation.Members, m)
	}
}

// countListedOrdinals returns one more than the highest ordinal whose peer URL is in the member list, or 0 if there is
// none.
func countListedOrdinals(c *v1alpha1.EtcdCluster, list etcd.Members) int {
	for n := maxOrdinal; n >= 0; n-- {
		if _, ok := list.ByPeerURL(names.PeerURL(c, names.Pod(c.Name, n))); ok {
			return n + 1
		}
	}
	return 0
}

func memberName(c *v1alpha1.EtcdCluster, n int) etcd.MemberName {
	return etcd.MemberName(names.Pod(c.Name, n))
}

// parseOrdinal parses the number after prefix. It rejects leading zeros and numbers above maxOrdinal.
func parseOrdinal(name, prefix string) (int, bool) {
	digits, ok := strings.CutPrefix(name, prefix)
	if !ok || digits == "" || len(digits) > 1 && digits[0] == '0' {
		return 0, false
	}
	n, err := strconv.Atoi(digits)
	return n, err == nil && n >= 0 && n <= maxOrdinal
}

func newMember(c *v1alpha1.EtcdCluster, sts *appsv1.StatefulSet, n int, res *Result) state.Member {
	name := memberName(c, n)
	m := state.Member{Name: name, Pod: state.PodAbsent, PeerURL: names.PeerURL(c, etcd.PodName(name))}
	if pod := res.Pods[name]; pod != nil {
		m.Pod, m.Node, m.PodCreated = podState(pod), pod.Spec.NodeName, pod.CreationTimestamp.Unix()
		m.Ready = m.Pod == state.PodRunning && resource.IsPodAvailable(pod)
		m.RewrittenImage = bounds.SanitizeText(resource.RewrittenImage(pod))
		m.PodOutdated = sts != nil && (isPodOutdated(pod, sts) || m.Pod == state.PodPending && hasOldRevision(pod, sts))
	}
	return m
}

func podState(pod *corev1.Pod) state.PodState {
	switch {
	case pod.DeletionTimestamp != nil:
		return state.PodTerminating
	case pod.Status.Phase == corev1.PodRunning && hasMemberStarted(pod),
		pod.Status.Phase == corev1.PodPending && podstatus.Container(pod, resource.ContainerName).State.Running != nil: // Only a sidecar is waiting.
		return state.PodRunning
	default:
		return state.PodPending
	}
}

// hasMemberStarted reports whether the member container ever ran in this pod. That is true after a crash, and false if
// the image cannot be pulled.
func hasMemberStarted(pod *corev1.Pod) bool {
	status := podstatus.Container(pod, resource.ContainerName)
	return status.State.Running != nil || status.State.Terminated != nil || status.LastTerminationState.Terminated != nil
}

// isPodOutdated reports whether a pod's configuration hash or image differs from the StatefulSet's template.
func isPodOutdated(pod *corev1.Pod, sts *appsv1.StatefulSet) bool {
	template := sts.Spec.Template
	if pod.Annotations[resource.AnnotationConfigHash] != template.Annotations[resource.AnnotationConfigHash] {
		return true
	}
	return pod.Annotations[resource.AnnotationImage] != template.Annotations[resource.AnnotationImage]
}

// hasOldRevision reports whether a pod was created from an older revision of the StatefulSet. That is no reason to
// restart a running pod, but it may be why a pending pod does not start.
func hasOldRevision(pod *corev1.Pod, sts *appsv1.StatefulSet) bool {
	podRevision, updateRevision := pod.Labels[appsv1.ControllerRevisionHashLabelKey], sts.Status.UpdateRevision
	return podRevision != "" && updateRevision != "" && podRevision != updateRevision && sts.Status.ObservedGeneration == sts.Generation
}
