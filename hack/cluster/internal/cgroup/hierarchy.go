package cgroup

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/moby/sys/mountinfo"
)

// mountpoint is where the kubelet and runc look for cgroups.
const mountpoint = "/sys/fs/cgroup"

// hierarchy is one mounted cgroup tree.
type hierarchy struct {
	root    string
	v2      bool
	options []string // mount options; those of version 1 include the controllers
}

func (h hierarchy) path(group string) string { return filepath.Join(h.root, group) }

func (h hierarchy) hasController(controller string) bool {
	return slices.Contains(h.options, controller)
}

// activeHierarchies returns the trees in which cgroups are created: one of version 2, or at least one of version 1.
func activeHierarchies() ([]hierarchy, error) {
	trees, err := mountedHierarchies()
	if err != nil {
		return nil, err
	}
	return selectHierarchies(trees)
}

// selectHierarchies chooses the cgroup version as the kubelet does: version 2 if it is mounted at /sys/fs/cgroup,
// regardless of other mounts.
func selectHierarchies(trees []hierarchy) ([]hierarchy, error) {
	var v1 []hierarchy
	for _, h := range trees {
		switch {
		case h.v2 && h.root == mountpoint:
			return []hierarchy{h}, nil
		case !h.v2 && !slices.ContainsFunc(v1, func(o hierarchy) bool { return slices.Equal(h.options, o.options) }):
			v1 = append(v1, h)
		}
	}
	if len(v1) == 0 {
		return nil, fmt.Errorf("no cgroups are mounted at %s, where the kubelet needs them", mountpoint)
	}
	return v1, nil
}

// mountedHierarchies returns every cgroup mount. Container runtimes create cgroups in all of them.
func mountedHierarchies() ([]hierarchy, error) {
	mounts, err := mountinfo.GetMounts(nil)
	return cgroupMounts(mounts), err
}

func cgroupMounts(mounts []*mountinfo.Info) (trees []hierarchy) {
	for _, m := range mounts {
		if m.FSType == "cgroup" || m.FSType == "cgroup2" {
			trees = append(trees, hierarchy{root: m.Mountpoint, v2: m.FSType == "cgroup2", options: strings.Split(m.VFSOptions, ",")})
		}
	}
	return trees
}
