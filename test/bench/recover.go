package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// measureRecovery destroys two of three volumes and applies an EtcdRestore. It measures the time until the other two
// members have copied the survivor's database and the cluster is Ready.
func (d *backupBench) measureRecovery(ctx context.Context) error {
	cluster := d.cluster
	for ordinal := 1; ordinal < replicas; ordinal++ {
		pvc := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: memberPVCName(cluster.name(), ordinal), Namespace: namespace}}
		if err := d.b.Delete(ctx, pvc); err != nil {
			return err
		}
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: cluster.memberName(ordinal), Namespace: namespace}}
		if err := d.b.Delete(ctx, pod); err != nil {
			return err
		}
	}
	if err := waitUntil(ctx, "quorum is lost", func() (bool, error) {
		err := d.b.Get(ctx, client.ObjectKeyFromObject(cluster.object), cluster.object)
		return meta.IsStatusConditionFalse(cluster.object.Status.Conditions, v1alpha1.ConditionQuorumAvailable), err
	}); err != nil {
		return err
	}
	restore := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Name: "survivor", Namespace: namespace}}
	restore.Spec = v1alpha1.EtcdRestoreSpec{ClusterName: cluster.name(), ReplacesTimeline: cluster.object.Status.ClusterID, Source: v1alpha1.RestoreSourceSurvivor}
	start := time.Now()
	if err := d.b.Create(ctx, restore); err != nil {
		return err
	}
	defer func() { _ = d.b.Delete(context.WithoutCancel(ctx), restore) }()
	err := waitUntil(ctx, cluster.name()+" is recovered", func() (bool, error) {
		if err := d.b.Get(ctx, client.ObjectKeyFromObject(restore), restore); err != nil {
			return false, err
		}
		if !meta.IsStatusConditionTrue(restore.Status.Conditions, v1alpha1.ConditionComplete) {
			return false, nil
		}
		return cluster.isReady(ctx)
	})
	elapsed := time.Since(start)
	if err != nil {
		return fmt.Errorf("%w; status: %s", err, cluster.describeStatus())
	}
	printResult("recover.survivor.seconds", elapsed.Seconds(), "seconds", atMost(45))
	return d.b.checkVoters(ctx, cluster.name())
}
