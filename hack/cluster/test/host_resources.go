package test

import (
	"bytes"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// ListHostResources lists the cluster's resources outside its state directory: processes, mounts, loop devices,
// network namespaces, cgroups and the directory below /run.
func ListHostResources(l state.Layout) []string {
	var resources []string
	for _, list := range []func(state.Layout) []string{listProcesses, listMounts, listLoopDevices, listNamespaces, listCgroups, listRunDirs} {
		resources = append(resources, list(l)...)
	}
	slices.Sort(resources)
	return resources
}

// ListHostNetwork lists the links and nftables tables of the host's own network namespace.
func ListHostNetwork() []string {
	var resources []string
	links, _ := net.Interfaces()
	for _, link := range links {
		resources = append(resources, "link "+link.Name)
	}
	tables, _ := exec.Command("nft", "list", "tables").Output()
	for line := range strings.Lines(string(tables)) {
		resources = append(resources, "nft "+strings.TrimSpace(line))
	}
	slices.Sort(resources)
	return resources
}

func listProcesses(l state.Layout) []string {
	var matches []string
	pids, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range pids {
		cmdline, _ := os.ReadFile(filepath.Join(dir, "cmdline"))
		group, _ := os.ReadFile(filepath.Join(dir, "cgroup"))
		inCluster := bytes.Contains(group, []byte(l.Cgroup())) || bytes.Contains(cmdline, []byte(l.RunDir()))
		if inCluster && !isZombie(dir) {
			matches = append(matches, "pid "+filepath.Base(dir)+" "+string(bytes.ReplaceAll(cmdline, []byte{0}, []byte(" "))))
		}
	}
	return matches
}

// isZombie reports whether the process with the given /proc directory has exited and only remains to be reaped.
func isZombie(dir string) bool {
	text, _ := os.ReadFile(filepath.Join(dir, "stat"))
	fields := bytes.Fields(text[bytes.LastIndexByte(text, ')')+1:])
	return len(fields) == 0 || fields[0][0] == 'Z' || fields[0][0] == 'X'
}

func listMounts(l state.Layout) []string {
	text, _ := os.ReadFile("/proc/self/mountinfo")
	return filterLines("mount", strings.ReplaceAll(string(text), `\040`, " "), l.Root+"/", l.RunDir()+"/", "/q"+l.ID)
}

func listLoopDevices(l state.Layout) []string {
	text, _ := exec.Command("losetup", "--list", "--noheadings", "--output", "NAME,BACK-FILE").Output()
	return filterLines("loop", string(text), l.Root+"/")
}

func filterLines(label, text string, substrings ...string) []string {
	var matches []string
	for line := range strings.Lines(text) {
		if slices.ContainsFunc(substrings, func(p string) bool { return strings.Contains(line, p) }) {
			matches = append(matches, label+" "+strings.TrimSpace(line))
		}
	}
	return matches
}

func listNamespaces(l state.Layout) []string {
	paths, _ := filepath.Glob("/run/netns/q" + l.ID + "-*")
	return paths
}

func listRunDirs(l state.Layout) []string {
	if _, err := os.Stat(l.RunDir()); err == nil {
		return []string{l.RunDir()}
	}
	return nil
}

func listCgroups(l state.Layout) []string {
	var paths []string
	_ = filepath.WalkDir("/sys/fs/cgroup", func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && d.Name() == l.Cgroup() {
			paths = append(paths, path)
			return filepath.SkipDir
		}
		return nil
	})
	return paths
}
