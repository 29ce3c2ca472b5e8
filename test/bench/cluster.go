package main

import (
	"context"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// benchCluster is an EtcdCluster that a measurement creates and modifies.
type benchCluster struct {
	b      *bench
	object *v1alpha1.EtcdCluster
	// readyAt is the time at which the cluster first became Ready.
	readyAt time.Time
}

// createCluster creates an EtcdCluster with the given number of members and waits for its steady state.
func (b *bench) createCluster(ctx context.Context, name string, members int32, edits ...func(*v1alpha1.EtcdCluster)) (*benchCluster, error) {
	s, err := b.applyCluster(ctx, name, members, edits...)
	if err != nil {
		return nil, err
	}
	if s.readyAt, err = s.waitForSteadyState(ctx); err != nil {
		return nil, err
	}
	return s, nil
}

// applyCluster creates an EtcdCluster. It does not wait.
func (b *bench) applyCluster(ctx context.Context, name string, members int32, edits ...func(*v1alpha1.EtcdCluster)) (*benchCluster, error) {
	cluster := quorateCluster{}.newEtcdCluster(b)
	cluster.Name, cluster.Spec.Replicas = name, members
	for _, edit := range edits {
		edit(cluster)
	}
	if err := b.Create(ctx, cluster); err != nil {
		return nil, err
	}
	return &benchCluster{b: b, object: cluster}, nil
}

func (s *benchCluster) name() string { return s.object.Name }

func (s *benchCluster) memberName(ordinal int) string { return fmt.Sprintf("%s-%d", s.name(), ordinal) }

// resize patches spec.replicas. It does not wait.
func (s *benchCluster) resize(ctx context.Context, members int32) error {
	return s.patch(ctx, func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = members })
}

func (s *benchCluster) patch(ctx context.Context, edit func(*v1alpha1.EtcdCluster)) error {
	base := s.object.DeepCopy()
	edit(s.object)
	return s.b.Patch(ctx, s.object, client.MergeFrom(base))
}

// isReady refreshes the object and reports whether its current generation is Ready with all voters healthy.
func (s *benchCluster) isReady(ctx context.Context) (bool, error) {
	if err := s.b.Get(ctx, client.ObjectKeyFromObject(s.object), s.object); err != nil {
		return false, err
	}
	fullQuorum := fmt.Sprintf("%d/%[1]d", s.object.Spec.Replicas)
	condition := meta.FindStatusCondition(s.object.Status.Conditions, v1alpha1.ConditionReady)
	return condition != nil && condition.Status == metav1.ConditionTrue && condition.ObservedGeneration == s.object.Generation &&
		s.object.Status.Quorum == fullQuorum && s.object.Status.ReadyReplicas == s.object.Spec.Replicas, nil
}

// waitForSteadyState waits until the cluster is Ready, and then until the numbers of member pods and PVCs match
// spec.replicas. Pods of Jobs are not counted. It returns the time at which the cluster became Ready.
func (s *benchCluster) waitForSteadyState(ctx context.Context) (readyAt time.Time, err error) {
	err = waitUntil(ctx, fmt.Sprintf("%s is Ready with %d members", s.name(), s.object.Spec.Replicas), func() (bool, error) { return s.isReady(ctx) })
	if err != nil {
		return readyAt, fmt.Errorf("%w; status: %s", err, s.describeStatus())
	}
	readyAt = time.Now()
	return readyAt, waitUntil(ctx, "only the pods and PVCs of the members are left", func() (bool, error) {
		set := &appsv1.StatefulSet{}
		if err := s.b.Get(ctx, client.ObjectKeyFromObject(s.object), set); err != nil {
			return false, err
		}
		pods, pvcs := &corev1.PodList{}, &corev1.PersistentVolumeClaimList{}
		memberLabels := client.MatchingLabels{v1alpha1.LabelCluster: s.name(), "app.kubernetes.io/component": "member"}
		if err := s.b.List(ctx, pods, client.InNamespace(namespace), memberLabels); err != nil {
			return false, err
		}
		if err := s.b.List(ctx, pvcs, client.InNamespace(namespace), memberLabels); err != nil {
			return false, err
		}
		n := int(s.object.Spec.Replicas)
		return len(pods.Items) == n && len(pvcs.Items) == n && int(set.Status.ReadyReplicas) == n, nil
	})
}

// describeStatus formats the conditions and the quorum for an error message.
func (s *benchCluster) describeStatus() (text string) {
	for _, c := range s.object.Status.Conditions {
		text += fmt.Sprintf("%s=%s (%s: %s); ", c.Type, c.Status, c.Reason, c.Message)
	}
	return text + "quorum " + s.object.Status.Quorum
}

// memberIDs returns the member IDs by member name.
func (s *benchCluster) memberIDs() map[string]string {
	ids := map[string]string{}
	for _, m := range s.object.Status.Members {
		ids[m.Name] = m.ID
	}
	return ids
}

// moveLeader transfers leadership to a member directly in etcd, bypassing the operator.
func (s *benchCluster) moveLeader(ctx context.Context, member string) error {
	out, err := s.runCommand(ctx, "lead", member)
	if err != nil {
		return fmt.Errorf("let %s lead: %w %s", member, err, out)
	}
	return nil
}

// runCommand runs a command of test/load against the cluster, and returns the last line of its output.
func (s *benchCluster) runCommand(ctx context.Context, command string, argument any) (string, error) {
	out, err := s.b.runLoad(ctx, command, []string{s.name()}, "--endpoints="+clientServiceURL(s.name()), "--tls=/tls/"+s.name(), command, fmt.Sprint(argument))
	out = strings.TrimSpace(out)
	return out[strings.LastIndex(out, "\n")+1:], err
}
