package main

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
)

// workload describes the write load, which is the same for both clusters.
type workload struct {
	writers, connections, valueBytes, rounds int
	roundDuration                            time.Duration
}

// compareThroughput writes to the clusters in the order A B B A A B B A, so that background load affects both equally.
// It prints the median ratio over pairs of rounds, so that one outlier cannot dominate the result.
func compareThroughput(ctx context.Context, a, b target, load workload) error {
	clientsA, err := openClients(a, load.connections)
	if err != nil {
		return fmt.Errorf("cluster A: %w", err)
	}
	clientsB, err := openClients(b, load.connections)
	if err != nil {
		return fmt.Errorf("cluster B: %w", err)
	}
	for _, clients := range [][]*clientv3.Client{clientsA, clientsB} { // Warm up, so that every connection is established.
		if _, err := load.runRound(ctx, clients, "warm"); err != nil {
			return err
		}
	}
	var rates [2][]float64
	for round := range 2 * load.rounds {
		clusterIndex, clients := 0, clientsA
		if round%4 == 1 || round%4 == 2 {
			clusterIndex, clients = 1, clientsB
		}
		rate, err := load.runRound(ctx, clients, fmt.Sprint("load/", round))
		if err != nil {
			return fmt.Errorf("cluster %c: %w", 'A'+clusterIndex, err)
		}
		rates[clusterIndex] = append(rates[clusterIndex], rate)
		fmt.Printf("turn %c %.0f puts/s\n", 'A'+clusterIndex, rate)
	}
	ratios := make([]float64, load.rounds)
	for i := range ratios {
		ratios[i] = rates[0][i] / rates[1][i]
	}
	fmt.Printf("a.puts %.0f\nb.puts %.0f\nratio %.4f\n", median(rates[0]), median(rates[1]), median(ratios))
	return nil
}

func openClients(t target, n int) ([]*clientv3.Client, error) {
	clients := make([]*clientv3.Client, n)
	for i := range clients {
		c, err := t.connect()
		if err != nil {
			return nil, err
		}
		clients[i] = c
	}
	return clients, nil
}

// runRound writes for one round, waits for pending requests, and returns the acknowledged puts per second. It reuses
// keys to keep the database small.
func (l workload) runRound(ctx context.Context, clients []*clientv3.Client, prefix string) (float64, error) {
	ctx, cancel := context.WithTimeout(ctx, l.roundDuration+callTimeout)
	defer cancel()
	value := strings.Repeat("x", l.valueBytes)
	var puts atomic.Int64
	var group errgroup.Group
	start := time.Now()
	for writer := range l.writers {
		group.Go(func() error {
			c := clients[writer%len(clients)]
			for n := 0; time.Since(start) < l.roundDuration; n++ {
				if _, err := c.Put(ctx, fmt.Sprintf("%s/%d/%d", prefix, writer, n%1000), value); err != nil {
					return fmt.Errorf("put: %w", err)
				}
				puts.Add(1)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return 0, err
	}
	return float64(puts.Load()) / time.Since(start).Seconds(), nil
}

func median(values []float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	if n := len(sorted); n%2 == 0 {
		return (sorted[n/2-1] + sorted[n/2]) / 2
	}
	return sorted[len(sorted)/2]
}

// enableUser turns authentication on, and makes the target log in as a user that may write all keys.
func (t *target) enableUser(ctx context.Context) error {
	const user = "load"
	password := rand.Text()
	err := t.withClient(ctx, func(ctx context.Context, c *clientv3.Client) error {
		errorOf := func(_ any, err error) error { return err }
		return errors.Join(
			errorOf(c.UserAdd(ctx, "root", password)), errorOf(c.UserGrantRole(ctx, "root", "root")),
			errorOf(c.UserAdd(ctx, user, password)), errorOf(c.RoleAdd(ctx, user)), errorOf(c.UserGrantRole(ctx, user, user)),
			errorOf(c.RoleGrantPermission(ctx, user, "\x00", "\x00", clientv3.PermissionType(clientv3.PermReadWrite))), errorOf(c.AuthEnable(ctx)),
		)
	})
	t.user, t.password = user, password
	return err
}
