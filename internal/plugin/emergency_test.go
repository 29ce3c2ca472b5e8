package plugin

import (
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/docs"
)

// TestEmergencyCommandsParse verifies that the plugin accepts each of its commands in docs/emergency.md, also with the flags that the page
// says to add. TestEmergencyPage runs them.
func TestEmergencyCommandsParse(t *testing.T) {
	page, err := docs.LoadPage("../..", "docs/emergency.md")
	plugintest.Must(t, err)
	parsed := 0
	for _, command := range page.CommandLines() {
		_, line, isPlugin := strings.Cut(command, "kubectl quorate ")
		if !isPlugin {
			continue
		}
		parsed++
		root := newRootCommand(session.New(genericiooptions.IOStreams{}))
		cmd, args, err := root.Find(strings.Fields(line))
		if err == nil {
			err = cmd.ParseFlags(append([]string{"-n", "team", "--etcd-user", "root"}, args...))
		}
		if err == nil {
			err = cmd.ValidateArgs(cmd.Flags().Args())
		}
		if err != nil || cmd == root {
			t.Errorf("%s is no valid command: %v", command, err)
		}
	}
	if want := strings.Count(page.Text, "kubectl quorate "); parsed != want || want == 0 {
		t.Errorf("%d of the page's %d commands were found", parsed, want)
	}
}

// TestOneFlagForEtcdUser verifies that every command has --etcd-user, and that none redefines kubectl's --user.
func TestOneFlagForEtcdUser(t *testing.T) {
	root := newRootCommand(session.New(genericiooptions.IOStreams{}))
	for _, cmd := range root.Commands() {
		if cmd.Flag("etcd-user") == nil || cmd.Flag("user") != root.Flag("user") {
			t.Errorf("%s lacks --etcd-user, or has its own --user", cmd.Name())
		}
	}
}
