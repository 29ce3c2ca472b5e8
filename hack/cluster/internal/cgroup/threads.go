package cgroup

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
)

// Threads lists the threads in a group and below it.
func Threads(group string) ([]int, error) {
	all, err := hierarchies()
	var threads []int
	for _, h := range all {
		file := "tasks"
		if h.v2 {
			file = "cgroup.threads"
		}
		threads = append(threads, h.listed(group, file)...)
	}
	slices.Sort(threads)
	return slices.Compact(threads), err
}

// listed are the IDs in that file of a group, and of all below it. Groups come and go meanwhile.
func (h hierarchy) listed(group, file string) (ids []int) {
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
