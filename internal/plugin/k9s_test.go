package plugin

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// TestK9sPlugins runs each shortcut as k9s does, and verifies that it yields a valid command for the selected cluster.
func TestK9sPlugins(t *testing.T) {
	var file struct {
		Plugins map[string]struct {
			ShortCut, Description, Command string
			Scopes, Args                   []string
			Confirm, Dangerous             bool
		}
	}
	text, err := os.ReadFile("../../config/k9s/quorate.yaml")
	plugintest.Must(t, err)
	plugintest.Must(t, yaml.UnmarshalStrict(text, &file))
	dir := t.TempDir()
	plugintest.Must(t, os.WriteFile(filepath.Join(dir, "kubectl"), []byte("#!/bin/sh\nprintf '%s\\n' \"$KUBECONFIG\" \"$@\"\n"), 0o700))
	t.Setenv("PATH", dir+string(os.PathListSeparator)+os.Getenv("PATH"))
	const kubeContext = `it's "prod"; $(false)`
	variables := strings.NewReplacer("$NAMESPACE", "team", "$NAME", "demo", "$CONTEXT", kubeContext, "$KUBECONFIG", "/a b:/c")
	for name, shortcut := range file.Plugins {
		shell := exec.CommandContext(t.Context(), shortcut.Command)
		for _, arg := range shortcut.Args {
			shell.Args = append(shell.Args, variables.Replace(arg))
		}
		shell.Stdin = strings.NewReader("\n")
		out, err := shell.Output()
		plugintest.Must(t, err)
		printed, _, _ := strings.Cut(string(out), "\n\n")
		printed, hasKubeconfig := strings.CutPrefix(printed, "/a b:/c\nquorate\n")
		cmd, args, err := newRootCommand(session.New(genericiooptions.IOStreams{})).Find(strings.Split(printed, "\n"))
		plugintest.Must(t, err)
		plugintest.Must(t, cmd.ParseFlags(args))
		got := append(cmd.Flags().Args(), cmd.Flag("namespace").Value.String(), cmd.Flag("context").Value.String())
		if !hasKubeconfig || !slices.Equal(got, []string{"demo", "team", kubeContext}) {
			t.Errorf("%s runs %q", name, out)
		}
		if cmd.GroupID == "manage" && (!shortcut.Confirm || !shortcut.Dangerous) {
			t.Errorf("%s changes something, and needs confirm and dangerous", name)
		}
	}
}
