package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/host"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/node"
	"github.com/quorate/quorate/hack/cluster/internal/state"
	"github.com/quorate/quorate/hack/cluster/internal/storage"
)

// preservedEntries are the entries of the state directory that Down does not delete.
var preservedEntries = map[string]bool{"bin": true, "logs": true, "lock": true}

// Down stops the cluster and removes it from the host, except for binaries and logs. It works even if cluster.json is
// missing or corrupt.
func Down(ctx context.Context, l state.Layout, out io.Writer) error {
	progress := newProgressLogger(out)
	if !hasKubelets(l) {
		return downEmbedded(ctx, l, progress)
	}
	if err := host.Check(); err != nil {
		return err
	}
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	if err := cgroup.Kill(ctx, l.Cgroup()); err != nil {
		return err
	}
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	for _, name := range daemons.Names() {
		if err := daemons.Stop(ctx, name, 0); err != nil {
			return err
		}
	}
	progress.logf("everything has ended")
	if err := removeNodes(ctx, l); err != nil {
		return err
	}
	if err := cleanUpHost(ctx, l); err != nil {
		return err
	}
	progress.logf("nothing is left but %s", l.Bin(""))
	return nil
}

// removeNodes destroys every node that has a directory.
func removeNodes(ctx context.Context, l state.Layout) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, n := range findNodesOnDisk(l) {
		group.Go(func() error { return node.Destroy(ctx, l.ForNode(n)) })
	}
	return group.Wait()
}

// findNodesOnDisk finds nodes by their directories, so that Down does not depend on cluster.json.
func findNodesOnDisk(l state.Layout) []state.Node {
	var nodes []state.Node
	seen := map[int]bool{}
	for _, parent := range []string{"nodes", "volumes"} {
		entries, _ := os.ReadDir(filepath.Join(l.Root, parent))
		for _, e := range entries {
			var index int
			if _, err := fmt.Sscanf(e.Name(), "node-%d", &index); err == nil && !seen[index] {
				seen[index] = true
				nodes = append(nodes, state.NewNode(index))
			}
		}
	}
	return nodes
}

func cleanUpHost(ctx context.Context, l state.Layout) error {
	errs := []error{storage.UnmountBelow(l.Root), storage.UnmountBelow(l.RunDir()), os.RemoveAll(l.RunDir())}
	namespaces, _ := filepath.Glob(network.Path("q" + l.ID + "-*"))
	for _, ns := range namespaces {
		errs = append(errs, network.Remove(ctx, filepath.Base(ns)))
	}
	network.RemoveNetnsDir()
	errs = append(errs, cgroup.Remove(l.Cgroup()), host.RestoreSettings(l.KernelSettingsFile()))
	if err := errors.Join(errs...); err != nil {
		return err
	}
	return removeState(l)
}

// hasKubelets reports whether the state directory may belong to a cluster with kubelets, even if cluster.json is corrupt.
func hasKubelets(l state.Layout) bool {
	return slices.ContainsFunc([]string{l.RunDir(), l.KernelSettingsFile(), filepath.Join(l.Root, "nodes")}, func(path string) bool {
		_, err := os.Stat(path)
		return err == nil
	})
}

// removeState empties the state directory, except for preservedEntries.
func removeState(l state.Layout) error {
	var errs []error
	entries, err := os.ReadDir(l.Root)
	if err != nil {
		return err
	}
	for _, e := range entries {
		if !preservedEntries[e.Name()] {
			errs = append(errs, os.RemoveAll(filepath.Join(l.Root, e.Name())))
		}
	}
	return errors.Join(errs...)
}
