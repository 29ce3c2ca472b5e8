package main

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/mod/modfile"
	"golang.org/x/mod/semver"
)

// maxAlignRounds limits the rounds of `go get`. Several may be needed, because upgrading a module can upgrade its
// dependencies.
const maxAlignRounds = 5

func main() {
	align := flag.Bool("align", false, "bring all modules to the highest version that one of them asks for")
	flag.Parse()
	if err := run(os.Stdout, *align, flag.Args()); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(out io.Writer, align bool, files []string) error {
	for range maxAlignRounds {
		requirements, err := readRequirements(files)
		if err != nil {
			return err
		}
		upgrades := requirements.neededUpgrades()
		if len(upgrades) == 0 {
			return nil
		}
		if !align {
			fmt.Fprint(out, requirements.describeMismatches())
			return errors.New("these modules are compiled once for each version; run: make align")
		}
		for _, file := range slices.Sorted(maps.Keys(upgrades)) {
			cmd, err := newGoGetCommand(file, upgrades[file])
			if err != nil {
				return err
			}
			if text, err := cmd.CombinedOutput(); err != nil {
				return fmt.Errorf("%s: %w\n%s", file, err, text)
			}
		}
	}
	return fmt.Errorf("the modules still differ after %d rounds of go get", maxAlignRounds)
}

// newGoGetCommand returns the command that updates the requirements in file. A file that is not named go.mod belongs
// to the module in the current directory.
func newGoGetCommand(file string, modules []string) (*exec.Cmd, error) {
	path, err := filepath.Abs(file)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("go", append([]string{"get", "-modfile=" + path}, modules...)...)
	cmd.Env = append(os.Environ(), "GOWORK=off")
	if filepath.Base(file) == "go.mod" {
		cmd.Dir = filepath.Dir(file)
	}
	return cmd, nil
}

// requiredVersions maps a module path, and then a file name, to the version that the file requires.
type requiredVersions map[string]map[string]string

func readRequirements(files []string) (requiredVersions, error) {
	requirements := requiredVersions{}
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			return nil, err
		}
		file, err := modfile.Parse(name, text, nil)
		if err != nil {
			return nil, err
		}
		replaced := map[string]bool{}
		for _, r := range file.Replace {
			replaced[r.Old.Path] = true
		}
		for _, r := range file.Require {
			if replaced[r.Mod.Path] {
				continue // the replacement is built, not the required version
			}
			if requirements[r.Mod.Path] == nil {
				requirements[r.Mod.Path] = map[string]string{}
			}
			requirements[r.Mod.Path][name] = r.Mod.Version
		}
	}
	return requirements, nil
}

func (v requiredVersions) highestVersion(module string) string {
	return slices.MaxFunc(slices.Collect(maps.Values(v[module])), semver.Compare)
}

// neededUpgrades maps each outdated file to its arguments for `go get`, in the form MODULE@VERSION.
func (v requiredVersions) neededUpgrades() map[string][]string {
	upgrades := map[string][]string{}
	for module, files := range v {
		highest := v.highestVersion(module)
		for file, version := range files {
			if version != highest {
				upgrades[file] = append(upgrades[file], module+"@"+highest)
			}
		}
	}
	return upgrades
}

// describeMismatches returns one line for each requirement that is below the highest version.
func (v requiredVersions) describeMismatches() string {
	var lines strings.Builder
	for _, module := range slices.Sorted(maps.Keys(v)) {
		highest := v.highestVersion(module)
		for _, file := range slices.Sorted(maps.Keys(v[module])) {
			if version := v[module][file]; version != highest {
				fmt.Fprintf(&lines, "%s asks for %s %s, another module for %s\n", file, module, version, highest)
			}
		}
	}
	return lines.String()
}
