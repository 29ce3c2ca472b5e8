package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// runOnFiles runs the command in a repository that has only these test files, each given without its package clause.
func runOnFiles(t *testing.T, files map[string]string, args ...string) string {
	t.Helper()
	root := t.TempDir()
	for name, functions := range files {
		var header string
		if strings.HasPrefix(name, endToEndDir) {
			header = "// A comment may come first.\n\n//go:build e2e\n\n"
		}
		if err := os.MkdirAll(filepath.Join(root, filepath.Dir(name)), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(root, name), []byte(header+"package p\n"+functions), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	var out strings.Builder
	if err := run(&out, root, args); err != nil {
		return err.Error()
	}
	return strings.TrimSpace(out.String())
}

func TestSelections(t *testing.T) {
	files := map[string]string{
		"a/a_test.go": `func TestQuick(t *testing.T) {}
			func TestSlow(t *testing.T) { tier.Declare(t, 9*tier.Seconds) }
			func TestSlowButCentral(t *testing.T) { tier.Declare(t, 9*tier.Seconds, tier.MainPath) }`,
		"b/b_test.go":          `func TestOnlySlow(t *testing.T) { tier.Declare(t, 9*tier.Seconds) }`,
		"c/c_darwin_test.go":   `func FuzzElsewhere(f *testing.F) {}`,
		"a/testdata/x_test.go": `func TestIgnored(t *testing.T) {}`,
		"test/e2e/e_test.go": `func TestMain(m *testing.M) {}
			func TestChart(t *testing.T) { tier.Declare(t, 9*tier.Seconds, tier.Helm); t.Parallel() }
			func TestMove(t *testing.T) { tier.Declare(t, 9*tier.Seconds, tier.Move, tier.S3Server); t.Parallel() }
			func TestNode(t *testing.T) { tier.Declare(t, 9*tier.Seconds, tier.Kubelets, tier.Promise) }`,
	}

	for command, want := range map[string]string{
		"args short":                      "-tags=disable_grpc_modules -skip=^(TestSlow)$ ./a",
		"args slow":                       "-tags=disable_grpc_modules -skip=^(TestQuick|TestSlowButCentral)$ ./a ./b",
		"args e2e-operations":             "-tags=disable_grpc_modules,e2e -run=^(TestMove)$ ./test/e2e",
		"args test-embedded":              "the selection test-embedded has no test",
		"args other":                      `hack/tiers/stages.go has no selection "other"`,
		"needs e2e-embedded":              "Helm Move S3Server",
		"needs -run TestChart/a|TestNode": "Helm Kubelets Promise",
		"needs -run TestTypo":             `no test in test/e2e matches "TestTypo"`,
		"list Elsewhere":                  "c FuzzElsewhere:",
		"list Typo":                       `no test matches "Typo"`,
		"list Node":                       "test/e2e TestNode: e2e-promises e2e-serial soak-e2e",
	} {
		if got := runOnFiles(t, files, strings.Fields(command)...); got != want {
			t.Errorf("tiers %s:\n got %s\nwant %s", command, got, want)
		}
	}
}

// TestUnreadableDeclarations verifies that a declaration is never ignored, and that no test is chosen by another's name.
func TestUnreadableDeclarations(t *testing.T) {
	for body, want := range map[string]string{
		"t.Parallel(); tier.Declare(t, 9*tier.Seconds)": "must be the first statement",
		"tier.Declare(t, duration)":                     "write it as in 30*tier.Seconds",
		"tier.Declare(t, 9*tier.Seconds, needs...)":     "needs is no constant",
		"tier.Declare(t, 9*tier.Seconds)":               "Rename one",
	} {
		files := map[string]string{
			"a/a_test.go": "func TestSame(t *testing.T) {" + body + "}\nfunc TestOther(t *testing.T) {}",
			"b/b_test.go": "func TestSame(t *testing.T) {}",
		}
		if got := runOnFiles(t, files, "args", "short"); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", body, got, want)
		}
	}
}
