package node

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/daemon"
	"github.com/quorate/quorate/hack/cluster/internal/image"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
	"github.com/quorate/quorate/hack/cluster/internal/storage"
)

// Daemons lists a node's daemons in the order they start.
var Daemons = []string{"containerd", "kubelet", "kube-proxy"}

// Machine returns the node's network identity.
func Machine(l state.NodeLayout) network.Machine {
	return network.Machine{Index: l.Node.Index, Netns: l.Netns()}
}

// Boot sets up the parts of a node that do not need the API server: network, volumes, container runtime and images.
func Boot(ctx context.Context, l state.NodeLayout, c *state.Cluster, images []image.Archive) error {
	plan := c.Plan()
	if err := network.EnsureNode(ctx, plan, Machine(l), l.ControlPlaneNetns()); err != nil {
		return err
	}
	if err := writeConfigFiles(l, c); err != nil {
		return err
	}
	if err := writeRuntimeSpec(ctx, l); err != nil {
		return err
	}
	for _, group := range []string{l.Cgroup(), l.SystemCgroup()} {
		if err := cgroup.Create(group); err != nil {
			return err
		}
	}
	if err := storage.AttachAll(ctx, l.VolumesDir()); err != nil {
		return err
	}
	if err := startDaemon(l, "containerd", []string{"containerd", "--config", l.Path("containerd.toml")}); err != nil {
		return err
	}
	if err := waitForRuntime(ctx, l); err != nil {
		return err
	}
	return LoadImages(ctx, l, images, func(string) {})
}

// Join starts the node's kubelet and kube-proxy, unless they are running.
func Join(l state.NodeLayout, c *state.Cluster) error {
	if err := startDaemon(l, "kubelet", config.KubeletArgs(l, c)); err != nil {
		return err
	}
	return startDaemon(l, "kube-proxy", config.KubeProxyArgs(l))
}

// LoadImages imports the images that the node does not have. It calls onImport, possibly concurrently, for each
// imported image.
func LoadImages(ctx context.Context, l state.NodeLayout, images []image.Archive, onImport func(name string)) error {
	group, ctx := errgroup.WithContext(ctx)
	for _, archive := range images {
		group.Go(func() error {
			imported, err := image.Load(ctx, archive, l.Socket())
			if err != nil {
				return fmt.Errorf("load %s into %s: %w", archive.Path, l.Node.Name, err)
			}
			if imported {
				onImport(archive.Names[0])
			}
			return nil
		})
	}
	return group.Wait()
}

func writeConfigFiles(l state.NodeLayout, c *state.Cluster) error {
	files, err := config.RenderNodeFiles(l, c)
	if err != nil {
		return fmt.Errorf("render the configuration of %s: %w", l.Node.Name, err)
	}
	for _, dir := range []string{l.VolumesDir(), l.RunPath(), l.Path("kubelet"), l.Path("pod-logs"), l.Path("containerd", "opt")} {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("create folder: %w", err)
		}
	}
	for path, text := range files {
		if err := writeFileIfChanged(path, text); err != nil {
			return fmt.Errorf("write configuration: %w", err)
		}
	}
	return nil
}

// writeFileIfChanged replaces a file atomically, and only if its content differs, because containerd watches some of
// the files.
func writeFileIfChanged(path, text string) error {
	if current, err := os.ReadFile(path); err == nil && string(current) == text {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	if err := os.WriteFile(path+".next", []byte(text), 0o644); err != nil {
		return err
	}
	return os.Rename(path+".next", path)
}

func startDaemon(l state.NodeLayout, name string, argv []string) error {
	return daemon.Set{Dir: l.DaemonsDir()}.Start(daemon.Spec{
		Name: l.DaemonName(name), Argv: argv, Log: l.Log(l.DaemonName(name)), Netns: network.Path(l.Netns()),
		Cgroup: l.SystemCgroup(),
	})
}

// waitForRuntime waits until containerd's CRI service is ready.
func waitForRuntime(ctx context.Context, l state.NodeLayout) error {
	daemons := daemon.Set{Dir: l.DaemonsDir()}
	for deadline := time.Now().Add(60 * time.Second); ; time.Sleep(20 * time.Millisecond) {
		if _, err := os.Stat(l.Socket()); err == nil {
			if err = checkCRI(ctx, l.Socket()); err == nil {
				return nil
			}
		}
		if !daemons.IsRunning(l.DaemonName("containerd")) || time.Now().After(deadline) || ctx.Err() != nil {
			return fmt.Errorf("containerd of %s does not answer; its log is %s", l.Node.Name, l.Log(l.DaemonName("containerd")))
		}
	}
}
