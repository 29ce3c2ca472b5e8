package main

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// writeLicenses writes the licenses of all npm packages in esbuild's metafile to out. The licenses must accompany
// every copy of the bundle.
func writeLicenses(metafile, out string) error {
	var meta struct{ Inputs map[string]any }
	if err := json.Unmarshal([]byte(metafile), &meta); err != nil {
		return err
	}
	packageDirs := map[string]string{}
	for file := range meta.Inputs {
		before, after, found := strings.Cut(file, "node_modules/")
		if !found {
			continue
		}
		parts := strings.Split(after, "/")
		name := parts[0]
		if strings.HasPrefix(name, "@") {
			name += "/" + parts[1]
		}
		packageDirs[name] = filepath.Join(before, "node_modules", name)
	}
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(packageDirs)) {
		license, err := os.ReadFile(filepath.Join(packageDirs[name], "LICENSE"))
		if err != nil {
			return err
		}
		text.WriteString(name + "\n\n" + strings.TrimSpace(string(license)) + "\n\n\n")
	}
	return os.WriteFile(out, []byte(text.String()), 0o644)
}
