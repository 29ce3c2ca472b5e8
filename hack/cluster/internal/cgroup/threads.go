package cgroup

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// ListThreads returns the sorted IDs of the threads in a cgroup and its descendants.
func ListThreads(group string) ([]int, error) {
	trees, err := activeHierarchies()
	var threads []int
	for _, h := range trees {
		file := "tasks"
		if h.v2 {
			file = "cgroup.threads"
		}
		threads = append(threads, h.readIDs(group, file)...)
	}
	slices.Sort(threads)
	return slices.Compact(threads), err
}

// readIDs returns the process or thread IDs in the given file of a cgroup and its descendants, except for init and the
// calling process. It ignores errors, because cgroups are created and removed concurrently.
func (h hierarchy) readIDs(group, file string) (ids []int) {
	_ = filepath.WalkDir(h.path(group), func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return nil
		}
		text, _ := os.ReadFile(filepath.Join(path, file))
		for _, field := range strings.Fields(string(text)) {
			if id, err := strconv.Atoi(field); err == nil && id > 1 && id != os.Getpid() {
				ids = append(ids, id)
			}
		}
		return nil
	})
	return ids
}
