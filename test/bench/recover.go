package main

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// measureRecovery destroys two of three volumes and applies an EtcdRestore. It measures the time until the other two
// members have copied the survivor's database and the cluster is Ready.
func (d *backupBench) measureRecovery(ctx context.Context) error {
	if err := d.cluster.loseQuorum(ctx); err != nil {
		return err
	}
	start := time.Now()
	if err := d.cluster.recoverFromSurvivor(ctx); err != nil {
		return err
	}
	printResult("recover.survivor.seconds", time.Since(start).Seconds(), "seconds", atMost(45))
	return d.b.checkVoters(ctx, d.cluster.name())
}

// loseQuorum destroys the volumes of all members but the first, and waits until the operator reports the loss.
func (s *benchCluster) loseQuorum(ctx context.Context) error {
	for ordinal := 1; ordinal < replicas; ordinal++ {
		if err := s.destroyVolume(ctx, ordinal); err != nil {
			return err
		}
	}
	return waitUntil(ctx, "quorum is lost", func() (bool, error) {
		err := s.b.Get(ctx, client.ObjectKeyFromObject(s.object), s.object)
		return meta.IsStatusConditionFalse(s.object.Status.Conditions, v1alpha1.ConditionQuorumAvailable), err
	})
}

// recoverFromSurvivor applies an EtcdRestore, and waits until all members are back.
func (s *benchCluster) recoverFromSurvivor(ctx context.Context) error {
	return s.completeRestore(ctx, v1alpha1.EtcdRestoreSpec{Source: v1alpha1.RestoreSourceSurvivor})
}

// completeRestore applies an EtcdRestore for the current timeline, and waits until all members are back.
func (s *benchCluster) completeRestore(ctx context.Context, spec v1alpha1.EtcdRestoreSpec) error {
	restore := &v1alpha1.EtcdRestore{Name: "restore-" + s.object.Status.ClusterID, Namespace: namespace, Spec: spec}
	restore.Spec.ClusterName, restore.Spec.ReplacesClusterID = s.name(), s.object.Status.ClusterID
	if err := s.b.Create(ctx, restore); err != nil {
		return err
	}
	defer func() { _ = s.b.Delete(context.WithoutCancel(ctx), restore) }()
	err := waitUntil(ctx, s.name()+" is recovered", func() (bool, error) {
		if err := s.b.Get(ctx, client.ObjectKeyFromObject(restore), restore); err != nil {
			return false, err
		}
		if complete, err := isComplete(restore.Status.Conditions); !complete {
			return false, err
		}
		return s.isReady(ctx)
	})
	if err != nil {
		return fmt.Errorf("%w; status: %s", err, s.describeStatus())
	}
	return nil
}
