package state

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"os"
	"path/filepath"
)

// Layout names the files, directories and kernel objects of one cluster.
type Layout struct {
	// Root is the absolute path of the state directory.
	Root string
	// ID is unique to Root on this machine: eight hexadecimal digits.
	ID string
}

// NewLayout returns the layout of the state directory at path, which need not exist yet.
func NewLayout(path string) (Layout, error) {
	root, err := filepath.Abs(path)
	if err != nil {
		return Layout{}, fmt.Errorf("state folder %s: %w", path, err)
	}
	root = resolveSymlinks(root)
	sum := sha256.Sum256([]byte(root))
	return Layout{Root: root, ID: hex.EncodeToString(sum[:4])}, nil
}

// resolveSymlinks resolves symbolic links in the existing part of path, so that the ID is the same before and after
// the directory is created.
func resolveSymlinks(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	parent := filepath.Dir(path)
	if parent == path {
		return path
	}
	return filepath.Join(resolveSymlinks(parent), filepath.Base(path))
}

// Bin is the path of a built binary.
func (l Layout) Bin(name string) string { return filepath.Join(l.Root, "bin", name) }

// Kubeconfig is the administrator's kubeconfig, which reaches the API server from the host.
func (l Layout) Kubeconfig() string { return filepath.Join(l.Root, "kubeconfig") }

// PKI is the path of a certificate, key or kubeconfig of a component.
func (l Layout) PKI(name string) string { return filepath.Join(l.Root, "pki", name) }

// Config is the path of a rendered configuration file.
func (l Layout) Config(name string) string { return filepath.Join(l.Root, "config", name) }

// Log is the path of a daemon's log.
func (l Layout) Log(name string) string { return filepath.Join(l.Root, "logs", name+".log") }

// DaemonsDir is the directory with one record per started daemon.
func (l Layout) DaemonsDir() string { return filepath.Join(l.Root, "daemons") }

// EtcdDir is the data directory of the control plane's etcd.
func (l Layout) EtcdDir() string { return filepath.Join(l.Root, "control-plane", "etcd") }

// KernelSettingsFile stores the kernel settings from before the first kubelet started.
func (l Layout) KernelSettingsFile() string { return filepath.Join(l.Root, "kernel-settings.json") }

// ImagesDir is the directory of the image tarballs that are loaded into every node.
func (l Layout) ImagesDir() string { return filepath.Join(l.Root, "images") }

// VolumeRoot contains one directory of volumes for each node.
func (l Layout) VolumeRoot() string { return filepath.Join(l.Root, "volumes") }

// PodsDir contains one directory for each pod of an embedded cluster.
func (l Layout) PodsDir() string { return filepath.Join(l.Root, "pods") }

// RunDir is the directory for sockets and other files that a reboot clears. Its path is short, because the length of
// socket paths is limited.
func (l Layout) RunDir() string { return filepath.Join("/run", "quorate-"+l.ID) }

// Cgroup is the cluster's cgroup, relative to the root of each hierarchy.
func (l Layout) Cgroup() string { return "quorate-" + l.ID }

// ControlPlaneCgroup holds the control plane's daemons.
func (l Layout) ControlPlaneCgroup() string { return l.Cgroup() + "/control-plane" }

// ControlPlaneNetns is the network namespace with the bridge.
func (l Layout) ControlPlaneNetns() string { return "q" + l.ID + "-cp" }

// CreateDirs creates the directories that every cluster needs, and the extra ones.
func (l Layout) CreateDirs(extra ...string) error {
	for _, dir := range append(extra, l.Root, l.PKI("etcd"), l.Config(""), filepath.Dir(l.Log("x")), l.DaemonsDir(), l.EtcdDir()) {
		if err := os.MkdirAll(dir, 0o755); err != nil {
			return fmt.Errorf("create folder: %w", err)
		}
	}
	return os.Chmod(l.EtcdDir(), 0o700)
}
