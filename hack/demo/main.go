package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"runtime"
	"strings"
	"syscall"
	"time"
)

func main() {
	cluster := flag.String("cluster", "embedded", "embedded, local, kind, minikube or current")
	state := flag.String("state", ".embedded", "state folder of the embedded or local Kubernetes")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *cluster, *state); err != nil {
		fmt.Fprintf(os.Stderr, "\ndemo: %v\n", err)
		stop()
		os.Exit(1)
	}
}

// demo is the state of one run.
type demo struct {
	*provider
	// cluster is the EtcdCluster as it was last read.
	cluster etcdCluster
	// seenEvents has the UIDs of the Events that are not to be printed again.
	seenEvents []string
	audit      auditResult
}

func run(ctx context.Context, cluster, state string) error {
	p, err := newProvider(cluster, state, runtime.GOOS)
	if err != nil {
		return err
	}
	fmt.Printf("Quorate demo on %s\n", p.description)
	d, start := &demo{provider: p}, time.Now()
	err = runSteps(ctx, append(p.prepare,
		step{"Install Quorate", d.diagnosed(d.install)},
		step{"Create an etcd cluster", d.diagnosed(d.createCluster)},
		step{"Start a client that writes through the Service, over mutual TLS", d.diagnosed(d.startWriter)},
		step{"Destroy a member's volume", d.diagnosed(d.destroyVolume)},
		step{"Roll out a new setting", d.diagnosed(d.rollOut)},
		step{"Read every acknowledged write from every member", d.diagnosed(d.verifyWrites)},
	))
	if ctx.Err() != nil {
		return errors.New("interrupted. Run the same command to continue, or clean up with: " + p.cleanUp)
	}
	if err != nil {
		return err
	}
	fmt.Printf("\nDone in %s: %d writes acknowledged, %d lost. The longest pause between two writes was %s.\n",
		time.Since(start).Round(time.Second), d.audit.Acknowledged, d.audit.Lost, d.audit.LongestPause.Round(time.Millisecond))
	fmt.Printf("\nThe cluster is still running. Try it:\n\n  %s\n\nTo remove it: %s\n", strings.Join(p.nextCommands(), "\n  "), p.cleanUp)
	return nil
}
