package main

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/docs"
	"github.com/quorate/quorate/test/tier"
)

const repoRoot, testDate = "../..", "2030-01-31"

// checkout is a git repository with a copy of this one's files, which may or may not be prepared for a release.
type checkout struct {
	t   *testing.T
	dir string
}

func newCheckout(t *testing.T) checkout {
	t.Helper()
	list, err := exec.Command("git", "-C", repoRoot, "ls-files", "--cached", "--others", "--exclude-standard").Output()
	if err != nil {
		tier.Lacks(t, "this is no git repository: %v", err)
	}
	c := checkout{t, t.TempDir()}
	for path := range strings.SplitSeq(strings.TrimSpace(string(list)), "\n") {
		if info, err := os.Lstat(filepath.Join(repoRoot, path)); err == nil && info.Mode().IsRegular() {
			content, err := os.ReadFile(filepath.Join(repoRoot, path))
			must(t, err)
			must(t, os.MkdirAll(filepath.Dir(filepath.Join(c.dir, path)), 0o755))
			must(t, os.WriteFile(filepath.Join(c.dir, path), content, info.Mode()))
		}
	}
	c.mustRun("git init -qb main && git config user.name test && git config user.email test@example.com && git config gc.auto 0")
	c.mustRun("git add -A && git commit -qm copy")
	return c
}

func (c checkout) run(commands string) (string, error) {
	cmd := exec.CommandContext(c.t.Context(), "bash", "-ec", commands)
	cmd.Dir, cmd.Env = c.dir, append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull, "MAKEFLAGS=")
	output, err := cmd.CombinedOutput()
	return string(output), err
}

func (c checkout) mustRun(commands string) string {
	c.t.Helper()
	output, err := c.run(commands)
	if err != nil {
		c.t.Fatalf("%s: %v\n%s", commands, err, output)
	}
	return output
}

const addUnreleased = `grep -q '^## .*Unreleased' CHANGELOG.md || sed -i '2a ## Unreleased\n\nA change.\n' CHANGELOG.md`

// listCommands returns the shell blocks of the guides as their tests see them, without the passages that the first release replaces.
func (c checkout) listCommands() (commands []string) {
	pages, err := docs.LoadPages(c.dir)
	must(c.t, err)
	for _, page := range pages {
		passages := strings.Join(passagePattern.FindAllString(page.Text, -1), "")
		for _, block := range page.Blocks {
			if block.IsShell() && !slices.Contains(clonePages, page.Path) && (block.IsRunnable() || !strings.Contains(passages, block.Text)) {
				commands = append(commands, page.Path+": "+block.Text)
			}
		}
	}
	return commands
}

// TestPrepareRelease takes a copy of the repository through a release candidate, its release, and a later release under another owner.
func TestPrepareRelease(t *testing.T) {
	tier.Declare(t, 36*tier.Seconds)
	t.Parallel()
	c := newCheckout(t)
	versionOrRegistry := regexp.MustCompile(`v\d+\.\d+\.\d+(-rc\.\d+)?|[\w.]+/[\w-]+/(member|operator)\b|git clone \S+`)
	normalize := func(command string) string { return versionOrRegistry.ReplaceAllString(command, "") }
	original := c.listCommands()
	for _, r := range []release{
		{"v0.91.0-rc.1", "first/etcd", "ghcr.io/first"},
		{"v0.91.0", "first/etcd", "ghcr.io/first"},
		{"v0.92.0", "Second/operator", "registry.example.org/second"},
	} {
		c.mustRun(addUnreleased)
		if err := run(c.dir, r, testDate, true); !strings.Contains(fmt.Sprint(err), "make release-prepare VERSION="+r.version) {
			t.Fatalf("the check before %s has %v", r.version, err)
		}
		must(t, run(c.dir, r, testDate, false))
		must(t, run(c.dir, r, "2031-01-01", true))
		c.requireRelease(r)

		prepared := map[string]bool{}
		for _, command := range c.listCommands() {
			prepared[normalize(command)] = true
		}
		for _, command := range original {
			if !prepared[normalize(command)] && !strings.Contains(command, "/releases/download/") {
				t.Errorf("after %s, the tests of the guides no longer get %s", r.version, command)
			}
		}
	}
	if left, err := c.run(`git grep -E '[v ]0\.91\.0|(io|com)/first' -- ':!CHANGELOG.md' ':!hack/prepare'`); err == nil {
		t.Errorf("the earlier release remains in:\n%s", left)
	}
	if !testing.Short() {
		c.mustRun("go test ./test/docs ./internal/lib/etcd")
	}
}

