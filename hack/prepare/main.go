package main

import (
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
)

// release has a version such as v0.2.0, a repository on GitHub as OWNER/NAME, and a registry such as registry.example.com/team.
type release struct{ version, repository, registry string }

func main() {
	var next release
	flag.StringVar(&next.version, "version", "", "version of the release, such as v1.2.0")
	flag.StringVar(&next.repository, "repository", "", "repository on GitHub, as OWNER/NAME")
	flag.StringVar(&next.registry, "registry", "", "registry of the images and charts, with its path")
	date := flag.String("date", "YYYY-MM-DD", "date for the changelog")
	check := flag.Bool("check", false, "fail if a file would change")
	flag.Parse()
	if err := run(".", next, *date, *check); err != nil {
		fmt.Fprintln(os.Stderr, "prepare:", err)
		os.Exit(1)
	}
}

func run(root string, next release, date string, check bool) error {
	if next.version == "" || next.repository == "" || next.registry == "" {
		return errors.New("a flag is missing. Run: make release-prepare VERSION=vX.Y.Z")
	}
	files, err := readTrackedFiles(root)
	if err != nil {
		return err
	}
	changed, err := prepareFiles(files, next, date)
	if err != nil {
		return err
	}
	paths := slices.Sorted(maps.Keys(changed))
	if check && len(paths) > 0 {
		return fmt.Errorf("%d files are not prepared, such as %s. Run: make release-prepare VERSION=%s REPOSITORY=%s REGISTRY=%s",
			len(paths), paths[0], next.version, next.repository, next.registry)
	}
	for _, path := range paths {
		if err := os.WriteFile(filepath.Join(root, path), []byte(changed[path]), 0o644); err != nil {
			return err
		}
	}
	return nil
}

// readTrackedFiles returns the content of the files that git tracks and that a release may change, by their paths.
func readTrackedFiles(root string) (map[string]string, error) {
	list, err := exec.Command("git", "-C", root, "ls-files", "-z").Output()
	if err != nil {
		return nil, fmt.Errorf("git cannot list the files; run this in a clone: %w", err)
	}
	files, otherFiles := map[string]string{}, append([]string{"CHANGELOG.md", "go.mod", "go.work"}, linkFiles...)
	for path := range strings.SplitSeq(strings.TrimSuffix(string(list), "\x00"), "\x00") {
		if !versionedFilePattern.MatchString(path) && !guidePattern.MatchString(path) && !slices.Contains(otherFiles, path) {
			continue
		}
		content, err := os.ReadFile(filepath.Join(root, path))
		if err != nil {
			return nil, err
		}
		files[path] = string(content)
	}
	return files, nil
}
