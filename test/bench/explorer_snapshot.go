package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// measureSnapshot measures `kubectl quorate ui --snapshot`, from its start until it lists the first row.
func measureSnapshot(ctx context.Context, plugin, file string) error {
	start := time.Now()
	browser, err := startExplorer(ctx, plugin, "ui", "--no-browser", "--snapshot", file)
	if err != nil {
		return err
	}
	defer browser.stop()
	if _, err := browser.timeFirstRow(ctx, map[string]string{"prefix": "/registry/"}); err != nil {
		return err
	}
	printResult("explorer.snapshot.open.s", time.Since(start).Seconds(), "s", goal{})
	peak, peakErr := readMemoryMiB(browser.process.Process.Pid, "VmHWM")
	anonymous, err := readMemoryMiB(browser.process.Process.Pid, "RssAnon")
	if err := errors.Join(peakErr, err); err != nil {
		return err
	}
	printNote("rss is the peak, with the pages of mapped files, which the kernel can reclaim; anonymous is the memory without them, once open")
	printResult("explorer.snapshot.rss.mib", peak, "MiB", goal{})
	printResult("explorer.snapshot.anonymous.mib", anonymous, "MiB", goal{})
	return nil
}

// saveSnapshot adds large values until the database has sizeMiB, and writes its snapshot to file.
func saveSnapshot(ctx context.Context, etcd *clientv3.Client, sizeMiB int, file *os.File) error {
	status, err := etcd.Status(ctx, etcd.Endpoints()[0])
	if err != nil {
		return err
	}
	value := strings.Repeat("x", 256<<10)
	for size := status.DbSizeInUse; size < int64(sizeMiB)<<20; size += int64(len(value)) {
		if _, err := etcd.Put(ctx, fmt.Sprintf("/registry/configmaps/large/%d", size), value); err != nil {
			return err
		}
	}
	snapshot, err := etcd.SnapshotWithVersion(ctx)
	if err != nil {
		return err
	}
	size, err := io.Copy(file, snapshot.Snapshot)
	printNote("the snapshot has %d MiB, and is in the page cache", size>>20)
	return errors.Join(err, snapshot.Snapshot.Close(), file.Sync())
}