func (c checkout) requireRelease(r release) {
	c.t.Helper()
	download, heading := "https://github.com/"+r.repository+"/releases/download/"+r.version, "## "+r.version[1:]+" ("+testDate+")\n"
	if strings.Contains(r.version, "-") {
		heading = "Unreleased"
	}
	for _, want := range [][2]string{
		{"README.md", "kubectl apply -f " + download + "/install.yaml\n"},
		{"README.md", "-f https://raw.githubusercontent.com/" + r.repository + "/" + r.version + "/config/samples/etcdcluster.yaml\n"},
		{"docs/install.md", " oci://" + r.registry + "/charts/quorate --version " + r.version[1:] + " "},
		{"docs/install.md", download + "/kubectl-quorate-linux-amd64.tar.gz"},
		{"docs/install-options.md", "," + r.registry + ",' | kubectl apply -f -"},
		{"docs/helm.md", "  version: " + r.version[1:] + "\n"},
		{"charts/quorate/Chart.yaml", "version: " + r.version[1:] + "\nappVersion: " + r.version + "\n"},
		{"config/operator/deployment.yaml", "/member:" + r.version + "-etcd{version}"},
		{"config/monitoring/rules.yaml", "runbook_url: https://github.com/" + r.repository + "/"},
		{"charts/quorate/README.md", " oci://" + r.registry + "/charts/quorate "},
		{"CONTRIBUTING.md", "git clone https://github.com/" + r.repository + " "},
		{"hack/make/images.mk", "VERSION ?= " + r.version + "\n"},
		{"go.work", "/api " + r.version + " => ./api"},
		{"CHANGELOG.md", heading},
	} {
		if !strings.Contains(c.mustRun("cat "+want[0]), want[1]) {
			c.t.Errorf("%s lacks %q", want[0], want[1])
		}
	}
}

func TestPrepareRefusesGuides(t *testing.T) {
	t.Parallel()
	r := release{"v1.0.0", "owner/name", "ghcr.io/owner"}
	for text, want := range map[string]string{
		"No release has\nbeen published.":                        `says "No release has been published"`,
		"<!-- before release -->A passage without its end.":      "before release",
		"```sh\nmake plugin\n```":                                "needs a clone",
		"```sh run\nkubectl apply -f config/samples\n```":        "needs a clone",
		"In a clone:\n\n## Next\n\n```sh\nbin/helm version\n```": "needs a clone",
		"In a clone:\n\n```sh\n# builds\nmake plugin\n```":       "<nil>",
	} {
		if _, err := (preparation{r, r, r, testDate}).preparePage("docs/install.md", text); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%q gives %v, want %s", text, err, want)
		}
	}
}

// TestCheckTag follows each refusal's advice until the tag is accepted.
func TestCheckTag(t *testing.T) {
	if testing.Short() {
		t.Skip("it starts make and Go's linker many times")
	}
	t.Parallel()
	c := newCheckout(t)
	const settings = "unset REPOSITORY REGISTRY VERSION; export GITHUB_REPOSITORY=Owner/name; "
	for _, step := range []struct{ command, refusal string }{
		{"git switch -qc topic && git commit --allow-empty -qm change", "not on main"},
		{"git branch -f main", "api/v0.91.0 is missing"},
		{"git tag api/v0.91.0 && sed -i /Unreleased/d CHANGELOG.md", "no section"},
		{addUnreleased, "make release-prepare VERSION=v0.91.0 REPOSITORY=Owner/name REGISTRY=ghcr.io/owner"},
		// TestStoredFixtures tests the fixture, which needs a member.
		{"touch test/stored/testdata/release-v0.91.0.tar.gz && make release-prepare VERSION=v0.91.0 REPOSITORY=other/name", "not prepared"},
		{"make release-prepare VERSION=v0.91.0", ""},
		{"echo '`kubectl apply -f config/samples/user.yaml`' >>docs/users.md", "such as docs/users.md"},
		{"make release-prepare VERSION=v0.91.0 && rm test/stored/testdata/release-v0.91.0.tar.gz", "release-v0.91.0.tar.gz is missing"},
	} {
		c.mustRun(settings + step.command)
		output, err := c.run(settings + "hack/tools/release/check-tag.sh v0.91.0 main")
		if (err == nil) != (step.refusal == "") || !strings.Contains(output, step.refusal) {
			t.Fatalf("after %s: %v: %s\nwant %q", step.command, err, output, step.refusal)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
