package volume

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// unknownFolder is a folder on the volume that neither a member nor the file system has made: somebody else's data, such as
// that of an etcd that had a PVC of the same name. Empty: there is none.
func (l Layout) unknownFolder() string {
	entries, _ := os.ReadDir(l.Root()) // a volume that cannot be read is found by whoever reads more of it
	for _, e := range entries {
		own := slices.Contains([]string{l.EtcdDir(), l.DiscardedDir(), l.AsideDir()}, filepath.Join(l.Root(), e.Name()))
		if e.IsDir() && !own && e.Name() != "lost+found" && !strings.HasPrefix(e.Name(), ".") {
			return e.Name()
		}
	}
	return ""
}
