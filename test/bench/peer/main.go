package main

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"time"

	"go.etcd.io/etcd/etcdutl/v3/snapshot"
	"go.uber.org/zap"
)

// timing is printed as one JSON line for the benchmark to read.
type timing struct {
	// From and To are nanoseconds since 1970.
	From  int64 `json:"from"`
	To    int64 `json:"to"`
	Bytes int64 `json:"bytes"` // size of the snapshot
}

func main() {
	if len(os.Args) == 3 && os.Args[1] == "bucket" {
		fmt.Fprintln(os.Stderr, "peer:", serveBucket(os.Args[2]))
		os.Exit(1)
	}

	t, err := run(os.Args[1:])
	if err != nil {
		fmt.Fprintln(os.Stderr, "peer:", err)
		os.Exit(1)
	}
	_ = json.NewEncoder(os.Stdout).Encode(t)
}

func run(args []string) (timing, error) {
	switch {
	case len(args) >= 2 && args[0] == "save":
		// Delete the previous round's file first, so that the deletion is not timed.
		if err := os.RemoveAll(args[1]); err != nil {
			return timing{}, err
		}
		return timeOperation(args[1], func() error { return save(args[1], args[2:]) })
	case len(args) == 5 && args[0] == "restore":
		bump, err := strconv.ParseUint(args[4], 10, 64)
		if err != nil {
			return timing{}, fmt.Errorf("BUMP: %w", err)
		}
		return timeOperation(args[1], func() error { return restore(args[1], args[2], args[3], bump) })
	}
	return timing{}, fmt.Errorf("want save FILE ARGS... or restore FILE DIR NAME BUMP, not %q", args)
}

func timeOperation(file string, operation func() error) (timing, error) {
	start := time.Now()
	if err := operation(); err != nil {
		return timing{}, err
	}
	t := timing{From: start.UnixNano(), To: start.UnixNano() + int64(time.Since(start))}
	info, err := os.Stat(file)
	if err != nil {
		return timing{}, err
	}
	t.Bytes = info.Size()
	return t, nil
}

func save(file string, args []string) error {
	command := exec.Command("/etcdctl", append(args, "snapshot", "save", file)...)
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("etcdctl: %w: %s", err, out)
	}
	return nil
}

func restore(file, dir, name string, bump uint64) error {
	peerURL := "http://localhost:2380"
	return snapshot.NewV3(zap.NewNop()).Restore(snapshot.RestoreConfig{
		SnapshotPath: file, OutputDataDir: dir, Name: name, PeerURLs: []string{peerURL}, InitialCluster: name + "=" + peerURL,
		InitialClusterToken: "by-hand", RevisionBump: bump, MarkCompacted: true,
	})
}
