package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
	"github.com/quorate/quorate/hack/cluster/internal/storage"
)

// CutPower is PowerOff, and the node's volumes also lose all that was not synced. The processes are frozen first, so that none
// sees its disk fail. The volumes are mounted again afterwards, so that tests can inspect them.
func CutPower(ctx context.Context, l state.NodeLayout) error {
	if err := cgroup.Freeze(l.Cgroup()); err != nil {
		return err
	}
	if err := errors.Join(storage.CutPower(ctx, l.VolumesDir()), PowerOff(ctx, l)); err != nil {
		return err
	}
	return storage.RestorePower(ctx, l.VolumesDir())
}

// PowerOff kills all processes of the node at once and deletes its network namespace, so that its addresses become
// unreachable. The node's volumes and persistent files are kept.
func PowerOff(ctx context.Context, l state.NodeLayout) error {
	if err := cgroup.Kill(ctx, l.Cgroup()); err != nil {
		return err
	}
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	for _, name := range Daemons {
		daemons.RemoveStaleRecord(l.DaemonName(name))
	}
	removeShimSockets(l)
	for _, dir := range []string{l.RunPath(), l.Dir()} {
		if err := storage.UnmountBelow(dir); err != nil {
			return err
		}
	}
	if err := os.RemoveAll(l.RunPath()); err != nil {
		return fmt.Errorf("clear what a reboot clears: %w", err)
	}
	removeHostFiles(l)
	return errors.Join(network.Remove(ctx, l.Netns()), cgroup.Remove(l.Cgroup()))
}

// Destroy powers the node off and removes its disks.
func Destroy(ctx context.Context, l state.NodeLayout) error {
	if err := PowerOff(ctx, l); err != nil {
		return err
	}
	if err := storage.Destroy(ctx, l.VolumesDir()); err != nil {
		return err
	}
	if err := os.RemoveAll(l.Dir()); err != nil {
		return fmt.Errorf("remove the node's folder: %w", err)
	}
	for _, suffix := range []string{".crt", ".key", ".kubeconfig"} {
		_ = os.Remove(l.PKI(l.Node.Name + suffix))
	}
	return nil
}

// removeShimSockets removes the sockets that containerd's shims create outside the node's directories.
func removeShimSockets(l state.NodeLayout) {
	addresses, _ := filepath.Glob(l.RunPath("containerd", "io.containerd.runtime.v2.task", "*", "*", "address"))
	for _, file := range addresses {
		text, _ := os.ReadFile(file)
		socket := strings.TrimPrefix(strings.TrimSpace(string(text)), "unix://")
		if strings.HasPrefix(socket, "/run/containerd/s/") {
			_ = os.Remove(socket)
		}
	}
}

// removeHostFiles removes the files that the kubelet and the CNI plugins leave in host-wide directories: links to pod
// logs, and the cached CNI results of each sandbox.
func removeHostFiles(l state.NodeLayout) {
	links, _ := filepath.Glob("/var/log/containers/*")
	for _, link := range links {
		if target, err := os.Readlink(link); err == nil && strings.HasPrefix(target, l.Dir()+"/") {
			_ = os.Remove(link)
		}
	}
	sandboxes, _ := os.ReadDir(l.Path("containerd", "io.containerd.grpc.v1.cri", "sandboxes"))
	for _, sandbox := range sandboxes {
		cacheFiles, _ := filepath.Glob("/var/lib/cni/results/*-" + sandbox.Name() + "-*")
		for _, file := range cacheFiles {
			_ = os.Remove(file)
		}
	}
}
