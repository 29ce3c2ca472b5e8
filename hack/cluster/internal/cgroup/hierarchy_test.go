package cgroup

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/moby/sys/mountinfo"
)

func TestSelectHierarchies(t *testing.T) {
	const (
		cpu     = "30 24 0:26 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu,cpuacct\n"
		vpn     = "31 24 0:27 / /opt/my\\040vpn rw shared:9 - cgroup cgroup rw,net_cls\n"
		v2      = "32 24 0:28 / /sys/fs/cgroup rw - cgroup2 cgroup2 rw,nsdelegate\n"
		unified = "33 24 0:28 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw\n"
		proc    = "34 24 0:29 / /proc rw - proc proc rw\n"
	)
	for table, want := range map[string][]string{
		proc + v2:                 {"/sys/fs/cgroup"},
		vpn + v2:                  {"/sys/fs/cgroup"},
		unified + cpu + cpu + vpn: {"/sys/fs/cgroup/cpu", "/opt/my vpn"},
		proc:                      nil,
	} {
		mounts, err := mountinfo.GetMountsFromReader(strings.NewReader(table), nil)
		must(t, err)
		selected, err := selectHierarchies(cgroupMounts(mounts))
		var got []string
		for _, h := range selected {
			got = append(got, h.root)
		}
		if !slices.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%sgot %q, %v; want %q", table, got, err, want)
		}
	}
}

func TestCopyFromParent(t *testing.T) {
	parent, child := t.TempDir(), t.TempDir()
	if err := os.WriteFile(filepath.Join(parent, "cpuset.cpus"), []byte("0-1\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := copyFromParent(parent, child, "cpuset.cpus"); err != nil {
		t.Fatal(err)
	}
	if got, _ := os.ReadFile(filepath.Join(child, "cpuset.cpus")); string(got) != "0-1\n" {
		t.Fatalf("got %q", got)
	}
}
