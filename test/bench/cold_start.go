package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// measureColdStart measures for how long the check of a cold start keeps clients from members that could serve them. It wakes
// a hibernated cluster, first without a store and then with one.
func (b *bench) measureColdStart(ctx context.Context) (err error) {
	d := &backupBench{b: b, store: newPVC(memberPVCName(storeName, 0), storeSize)}
	if err := d.createStore(ctx); err != nil {
		return err
	}
	defer d.remove(context.WithoutCancel(ctx))
	if d.cluster, err = b.createCluster(ctx, "cold", replicas); err != nil {
		return err
	}
	if err := d.cluster.printCheckTime(ctx, "coldstart.added.seconds", atMost(1)); err != nil {
		return err
	}

	if err := d.cluster.patch(ctx, func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = storeName }); err != nil {
		return err
	}
	if _, err := d.completeBackup(ctx, "cold", v1alpha1.BackupTemplate{}); err != nil {
		return err
	}
	return d.cluster.printCheckTime(ctx, "coldstart.added.seconds.store", atMost(5))
}

func (s *benchCluster) printCheckTime(ctx context.Context, name string, limit goal) error {
	var waits []float64
	for range s.b.options.runs {
		if err := s.hibernateAndWake(ctx); err != nil {
			return err
		}
		wait, err := s.readLongestWait(ctx)
		if err != nil {
			return err
		}
		waits = append(waits, wait.Seconds())
	}

	printNote("waits for the check: %.2f s; load %s", waits, readFirstFields("/proc/loadavg", 1))
	printResult(name, median(waits), "seconds", limit)
	return nil
}

func (s *benchCluster) hibernateAndWake(ctx context.Context) error {
	if err := s.patch(ctx, func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = true }); err != nil {
		return err
	}
	if err := waitUntil(ctx, s.name()+" is hibernated", func() (bool, error) {
		err := s.b.Get(ctx, client.ObjectKeyFromObject(s.object), s.object)
		ready := meta.FindStatusCondition(s.object.Status.Conditions, v1alpha1.ConditionReady)
		return ready != nil && ready.Reason == string(reason.Hibernated), err
	}); err != nil {
		return err
	}

	if err := s.patch(ctx, func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = false }); err != nil {
		return err
	}
	_, err := s.waitForSteadyState(ctx)
	return err
}

// readLongestWait returns the longest time that a member has logged between its first linearizable read and the admission of clients.
func (s *benchCluster) readLongestWait(ctx context.Context) (longest time.Duration, _ error) {
	for ordinal := range replicas {
		var entry struct{ Waited string }
		// A member logs this when its last question to a peer has ended, which can be after it is ready.
		if err := waitUntil(ctx, s.memberName(ordinal)+" has logged its wait", func() (bool, error) {
			log, err := s.b.clientset.CoreV1().Pods(namespace).GetLogs(s.memberName(ordinal), &corev1.PodLogOptions{}).DoRaw(ctx)
			for line := range bytes.Lines(log) {
				if bytes.Contains(line, []byte("clients are admitted")) {
					return true, json.Unmarshal(line, &entry)
				}
			}
			return false, err
		}); err != nil {
			return 0, err
		}

		waited, err := time.ParseDuration(entry.Waited)
		if err != nil {
			return 0, fmt.Errorf("read the wait of %s: %w", s.memberName(ordinal), err)
		}
		longest = max(longest, waited)
	}
	return longest, nil
}
