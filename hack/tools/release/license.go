package main

import (
	"debug/buildinfo"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"strings"

	"golang.org/x/mod/module"
)

var license = regexp.MustCompile(`(?i)^(licen[cs]e|copying|notice|patents)([-._].*)?$`)

// own is what the repository's own license is for: its module, and the others that lie in it.
const own = "github.com/quorate/quorate"

// licenses copies those of Go and of each module that the program names as its part, from where go build had them. A module's folders can have their own.
func licenses(program, to string) error {
	info, err := buildinfo.ReadFile(program)
	if err != nil {
		return fmt.Errorf("%s does not say what it is made of: %w", program, err)
	}
	places, err := exec.Command("go", "env", "GOROOT", "GOMODCACHE").Output()
	if err != nil {
		return fmt.Errorf("go env: %w", err)
	}
	goroot, cache, _ := strings.Cut(strings.TrimSpace(string(places)), "\n")
	if err := copyFile(filepath.Join(goroot, "LICENSE"), filepath.Join(to, "go", "LICENSE")); err != nil {
		return err
	}
	for _, m := range info.Deps {
		if m.Path == own || strings.HasPrefix(m.Path, own+"/") {
			continue
		}
		if m.Replace != nil {
			m = m.Replace
		}
		if err := licensesOf(m, cache, filepath.Join(to, filepath.FromSlash(m.Path))); err != nil {
			return err
		}
	}
	return nil
}

// pluginLicenses packs those of the plugin, whose archives have no room for them: Krew would install them as its files.
func (r release) pluginLicenses() error {
	root, err := os.MkdirTemp(r.out, ".licenses-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(root)
	if err := licenses(r.plugin, root); err != nil {
		return err
	}
	return run("tar", "--create", "--gzip", "--file="+filepath.Join(r.out, "licenses.tar.gz"), "--directory="+root, "--sort=name", "--mtime=@0",
		"--owner=0", "--group=0", "--numeric-owner", ".")
}

func licensesOf(m *debug.Module, cache, to string) error {
	escaped, err := module.EscapePath(m.Path)
	if err != nil {
		return err
	}
	version, err := module.EscapeVersion(m.Version)
	if err != nil {
		return err
	}
	root, found := filepath.Join(cache, escaped+"@"+version), false
	err = filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if entry.IsDir() || !license.MatchString(entry.Name()) || filepath.Ext(path) == ".go" {
			return nil
		}
		found = true
		relative, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}
		return copyFile(path, filepath.Join(to, relative))
	})
	if err == nil && !found {
		err = fmt.Errorf("module %s has no license", m.Path)
	}
	return err
}
