package main

import (
	"debug/buildinfo"
	"fmt"
	"io/fs"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"

	"golang.org/x/mod/module"
)

var licenseFilePattern = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)([-._].*)?$`)

// rootModule is this repository's module. It and its nested modules are covered by the repository's license.
const rootModule = "github.com/quorate/quorate"

// copyLicenses copies the licenses of Go and of each module in the binary's build information from GOROOT and the
// module cache. It includes the licenses in a module's subdirectories.
func copyLicenses(binaryPath, destDir string) error {
	info, err := buildinfo.ReadFile(binaryPath)
	if err != nil {
		return fmt.Errorf("%s does not say what it is made of: %w", binaryPath, err)
	}
	goEnv, err := exec.Command("go", "env", "GOROOT", "GOMODCACHE").Output()
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	goroot, cache, _ := strings.Cut(strings.TrimSpace(string(goEnv)), "\n")
	if err := copyFile(filepath.Join(goroot, "LICENSE"), filepath.Join(destDir, "go", "LICENSE")); err != nil {
		return err
	}
	for _, m := range info.Deps {
		if m.Path == rootModule || strings.HasPrefix(m.Path, rootModule+"/") {
			continue
		}
		if m.Replace != nil {
			m = m.Replace
		}
		if err := copyModuleLicenses(m, cache, filepath.Join(destDir, filepath.FromSlash(m.Path))); err != nil {
			return err
		}
	}
	return nil
}

func copyModuleLicenses(m *debug.Module, cache, destDir string) error {
	escapedPath, err := module.EscapePath(m.Path)
	if err != nil {
		return err
	}
	version, err := module.EscapeVersion(m.Version)
	if err != nil {
		return err
	}
	root, found := filepath.Join(cache, escapedPath+"@"+version), false
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() || !licenseFilePattern.MatchString(entry.Name()) || filepath.Ext(path) == ".go" {
			return nil
		}
		found = true
		relative, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		return copyFile(path, filepath.Join(destDir, relative))
	})
	if err == nil && !found {
		err = fmt.Errorf("module %s has no license", m.Path)
	}
	return err
}
