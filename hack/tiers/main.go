// Command tiers chooses the tests of a stage from what they declare with package test/tier. The Makefile calls it in the
// repository's root.
//
//	tiers args SELECTION        the tags, the pattern and the packages for go test
//	tiers needs SELECTION       the traits of these tests
//	tiers needs -run PATTERN    the traits of the end-to-end tests that go test -run would choose
//	tiers list [PATTERN]        each test with its stages
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"regexp"
	"slices"
	"strings"
)

func main() {
	if err := run(os.Stdout, ".", os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, "tiers:", err)
		os.Exit(1)
	}
}

var errUsage = errors.New("usage: tiers args SELECTION | needs SELECTION | needs -run PATTERN | list [PATTERN]")

func run(out io.Writer, root string, args []string) error {
	if len(args) == 0 {
		return errUsage
	}
	tests, err := findTests(root)
	if err != nil {
		return err
	}

	var words []string
	switch command, args := args[0], args[1:]; {
	case command == "args" && len(args) == 1:
		words, err = goTestArgs(tests, args[0])
	case command == "needs" && len(args) == 1:
		words, err = needsOfSelection(tests, args[0])
	case command == "needs" && len(args) == 2 && args[0] == "-run":
		words, err = needsOfPattern(tests, args[1])
	case command == "list" && len(args) <= 1:
		return listStages(out, tests, strings.Join(args, ""))
	default:
		return errUsage
	}
	if err != nil {
		return err
	}

	_, err = fmt.Fprintln(out, strings.Join(words, " "))
	return err
}

func goTestArgs(tests []test, name string) ([]string, error) {
	s, err := findSelection(name)
	if err != nil {
		return nil, err
	}
	return s.args(tests)
}

func needsOfSelection(tests []test, name string) ([]string, error) {
	s, err := findSelection(name)
	if err != nil {
		return nil, err
	}
	return listTraits(filter(tests, s.runs)), nil
}

func needsOfPattern(tests []test, pattern string) ([]string, error) {
	// In go test, a slash begins the pattern of subtests, and ends at the next alternative.
	topLevel, err := regexp.Compile(regexp.MustCompile(`/[^|]*`).ReplaceAllString(pattern, ""))
	if err != nil {
		return nil, err
	}

	chosen := filter(tests, func(t test) bool { return t.isEndToEnd() && topLevel.MatchString(t.name) })
	if len(chosen) == 0 {
		return nil, fmt.Errorf("no test in %s matches %q", endToEndDir, pattern)
	}
	return listTraits(chosen), nil
}

func listTraits(tests []test) (traits []string) {
	for _, t := range tests {
		for _, trait := range t.traits {
			traits = append(traits, string(trait))
		}
	}
	slices.Sort(traits)
	return slices.Compact(traits)
}

func listStages(out io.Writer, tests []test, pattern string) error {
	names, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}

	matching := filter(tests, func(t test) bool { return names.MatchString(t.name) })
	if len(matching) == 0 {
		return fmt.Errorf("no test matches %q", pattern)
	}

	for _, t := range matching {
		if _, err := fmt.Fprintf(out, "%s %s: %s\n", t.dir, t.name, strings.Join(stagesOf(t), " ")); err != nil {
			return err
		}
	}
	return nil
}

func filter(tests []test, keep func(test) bool) []test {
	return slices.DeleteFunc(slices.Clone(tests), func(t test) bool { return !keep(t) })
}
