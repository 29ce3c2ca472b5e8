package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

const (
	crdFile     = crdDir + "things.yaml"
	commit      = "git add . && git -c user.name=test -c user.email=test@example.com commit --allow-empty -qm change"
	releasedCRD = `spec:
  names: {kind: Thing}
  versions:
  - name: v1alpha1
    schema:
      openAPIV3Schema:
        properties:
          spec:
            required: []
            x-kubernetes-validations: [{rule: self.size > 0, message: too small}]
            properties:
              size: {type: integer, maximum: 9, default: 3, description: The size.}
              mode: {type: string, enum: [Fast, Slow]}
              names: {type: array, x-kubernetes-list-type: atomic, items: {type: string}}
          status:
            properties:
              leader: {type: string, maxLength: 253}
              conditions: {type: array, maxItems: 16}
              record: {properties: {epoch: {type: integer}}}
`
)

func TestChanges(t *testing.T) {
	dir := newCheckout(t)
	for _, c := range []struct{ from, to, want string }{
		{"The size.", "Its size.", ""},
		{"too small", "must be positive", ""},
		{"{rule: self.size > 0, message: too small}", "", ""},
		{"maximum: 9", "maximum: 11", ""},
		{"Slow", "Slow, Auto", ""},
		{"{epoch:", "{added: {required: [a], properties: {a: {type: string}}}, epoch:", ""},
		{"leader", "leaderName", ""},
		{"maxLength: 253", "maxLength: 63", ""},
		{"conditions", "states", "status.conditions"},
		{"maximum: 9", "maximum: 7", "Thing.spec.size"},
		{"default: 3", "default: 5", "Thing.spec.size"},
		{", Slow", "", "Thing.spec.mode"},
		{"atomic", "set", "Thing.spec.names"},
		{"required: []", "required: [size]", "required"},
		{"size > 0", "size > 1", "size > 1"},
		{"epoch", "era", "status.record.epoch"},
		{"{type: integer}", "{type: string}", "status.record.epoch"},
		{"v1alpha1", "v1", "v1alpha1"},
	} {
		writeCRD(t, dir, strings.Replace(releasedCRD, c.from, c.to, 1))
		if err := checkRevision(dir, "HEAD", ""); (err == nil) != (c.want == "") || err != nil && !strings.Contains(err.Error(), c.want) {
			t.Errorf("%q to %q: got %v, want %q", c.from, c.to, err, c.want)
		}
	}
	runShell(t, dir, "rm "+crdFile)
	if checkRevision(dir, "HEAD", "") == nil || checkRevision(dir, "unknown", "") == nil {
		t.Error("a removed CRD or an unknown revision passes")
	}
}

// TestAcceptedChange verifies that a line in accepted.txt needs a reason, and covers only one change.
func TestAcceptedChange(t *testing.T) {
	dir := newCheckout(t)
	writeCRD(t, dir, strings.Replace(releasedCRD, "> 0", ">= 1", 1))
	id, _, _ := strings.Cut(checkRevision(dir, "HEAD", "").Error(), ":")
	if err := checkRevision(dir, "HEAD", id+": equivalent"); err != nil {
		t.Error(err)
	}
	if checkRevision(dir, "HEAD", id+": \n") == nil {
		t.Error("a line without a reason counts")
	}
	writeCRD(t, dir, strings.Replace(releasedCRD, "> 0", ">= 2", 1))
	if checkRevision(dir, "HEAD", id+": equivalent") == nil {
		t.Error("the line accepts another change")
	}
}

func TestLastRelease(t *testing.T) {
	dir := newCheckout(t)
	script, err := os.ReadFile("last-release.sh")
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct{ command, want string }{
		{"true", ""},
		{"git tag v0.9.0 && git tag api/v0.9.0", ""},
		{"echo >>" + crdFile, "v0.9.0"},
		{commit + " && git tag v0.10.0-rc.1 && " + commit, "v0.9.0"},
		{"git tag v0.10.0", "v0.9.0"},
		{commit, "v0.10.0"},
	} {
		runShell(t, dir, step.command)
		if got := runShell(t, dir, string(script)); got != step.want {
			t.Errorf("after %s: got %q, want %q", step.command, got, step.want)
		}
	}
}

func newCheckout(t *testing.T) string {
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	dir := t.TempDir()
	runShell(t, dir, "git init -qb main && mkdir -p "+crdDir)
	writeCRD(t, dir, releasedCRD)
	runShell(t, dir, commit)
	return dir
}

func writeCRD(t *testing.T, dir, text string) {
	t.Helper()
	if err := os.WriteFile(filepath.Join(dir, crdFile), []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func runShell(t *testing.T, dir, script string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), "bash", "-c", script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v: %s", script, err, out)
	}
	return strings.TrimSpace(string(out))
}
