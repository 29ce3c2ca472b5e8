package volume

import (
	"os"
	"path/filepath"
	"testing"
)

// TestOthersFolder: what members and file systems make is nobody else's data.
func TestOthersFolder(t *testing.T) {
	root := t.TempDir()
	l := Layout(root)
	for _, folder := range []string{l.EtcdDir(), l.DiscardedDir(), l.AsideDir(), filepath.Join(root, "lost+found"), filepath.Join(root, ".snapshot")} {
		must(t, os.Mkdir(folder, 0o700))
	}
	if d := Inspect(root); d.Others != "" {
		t.Errorf("%s is somebody else's", d.Others)
	}
	must(t, os.Mkdir(filepath.Join(root, "default.etcd"), 0o700))
	if d := Inspect(root); d.Others != "default.etcd" {
		t.Errorf("somebody else's is %q", d.Others)
	}
}
