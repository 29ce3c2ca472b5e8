package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

const usage = `usage: load [flags] COMMAND
  put KEY VALUE   write a key
  get KEY         print a key's value
  members         print "ID NAME voter|learner" for each member, read linearizably
  lead NAME       make a member the leader
  audit PREFIX    write keys below PREFIX until the key PREFIXstop exists; then count those that a member has lost
  lose-orders P   write sample keys below P and delete them; print their number and the revision
  finish-demo P   fail unless those keys are back below Porders/; then write more sample keys below P
  compact REV     discard the history before a revision
  fill MIB        write values of 1 MiB each that cannot be compressed
  grow MIB        add keys like those of Kubernetes until the database has this size; print their total number
  check-grown N   fail unless all members have the same hash, N of those keys, and the right values in a sample
  burn PHASES     only use CPU, such as 1.5:2s,0.3:1m in cores and time; print the start in Unix nanoseconds
  overwrite TIME  overwrite keys at 1 MiB/s for a time such as 15m; count the writes that fail for a second
  compare         write to cluster A and cluster B in turns; print one line for each turn, then a summary
  compare-logged-in  turn authentication on in both, and compare as a user with a password
flags:`

func main() {
	var a, b target
	var load workload
	flag.StringVar(&a.endpoints, "endpoints", "", "comma-separated client URLs (of cluster A)")
	flag.StringVar(&a.tlsDir, "tls", "/tls", "directory with ca.crt, tls.crt and tls.key; empty for plain text")
	flag.StringVar(&b.endpoints, "b-endpoints", "", "compare: client URLs of cluster B")
	flag.StringVar(&b.tlsDir, "b-tls", "/b-tls", "compare: cluster B's TLS directory")
	flag.IntVar(&load.writers, "writers", 32, "compare: writers at a time")
	flag.IntVar(&load.connections, "connections", 4, "compare: connections that they share")
	flag.IntVar(&load.valueBytes, "size", 256, "compare: bytes per value")
	flag.IntVar(&load.rounds, "turns", 10, "compare: turns of each cluster")
	flag.DurationVar(&load.roundDuration, "turn", 2*time.Second, "compare: length of a turn")
	flag.Usage = func() {
		fmt.Fprintln(os.Stderr, usage)
		flag.PrintDefaults()
	}
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := run(ctx, flag.Args(), a, b, load); err != nil {
		fmt.Fprintln(os.Stderr, "load:", err)
		stop()
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, a, b target, load workload) error {
	command := ""
	if len(args) > 0 {
		command = args[0] + strings.Repeat(" ARG", len(args)-1)
	}
	withArgument := func(call func(context.Context, *clientv3.Client, string) error) error {
		return a.withClient(ctx, func(ctx context.Context, c *clientv3.Client) error { return call(ctx, c, args[1]) })
	}
	withNumber := func(call func(context.Context, target, int) error) error {
		n, err := strconv.Atoi(args[1])
		if err != nil {
			return fmt.Errorf("%s: %w", args[0], err)
		}
		return call(ctx, a, n)
	}
	switch command {
	case "put ARG ARG":
		return a.withClient(ctx, func(ctx context.Context, c *clientv3.Client) error { return put(ctx, c, args[1], args[2]) })
	case "get ARG":
		return withArgument(get)
	case "lose-orders ARG":
		return withArgument(loseOrders)
	case "finish-demo ARG":
		return withArgument(finishDemo)
	case "compact ARG":
		return withArgument(compact)
	case "audit ARG":
		return audit(ctx, a, args[1])
	case "members":
		return a.withClient(ctx, printMembers)
	case "lead ARG":
		return a.withClient(ctx, moveLeaderTo(a, args[1]))
	case "fill ARG":
		return withNumber(fill)
	case "grow ARG":
		return withNumber(grow)
	case "check-grown ARG":
		return withNumber(checkGrown)
	case "burn ARG":
		return burn(ctx, args[1])
	case "overwrite ARG":
		return overwrite(ctx, a, args[1])
	case "compare":
		return compareThroughput(ctx, a, b, load)
	case "compare-logged-in":
		if err := errors.Join(a.enableUser(ctx), b.enableUser(ctx)); err != nil {
			return err
		}
		return compareThroughput(ctx, a, b, load)
	default:
		flag.Usage()
		return errors.New("unknown command")
	}
}

func put(ctx context.Context, c *clientv3.Client, key, value string) error {
	resp, err := c.Put(ctx, key, value)
	if err != nil {
		return fmt.Errorf("put %s: %w", key, err)
	}
	fmt.Printf("put %s at revision %d\n", key, resp.Header.Revision)
	return nil
}

func get(ctx context.Context, c *clientv3.Client, key string) error {
	resp, err := c.Get(ctx, key)
	if err != nil {
		return fmt.Errorf("get %s: %w", key, err)
	}
	if len(resp.Kvs) == 0 {
		return fmt.Errorf("get %s: there is no such key", key)
	}
	fmt.Println(string(resp.Kvs[0].Value))
	return nil
}

func compact(ctx context.Context, c *clientv3.Client, text string) error {
	revision, err := strconv.ParseInt(text, 10, 64)
	if err == nil {
		_, err = c.Compact(ctx, revision, clientv3.WithCompactPhysical())
	}
	if errors.Is(err, rpctypes.ErrCompacted) {
		return nil
	}
	return err
}

func printMembers(ctx context.Context, c *clientv3.Client) error {
	resp, err := c.MemberList(ctx)
	if err != nil {
		return fmt.Errorf("list members: %w", err)
	}
	for _, m := range resp.Members {
		role := "voter"
		if m.IsLearner {
			role = "learner"
		}
		name := m.Name
		if name == "" {
			name = "(not started)"
		}
		fmt.Printf("%x %s %s\n", m.ID, name, role)
	}
	return nil
}
