package main

import (
	"debug/elf"
	"fmt"
	"path/filepath"
	"strings"
)

// machines are the platforms that images are made for, as Go and as ELF name them.
var machines = map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}

// program is one file of one platform: operator, or member-3.7.3 with the release of etcd that it embeds.
type program struct{ path, name, etcd, architecture string }

func newProgram(path string) program {
	p := program{path: path}
	p.name, p.etcd, _ = strings.Cut(filepath.Base(path), "-")
	p.architecture = strings.TrimPrefix(filepath.Base(filepath.Dir(path)), "linux-")
	return p
}

// check refuses a program that would not start on its platform: the kubelet would say "exec format error".
func (p program) check() error {
	file, err := elf.Open(p.path)
	if err != nil {
		return fmt.Errorf("%s is no program for Linux: %w", p.path, err)
	}
	defer file.Close()
	if want := machines[p.architecture]; file.Machine != want {
		return fmt.Errorf("%s is for %v, and its folder says %v (%s)", p.path, file.Machine, want, p.architecture)
	}
	return nil
}

// tag is that of the program's image.
func (p program) tag(version string) string {
	if p.etcd == "" {
		return version
	}
	return version + "-etcd" + p.etcd
}
