package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/test/realmember"
)

// revertMeasurement is the name of a measurement that can run without Kubernetes.
const revertMeasurement = "revert"

// revertBench is a cluster of three members in this process, and the plugin that reverts its keys.
type revertBench struct {
	*realmember.Cluster
	options
}

// measureReverts measures `kubectl quorate revert` from its start to its exit.
func (b *bench) measureReverts(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "quorate-bench-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	cluster, err := realmember.Start(ctx, dir, 3)
	if err != nil {
		cluster.Close()
		return err
	}
	defer cluster.Close()

	r := revertBench{cluster, b.options}
	for _, measure := range []func(context.Context) error{r.measureManyKeys, r.measureLeasedKeys, r.measureOneKey} {
		if err := measure(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (r revertBench) measureManyKeys(ctx context.Context) error {
	const keys = 100_000
	var reverts, ratios []float64
	for round := range r.rounds {
		prefix, start := fmt.Sprintf("/many-%d/", round), time.Now()
		if err := r.putKeys(ctx, prefix, make([]clientv3.LeaseID, keys)); err != nil {
			return err
		}
		written := time.Since(start).Seconds()

		reverted, err := r.deleteAndRevert(ctx, prefix, prefix)
		if err != nil {
			return err
		}
		printNote("%d keys: written in %.2f s, and reverted in %.2f s", keys, written, reverted)
		reverts, ratios = append(reverts, reverted), append(ratios, reverted/written)
	}

	printResult("revert.many.seconds", median(reverts), "s", goal{})
	printResult("revert.many.ratio", median(ratios), "ratio", atMost(2))
	return nil
}

func (r revertBench) measureLeasedKeys(ctx context.Context) error {
	const prefix = "/services/"
	leases := make([]clientv3.LeaseID, 10_000)
	var grants errgroup.Group
	grants.SetLimit(64)
	for i := range leases {
		grants.Go(func() error {
			lease, err := r.Etcd.Grant(ctx, 3600)
			if err == nil {
				leases[i] = lease.ID
			}
			return err
		})
	}
	if err := grants.Wait(); err != nil {
		return err
	}
	if err := r.putKeys(ctx, prefix, leases); err != nil {
		return err
	}

	if err := r.measureRounds(ctx, "revert.leases.seconds", prefix, prefix, atMost(5)); err != nil {
		return err
	}
	last, err := r.Etcd.TimeToLive(ctx, leases[len(leases)-1], clientv3.WithAttachedKeys())
	if err == nil && len(last.Keys) != 1 {
		return errors.New("a key has come back without its lease")
	}
	return err
}

func (r revertBench) measureOneKey(ctx context.Context) error {
	const prefix = "/app/"
	if err := r.putKeys(ctx, prefix, make([]clientv3.LeaseID, r.explorerKeys)); err != nil {
		return err
	}
	return r.measureRounds(ctx, "revert.one.seconds", prefix, formatRevertKey(prefix, r.explorerKeys/2), atMost(2))
}

func (r revertBench) measureRounds(ctx context.Context, name, prefix, deleted string, g goal) error {
	var seconds []float64
	for range r.rounds {
		took, err := r.deleteAndRevert(ctx, prefix, deleted)
		if err != nil {
			return err
		}
		seconds = append(seconds, took)
	}

	printNote("the rounds took %.2f s", seconds)
	printResult(name, median(seconds), "s", g)
	return nil
}

func formatRevertKey(prefix string, i int) string { return fmt.Sprintf("%s%07d", prefix, i) }

// putKeys writes one small key for each lease, which may be 0: in transactions of 125, eight at a time.
func (r revertBench) putKeys(ctx context.Context, prefix string, leases []clientv3.LeaseID) error {
	const batchKeys = 125
	value := strings.Repeat("x", 73)

	writers, ctx := errgroup.WithContext(ctx)
	writers.SetLimit(8)
	for first := 0; first < len(leases); first += batchKeys {
		writers.Go(func() error {
			var puts []clientv3.Op
			for i := first; i < min(first+batchKeys, len(leases)); i++ {
				puts = append(puts, clientv3.OpPut(formatRevertKey(prefix, i), value, clientv3.WithLease(leases[i])))
			}
			_, err := r.Etcd.Txn(ctx).Then(puts...).Commit()
			return err
		})
	}
	return writers.Wait()
}

// deleteAndRevert deletes the keys that begin with deleted, and returns the time that the revert of prefix takes.
func (r revertBench) deleteAndRevert(ctx context.Context, prefix, deleted string) (seconds float64, err error) {
	deletion, err := r.Etcd.Delete(ctx, deleted, clientv3.WithPrefix())
	if err != nil {
		return 0, err
	}

	revision, start := deletion.Header.Revision, time.Now()
	out, err := exec.CommandContext(ctx, r.plugin, "revert", "--endpoints="+strings.Join(r.Endpoints, ","), "--prefix="+prefix,
		"--cacert="+filepath.Join(r.TLSDir, "client-ca.crt"), "--cert="+filepath.Join(r.TLSDir, "client.crt"), "--key="+filepath.Join(r.TLSDir, "client.key"),
		fmt.Sprint("--revision=", revision-1), fmt.Sprint("--until=", revision), "--yes").CombinedOutput()
	seconds = time.Since(start).Seconds()

	reverted, getErr := r.Etcd.Get(ctx, deleted, clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil || getErr != nil || reverted.Count != deletion.Deleted {
		return 0, errors.Join(fmt.Errorf("revert has not brought all keys back: %s", out), err, getErr)
	}
	return seconds, nil
}
