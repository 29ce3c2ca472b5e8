package main

import (
	"context"
	"fmt"
	"strconv"
	"strings"
)

const (
	scheduleManifest = "config/samples/backup-schedule.yaml"
	schedule         = "etcdbackupschedule/demo-nightly" // as in the sample
	// samplePrefix is not that of the guides, so that another run of the demo deletes none of the user's keys.
	samplePrefix = "/demo/"
	ordersPrefix = samplePrefix + "orders/"
	pluginPath   = "bin/kubectl-quorate"
)

// deletion is the mistake that the demo undoes.
type deletion struct{ keys, revision int64 }

func (d *demo) startArchive(ctx context.Context) error {
	if err := d.kubectl.printAndRun(ctx, "apply", "-f", scheduleManifest); err != nil {
		return err
	}
	if err := d.kubectl.printAndRun(ctx, "patch", schedule, "--type=merge", "-p", `{"spec":{"archive":{}}}`); err != nil {
		return err
	}
	return d.kubectl.printAndRun(ctx, "wait", schedule, "--for=condition=Archiving", "--timeout=5m")
}

func (d *demo) deletePrefix(ctx context.Context) error {
	log, err := d.readClient(ctx, "lose-orders", ordersPrefix)
	if err != nil {
		return err
	}
	if _, err := fmt.Sscan(log[strings.LastIndexByte(log, '\n')+1:], &d.deletion.keys, &d.deletion.revision); err != nil {
		return fmt.Errorf("the client reported no deletion: %s", log)
	}
	printIndented(fmt.Sprintf("A client has written %d keys below %s, and deleted them. No backup has them.", d.deletion.keys, ordersPrefix))
	// Members keep their record of writers in memory, so the later steps, which restart them, would lose this writer.
	return d.runPlugin(ctx, "history", clusterName, "--prefix", ordersPrefix, "--deletions")
}

// undoDeletion compacts first, so that the keys can come only from the archive.
func (d *demo) undoDeletion(ctx context.Context) error {
	before, deleted := strconv.FormatInt(d.deletion.revision-1, 10), strconv.FormatInt(d.deletion.revision, 10)
	if err := d.runClient(ctx, "compact", deleted); err != nil {
		return err
	}
	printIndented("The demo has compacted the history, so etcd no longer has the deleted keys.")
	if err := d.runPlugin(ctx, "revert", clusterName, "--prefix", ordersPrefix, "--revision", before, "--yes"); err != nil {
		return err
	}
	if err := d.runClient(ctx, "finish-demo", samplePrefix); err != nil {
		return err
	}
	printIndented(fmt.Sprintf("\nAll %d keys are back, with their values.", d.deletion.keys))
	printIndented("The demo leaves them and other sample keys below " + samplePrefix + ", for the explorer.")
	return nil
}

func (d *demo) runPlugin(ctx context.Context, args ...string) error {
	printIndented("\n$ kubectl quorate " + strings.Join(args, " "))
	if d.kubectl.kubeconfig == "" {
		return streamCommand(ctx, pluginPath, args...)
	}
	// The plugin would repeat the flag --kubeconfig in the commands that it suggests.
	return streamCommand(ctx, "env", append([]string{"KUBECONFIG=" + d.kubectl.kubeconfig, pluginPath}, args...)...)
}
