package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync/atomic"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

const (
	// neighbourMeasurement is the name of a measurement that can run without Kubernetes.
	neighbourMeasurement = "neighbour"
	// floodCommand is the first argument that makes this binary run as the flooding client. In one process with etcd, its
	// goroutines would delay those of etcd.
	floodCommand = "flood"

	// floodWriters is more than floodLimits lets wait, so that the cost of refusals is measured too.
	floodWriters    = 256
	floodValueBytes = 4 << 10
	floodDuration   = 5 * time.Second

	honestUser, floodUser, neighbourPassword = "honest", "flood", "bench"
)

var floodLimits = etcd.UserLimits{RequestsPerSecond: 100, WrittenBytesPerSecond: 1 << 20}

// measureNeighbour measures how much a limited user's flood delays the writes of another user. Plain etcd gets the same
// users and roles, and ignores the limits.
func (b *bench) measureNeighbour(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "bench-neighbour-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	member, err := startMember(ctx, dir, false)
	if err != nil {
		return err
	}
	ratio, err := measureFloodRatio(ctx, "http://"+member.Config().AdvertiseClientUrls[0].Host, b.options.rounds)
	member.Stop()
	if err != nil {
		return err
	}
	printResult("neighbour.p99.ratio", ratio, "", atMost(3))

	endpoint, stop, err := startEtcd(ctx)
	if err != nil {
		return err
	}
	defer stop()
	if ratio, err = measureFloodRatio(ctx, endpoint, b.options.rounds); err != nil {
		return err
	}
	printResult("neighbour.plain.p99.ratio", ratio, "", goal{})
	return nil
}

// measureFloodRatio divides the honest user's p99 during a flood by that just before it, and returns the median of the rounds.
func measureFloodRatio(ctx context.Context, endpoint string, rounds int) (float64, error) {
	if err := createNeighbours(ctx, endpoint); err != nil {
		return 0, fmt.Errorf("create the users: %w", err)
	}
	honest, err := connectAs(endpoint, honestUser)
	if err != nil {
		return 0, err
	}
	defer func() { _ = honest.Close() }()
	var ratios []float64
	for range rounds {
		baseline, err := measurePutsDuring(ctx, honest, floodDuration, func(ctx context.Context) error { <-ctx.Done(); return nil })
		if err != nil {
			return 0, err
		}
		flooded, summary, err := measurePutsDuringFlood(ctx, honest)
		if err != nil {
			return 0, err
		}
		printNote("writes: %s; during the flood: %s; %s", baseline, flooded, summary)
		ratios = append(ratios, flooded.millis(0.99)/baseline.millis(0.99))
	}
	return median(ratios), nil
}

func connectAs(endpoint, user string) (*clientv3.Client, error) {
	return clientv3.New(clientv3.Config{
		Endpoints: []string{endpoint}, Username: user, Password: neighbourPassword, DialTimeout: waitTimeout, Logger: zap.NewNop(),
	})
}

// createNeighbours creates the users and roles as the operator would, and turns authentication on.
func createNeighbours(ctx context.Context, endpoint string) error {
	admin, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer func() { _ = admin.Close() }()
	collect := func(_ any, requestErr error) { err = errors.Join(err, requestErr) }
	for user, roles := range map[string][]string{etcd.Root: {etcd.Root}, honestUser: {honestUser}, floodUser: {floodUser, floodLimits.RoleName()}} {
		collect(admin.UserAdd(ctx, user, neighbourPassword))
		for _, role := range roles {
			collect(admin.RoleAdd(ctx, role))
			collect(admin.UserGrantRole(ctx, user, role))
		}
	}
	for role, prefix := range map[string]string{honestUser: "/registry/", floodUser: "/flood/"} {
		collect(admin.RoleGrantPermission(ctx, role, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite)))
	}
	collect(admin.AuthEnable(ctx))
	return err
}

// measurePutsDuringFlood starts a process for runFlood, and measures between its two lines. summary is the second line.
func measurePutsDuringFlood(ctx context.Context, honest *clientv3.Client) (latencies putLatencies, summary string, err error) {
	cmd := exec.CommandContext(ctx, os.Args[0], floodCommand, honest.Endpoints()[0])
	cmd.Stderr = os.Stderr
	out, err := cmd.StdoutPipe()
	if err != nil {
		return nil, "", err
	}
	if err := cmd.Start(); err != nil {
		return nil, "", err
	}
	lines := bufio.NewScanner(out)
	lines.Scan()
	latencies, err = measurePutsDuring(ctx, honest, waitTimeout, func(context.Context) error { lines.Scan(); return lines.Err() })
	if err := errors.Join(err, cmd.Wait()); err != nil {
		return nil, "", fmt.Errorf("write during the flood: %w", err)
	}
	return latencies, lines.Text(), nil
}

// runFlood writes without a pause for floodDuration, even after refusals. It prints one line before, and one after.
func runFlood(ctx context.Context, endpoint string) error {
	client, err := connectAs(endpoint, floodUser)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	fmt.Println("logged in")
	ctx, cancel := context.WithCancel(ctx) // With a deadline, the server could end a request before ctx is done.
	defer cancel()
	time.AfterFunc(floodDuration, cancel)
	var accepted, refused atomic.Int64
	var writers errgroup.Group
	value := strings.Repeat("x", floodValueBytes)
	for i := range floodWriters {
		writers.Go(func() error {
			for {
				switch _, err := client.Put(ctx, fmt.Sprint("/flood/", i), value); {
				case ctx.Err() != nil:
					return nil
				case err == nil:
					accepted.Add(1)
				case status.Code(err) == codes.ResourceExhausted:
					refused.Add(1)
				default:
					return err
				}
			}
		})
	}
	err = writers.Wait()
	fmt.Printf("the flood had %d writes accepted and %d refused\n", accepted.Load(), refused.Load())
	return err
}
