package cluster

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/hack/cluster/internal/cgroup"
	"github.com/quorate/quorate/hack/cluster/internal/controlplane"
	"github.com/quorate/quorate/hack/cluster/internal/host"
	"github.com/quorate/quorate/hack/cluster/internal/image"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/node"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// UpOptions describes the requested cluster. A zero field keeps the value of an existing cluster, or selects the
// default for a new one.
type UpOptions struct {
	Nodes  int
	Family network.Family
	Domain string
	// ControlPlane adds a node that represents the control plane's machine.
	ControlPlane bool
	// Embedded selects nodes that run pods as plain processes.
	Embedded bool
}

// Up starts the cluster and waits until it is ready. For an existing cluster it starts only the missing parts.
func Up(ctx context.Context, l state.Layout, opts UpOptions, out io.Writer) error {
	progress := newProgressLogger(out)
	if opts.Embedded {
		return upEmbedded(ctx, l, opts, progress)
	}
	if err := host.Check(); err != nil {
		return err
	}
	if err := host.InstallRequiredPackages(ctx, out); err != nil {
		return err
	}
	if err := checkBinaries(l); err != nil {
		return err
	}
	unlock, err := l.Lock(ctx)
	if err != nil {
		return err
	}
	defer unlock()
	c, err := prepareCluster(ctx, l, opts)
	if err != nil {
		return err
	}
	progress.logf("%d nodes, %s, state in %s", len(c.Nodes), c.Family, l.Root)
	return startAll(ctx, l, c, progress)
}

// prepareCluster saves the cluster's state and sets up its directories, sysctls, certificates, cgroup and
// control-plane network. It starts no daemon.
func prepareCluster(ctx context.Context, l state.Layout, opts UpOptions) (*state.Cluster, error) {
	c, err := mergeOptions(l, opts)
	if err != nil {
		return nil, err
	}
	if err := l.CreateDirs(l.ImagesDir(), l.RunDir()); err != nil {
		return nil, err
	}
	if err := l.Save(c); err != nil {
		return nil, err
	}
	if err := host.SaveSettings(l.KernelSettingsFile()); err != nil {
		return nil, err
	}
	if err := host.RaiseInotifyLimit(); err != nil {
		return nil, err
	}
	if err := controlplane.EnsurePKI(l, c); err != nil {
		return nil, err
	}
	if err := cgroup.Create(l.Cgroup()); err != nil {
		return nil, err
	}
	// By default the entire cluster has the CPU weight of one compiler thread, so a build on the same host would make
	// its leases expire. The weight must not be much higher either, because the cluster competes with kernel threads,
	// including those for disk I/O. With a factor of 64, a probe that ran next to those threads waited up to 234 ms
	// for the CPU.
	if err := cgroup.SetCPUWeight(l.Cgroup(), 2); err != nil {
		return nil, err
	}
	return c, network.EnsureControlPlane(ctx, c.Plan(), l.ControlPlaneNetns())
}

// startAll starts the control plane and boots the nodes concurrently. It then runs the steps that need the API server.
func startAll(ctx context.Context, l state.Layout, c *state.Cluster, progress *progressLogger) error {
	images, err := buildSystemImages(l)
	if err != nil {
		return err
	}
	group, groupCtx := errgroup.WithContext(ctx)
	group.Go(func() error { return startControlPlane(groupCtx, l, c, progress) })
	for _, n := range runningNodes(c) {
		group.Go(func() error { return node.Boot(groupCtx, l.ForNode(n), c, images) })
	}
	if err := group.Wait(); err != nil {
		return err
	}
	if err := network.RoutePods(ctx, c.Plan(), l.ControlPlaneNetns(), networkMachines(l, c)); err != nil {
		return err
	}
	for _, n := range runningNodes(c) {
		if err := node.Join(l.ForNode(n), c); err != nil {
			return err
		}
	}
	progress.logf("nodes booted")
	if err := waitForNodes(ctx, l, c, runningNodes(c)); err != nil {
		return err
	}
	if err := labelControlPlane(ctx, l, c); err != nil {
		return err
	}
	progress.logf("nodes Ready")
	if err := waitForDNS(ctx, l); err != nil {
		return err
	}
	progress.logf("DNS answers")
	return nil
}

