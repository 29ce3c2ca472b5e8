package config

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/moby/patternmatcher"
	"github.com/moby/patternmatcher/ignorefile"
)

// TestDockerfileSources verifies that every path that the Dockerfile copies exists and is in the build context.
func TestDockerfileSources(t *testing.T) {
	patterns, err := ignorefile.ReadAll(strings.NewReader(readRootFile(t, ".dockerignore")))
	if err != nil {
		t.Fatal(err)
	}
	sources := copySources(readRootFile(t, "Dockerfile"))
	if len(sources) == 0 {
		t.Fatal("found no COPY instruction in the Dockerfile")
	}
	for _, source := range sources {
		if _, err := os.Stat(filepath.Join("..", source)); err != nil {
			t.Errorf("the Dockerfile copies %s: %v", source, err)
		}
		excluded, err := patternmatcher.MatchesOrParentMatches(source, patterns)
		if err != nil {
			t.Fatal(err)
		}
		if excluded {
			t.Errorf("the Dockerfile copies %s, which .dockerignore excludes. Add the line !%[1]s to .dockerignore", source)
		}
	}
}

// copySources returns the paths that COPY and ADD instructions read from the build context.
func copySources(dockerfile string) []string {
	instruction := regexp.MustCompile(`(?im)^\s*(?:COPY|ADD) +((?:--\S+ +)*)(.+) \S+ *$`)
	var sources []string
	for _, match := range instruction.FindAllStringSubmatch(strings.ReplaceAll(dockerfile, "\\\n", " "), -1) {
		if flags := match[1]; strings.Contains(flags, "--from=") {
			continue
		}
		for source := range strings.FieldsSeq(match[2]) {
			sources = append(sources, filepath.Clean(source))
		}
	}
	return sources
}

func readRootFile(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join("..", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}
