package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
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
	// attackCommand is the first argument that makes this binary run as the attacker. In one process with etcd, its
	// goroutines would delay those of etcd.
	attackCommand  = "attack"
	attackDuration = 8 * time.Second

	honestUser, floodUser, readerUser, listerUser, neighbourPassword = "honest", "flood", "reader", "lister", "bench"
)

var (
	floodLimits = etcd.UserLimits{RequestsPerSecond: 100, WrittenBytesPerSecond: 1 << 20}
	// readerLimits are those of docs/users.md.
	readerLimits = etcd.UserLimits{RequestsPerSecond: 500, WrittenBytesPerSecond: 1 << 20}
	listerLimits = etcd.UserLimits{ReadBytesPerSecond: 1 << 20}
)

// attack is a request that one user repeats from several goroutines, without a pause and even after refusals.
type attack struct {
	name, user string
	senders    int
	// prepare writes the data that makes the request costly. It may be nil.
	prepare func(ctx context.Context, root *clientv3.Client) error
	send    func(ctx context.Context, client *clientv3.Client, sender int) error
}

var attacks = []attack{
	// More senders than floodLimits lets wait, so that the cost of refusals is measured too.
	{"flood", floodUser, 256, nil, func(ctx context.Context, c *clientv3.Client, sender int) error {
		_, err := c.Put(ctx, fmt.Sprint("/flood/", sender), strings.Repeat("x", 4<<10))
		return err
	}},
	{"transactions", readerUser, 100, fillKeys("/reader/keys/", 5000, 1), func(ctx context.Context, c *clientv3.Client, _ int) error {
		all := clientv3.Compare(clientv3.Version("/reader/keys/"), ">", 0).WithPrefix()
		_, err := c.Txn(ctx).If(all, all, all, all).Then(clientv3.OpTxn(nil, nil, nil)).Commit()
		return err
	}},
	{"lists", listerUser, 3, fillKeys("/lister/", 10_000, 1), func(ctx context.Context, c *clientv3.Client, _ int) error {
		_, err := c.Get(ctx, "/lister/", clientv3.WithPrefix())
		return err
	}},
	{"quiet-watch", readerUser, 1, fillKeys("/registry/history/", 1000, 200), watchFromStart("/reader/none/")},
	// The first events of this prefix precede the history of the attack before.
	{"old-watch", readerUser, 1, nil, watchFromStart("/reader/keys/1")},
}

// fillKeys writes each of count keys several times, with values of 1 KiB.
func fillKeys(prefix string, count, times int) func(context.Context, *clientv3.Client) error {
	return func(ctx context.Context, root *clientv3.Client) error {
		puts := make([]clientv3.Op, count)
		for i := range puts {
			puts[i] = clientv3.OpPut(fmt.Sprint(prefix, i), strings.Repeat("x", 1<<10))
		}
		for batch := range slices.Chunk(slices.Repeat(puts, times), 100) {
			if _, err := root.Txn(ctx).Then(batch...).Commit(); err != nil {
				return err
			}
		}
		return nil
	}
}

// watchFromStart keeps a watch from the first revision open for a second.
func watchFromStart(prefix string) func(context.Context, *clientv3.Client, int) error {
	return func(ctx context.Context, c *clientv3.Client, _ int) error {
		ctx, cancel := context.WithCancel(ctx)
		defer time.AfterFunc(time.Second, cancel).Stop()
		for response := range c.Watch(ctx, prefix, clientv3.WithPrefix(), clientv3.WithRev(2)) {
			if err := response.Err(); err != nil && ctx.Err() == nil {
				return err
			}
		}
		return nil
	}
}

// measureNeighbour measures how much each attack delays the writes of another user. Plain etcd gets the same users and
// roles, and ignores the limits.
func (b *bench) measureNeighbour(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "bench-neighbour-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	member, err := startMember(dir, false)
	if err != nil {
		return err
	}
	err = measureAttacks(ctx, "http://"+member.Config().AdvertiseClientUrls[0].Host, "neighbour", b.options.rounds,
		neighbourGoals{p99: atMost(3), listsMedian: atMost(1.5), longest: atMost(500)})
	member.Stop()
	if err != nil {
		return err
	}
	endpoint, stop, err := startEtcd(ctx)
	if err != nil {
		return err
	}
	defer stop()
	return measureAttacks(ctx, endpoint, "neighbour.plain", 1, neighbourGoals{})
}

// neighbourGoals are for the ratios of the honest user's latencies, and for its longest write in milliseconds.
type neighbourGoals struct{ p99, listsMedian, longest goal }

