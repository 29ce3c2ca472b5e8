package volume

import (
	"os"
	"path/filepath"
	"testing"
)

// TestForeignDir verifies that the directories of the agent and of the file system are not reported as foreign data.
func TestForeignDir(t *testing.T) {
	root := t.TempDir()
	l := Layout(root)
	for _, dir := range []string{l.EtcdDir(), l.DiscardedDir(), l.TempDir(), filepath.Join(root, "lost+found"), filepath.Join(root, ".snapshot")} {
		must(t, os.Mkdir(dir, 0o700))
	}
	if d := Inspect(root); d.ForeignDir != "" {
		t.Errorf("%s is reported as foreign", d.ForeignDir)
	}
	must(t, os.Mkdir(filepath.Join(root, "default.etcd"), 0o700))
	if d := Inspect(root); d.ForeignDir != "default.etcd" {
		t.Errorf("the foreign directory is %q", d.ForeignDir)
	}
}
