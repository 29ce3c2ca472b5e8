package host

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"slices"
	"strings"

	"github.com/quorate/quorate/hack/cluster/internal/run"
)

// requiredCommands lists the commands that the cluster runs, each with the Debian package that provides it.
var requiredCommands = []struct{ name, pkg string }{
	{"containerd", "containerd"},
	{"containerd-shim-runc-v2", "containerd"},
	{"ctr", "containerd"},
	{"runc", "runc"},
	{"mkfs.xfs", "xfsprogs"},
	{"xfs_growfs", "xfsprogs"},
	{"ip", "iproute2"},
	{"nft", "nftables"},
	{"conntrack", "conntrack"},
	{"nsenter", "util-linux"},
	{"losetup", "mount"},
	{"mount", "mount"},
	{"ethtool", "ethtool"},
	{"iptables", "iptables"},
	{"sysctl", "procps"},
}

// sudoCommand keeps Go in the PATH, which sudo resets, and adds the directories that the PATH of a Debian user lacks.
const sudoCommand = `sudo env "PATH=$PATH:/usr/sbin:/sbin" make demo CLUSTER=local`

// kernelModule is a module that the cluster needs. It is present when it is loaded or built in.
type kernelModule struct {
	name, purpose string
	isPresent     func() bool
}

var kernelModules = []kernelModule{
	{"loop", "volumes with a real size", func() bool { return exists("/dev/loop-control") }},
	{"br_netfilter", "Services between pods of one node", func() bool { return exists("/proc/sys/net/bridge") }},
	{"overlay", "container images", func() bool { return hasFilesystem("overlay") }},
	{"xfs", "volumes", func() bool { return hasFilesystem("xfs") }},
}

// Check loads missing kernel modules, and returns an error if this machine cannot run real kubelets.
func Check() error {
	if runtime.GOOS != "linux" {
		return fmt.Errorf("the local cluster runs on Linux only; this is %s", runtime.GOOS)
	}
	if os.Geteuid() != 0 {
		return fmt.Errorf("real kubelets need root, for network namespaces, mounts and cgroups. Run `make demo`, which needs no root, "+
			"or repeat your command like this: %s", sudoCommand)
	}
	return loadModules(kernelModules)
}

func loadModules(modules []kernelModule) error {
	var errs []error
	for _, m := range modules {
		if m.isPresent() {
			continue
		}
		out, err := exec.Command("modprobe", m.name).CombinedOutput()
		if m.isPresent() {
			continue
		}
		cause := "it is loaded, but not visible here"
		if err != nil {
			cause = cmp.Or(strings.TrimSpace(string(out)), err.Error())
		}
		errs = append(errs, fmt.Errorf("the kernel module %s is needed for %s: %s. `make demo` runs without it", m.name, m.purpose, cause))
	}
	return errors.Join(errs...)
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

func hasFilesystem(name string) bool {
	text, _ := os.ReadFile("/proc/filesystems")
	return slices.Contains(strings.Fields(string(text)), name)
}

// InstallRequiredPackages installs the Debian packages of the required commands that are missing.
func InstallRequiredPackages(ctx context.Context, out io.Writer) error {
	return installPackages(ctx, out, missingPackages())
}

func installPackages(ctx context.Context, out io.Writer, missing []string) error {
	if len(missing) == 0 {
		return nil
	}
	list := strings.Join(missing, " ")
	if _, err := exec.LookPath("apt-get"); err != nil {
		return fmt.Errorf("these packages are missing and this is no Debian to install them on: %s", list)
	}
	fmt.Fprintln(out, "installing Debian packages:", list)
	if err := run.Quiet(ctx, "apt-get", "-o", "DPkg::Lock::Timeout=300", "update"); err != nil {
		return fmt.Errorf("refresh Debian's package lists: %w", err)
	}
	restore, err := disableServiceAutostart()
	if err != nil {
		return err
	}
	defer restore()
	args := append([]string{"DEBIAN_FRONTEND=noninteractive", "apt-get", "-o", "DPkg::Lock::Timeout=300", "install", "-y", "--no-install-recommends"}, missing...)
	if err := run.Quiet(ctx, "env", args...); err != nil {
		return fmt.Errorf("install %s: %w", list, err)
	}
	return nil
}

func missingPackages() []string {
	var missing []string
	for _, p := range requiredCommands {
		if _, err := exec.LookPath(p.name); err != nil && !slices.Contains(missing, p.pkg) {
			missing = append(missing, p.pkg)
		}
	}
	return missing
}

// disableServiceAutostart writes policy-rc.d, so that Debian does not start the services of new packages, such as a
// system-wide containerd. An existing policy-rc.d is left unchanged.
func disableServiceAutostart() (restore func(), err error) {
	const policy = "/usr/sbin/policy-rc.d"
	if _, err := os.Stat(policy); err == nil {
		return func() {}, nil
	}
	if err := os.WriteFile(policy, []byte("#!/bin/sh\nexit 101\n"), 0o755); err != nil {
		return nil, fmt.Errorf("keep Debian from starting services: %w", err)
	}
	return func() { _ = os.Remove(policy) }, nil
}
