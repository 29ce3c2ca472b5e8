package main

import (
	"debug/elf"
	"fmt"
	"path/filepath"
	"strings"
)

// elfMachines maps each supported GOARCH to its ELF machine type.
var elfMachines = map[string]elf.Machine{"amd64": elf.EM_X86_64, "arm64": elf.EM_AARCH64}

// binary is one executable for one platform. Its file name is a component, such as operator, or includes the embedded
// etcd version, as in member-3.7.5.
type binary struct{ path, name, etcdVersion, architecture string }

func newBinary(path string) binary {
	b := binary{path: path}
	b.name, b.etcdVersion, _ = strings.Cut(filepath.Base(path), "-")
	b.architecture = strings.TrimPrefix(filepath.Base(filepath.Dir(path)), "linux-")
	return b
}

// checkArchitecture rejects a binary that was built for another platform. Its container would fail with "exec format
// error".
func (b binary) checkArchitecture() error {
	file, err := elf.Open(b.path)
	if err != nil {
		return fmt.Errorf("%s is no program for Linux: %w", b.path, err)
	}
	defer file.Close()
	if want := elfMachines[b.architecture]; file.Machine != want {
		return fmt.Errorf("%s is for %v, and its folder says %v (%s)", b.path, file.Machine, want, b.architecture)
	}
	return nil
}

// imageTag returns the tag of the binary's image.
func (b binary) imageTag(version string) string {
	if b.etcdVersion == "" {
		return version
	}
	return version + "-etcd" + b.etcdVersion
}
