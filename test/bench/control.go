package main

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// controlCluster is a single-member cluster of plain etcd that shares only the machine with the measured cluster. It
// is the experimental control: starting and stopping it shows how much any unrelated pod delays the writer.
type controlCluster struct {
	b    *bench
	name string
}

// startControlClusters starts count clusters one at a time, as Quorate does with members.
func (b *bench) startControlClusters(ctx context.Context, count int) ([]controlCluster, error) {
	var clusters []controlCluster
	for i := range count {
		c := controlCluster{b, fmt.Sprintf("control-%d", i)}
		clusters = append(clusters, c)
		if err := c.start(ctx); err != nil {
			return clusters, fmt.Errorf("start %s: %w", c.name, err)
		}
	}
	return clusters, nil
}

// stopControlClusters stops the clusters one at a time.
func stopControlClusters(ctx context.Context, clusters []controlCluster) error {
	for _, c := range clusters {
		if err := c.stop(ctx); err != nil {
			return fmt.Errorf("stop %s: %w", c.name, err)
		}
	}
	return nil
}

func (c controlCluster) start(ctx context.Context) error {
	secrets, err := bareSecrets(c.name)
	if err != nil {
		return err
	}
	set := bareStatefulSet(c.name, c.b.options.etcdImage, 1)
	objects := []client.Object{barePeersService(c.name), set}
	for _, secret := range secrets {
		objects = append(objects, secret)
	}
	for _, o := range objects {
		if err := client.IgnoreAlreadyExists(c.b.Create(ctx, o)); err != nil {
			return err
		}
	}
	return waitUntil(ctx, c.name+" is Ready", func() (bool, error) {
		err := c.b.Get(ctx, client.ObjectKeyFromObject(set), set)
		return set.Status.ReadyReplicas == 1, err
	})
}

// stop deletes the cluster and waits until its pod and PVC no longer exist.
func (c controlCluster) stop(ctx context.Context) error {
	pvc := &corev1.PersistentVolumeClaim{ObjectMeta: bareMeta(memberPVCName(c.name, 0), c.name)}
	pod := &corev1.Pod{ObjectMeta: bareMeta(c.name+"-0", c.name)}
	for _, o := range []client.Object{&appsv1.StatefulSet{ObjectMeta: bareMeta(c.name, c.name)}, pvc} {
		if err := client.IgnoreNotFound(c.b.Delete(ctx, o)); err != nil {
			return err
		}
	}
	return waitUntil(ctx, c.name+" is gone", func() (bool, error) {
		for _, o := range []client.Object{pod, pvc} {
			if err := c.b.Get(ctx, client.ObjectKeyFromObject(o), o); client.IgnoreNotFound(err) != nil || err == nil {
				return false, err
			}
		}
		return true, nil
	})
}

// runControl starts and stops one control cluster for each member that c adds or removes. It returns the window in
// which they started for a scale-out, or stopped for a scale-in.
func (b *bench) runControl(ctx context.Context, c scaleStep) (window, error) {
	count := max(c.from, c.to) - min(c.from, c.to)
	start := time.Now()
	clusters, err := b.startControlClusters(ctx, int(count))
	startWindow := window{start, time.Now().Add(settleTime)}
	if err == nil {
		err = sleep(ctx, 2*settleTime) // Let the effects of the start fade before stopping the clusters.
	}
	start = time.Now()
	if err := stopControlClusters(context.WithoutCancel(ctx), clusters); err != nil {
		return startWindow, err
	}
	stopWindow := window{start, time.Now().Add(settleTime)}
	if err == nil {
		err = sleep(ctx, settleTime)
	}
	if c.isScaleIn() {
		return stopWindow, err
	}
	return startWindow, err
}
