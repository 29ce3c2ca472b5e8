package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"
)

// options holds the command-line flags.
type options struct {
	kubeconfig, loadImage, clientImage, etcdImage, peerImage, etcdVersion string
	crashSweepFile, forceDeleteFile, applicationsFile                     string
	plugin, etcdctl, backup                                               string
	runs, rounds, databaseMiB, moveMiB, explorerKeys                      int
	idleDuration                                                          time.Duration
	selectedNames                                                         []string
	fleet                                                                 fleetOptions
	size                                                                  sizeOptions
}

// explorerMeasurement is the name of a measurement that can run without Kubernetes.
const explorerMeasurement = "explorer"

func main() {
	commands := map[string]func(ctx context.Context, argument string) error{
		serveExplorerCommand: serveExplorer, attackCommand: runAttack, serveMemberCommand: serveMember, servePlainCommand: servePlain,
	}
	if len(os.Args) == 3 && commands[os.Args[1]] != nil {
		if err := commands[os.Args[1]](context.Background(), os.Args[2]); err != nil {
			fmt.Fprintln(os.Stderr, "bench:", err)
			os.Exit(1)
		}
		return
	}
	var o options
	var onlyFlag string
	flag.CommandLine = flag.NewFlagSet(os.Args[0], flag.ExitOnError) // controller-runtime registers its own --kubeconfig.
	flag.StringVar(&o.kubeconfig, "kubeconfig", ".cluster/kubeconfig", "the local Kubernetes")
	flag.StringVar(&o.loadImage, "load-image", "", "image of test/load")
	flag.StringVar(&o.clientImage, "client-image", "", "image of test/e2e/client, the steady writer")
	flag.StringVar(&o.etcdImage, "etcd-image", "", "image of plain etcd")
	flag.StringVar(&o.peerImage, "peer-image", "", "image of test/bench/peer, with etcdctl")
	flag.StringVar(&o.etcdVersion, "etcd-version", "", "etcd release of both")
	flag.StringVar(&o.crashSweepFile, "crashsweep", "", "file with the figures of the last crash sweep")
	flag.StringVar(&o.forceDeleteFile, "forcedelete", "", "file with the results of force deletions")
	flag.StringVar(&o.applicationsFile, "applications", "", "file with the figures of TestApplications")
	flag.StringVar(&o.plugin, "plugin", "bin/kubectl-quorate", "the plugin's binary")
	flag.StringVar(&o.etcdctl, "etcdctl", "bin/bench-etcdctl", "the binary of plain etcdctl")
	flag.StringVar(&o.backup, "backup", "bin/bench-backup", "the binary of cmd/backup")
	flag.IntVar(&o.explorerKeys, "keys", 1_000_000, "keys for explorer, revert and reads, from 10000 to 1000000; the figures are meant for a million")
	flag.IntVar(&o.runs, "runs", 5, "measured cluster creations of each kind, after one warm-up")
	flag.IntVar(&o.rounds, "rounds", 3, "repetitions of scaling from 1 to 5 and back, replacing members, a backup, a scan of keys, and an attack")
	flag.IntVar(&o.databaseMiB, "database", 1024, "size of the database that is backed up or opened, in MiB, at most 2048; the figures are meant for 1024")
	flag.IntVar(&o.moveMiB, "move-database", moveGoalMiB, "size of the database that is moved, in MiB, at most 2048")
	flag.DurationVar(&o.idleDuration, "rest", 2*time.Minute, "how long writes are counted in steady state")
	flag.StringVar(&onlyFlag, "only", "", "comma-separated: what to measure (puts, rest and memory need create); empty: everything but soak and size")
	o.fleet.bindFlags()
	o.size.bindFlags()
	flag.Parse()
	o.selectedNames = strings.FieldsFunc(onlyFlag, func(r rune) bool { return r == ',' })
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM)
	defer stop()
	if err := run(ctx, o); err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		stop()
		os.Exit(1)
	}
}

