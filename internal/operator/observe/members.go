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
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxOrdinal bounds how many members are looked at, whatever pods and claims
// with our labels somebody may have made.
const maxOrdinal = 31

// members reads pods and claims by label and joins them by ordinal.
func (o *Observer) members(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	live := s.live(c)
	selector := []client.ListOption{client.InNamespace(c.Namespace), client.MatchingLabels(resource.Selector(c.Name))}
	pods, claims := &corev1.PodList{}, &corev1.PersistentVolumeClaimList{}
	if err := o.Cached.List(ctx, pods, selector...); err != nil {
		return fmt.Errorf("list pods of %s: %w", c.Name, err)
	}
	if err := o.Cached.List(ctx, claims, selector...); err != nil {
		return fmt.Errorf("list claims of %s: %w", c.Name, err)
	}
	s.Pods, s.formerPods = map[etcd.MemberName]*corev1.Pod{}, map[string]*corev1.Pod{}
	s.Claims = map[etcd.MemberName]*corev1.PersistentVolumeClaim{}
	for i := range pods.Items {
		pod := &pods.Items[i]
		n, ok := ordinal(pod.Name, c.Name+"-")
		if ok && accepted(pod, live) {
			s.Pods[memberName(c, n)] = pod
		}
		if ok && ofFormerSet(pod, live) {
			s.formerPods[pod.Name] = pod
		}
	}
	s.Restored = c.Status.Restored
	s.Observation.OwnerRefsToRemove.Recorded = c.Status.VolumesOwned && len(resource.RetainedOwners(c)) == 0
	for i := range claims.Items {
		s.belongings(c, &claims.Items[i])
		if n, ok := ordinal(claims.Items[i].Name, resource.ClaimName(resource.Epoch(c), etcd.PodName(c.Name+"-"))); ok {
			s.Claims[memberName(c, n)] = &claims.Items[i]
		} else {
			s.former(c, &claims.Items[i], o.Now())
		}
	}
	s.Observation.Pods = state.NoStatefulSet
	if live != nil {
		s.Observation.Pods = replicasOf(live)
		s.Observation.StaleEpoch = !resource.OfEpoch(c, live)
	}
	if err := o.unlabelledClaims(ctx, c, s); err != nil {
		return err
	}
	if err := o.unlabelledPods(ctx, c, live, s); err != nil {
		return err
	}
	for n := range memberCount(c, s) {
		s.Observation.Members = append(s.Observation.Members, member(c, live, n, s))
	}
	return nil
}

// belongings notes which restores a claim remembers, and whether it would go with an
// EtcdCluster that it is to outlive.
func (s *Result) belongings(c *v1alpha1.EtcdCluster, claim *corev1.PersistentVolumeClaim) {
	for _, key := range resource.RestoredOn(claim.Annotations) {
		if !slices.Contains(s.Restored, key) {
			s.Restored = resource.Remember(s.Restored, key)
		}
	}
	owned := slices.ContainsFunc(claim.OwnerReferences, func(r metav1.OwnerReference) bool { return r.UID == c.UID })
	if owned && len(resource.RetainedOwners(c)) == 0 && claim.DeletionTimestamp == nil {
		s.Observation.OwnerRefsToRemove.Claims = append(s.Observation.OwnerRefsToRemove.Claims, claim.Name)
	}
}

// unlabelledClaims reads by name the claims that the list by label does not
// show: a pod uses its claim whatever labels that bears, so a claim counts as
// gone only when there is none of its name.
func (o *Observer) unlabelledClaims(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	for n := range memberCount(c, s) {
		name := memberName(c, n)
		if s.Claims[name] != nil {
			continue
		}
		claim := &corev1.PersistentVolumeClaim{}
		key := client.ObjectKey{Namespace: c.Namespace, Name: resource.ClaimName(resource.Epoch(c), etcd.PodName(name))}
		found, err := o.get(ctx, key, claim)
		if err != nil {
			return err
		}
		if found {
			s.Claims[name] = claim
			s.belongings(c, claim)
		}
	}
	return nil
}

// unlabelledPods reads by name the pods of a formed cluster that the list by label does not
// show. One without its labels runs on, and keeps its name from any other.
func (o *Observer) unlabelledPods(ctx context.Context, c *v1alpha1.EtcdCluster, live *appsv1.StatefulSet, s *Result) error {
	if c.Status.ClusterID == "" || live == nil {
		return nil
	}
	for n := range min(replicasOf(live), maxOrdinal+1) {
		if s.Pods[memberName(c, n)] != nil {
			continue
		}
		pod := &corev1.Pod{}
		found, err := o.get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: string(memberName(c, n))}, pod)
		if err != nil {
			return err
		}
		if found && !resource.Labelled(pod) && pod.Annotations[resource.AnnotationConfigHash] != "" && accepted(pod, live) {
			s.Pods[memberName(c, n)] = pod
		}
	}
	return nil
}

