// Command apilint runs the analyzers of kube-api-linter on the API types. Upstream ships them as a plugin of golangci-lint,
// which would have to be compiled a second time.
//
//	apilint DIRECTORY
package main

import (
	_ "embed"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"

	"golang.org/x/tools/go/analysis"
	"golang.org/x/tools/go/analysis/checker"
	"golang.org/x/tools/go/packages"
	"sigs.k8s.io/kube-api-linter/pkg/plugin/base"
	_ "sigs.k8s.io/kube-api-linter/pkg/registration"
	"sigs.k8s.io/yaml"
)

//go:embed config.yaml
var configText []byte

type config struct {
	// Settings are those of kube-api-linter.
	Settings map[string]any `json:"settings"`
	// Exceptions match the findings to ignore, which have the form "position: analyzer: message".
	Exceptions []*regexp.Regexp `json:"exceptions"`
}

func main() {
	if err := run(os.Args[1:]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(args []string) error {
	if len(args) != 1 {
		return errors.New("usage: apilint DIRECTORY")
	}
	var c config
	if err := yaml.UnmarshalStrict(configText, &c); err != nil {
		return err
	}
	plugin, err := base.New(c.Settings)
	if err != nil {
		return err
	}
	analyzers, err := plugin.BuildAnalyzers()
	if err != nil {
		return err
	}
	findings, err := analyze(args[0], analyzers)
	if err != nil {
		return err
	}
	var unused []string
	for _, exception := range c.Exceptions {
		if !slices.ContainsFunc(findings, exception.MatchString) {
			unused = append(unused, fmt.Sprintf("no finding needs the exception %s", exception))
		}
		findings = slices.DeleteFunc(findings, exception.MatchString)
	}
	if findings = append(findings, unused...); len(findings) > 0 {
		return fmt.Errorf("%s\nfix the types, or the exceptions in hack/tools/apilint/config.yaml", strings.Join(findings, "\n"))
	}
	return nil
}

// analyze returns the sorted findings for the package in dir.
func analyze(dir string, analyzers []*analysis.Analyzer) ([]string, error) {
	loaded, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.LoadAllSyntax}, ".")
	if err != nil {
		return nil, err
	}
	if packages.PrintErrors(loaded) > 0 {
		return nil, fmt.Errorf("%s does not compile", dir)
	}
	graph, err := checker.Analyze(analyzers, loaded, nil)
	if err != nil {
		return nil, err
	}
	var findings []string
	for _, result := range graph.Roots {
		if result.Err != nil {
			return nil, fmt.Errorf("%s: %w", result, result.Err)
		}
		for _, d := range result.Diagnostics {
			findings = append(findings, fmt.Sprintf("%s: %s: %s", result.Package.Fset.Position(d.Pos), result.Analyzer.Name, d.Message))
		}
	}
	slices.Sort(findings)
	return findings, nil
}
