package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// measureReplace deletes the PVC and the pod of one member at a time, and measures how long the member takes to return
// as a voter with a new ID.
func (b *bench) measureReplace(ctx context.Context) error {
	if err := b.removeClusters(ctx, quorateCluster{}, bareCluster{}); err != nil {
		return err
	}
	s, err := b.createCluster(ctx, "replace", replicas)
	if err != nil {
		return err
	}
	defer s.remove(ctx)
	if err := s.fill(ctx); err != nil {
		return err
	}
	var seconds []float64
	for round := range max(b.options.rounds, replicas) {
		name, leader := s.memberName(round%replicas), s.object.Status.Leader
		elapsed, err := s.replaceMember(ctx, round%replicas)
		if err != nil {
			return fmt.Errorf("replace %s: %w", name, err)
		}
		printNote("replace %s (%s led): %.2f s; load %s", name, leader, elapsed, readFirstFields("/proc/loadavg", 1))
		seconds = append(seconds, elapsed)
	}
	printResult("replace.seconds", median(seconds), "seconds", atMost(20))
	return nil
}

// fill writes a small data set of about 2,000 revisions.
func (s *benchCluster) fill(ctx context.Context) error {
	w, err := s.b.startWriter(ctx, s.name())
	if err != nil {
		return err
	}
	defer w.remove(ctx)
	return w.waitForWrites(ctx, 2000)
}

// destroyVolume allows the deletion of a member's PVC, and deletes the PVC and the pod.
func (s *benchCluster) destroyVolume(ctx context.Context, ordinal int) error {
	pvc := &corev1.PersistentVolumeClaim{Name: memberPVCName(s.name(), ordinal), Namespace: namespace}
	allowDeletion := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"true"}}}`, v1alpha1.AnnotationAllowDeletion))
	if err := s.b.Patch(ctx, pvc, allowDeletion); err != nil {
		return err
	}

	if err := s.b.Delete(ctx, pvc); err != nil {
		return err
	}
	return s.b.Delete(ctx, &corev1.Pod{Name: s.memberName(ordinal), Namespace: namespace})
}

// replaceMember deletes a member's PVC and pod, and returns the seconds until its replacement is a voter.
func (s *benchCluster) replaceMember(ctx context.Context, ordinal int) (float64, error) {
	name := s.memberName(ordinal)
	oldID := s.memberIDs()[name]
	if oldID == "" {
		return 0, fmt.Errorf("%s has no ID: %s", name, s.describeStatus())
	}
	start := time.Now()
	if err := s.destroyVolume(ctx, ordinal); err != nil {
		return 0, err
	}
	err := waitUntil(ctx, name+" is a voter with a new ID", func() (bool, error) {
		ready, err := s.isReady(ctx)
		currentID := s.memberIDs()[name]
		return ready && currentID != "" && currentID != oldID, err
	})
	elapsed := time.Since(start).Seconds()
	if err != nil {
		return 0, fmt.Errorf("%w; status: %s", err, s.describeStatus())
	}
	_, err = s.waitForSteadyState(ctx)
	return elapsed, err
}