// measurement is a benchmark that can be selected with --only.
type measurement struct {
	name    string
	measure func(context.Context) error
}

// measurements returns all benchmarks in execution order. "puts", "rest" and "memory" use the clusters that "create"
// leaves running.
func (b *bench) measurements() []measurement {
	return []measurement{
		{"create", b.measureCreate}, {"puts", b.measurePuts}, {"rest", b.measureIdleWrites}, {"memory", b.measureMemory},
		{"plaintext", b.measurePlaintextPuts}, {"install", b.measureInstall},
		{"scale", b.measureScale}, {"replace", b.measureReplace}, {"rollout", b.measureRollout}, {"backup", b.measureBackup}, {"users", b.measureUsers},
		{"coldstart", b.measureColdStart}, {"recovery", b.measureRecovery}, {"largerestore", b.measureLargeRestore},
		{"restore", b.measureSmallRestore}, {"writes", b.measureBackupDisturbance}, {"move", b.measureMove}, {sizeMeasurement, b.measureSizes},
		{"simulator", b.measureSimulator}, {"crashsweep", b.measureSweep}, {"forcedelete", b.measureForceDelete}, {"applications", b.measureApplications},
		{requestsMeasurement, b.measureRequests}, {readsMeasurement, b.measureReads},
		{gatewayMeasurement, b.measureGateway}, {neighbourMeasurement, b.measureNeighbour}, {archiveMeasurement, b.measureArchive},
		{revertMeasurement, b.measureReverts}, {explorerMeasurement, b.measureExplorer},
		{fleetMeasurement, b.options.fleet.measure}, {soakMeasurement, b.measureSoak},
	}
}

// run executes the selected measurements. It continues after a failure and returns all errors at the end.
func run(ctx context.Context, o options) error {
	switch strings.Join(o.selectedNames, ",") {
	case explorerMeasurement:
		return (&bench{options: o}).measureExplorer(ctx)
	case archiveMeasurement:
		return (&bench{options: o}).measureArchive(ctx)
	case revertMeasurement:
		return (&bench{options: o}).measureReverts(ctx)
	case fleetMeasurement:
		return o.fleet.measure(ctx)
	case sizeChartCommand:
		return o.size.summarize()
	case requestsMeasurement:
		return (&bench{}).measureRequests(ctx)
	case readsMeasurement:
		return (&bench{options: o}).measureReads(ctx)
	case gatewayMeasurement:
		return (&bench{}).measureGateway(ctx)
	case neighbourMeasurement:
		return (&bench{options: o}).measureNeighbour(ctx)
	}
	b, err := newBench(o)
	if err != nil {
		return err
	}
	selected, err := selectMeasurements(b.measurements(), o.selectedNames)
	if err != nil {
		return err
	}
	if err := b.printHeader(ctx); err != nil {
		return err
	}
	if err := b.setUp(ctx); err != nil {
		return err
	}
	defer b.tearDown()
	var failures []error
	for _, m := range selected {
		if err := m.measure(ctx); err != nil {
			printNote("%s failed: %v", m.name, err)
			failures = append(failures, fmt.Errorf("%s: %w", m.name, err))
		}
		if ctx.Err() != nil {
			break
		}
	}
	return errors.Join(failures...)
}

// selectMeasurements returns the measurements with the given names, or all but the longest if names is empty.
func selectMeasurements(all []measurement, names []string) ([]measurement, error) {
	if len(names) == 0 {
		return slices.DeleteFunc(all, func(m measurement) bool { return m.name == soakMeasurement || m.name == sizeMeasurement }), nil
	}
	var selected []measurement
	for _, m := range all {
		if slices.Contains(names, m.name) {
			selected = append(selected, m)
		}
	}
	if len(selected) != len(names) {
		return nil, fmt.Errorf("--only names %v, of which not all are measurements", names)
	}
	return selected, nil
}
