package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// moveGoalMiB is the largest database for which the pause has a goal.
const moveGoalMiB = 100

var (
	expectedPauseLine = regexp.MustCompile(`Expected pause of writes: ([0-9.hms]+s)`)
	reportedPauseLine = regexp.MustCompile(`Writes paused for ([0-9.hms]+s)`)
)

// applicationReport is what the command application of test/e2e/client has seen.
type applicationReport struct {
	LostWrites, LostEvents int
	WatchErrors            []string
	LockLost, TwoOwners    bool
	WriteGap, ReadGap      time.Duration
}

// measureMove moves three members of plain etcd into Quorate with the plugin, under a client that is never reconfigured.
func (b *bench) measureMove(ctx context.Context) error {
	source := bareCluster{plaintext: true, large: true}
	if err := b.removeClusters(ctx, quorateCluster{}, source); err != nil {
		return err
	}
	defer func() { _ = b.removeClusters(context.WithoutCancel(ctx), quorateCluster{}, source) }()
	ctx = withPolling(ctx, 5*waitTimeout, 4*pollInterval)
	if err := source.prepare(ctx, b); err != nil {
		return err
	}
	if err := source.create(ctx, b); err != nil {
		return err
	}
	endpoint := "http://" + source.name() + "-client:2379"
	if _, err := b.runLoad(ctx, "fill", nil, "--endpoints="+endpoint, "--tls=", "fill", fmt.Sprint(b.options.moveMiB)); err != nil {
		return err
	}
	app, err := b.startApplication(ctx, endpoint)
	defer app.remove(ctx)
	if err != nil {
		return err
	}
	out, err := b.runImport(ctx, source.name())
	if err != nil {
		return fmt.Errorf("import: %w\n%s", err, out)
	}
	if err := app.waitForWrites(ctx, 20); err != nil {
		return err
	}
	body, err := app.request(ctx, "POST", "stop")
	if err != nil {
		return err
	}
	var report applicationReport
	if err := json.Unmarshal(body, &report); err != nil {
		return err
	}
	return b.printMove(report, out)
}

// startApplication starts the client, and waits until it writes. The caller must remove it, also after an error.
func (b *bench) startApplication(ctx context.Context, endpoint string) (*writer, error) {
	pod := b.newLoadPod("application", nil, []string{"--endpoint=" + endpoint, "--tls=", "--attempt=3s", "application", fmt.Sprintf(":%d", writerPort)})
	pod.Spec.Containers[0].Image = b.options.clientImage
	pod.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m")}
	app := &writer{b, pod}
	if err := b.Create(ctx, pod); err != nil {
		return app, err
	}
	return app, app.waitForWrites(ctx, 20)
}

// runImport runs the plugin, and returns its output.
func (b *bench) runImport(ctx context.Context, statefulSet string) ([]byte, error) {
	target := quorateCluster{plaintext: true}.newEtcdCluster(b)
	target.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdCluster))
	withLargeDatabase(target)
	target.Spec.Storage.Size = resource.MustParse(storeSize)
	manifest, err := yaml.Marshal(target)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "quorate-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	file := filepath.Join(dir, "cluster.yaml")
	if err := os.WriteFile(file, manifest, 0o600); err != nil {
		return nil, err
	}
	return exec.CommandContext(ctx, b.options.plugin, "import", statefulSet, "-f", file, "--yes", "--kubeconfig", b.options.kubeconfig, "-n", namespace).
		CombinedOutput()
}

func (b *bench) printMove(report applicationReport, pluginOutput []byte) error {
	expected, reported := expectedPauseLine.FindSubmatch(pluginOutput), reportedPauseLine.FindSubmatch(pluginOutput)
	if expected == nil || reported == nil {
		return fmt.Errorf("the plugin does not print the expected and the measured pause:\n%s", pluginOutput)
	}
	expectedPause, err := time.ParseDuration(string(expected[1]))
	if err != nil {
		return err
	}
	printNote("move of %d MiB: the plugin expected a pause of %s, and measured %s; load %s",
		b.options.moveMiB, expectedPause, reported[1], readFirstFields("/proc/loadavg", 1))
	var pauseGoal goal
	if b.options.moveMiB == 0 {
		pauseGoal = atMost(4)
	} else if b.options.moveMiB <= moveGoalMiB {
		pauseGoal = atMost(5)
	}
	printResult("move.pause.seconds", report.WriteGap.Seconds(), "seconds", pauseGoal)
	printResult("move.reads.gap.seconds", report.ReadGap.Seconds(), "seconds", atMost(3))
	ratio, ratioGoal := report.WriteGap.Seconds()/expectedPause.Seconds(), atMost(1.5)
	if ratio < 1 {
		ratioGoal = atLeast(0.67)
	}
	printResult("move.pause.estimate.ratio", ratio, "ratio", ratioGoal)
	if report.LostWrites+report.LostEvents > 0 || len(report.WatchErrors) > 0 || report.LockLost || report.TwoOwners {
		return fmt.Errorf("the client did not continue: %+v", report)
	}
	return nil
}
