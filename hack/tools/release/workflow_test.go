package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

type workflow struct {
	Permissions map[string]string
	Jobs        map[string]struct {
		Needs       []string
		If, Uses    string
		Timeout     int `json:"timeout-minutes"`
		Permissions map[string]string
		Steps       []struct {
			Uses, Run string
			With      map[string]any
		}
	}
}

func readWorkflow(t *testing.T, name string) (w workflow) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("../../../.github/workflows", name))
	must(t, err)
	must(t, yaml.Unmarshal(text, &w))
	return w
}

// TestReleaseWorkflow verifies that only the last job has the right to write, that it builds nothing, and that it
// runs only for a pushed tag that has passed all checks.
func TestReleaseWorkflow(t *testing.T) {
	const onPush = "github.event_name == 'push'"
	w := readWorkflow(t, "release.yml")
	if w.Permissions == nil || len(w.Permissions) > 0 || w.Jobs["test"].Uses != "./.github/workflows/test.yml" {
		t.Error("the workflow has default permissions, or does not run the tests")
	}
	if readWorkflow(t, "test.yml").Jobs["make"].Steps[0].With["fetch-depth"] != 0.0 {
		t.Error("the tests get no tags, so make lint would not compare the CRDs with the last release")
	}
	for name, earlier := range map[string]string{"publish": "build", "build": "test", "test": "check"} {
		if !slices.Contains(w.Jobs[name].Needs, earlier) {
			t.Errorf("%s does not wait for %s", name, earlier)
		}
	}
	for name, job := range w.Jobs {
		// A condition such as always() would let a job run after a failed check.
		want := map[string]string{"rehearse": "github.event_name == 'workflow_dispatch'", "check": onPush, "publish": onPush}[name]
		if job.If != want {
			t.Errorf("%s runs if %q, want %q", name, job.If, want)
		}
		if job.Uses == "" && job.Timeout == 0 {
			t.Errorf("%s has no timeout", name)
		}
		for scope, access := range job.Permissions {
			if access != "read" && name != "publish" {
				t.Errorf("%s has the permission %s: %s", name, scope, access)
			}
		}
	}
	assertBuildsNothing(t, w)
}

func assertBuildsNothing(t *testing.T, w workflow) {
	t.Helper()
	for _, step := range w.Jobs["publish"].Steps {
		if step.Uses != "" && !strings.HasPrefix(step.Uses, "actions/") {
			t.Errorf("publish uses the third-party action %s", step.Uses)
		}
		if _, target, found := strings.Cut(step.Run, "make "); found {
			commands, err := testRelease{dir: t.TempDir()}.tryMake(t, "--dry-run", "--always-make", "RELEASE_KEY=keyless", target)
			if unwanted := regexp.MustCompile(`go (build|run|test)|syft|@latest`).FindString(commands); err != nil || unwanted != "" {
				t.Errorf("make %s has %q: %v", target, unwanted, err)
			}
		}
	}
}

// TestWorkflowVersions verifies that actions are pinned to commits, and that Go is the newest patch of the release in go.mod.
func TestWorkflowVersions(t *testing.T) {
	module, err := os.ReadFile("../../../go.mod")
	must(t, err)
	wantGo := string(regexp.MustCompile(`(?m)^go (\d+\.\d+)`).FindSubmatch(module)[1]) + ".x"
	files, err := os.ReadDir("../../../.github/workflows")
	must(t, err)
	for _, file := range files {
		for name, job := range readWorkflow(t, file.Name()).Jobs {
			for _, step := range job.Steps {
				action, commit, _ := strings.Cut(step.Uses, "@")
				if action != "" && len(commit) != 40 {
					t.Errorf("%s, %s: %s is not pinned to a commit", file.Name(), name, step.Uses)
				}
				if action == "actions/setup-go" && (step.With["go-version"] != wantGo || step.With["check-latest"] != true) {
					t.Errorf("%s, %s: want go-version %s and check-latest, got %v", file.Name(), name, wantGo, step.With)
				}
			}
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
