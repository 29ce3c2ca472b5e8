// Command crdcompat compares the CRDs of a checkout with those of an earlier release, and fails for an incompatible change.
// It uses the library of crdify, whose own command would compile a second version of the Kubernetes libraries.
//
//	crdcompat CHECKOUT REVISION
package main

import (
	_ "embed"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

const crdDir = "config/crd/bases/"

//go:embed accepted.txt
var acceptedText string

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: crdcompat CHECKOUT REVISION")
		os.Exit(2)
	}
	if err := checkRevision(os.Args[1], os.Args[2], acceptedText); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	fmt.Printf("The CRDs are compatible with those of %s.\n", os.Args[2])
}

// checkRevision returns an error that lists the changes since revision, except for those in accepted.
func checkRevision(checkout, revision, accepted string) error {
	files, err := runGit(checkout, "ls-tree", "--name-only", revision+":"+crdDir)
	if err != nil {
		return err
	}
	var report strings.Builder
	for file := range strings.FieldsSeq(string(files)) {
		changes, err := compareFile(checkout, revision, file)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		for _, c := range changes {
			if id := revision + " " + c.id; !regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(id) + `: \S`).MatchString(accepted) {
				fmt.Fprintf(&report, "%s: %s\n", id, c.message)
			}
		}
	}
	if report.Len() > 0 {
		return fmt.Errorf("%sThese changes may break objects or clients of %s. Undo them, or see docs/releasing.md#changes-of-the-api", &report, revision)
	}
	return nil
}

func compareFile(checkout, revision, file string) ([]change, error) {
	released, err := runGit(checkout, "show", revision+":"+crdDir+file)
	if err != nil {
		return nil, err
	}
	current, err := os.ReadFile(filepath.Join(checkout, crdDir, file))
	if errors.Is(err, fs.ErrNotExist) {
		return []change{{file, "the CRD was removed"}}, nil
	}
	if err != nil {
		return nil, err
	}
	return compareCRDs(released, current)
}

func runGit(dir string, args ...string) ([]byte, error) {
	cmd := exec.Command("git", args...)
	cmd.Dir, cmd.Stderr = dir, os.Stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("git %s: %w", strings.Join(args, " "), err)
	}
	return out, nil
}
