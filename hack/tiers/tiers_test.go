package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/test/tier"
)

const repositoryRoot = "../.."

var (
	everyChange = []string{"test", "test-ci"}
	// fullLength are the tiers that run their tests without -short.
	fullLength = []string{"test-all", "soak", "test-docker"}
)

// TestEveryTestHasATier verifies that some tier runs each test at full length, and that no end-to-end test lacks its declaration.
func TestEveryTestHasATier(t *testing.T) {
	stages := listTierStages(t, fullLength...)
	for _, test := range mustFindTests(t) {
		writesFixtures := needsTag(test) && test.isBuiltWith([]string{"record"})
		if !runsAtFullLength(test, stages) && !writesFixtures {
			t.Errorf("no tier runs %s of %s. Add a selection to hack/tiers/stages.go, or its stage to hack/make/stages.mk", test.name, test.dir)
		}

		if test.isEndToEnd() && test.seconds == 0 {
			t.Errorf("%s of %s must begin with tier.Declare", test.name, test.dir)
		}
	}
}

// runsAtFullLength does not count the stages that only repeat the tests of others: with the race detector and -short, or on kubelets.
func runsAtFullLength(t test, stages []string) bool {
	isRepetition := func(stage string) bool {
		return strings.HasSuffix(stage, "-race") || stage == "soak-e2e" && !t.has(tier.Soak)
	}
	return isInAny(t, slices.DeleteFunc(slices.Clone(stages), isRepetition))
}

// TestDeclarationsHaveEffect verifies that no test declares a trait that its stages ignore.
func TestDeclarationsHaveEffect(t *testing.T) {
	stages := listTierStages(t, everyChange...)
	for _, test := range mustFindTests(t) {
		switch {
		case isForEveryChange(test) && !isInAny(test, stages):
			t.Errorf("%s of %s declares that it runs for every change, but only these stages have it: %s", test.name, test.dir, stagesOf(test))
		case test.has(tier.Kubelets) && test.has(tier.Loopback):
			t.Errorf("%s needs two kinds of Kubernetes", test.name)
		case !test.isEndToEnd() && slices.ContainsFunc([]tier.Trait{tier.Soak, tier.Kubelets, tier.Loopback}, test.has):
			t.Errorf("%s of %s has a trait that only an end-to-end test can have", test.name, test.dir)
		}
	}
}

// TestRecipesNameExistingTests verifies that no recipe passes because its pattern matches nothing, and that the soak has each fuzz test.
func TestRecipesNameExistingTests(t *testing.T) {
	tests, recipes := mustFindTests(t), readFile(t, "hack/make/e2e.mk")+readFile(t, "hack/make/test.mk")
	for _, match := range regexp.MustCompile(`-(?:run|fuzz) '?(\^?(?:Test|Fuzz)[^' /]*)`).FindAllStringSubmatch(recipes, -1) {
		pattern := regexp.MustCompile(strings.ReplaceAll(match[1], "$$", "$"))
		if !slices.ContainsFunc(tests, func(test test) bool { return pattern.MatchString(test.name) }) {
			t.Errorf("a recipe runs %s, which matches no test", pattern)
		}
	}

	for _, test := range tests {
		if strings.HasPrefix(test.name, "Fuzz") && !strings.Contains(findRecipe(t, "soak-fuzz"), test.name) {
			t.Errorf("soak-fuzz lacks %s of %s", test.name, test.dir)
		}
	}
}

// TestPromisesCiteTestsOfATier verifies that every test in docs/promises.md exists and runs.
func TestPromisesCiteTestsOfATier(t *testing.T) {
	tests, stages := mustFindTests(t), listTierStages(t, fullLength...)
	for _, cited := range regexp.MustCompile(`\bTest[A-Z]\w+`).FindAllString(readFile(t, "docs/promises.md"), -1) {
		if !slices.ContainsFunc(tests, func(test test) bool { return test.name == cited && runsAtFullLength(test, stages) }) {
			t.Errorf("docs/promises.md cites %s, which no tier runs", cited)
		}
	}
}

// TestEveryOperationRunsInCI verifies that each operation has an end-to-end test in the stages of .ci/run.
func TestEveryOperationRunsInCI(t *testing.T) {
	tests, stages := mustFindTests(t), listTierStages(t, everyChange...)
	for _, operation := range tier.Operations {
		if !slices.ContainsFunc(tests, func(test test) bool { return test.isEndToEnd() && test.has(operation) && isInAny(test, stages) }) {
			t.Errorf("no end-to-end test of .ci/run declares tier.%s", operation)
		}
	}
}

