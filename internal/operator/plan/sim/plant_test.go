package sim

import (
	"encoding/json"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/promise"
)

// TestMutantsAreCaught shows that the exploration finds bugs: each one planted
// is found in a world in which the rules as they are break nothing.
func TestMutantsAreCaught(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles and runs mutants of the planner")
	}
	t.Parallel()
	explore := plant(t, "build", "./explore")
	worlds := map[string]bool{}
	for _, m := range append(mutants, lawless...) {
		if m.world == "" {
			continue
		}
		t.Run(m.name, func(t *testing.T) {
			if m.file != "" && !worlds[m.world] {
				worlds[m.world] = true
				if out, broken := run(t, explore, "", m.world); broken {
					promise.Broken(t, "without a mutant, %s:\n%s", m.world, out)
				}
			}
			out, broken := run(t, explore, m.name, m.world)
			breach, _, _ := strings.Cut(out, "\n\nTo keep it")
			switch {
			case !broken:
				t.Errorf("it survives: explore %s\n%s", m.world, out)
			case !strings.Contains(breach, m.found):
				t.Errorf("it was found for another reason than %q:\n%s", m.found, breach)
			default:
				t.Log(m.found)
			}
		})
	}
}

// TestStoriesCatchMutants shows the same of the stories.
func TestStoriesCatchMutants(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles and runs mutants of the planner")
	}
	t.Parallel()
	stories := plant(t, "test", "-c", "..")
	for _, m := range inStories {
		if out, failed := runStories(stories, "", m.world); failed {
			t.Fatalf("without a mutant:\n%s", out)
		}
		switch out, failed := runStories(stories, m.name, m.world); {
		case !failed:
			t.Errorf("%s survives the stories of %s", m.name, m.world)
		case !strings.Contains(out, m.found):
			t.Errorf("%s was found for another reason than %q:\n%s", m.name, m.found, out)
		}
	}
}

// runStories runs the stories of one file and reports whether one of them ended otherwise.
func runStories(stories, mutant, file string) (out string, failed bool) {
	c := exec.Command(stories, "-test.run", "^TestStories$/^"+file+"$")
	c.Dir, c.Env = "..", append(os.Environ(), "PLANTED="+mutant)
	text, err := c.CombinedOutput()
	return string(text), err != nil
}

// plant builds a program with all mutants in the rules' source, by a go command and its arguments:
// which of them is awake is told by the environment.
func plant(t *testing.T, command string, args ...string) string {
	t.Helper()
	dir := t.TempDir()
	rules, err := filepath.Abs("..")
	must(t, err)
	// Go's test cache knows only the files that this process looks at, and not those that the compiler reads.
	for _, folder := range []string{rules, "../../../lib/etcd", "../../../member/memberapi"} {
		must(t, filepath.WalkDir(folder, func(_ string, _ fs.DirEntry, err error) error { return err }))
	}
	sources := map[string]string{"planted.go": "package plan\n\nimport \"os\"\n\n" +
		"var mutant = os.Getenv(\"PLANTED\")\n\nfunc planted(name string) bool { return mutant == name }\n"}
	for _, m := range append(inStories, mutants...) {
		if sources[m.file] == "" {
			text, err := os.ReadFile(filepath.Join(rules, m.file))
			if err != nil {
				t.Fatalf("%s: %v", m.name, err)
			}
			sources[m.file] = string(text)
		}
		if n := strings.Count(sources[m.file], m.old); n != 1 {
			t.Fatalf("%s: %q is %d times in %s; write the mutant for the rule as it is now", m.name, m.old, n, m.file)
		}
		sources[m.file] = strings.Replace(sources[m.file], m.old, m.new, 1)
	}
	overlay := map[string]map[string]string{"Replace": {}}
	for file, text := range sources {
		path := filepath.Join(dir, file)
		must(t, os.WriteFile(path, []byte(text), 0o600))
		overlay["Replace"][filepath.Join(rules, file)] = path
	}
	listed, err := json.Marshal(overlay)
	must(t, err)
	list, bin := filepath.Join(dir, "overlay.json"), filepath.Join(dir, "planted")
	must(t, os.WriteFile(list, listed, 0o600))
	build := exec.Command("go", append([]string{command, "-overlay", list, "-o", bin}, args...)...)
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build: %v\n%s", err, out)
	}
	return bin
}

// run explores one world and reports whether a promise was broken in it.
func run(t *testing.T, explore, mutant, world string) (out string, broken bool) {
	t.Helper()
	c := exec.Command(explore, strings.Fields(world)...)
	c.Env = append(os.Environ(), "PLANTED="+mutant)
	text, err := c.CombinedOutput()
	out = string(text)
	broken = strings.Contains(out, "a promise is broken")
	if err != nil && !broken {
		t.Fatalf("explore %s with %q: %v\n%s", world, mutant, err, out)
	}
	return out, broken
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
