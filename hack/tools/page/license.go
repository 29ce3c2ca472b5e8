package main

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// licenses writes those of all packages in a bundle: they ask for it in every copy.
func licenses(account, out string) error {
	var bundled struct{ Inputs map[string]any }
	if err := json.Unmarshal([]byte(account), &bundled); err != nil {
		return err
	}
	folders := map[string]string{}
	for file := range bundled.Inputs {
		before, after, found := strings.Cut(file, "node_modules/")
		if !found {
			continue
		}
		parts := strings.Split(after, "/")
		name := parts[0]
		if strings.HasPrefix(name, "@") {
			name += "/" + parts[1]
		}
		folders[name] = filepath.Join(before, "node_modules", name)
	}
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(folders)) {
		license, err := os.ReadFile(filepath.Join(folders[name], "LICENSE"))
		if err != nil {
			return err
		}
		text.WriteString(name + "\n\n" + strings.TrimSpace(string(license)) + "\n\n\n")
	}
	return os.WriteFile(out, []byte(text.String()), 0o644)
}
