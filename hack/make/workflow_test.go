//go:build linux

package make_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const repositoryRoot = "../.."

type workflowStep struct {
	Run string
	Env map[string]string
}

type workflowJob struct {
	ContinueOnError any `json:"continue-on-error"`
	Strategy        struct{ Matrix map[string]any }
	Steps           []workflowStep
}

type matrixEntry struct {
	Stage          string
	Root, Optional bool
}

// TestWorkflowsRunEveryStage verifies that GitHub runs the stages of .ci/run for a pull request, and those of
// `make test-all` for main and for a release, and the soak on a schedule. Every test target must be in a tier.
func TestWorkflowsRunEveryStage(t *testing.T) {
	var workflow struct{ Jobs map[string]workflowJob }
	if err := yaml.Unmarshal([]byte(readFile(t, ".github/workflows/test.yml")), &workflow); err != nil {
		t.Fatal(err)
	}
	job := workflow.Jobs["make"]
	if len(job.Strategy.Matrix) != 1 || job.Strategy.Matrix["include"] != "${{ fromJSON(needs.stages.outputs.matrix) }}" ||
		job.ContinueOnError != "${{ matrix.optional }}" || !strings.HasSuffix(job.Steps[len(job.Steps)-1].Run, "make ${{ matrix.stage }}") {
		t.Fatalf("the job make does not run the matrix of the job stages as it is: %+v", job)
	}
	steps := workflow.Jobs["stages"].Steps
	listStep := steps[len(steps)-1]
	tiers := regexp.MustCompile(`== 'pull_request' && '(.+)' \|\| .* == 'schedule' && '(.+)' \|\| '(.+)'`).FindStringSubmatch(listStep.Env["TIERS"])
	if tiers == nil {
		t.Fatalf("TIERS does not depend on the event: %q", listStep.Env["TIERS"])
	}

	inTiers := append(stagesOf(t, []string{"test-docker"}), "test-docker")
	for workflowTiers, localTiers := range map[string][]string{
		tiers[1]: findAll(`(?m)^timeout .* make (\S+)$`, readFile(t, ".ci/run")),
		tiers[2]: {"soak"},
		tiers[3]: {"test-all"},
	} {
		var got []string
		for _, entry := range computeMatrix(t, listStep, workflowTiers) {
			got = append(got, entry.Stage)
			if entry.Optional && !entry.Root {
				t.Errorf("%s needs no root, so it can be rehearsed and must not be optional", entry.Stage)
			}
		}
		if want := stagesOf(t, localTiers); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("GitHub runs %v, but %v run %v", got, localTiers, want)
		}
		inTiers = slices.Concat(inTiers, got, localTiers)
	}
	for _, target := range findAll(`(?m)^  (test-\S+)`, runInRoot(t, nil, "make help")) {
		if !slices.Contains(inTiers, target) {
			t.Errorf("no tier has %s: add it to hack/make/stages.mk", target)
		}
	}
}

// computeMatrix runs the workflow's step that lists the stages.
func computeMatrix(t *testing.T, step workflowStep, tiers string) (matrix []matrixEntry) {
	t.Helper()
	outputs := filepath.Join(t.TempDir(), "outputs")
	printed := runInRoot(t, []string{"TIERS=" + tiers, "GITHUB_OUTPUT=" + outputs}, step.Run+`; cat "$GITHUB_OUTPUT"`)
	if err := json.Unmarshal([]byte(strings.TrimPrefix(printed, "matrix=")), &matrix); err != nil {
		t.Fatalf("%v in %q", err, printed)
	}
	return matrix
}

// stagesOf returns the stages that these make targets pass to stages.sh. test-programs is omitted, because it only builds what the
// stages would otherwise build themselves.
func stagesOf(t *testing.T, tiers []string) []string {
	t.Helper()
	arguments := findAll(`stages\.sh \S+ (.*)`, runInRoot(t, nil, "make --dry-run "+strings.Join(tiers, " ")))
	return slices.DeleteFunc(findAll(`([\w-]+)`, strings.Join(arguments, " ")), func(stage string) bool { return stage == "test-programs" })
}

func runInRoot(t *testing.T, env []string, script string) string {
	t.Helper()
	makefiles, err := filepath.Glob("*.mk")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range makefiles {
		readFile(t, "hack/make/"+name) // Go's test cache sees only the files that the test itself reads.
	}
	cmd := exec.CommandContext(t.Context(), "bash", "-eo", "pipefail", "-c", script)
	cmd.Dir, cmd.Env = repositoryRoot, append(append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL="), env...)
	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, output)
	}
	return string(output)
}

func readFile(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repositoryRoot, path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// findAll returns the first group of each match.
func findAll(pattern, text string) (groups []string) {
	for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(text, -1) {
		groups = append(groups, match[1])
	}
	return groups
}
