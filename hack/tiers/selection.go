package main

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
)

// baseTag repeats base_tags of the Makefile, because -tags on a command line replaces that of GOFLAGS.
const baseTag = "disable_grpc_modules"

// selection is the set of tests of one go test command.
type selection struct {
	// name is what the recipe of the stage passes to this command.
	name, stage string
	// module is the directory in which the command runs. It is empty for the root, whose workspace includes the module api.
	module string
	tags   []string
	// dirs are directories of the repository, each with those below it. Nil means the whole module.
	dirs []string
	// includes chooses among the tests in those directories. Nil means all.
	includes func(test) bool
}

func findSelection(name string) (selection, error) {
	i := slices.IndexFunc(selections, func(s selection) bool { return s.name == name })
	if i < 0 {
		return selection{}, fmt.Errorf("hack/tiers/stages.go has no selection %q", name)
	}
	return selections[i], nil
}

// stagesOf returns the stages that run a test.
func stagesOf(t test) (stages []string) {
	for _, s := range selections {
		if s.runs(t) && !slices.Contains(stages, s.stage) {
			stages = append(stages, s.stage)
		}
	}
	return stages
}

func (s selection) runs(t test) bool { return s.builds(t) && (s.includes == nil || s.includes(t)) }

// builds reports whether the test is compiled if the command names its package.
func (s selection) builds(t test) bool {
	isInModule := t.module == cmp.Or(s.module, ".") || s.module == "" && t.module == "api"
	isInDirs := s.dirs == nil || slices.ContainsFunc(s.dirs, func(dir string) bool { return isBelow(t.dir, dir) })
	return isInModule && isInDirs && t.isBuiltWith(s.tags)
}

func isBelow(dir, parent string) bool { return strings.HasPrefix(dir+"/", parent+"/") }

// args returns the arguments with which go test runs exactly this selection. A package without a chosen test is not built.
func (s selection) args(tests []test) ([]string, error) {
	chosen := filter(tests, s.runs)
	if len(chosen) == 0 {
		return nil, fmt.Errorf("the selection %s has no test", s.name)
	}

	packages := s.listPackages(chosen)
	others := filter(tests, func(t test) bool { return s.builds(t) && !s.runs(t) && slices.Contains(packages, s.packageOf(t)) })

	// One pattern applies to all packages.
	for _, other := range others {
		if i := slices.IndexFunc(chosen, func(t test) bool { return t.name == other.name }); i >= 0 {
			return nil, fmt.Errorf("the selection %s has %s of %s, but not that of %s. Rename one", s.name, other.name, chosen[i].dir, other.dir)
		}
	}

	args := []string{"-tags=" + strings.Join(append([]string{baseTag}, s.tags...), ",")}
	switch {
	case len(others) > len(chosen):
		args = append(args, "-run="+formatPattern(chosen))
	case len(others) > 0:
		args = append(args, "-skip="+formatPattern(others))
	}
	return append(args, packages...), nil
}

// listPackages returns the packages of the tests. Those that declare the most time come first, so that they start first.
func (s selection) listPackages(tests []test) []string {
	seconds := map[string]int{}
	for _, t := range tests {
		seconds[s.packageOf(t)] += t.seconds
	}
	return slices.SortedFunc(maps.Keys(seconds), func(a, b string) int { return cmp.Or(cmp.Compare(seconds[b], seconds[a]), cmp.Compare(a, b)) })
}

func (s selection) packageOf(t test) string {
	return "./" + path.Clean(strings.TrimPrefix(t.dir+"/", s.module+"/"))
}

func formatPattern(tests []test) string {
	var names []string
	for _, t := range tests {
		names = append(names, t.name)
	}
	slices.Sort(names)
	return "^(" + strings.Join(slices.Compact(names), "|") + ")$"
}