func startControlPlane(ctx context.Context, l state.Layout, c *state.Cluster, progress *progressLogger) error {
	if err := controlplane.StartServer(ctx, l, c); err != nil {
		return err
	}
	if err := waitForAPIServer(ctx, l); err != nil {
		return err
	}
	progress.logf("API server ready on %s", c.ServerURL())
	if err := controlplane.StartClients(l, c); err != nil {
		return err
	}
	return applyAddons(ctx, l, c)
}

// mergeOptions applies opts to the saved cluster, or to a new one. It rejects changes to immutable settings.
func mergeOptions(l state.Layout, opts UpOptions) (*state.Cluster, error) {
	c, err := loadOrNew(l)
	if err != nil {
		return nil, err
	}
	if err := mergeNodeKind(l, c, opts); err != nil {
		return nil, err
	}
	if opts.Family != "" && opts.Family != c.Family && len(c.Nodes) > 0 {
		return nil, fmt.Errorf("this cluster is %s and stays so; for %s take it down first, or use another --state", c.Family, opts.Family)
	}
	if opts.Domain != "" && opts.Domain != c.Domain && len(c.Nodes) > 0 {
		return nil, fmt.Errorf("this cluster's domain is %s and stays so; for %s take it down first, or use another --state", c.Domain, opts.Domain)
	}
	if opts.Family != "" {
		c.Family = opts.Family
	}
	if opts.Domain != "" {
		c.Domain = opts.Domain
	}
	if opts.Nodes == 0 && c.WorkerCount() == 0 {
		opts.Nodes = 3
	}
	if opts.Nodes > 0 && opts.Nodes < c.WorkerCount() {
		return nil, fmt.Errorf("there are %d nodes; to have %d, remove some with: quorate-cluster remove-node NAME", c.WorkerCount(), opts.Nodes)
	}
	c.EnsureWorkers(opts.Nodes)
	if opts.ControlPlane && !c.HasControlPlane() {
		c.Nodes = append(c.Nodes, state.ControlPlaneNode())
	}
	if c.NextIndex > network.MaxNodes {
		return nil, fmt.Errorf("node numbers end at %d; take the cluster down and start anew", network.MaxNodes)
	}
	return c, nil
}

// checkBinaries returns an error that names the first binary that has not been built.
func checkBinaries(l state.Layout) error {
	for _, name := range []string{
		"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl",
		"etcd", "coredns", "pause", "quorate-cluster",
		"cni/bridge", "cni/host-local", "cni/loopback", "cni/portmap",
	} {
		if _, err := os.Stat(l.Bin(name)); err != nil {
			return fmt.Errorf("%s is not built; build it with: make local-binaries (or hack/cluster/build.sh %s)", l.Bin(name), filepath.Dir(l.Bin("x")))
		}
	}
	return nil
}

// progressLogger prints each completed step with the elapsed time.
type progressLogger struct {
	out   io.Writer
	start time.Time
}

func newProgressLogger(out io.Writer) *progressLogger {
	return &progressLogger{out: out, start: time.Now()}
}

func (p *progressLogger) logf(format string, args ...any) {
	fmt.Fprintf(p.out, "%5.1f s  %s\n", time.Since(p.start).Seconds(), fmt.Sprintf(format, args...))
}

// buildSystemImages builds the image tarballs that every node needs.
func buildSystemImages(l state.Layout) ([]image.Archive, error) {
	var archives []image.Archive
	for _, img := range systemImages(l) {
		out := filepath.Join(l.ImagesDir(), img.file)
		if err := image.Build(img.spec, out); err != nil {
			return nil, err
		}
		archive, err := image.Open(out)
		if err != nil {
			return nil, err
		}
		archives = append(archives, archive)
	}
	return archives, nil
}