// measureAttacks prints, for each attack, the honest user's p99 divided by that just before it, as the median of the
// rounds. It also prints the longest write of all.
func measureAttacks(ctx context.Context, endpoint, prefix string, rounds int, goals neighbourGoals) error {
	if err := createNeighbours(ctx, endpoint); err != nil {
		return fmt.Errorf("create the users: %w", err)
	}
	honest, honestErr := connectAs(endpoint, honestUser)
	root, rootErr := connectAs(endpoint, etcd.Root)
	if err := errors.Join(honestErr, rootErr); err != nil {
		return err
	}
	defer func() { _, _ = honest.Close(), root.Close() }()
	var longest time.Duration
	for _, a := range attacks {
		if a.prepare != nil {
			if err := a.prepare(ctx, root); err != nil {
				return fmt.Errorf("prepare %s: %w", a.name, err)
			}
		}
		var ratios, medianRatios []float64
		for range rounds {
			baseline, err := measurePutsDuring(ctx, honest, attackDuration, func(ctx context.Context) error { <-ctx.Done(); return nil })
			if err != nil {
				return err
			}
			attacked, summary, err := measurePutsDuringAttack(ctx, honest, a.name)
			if err != nil {
				return err
			}
			for err = rpctypes.ErrTimeout; errors.Is(err, rpctypes.ErrTimeout); { // Plain etcd still applies the attack.
				_, err = honest.Put(ctx, "/registry/settled", "")
			}
			printNote("writes: %s; during %s: %s; %s", baseline, a.name, attacked, summary)
			ratios, longest = append(ratios, attacked.millis(0.99)/baseline.millis(0.99)), max(longest, slices.Max(attacked))
			medianRatios = append(medianRatios, attacked.millis(0.5)/baseline.millis(0.5))
		}
		if a.user == listerUser {
			printResult(prefix+"."+a.name+".median.ratio", median(medianRatios), "", goals.listsMedian)
		}
		printResult(prefix+"."+a.name+".p99.ratio", median(ratios), "", goals.p99)
	}
	printResult(prefix+".longest.ms", float64(longest.Milliseconds()), "ms", goals.longest)
	return nil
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
	for user, roles := range map[string][]string{
		etcd.Root: {etcd.Root}, honestUser: {honestUser}, floodUser: append(floodLimits.RoleNames(), floodUser),
		readerUser: append(readerLimits.RoleNames(), readerUser), listerUser: append(listerLimits.RoleNames(), listerUser),
	} {
		collect(admin.UserAdd(ctx, user, neighbourPassword))
		for _, role := range roles {
			collect(admin.RoleAdd(ctx, role))
			collect(admin.UserGrantRole(ctx, user, role))
		}
	}
	for role, prefix := range map[string]string{honestUser: "/registry/", floodUser: "/flood/", listerUser: "/lister/"} {
		collect(admin.RoleGrantPermission(ctx, role, prefix, clientv3.GetPrefixRangeEnd(prefix), clientv3.PermissionType(clientv3.PermReadWrite)))
	}
	collect(admin.RoleGrantPermission(ctx, readerUser, "/reader/", "/reader0", clientv3.PermissionType(clientv3.PermRead)))
	collect(admin.AuthEnable(ctx))
	return err
}

// measurePutsDuringAttack starts a process for runAttack, and measures between its two lines. summary is the second line.
func measurePutsDuringAttack(ctx context.Context, honest *clientv3.Client, name string) (latencies putLatencies, summary string, err error) {
	cmd := exec.CommandContext(ctx, os.Args[0], attackCommand, name+"="+honest.Endpoints()[0])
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
		return nil, "", fmt.Errorf("write during %s: %w", name, err)
	}
	return latencies, lines.Text(), nil
}

// runAttack runs the attack of a target NAME=ENDPOINT for attackDuration. It prints one line before, and one after.
func runAttack(ctx context.Context, target string) error {
	name, endpoint, _ := strings.Cut(target, "=")
	a := attacks[slices.IndexFunc(attacks, func(a attack) bool { return a.name == name })]
	client, err := connectAs(endpoint, a.user)
	if err != nil {
		return err
	}
	defer func() { _ = client.Close() }()
	fmt.Println("logged in")
	ctx, cancel := context.WithCancel(ctx) // With a deadline, the server could end a request before ctx is done.
	defer cancel()
	time.AfterFunc(attackDuration, cancel)
	var accepted, refused atomic.Int64
	var senders errgroup.Group
	for i := range a.senders {
		senders.Go(func() error {
			for {
				switch err := a.send(ctx, client, i); {
				case ctx.Err() != nil:
					return nil
				case err == nil:
					accepted.Add(1)
				case status.Code(err) == codes.ResourceExhausted, status.Code(err) == codes.InvalidArgument, errors.Is(err, rpctypes.ErrTimeout):
					refused.Add(1)
				default:
					return err
				}
			}
		})
	}
	err = senders.Wait()
	fmt.Printf("%d requests succeeded and %d failed\n", accepted.Load(), refused.Load())
	return err
}
