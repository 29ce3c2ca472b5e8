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
	stateDir := flag.String("state", ".embedded", "state folder of the embedded or local Kubernetes")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, *cluster, *stateDir); err != nil {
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
	// seenEvents holds the UIDs of the Events that have already been printed or skipped.
	seenEvents []string
	audit      auditResult
	deletion   deletion
}

func run(ctx context.Context, cluster, stateDir string) error {
	p, err := newProvider(cluster, stateDir, runtime.GOOS)
	if err != nil {
		return err
	}
	fmt.Printf("Quorate demo on %s\n", p.description)
	d, start := &demo{provider: p}, time.Now()
	err = runSteps(ctx, append(p.setupSteps,
		step{"Build the plugin kubectl quorate", makeTarget("plugin")},
		step{"Install Quorate", d.withDiagnostics(d.install)},
		step{"Create an etcd cluster", d.withDiagnostics(d.createCluster)},
		step{"Archive every write to a volume", d.withDiagnostics(d.startArchive)},
		step{"Delete a prefix by mistake, and see who did it", d.withDiagnostics(d.deletePrefix)},
		step{"Start a client that writes through the Service, over mutual TLS", d.withDiagnostics(d.startWriter)},
		step{"Destroy a member's volume", d.withDiagnostics(d.destroyVolume)},
		step{"Roll out a new setting", d.withDiagnostics(d.rollOut)},
		step{"Read every acknowledged write from every member", d.withDiagnostics(d.verifyWrites)},
		step{"Bring the deleted prefix back from the archive", d.withDiagnostics(d.undoDeletion)},
	))
	if ctx.Err() != nil {
		return errors.New("interrupted. Run the same command to continue, or clean up with: " + p.cleanupCommand)
	}
	if err != nil {
		return err
	}
	fmt.Printf("\nDone in %s: %d writes acknowledged, %d lost. The longest pause between two writes was %s.\n",
		time.Since(start).Round(time.Second), d.audit.Acknowledged, d.audit.Lost, d.audit.LongestPause.Round(time.Millisecond))
	fmt.Printf("\nThe cluster is still running. Try it:\n\n  %s\n\nTo remove it: %s\n", strings.Join(p.nextCommands(), "\n  "), p.cleanupCommand)
	return nil
}
