package volume

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// findForeignDir returns a directory that neither the agent nor the file system created, or "" if there is none. Such
// a directory holds foreign data, for example from another etcd that used a PVC of the same name.
func (l Layout) findForeignDir() string {
	entries, _ := os.ReadDir(l.Root()) // the other checks report an unreadable volume
	for _, e := range entries {
		isAgentDir := slices.Contains([]string{l.EtcdDir(), l.DiscardedDir(), l.TempDir()}, filepath.Join(l.Root(), e.Name()))
		if e.IsDir() && !isAgentDir && e.Name() != "lost+found" && !strings.HasPrefix(e.Name(), ".") {
			return e.Name()
		}
	}
	return ""
}
