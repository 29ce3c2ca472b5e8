//go:build etcd35 || etcd36

package member

import (
	"os"
	"path/filepath"
	"testing"
)

// TestSnapshotFilesDamaged verifies that damaged raft snapshot files do not prevent a start. Before 3.7, etcd starts
// from the newest readable snapshot file, or from the beginning of a complete WAL, so no data is lost.
func TestSnapshotFilesDamaged(t *testing.T) {
	t.Parallel()
	for name, damage := range map[string]func(t *testing.T, files []string){
		"the newest is garbage": func(t *testing.T, files []string) {
			must(t, os.WriteFile(files[len(files)-1], []byte("garbage"), 0o600))
		},
		"all are gone": func(t *testing.T, files []string) {
			for _, f := range files {
				must(t, os.Remove(f))
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newSingleMember(t, withSettings("snapshot-count=10"))
			putKeys(t, p, 60, 10)
			must(t, p.stop())
			files, err := filepath.Glob(filepath.Join(p.layout().SnapDir(), "*.snap"))
			must(t, err)
			if len(files) < 2 {
				t.Fatalf("it made %d snapshots", len(files))
			}
			damage(t, files)
			startReady(p)
			requireKey(t, p, "filled-59")
		})
	}
}