// TestFirstTierNeedsOnlyGo verifies that no test of `make test` declares a need that Go cannot build.
func TestFirstTierNeedsOnlyGo(t *testing.T) {
	stages := listTierStages(t, "test")
	for _, test := range filter(mustFindTests(t), func(test test) bool { return isInAny(test, stages) }) {
		for _, need := range []tier.Trait{tier.Kubelets, tier.Root, tier.Applications, tier.Browser, tier.ArgoCD} {
			if test.has(need) {
				t.Errorf("%s is in make test, but needs tier.%s", test.name, need)
			}
		}
	}
}

// TestStagesTakeAtMostAnHour adds up the declared durations of each end-to-end stage of `make test-all`.
func TestStagesTakeAtMostAnHour(t *testing.T) {
	const concurrentTests, hour = 4, 3600
	tests, stages := mustFindTests(t), listTierStages(t, "test-all")
	for _, s := range endToEndSelections {
		var serial, parallel int
		for _, test := range filter(tests, s.runs) {
			if test.isParallel {
				parallel += test.seconds
			} else {
				serial += test.seconds
			}
		}

		if seconds := serial + parallel/concurrentTests; seconds > hour && slices.Contains(stages, s.stage) {
			t.Errorf("%s takes about %d minutes. Split it", s.stage, seconds/60)
		}
	}
}

// TestRecipesUseTheirSelections verifies that the table of selections describes what the Makefile runs.
func TestRecipesUseTheirSelections(t *testing.T) {
	tests, stages := mustFindTests(t), listTierStages(t, slices.Concat(everyChange, fullLength)...)
	for _, s := range selections {
		if _, err := s.args(tests); err != nil {
			t.Error(err)
		}
		if !slices.Contains(stages, s.stage) {
			t.Errorf("no tier has the stage %s of the selection %s", s.stage, s.name)
		}

		recipe := strings.NewReplacer("$@", s.stage, "$$line", strings.TrimPrefix(s.name, "etcd")).Replace(findRecipe(t, s.stage))
		if !strings.Contains(recipe, "$(call tests,"+s.name+")") {
			t.Errorf("the recipe of %s does not run the selection %s:\n%s", s.stage, s.name, recipe)
		}
	}
}

func isInAny(t test, stages []string) bool {
	return slices.ContainsFunc(stagesOf(t), func(stage string) bool { return slices.Contains(stages, stage) })
}

var findTestsOnce = sync.OnceValues(func() ([]test, error) { return findTests(repositoryRoot) })

func mustFindTests(t *testing.T) []test {
	t.Helper()
	tests, err := findTestsOnce()
	if err != nil {
		t.Fatal(err)
	}
	return tests
}

func listTierStages(t *testing.T, tiers ...string) (stages []string) {
	t.Helper()
	readFile(t, "hack/make/stages.mk") // Go's test cache sees only the files that the test itself reads.
	cmd := exec.CommandContext(t.Context(), "make", "-C", repositoryRoot, "stages-matrix", "TIERS="+strings.Join(tiers, " "))
	cmd.Env = append(os.Environ(), "MAKEFLAGS=", "MAKELEVEL=")
	matrix, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, matrix)
	}

	for _, match := range regexp.MustCompile(`"stage":"([^"]+)"`).FindAllSubmatch(matrix, -1) {
		stages = append(stages, string(match[1]))
	}
	return stages
}

// findRecipe returns the lines of the recipe for a target. Its rule may have other targets too, also in a variable.
func findRecipe(t *testing.T, target string) string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(repositoryRoot, "hack/make/*.mk"))
	if err != nil {
		t.Fatal(err)
	}

	for _, file := range files {
		text := readFile(t, "hack/make/"+filepath.Base(file))
		for _, rule := range regexp.MustCompile(`(?m)^([^\s#][^:=\n]*):.*\n((?:\t.*\n)+)`).FindAllStringSubmatch(text, -1) {
			targets := rule[1]
			if variable := regexp.MustCompile(`(?m)^` + regexp.QuoteMeta(strings.Trim(targets, "$()")) + ` := (.*)`).FindStringSubmatch(text); variable != nil {
				targets = variable[1]
			}
			if slices.Contains(strings.Fields(targets), target) {
				return rule[2]
			}
		}
	}
	return ""
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(repositoryRoot, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