// accepted reports whether a pod is one of the live StatefulSet's, or of none
// while it is made anew around its running pods.
func accepted(pod *corev1.Pod, live *appsv1.StatefulSet) bool {
	return live == nil || metav1.GetControllerOf(pod) == nil || metav1.IsControlledBy(pod, live)
}

func replicasOf(set *appsv1.StatefulSet) int { return int(ptr.Deref(set.Spec.Replicas, 1)) }

// memberCount is how many ordinals exist or shall exist: those of the
// StatefulSet, of the bootstrap, of any pod or claim and, unless the cluster was
// bootstrapped with another size and is not formed yet, of the spec.
func memberCount(c *v1alpha1.EtcdCluster, s *Result) int {
	count := max(0, s.Observation.Pods)
	if bootstrap := c.Status.Bootstrap; bootstrap != nil {
		for _, m := range bootstrap.Members {
			count = max(count, after(m.Name, c.Name+"-"))
		}
	}
	if c.Status.Bootstrap == nil || c.Status.ClusterID != "" {
		count = max(count, int(c.Spec.Replicas))
	}
	for name := range s.Pods {
		count = max(count, after(string(name), c.Name+"-"))
	}
	for name := range s.Claims {
		count = max(count, after(string(name), c.Name+"-"))
	}
	return count
}

// after is the number of ordinals up to that of a name.
func after(name, prefix string) int {
	n, ok := ordinal(name, prefix)
	if !ok {
		return 0
	}
	return n + 1
}

// addListed adds the members that only the member list knows.
func (s *Result) addListed(c *v1alpha1.EtcdCluster) {
	for n := len(s.Observation.Members); n < listed(c, s.Observation.Etcd.Members); n++ {
		m := member(c, nil, n, s)
		m.AgentFailure.Message = noAddress
		s.Observation.Members = append(s.Observation.Members, m)
	}
}

// listed is the number of ordinals up to the last whose peer URL the member
// list shows.
func listed(c *v1alpha1.EtcdCluster, list etcd.Members) int {
	for n := maxOrdinal; n >= 0; n-- {
		if _, ok := list.ByPeerURL(resource.PeerURL(c, resource.PodName(c.Name, n))); ok {
			return n + 1
		}
	}
	return 0
}

func memberName(c *v1alpha1.EtcdCluster, n int) etcd.MemberName {
	return etcd.MemberName(resource.PodName(c.Name, n))
}

// ordinal reads the number behind a prefix.
func ordinal(name, prefix string) (int, bool) {
	digits, ok := strings.CutPrefix(name, prefix)
	if !ok || digits == "" || len(digits) > 1 && digits[0] == '0' {
		return 0, false
	}
	n, err := strconv.Atoi(digits)
	return n, err == nil && n >= 0 && n <= maxOrdinal
}

func member(c *v1alpha1.EtcdCluster, live *appsv1.StatefulSet, n int, s *Result) state.Member {
	name := memberName(c, n)
	m := state.Member{Name: name, Pod: state.PodAbsent, PeerURL: resource.PeerURL(c, etcd.PodName(name))}
	if pod := s.Pods[name]; pod != nil {
		m.Pod, m.Node, m.PodCreated = podState(pod), pod.Spec.NodeName, pod.CreationTimestamp.Unix()
		m.Ready = m.Pod == state.PodRunning && resource.Available(pod)
		m.Outdated = live != nil && (outdated(pod, live) || m.Pod == state.PodPending && ofOldRevision(pod, live))
	}
	return m
}

func podState(pod *corev1.Pod) state.PodState {
	switch {
	case pod.DeletionTimestamp != nil:
		return state.PodTerminating
	case pod.Status.Phase == corev1.PodRunning && memberStarted(pod):
		return state.PodRunning
	default:
		return state.PodPending
	}
}

// memberStarted reports whether the member container ever ran in this pod: a
// container that crashed did run, one whose image cannot be pulled did not.
func memberStarted(pod *corev1.Pod) bool {
	for _, status := range pod.Status.ContainerStatuses {
		if status.Name == resource.ContainerName {
			return status.State.Running != nil || status.State.Terminated != nil || status.LastTerminationState.Terminated != nil
		}
	}
	return false
}

// outdated reports whether a pod follows other inputs than the StatefulSet's
// template: our own hash of them, and the image.
func outdated(pod *corev1.Pod, live *appsv1.StatefulSet) bool {
	template := live.Spec.Template
	if pod.Annotations[resource.AnnotationConfigHash] != template.Annotations[resource.AnnotationConfigHash] {
		return true
	}
	return pod.Annotations[resource.AnnotationImage] != template.Annotations[resource.AnnotationImage]
}

// ofOldRevision reports whether the StatefulSet would make the pod another way by now. One that runs need not
// restart for it; one that does not start may have been made wrongly.
func ofOldRevision(pod *corev1.Pod, live *appsv1.StatefulSet) bool {
	is, now := pod.Labels[appsv1.ControllerRevisionHashLabelKey], live.Status.UpdateRevision
	return is != "" && now != "" && is != now && live.Status.ObservedGeneration == live.Generation
}
