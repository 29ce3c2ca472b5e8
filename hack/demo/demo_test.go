package main

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin"
)

func assertOneLineError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
		t.Errorf("got %v, want one line with %q", err, want)
	}
}

// installFakeCommand puts a shell script at the front of $PATH.
func installFakeCommand(t *testing.T, name, script string) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, name), []byte("#!/bin/sh\n"+script), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("PATH", dir+":"+os.Getenv("PATH"))
}

func TestUnsupportedCluster(t *testing.T) {
	_, err := newProvider("embedded", "state", "darwin")
	assertOneLineError(t, err, "make demo CLUSTER=kind")
	_, err = newProvider("k3s", "state", "linux")
	assertOneLineError(t, err, "minikube")
	if _, err := newProvider("kind", "state", "darwin"); err != nil {
		t.Errorf("kind on macOS: %v", err)
	}
}

func TestKindWithoutDocker(t *testing.T) {
	t.Chdir("../..")
	t.Setenv("MAKEFLAGS", "")
	installFakeCommand(t, "docker", `test "$1" = buildx`)
	assertOneLineError(t, run(t.Context(), "kind", ""), "The Docker daemon does not answer. Start it")
}

func TestCurrentContextSparesTheUsersCluster(t *testing.T) {
	installFakeCommand(t, "kubectl", `case $2 in current-context) echo prod ;; etcdclusters) echo "$LABELLED" ;; *) echo "$EXISTING" ;; esac`)
	if err := checkCurrentContext(t.Context()); err != nil {
		t.Errorf("an empty namespace: %v", err)
	}
	t.Setenv("EXISTING", "persistentvolumeclaim/data-demo-0")
	assertOneLineError(t, checkCurrentContext(t.Context()), "another namespace")
	t.Setenv("LABELLED", "etcdcluster/demo")
	if err := checkCurrentContext(t.Context()); err != nil {
		t.Errorf("a second run: %v", err)
	}
}

func TestParseAudit(t *testing.T) {
	if result, err := parseAudit("writing\n" + `{"acknowledged":7,"lost":0}`); err != nil || result.Acknowledged != 7 {
		t.Errorf("got %+v, %v", result, err)
	}
	_, err := parseAudit(`{"acknowledged":7,"lost":1}`)
	assertOneLineError(t, err, "1 of 7")
	_, err = parseAudit("writing")
	assertOneLineError(t, err, "no acknowledged writes")
}

func TestNextCommands(t *testing.T) {
	const state = "/home/it's my clone/.embedded"
	p, err := newProvider("embedded", state, "linux")
	if err != nil {
		t.Fatal(err)
	}
	commands := p.nextCommands()
	out, err := exec.Command("sh", "-c", strings.Join(commands[:2], "\n")+"\n"+`echo "$KUBECONFIG $PATH"`).Output()
	if err != nil || !strings.HasPrefix(string(out), state+"/kubeconfig "+state+"/bin:") {
		t.Errorf("the exports give %q, %v", out, err)
	}
	_, pluginArgs, _ := strings.Cut(commands[len(commands)-1], "bin/kubectl-quorate ")
	buffer := &bytes.Buffer{}
	streams := genericiooptions.IOStreams{In: buffer, Out: buffer, ErrOut: buffer}
	if code := plugin.Run(t.Context(), append(strings.Fields(pluginArgs), "--help"), streams); code != 0 || pluginArgs != "ui demo" {
		t.Errorf("the plugin exits with %d for %q: %s", code, pluginArgs, buffer)
	}
}

func TestMakeTargetsFollowCluster(t *testing.T) {
	t.Setenv("MAKEFLAGS", "")
	for cluster, want := range map[string]string{"kind": "kind delete", "minikube": "minikube delete", "local": "for state in .cluster;"} {
		p, err := newProvider(cluster, ".cluster", "linux")
		if err != nil {
			t.Fatal(err)
		}
		out, err := captureOutput(t.Context(), "", "make", "-C", "../..", "--dry-run", "env", "cluster-down", "CLUSTER="+cluster)
		if err != nil || !strings.Contains(out, want) || !strings.Contains(out, "/"+p.kubectl.kubeconfig) || strings.Contains(out, ".embedded") {
			t.Errorf("CLUSTER=%s: got %v and:\n%s", cluster, err, out)
		}
	}
}

func TestSecondRunWakesTheCluster(t *testing.T) {
	t.Chdir(t.TempDir())
	installFakeCommand(t, "kubectl", `case "$*" in
		patch*'"hibernated":null'*) touch awake ;;
		"get etcdcluster"*) test -f awake && echo '{"status": {"conditions": [{"type": "Ready", "status": "True"}]}}' ;;
	esac`)
	if err := (&demo{provider: &provider{}}).createCluster(t.Context()); err != nil {
		t.Error(err)
	}
}
