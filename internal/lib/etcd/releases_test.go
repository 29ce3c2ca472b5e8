package etcd

import (
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// TestDefaultReleases verifies that the newest patch of each line is the one that is tested, and is fit to be advised.
func TestDefaultReleases(t *testing.T) {
	t.Parallel()
	lines := SupportedLines()
	for i, line := range lines {
		release, _ := DefaultRelease(line)
		if len(release.Vulnerabilities()) > 0 || release.Compare(releases.upgradable[line]) < 0 {
			t.Errorf("%s is vulnerable or cannot be upgraded; publish a newer patch", release)
		}
		module := "go.etcd.io/etcd/server/v3 v"
		prefixByFile := map[string]string{"hack/etcd/" + line + "/go.mod": module}
		if i == len(lines)-1 {
			prefixByFile = map[string]string{"go.mod": module, "Dockerfile": "ARG ETCD_VERSION="}
			if readme, _ := os.ReadFile("../../../README.md"); strings.Contains(string(readme), "make docker-images") { // until the first release
				prefixByFile["README.md"] = "-etcd"
			}
		}
		for file, prefix := range prefixByFile {
			if text, err := os.ReadFile("../../../" + file); err != nil || !strings.Contains(string(text), prefix+release.String()+"\n") {
				t.Errorf("%s lacks %s%s (%v); run make etcd-release", file, prefix, release, err)
			}
		}
	}
}

// TestMakeReadsReleases verifies that a release builds the patches that the programs take for published.
func TestMakeReadsReleases(t *testing.T) {
	t.Parallel()
	oldest, _ := DefaultRelease(SupportedLines()[0])
	cmd := exec.Command("make", "-s", "-f", "Makefile", "-f", "-", "show", "ETCD_VERSION="+oldest.Line())
	cmd.Dir, cmd.Stdin = "../../..", strings.NewReader("show: ; @echo '[$(etcd_releases)] $(ETCD_VERSION)'")
	cmd.Env = append(os.Environ(), "MAKEFLAGS=")
	out, err := cmd.Output()
	if want := fmt.Sprintln(PublishedReleases(), oldest); err != nil || string(out) != want {
		t.Errorf("make printed %q (%v), want %q", out, err, want)
	}
}

func TestVulnerabilities(t *testing.T) {
	t.Parallel()
	for v, want := range map[Version]bool{
		{3, 5, 32}: true, {3, 5, 33}: false, {3, 6, 13}: true, {3, 6, 14}: false, {3, 7, 0}: true, {3, 7, 1}: false, {3, 8, 0}: false,
	} {
		if got := fmt.Sprint(v.Vulnerabilities()); strings.Contains(got, "CVE-2026-73499") != want {
			t.Errorf("%s has the vulnerabilities %s", v, got)
		}
	}
}
