package main

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Both contenders use the same number of replicas and the same volume size.
const (
	replicas   = 3
	volumeSize = "1Gi"
)

// contender is one of the compared ways to run etcd: with Quorate, or as a bare StatefulSet.
type contender interface {
	name() string
	// prepare creates the prerequisites, which are not timed.
	prepare(context.Context, *bench) error
	// create applies the cluster's objects and waits until three members are Ready.
	create(context.Context, *bench) error
	remove(context.Context, *bench) error
}

// measureCreate times the creation of each contender in alternating order, with no other cluster running. It leaves
// both clusters running for the next measurements.
func (b *bench) measureCreate(ctx context.Context) error {
	contenders := []contender{quorateCluster{}, bareCluster{}}
	seconds := map[string][]float64{}
	for round := range b.options.runs + 1 {
		for _, c := range contenders {
			if err := b.removeClusters(ctx, contenders...); err != nil {
				return err
			}
			elapsed, err := b.timeCreation(ctx, c)
			if err != nil {
				return err
			}
			if round == 0 {
				printNote("create %s, warm-up: %.2f s", c.name(), elapsed)
				continue
			}
			printNote("create %s, run %d: %.2f s", c.name(), round, elapsed)
			seconds[c.name()] = append(seconds[c.name()], elapsed)
		}
		slices.Reverse(contenders)
	}
	quorateMedian, bareMedian := median(seconds[quorateCluster{}.name()]), median(seconds[bareCluster{}.name()])
	printResult("create.seconds", quorateMedian, "seconds", goal{})
	printResult("create.bare.seconds", bareMedian, "seconds", goal{})
	printResult("create.ratio", quorateMedian/bareMedian, "ratio", atMost(1.5))
	return b.recreateClusters(ctx, contenders)
}

func (b *bench) recreateClusters(ctx context.Context, contenders []contender) error {
	if err := b.removeClusters(ctx, contenders...); err != nil {
		return err
	}
	for _, c := range contenders {
		if _, err := b.timeCreation(ctx, c); err != nil {
			return err
		}
	}
	return nil
}

// timeCreation creates a cluster, checks its voters, and returns the creation time in seconds.
func (b *bench) timeCreation(ctx context.Context, c contender) (float64, error) {
	if err := c.prepare(ctx, b); err != nil {
		return 0, fmt.Errorf("prepare %s: %w", c.name(), err)
	}
	start := time.Now()
	if err := c.create(ctx, b); err != nil {
		return 0, fmt.Errorf("create %s: %w", c.name(), err)
	}
	elapsed := time.Since(start).Seconds()
	return elapsed, b.checkVoters(ctx, c.name())
}

func (b *bench) removeClusters(ctx context.Context, contenders ...contender) error {
	for _, c := range contenders {
		if err := c.remove(ctx, b); err != nil {
			return fmt.Errorf("remove %s: %w", c.name(), err)
		}
		if err := b.waitForDeletion(ctx, c.name()); err != nil {
			return err
		}
	}
	return nil
}

// waitForDeletion waits until all PVCs, PVs and pods of a cluster are deleted, so that the deletion does not affect
// the next measurement.
func (b *bench) waitForDeletion(ctx context.Context, name string) error {
	return waitUntil(ctx, "the PVCs of "+name+" are gone", func() (bool, error) {
		pvcs, pods := &corev1.PersistentVolumeClaimList{}, &corev1.PodList{}
		if err := b.List(ctx, pvcs, client.InNamespace(namespace)); err != nil {
			return false, err
		}
		if err := b.List(ctx, pods, client.InNamespace(namespace)); err != nil {
			return false, err
		}
		for _, pvc := range pvcs.Items {
			if isPVCOf(pvc.Name, name) {
				return false, nil
			}
		}
		for _, pod := range pods.Items {
			if isPodOf(pod.Name, name) {
				return false, nil
			}
		}
		volumes := &corev1.PersistentVolumeList{}
		if err := b.List(ctx, volumes); err != nil {
			return false, err
		}
		for _, volume := range volumes.Items {
			if ref := volume.Spec.ClaimRef; ref != nil && ref.Namespace == namespace && isPVCOf(ref.Name, name) {
				return false, nil
			}
		}
		return true, nil
	})
}

// isPodOf reports whether the pod's name has the form "<cluster>-<ordinal>".
func isPodOf(pod, cluster string) bool {
	ordinal, isPod := strings.CutPrefix(pod, cluster+"-")
	_, err := strconv.Atoi(ordinal)
	return isPod && err == nil
}

func memberPVCName(cluster string, ordinal int) string {
	return fmt.Sprintf("data-%s-%d", cluster, ordinal)
}

// isPVCOf reports whether the PVC's name has the form "data-<cluster>-<ordinal>".
func isPVCOf(pvc, cluster string) bool {
	member, hasPrefix := strings.CutPrefix(pvc, "data-")
	return hasPrefix && isPodOf(member, cluster)
}
