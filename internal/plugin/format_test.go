package plugin

import (
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// TestOutputFlag verifies that every command that shows something has the shared -o flag, and that no other command
// silently accepts -o json.
func TestOutputFlag(t *testing.T) {
	exempt := map[string]string{"ui": "serves a page", "report": "writes a file", "download": "writes a file", "etcdctl": "has etcdctl's own -w"}
	var walk func(parent *cobra.Command, path []string)
	walk = func(parent *cobra.Command, path []string) {
		for _, cmd := range parent.Commands() {
			args := append(path[:len(path):len(path)], cmd.Name())
			walk(cmd, args)
			code, printed := runPlugin(t, append(args, "-o", "xml", "--help")...)
			switch {
			case code == exit.Usage && strings.Contains(printed, "json and yaml"):
			case cmd.GroupID != "manage" && !cmd.Hidden && exempt[cmd.Name()] == "":
				t.Errorf("%v lacks -o json|yaml: use output.Format", args)
			default:
				if code, printed := runPlugin(t, append(args, "-o", "json", "--help")...); code != exit.Usage {
					t.Errorf("%v -o json: got exit code %d: %.100s", args, code, printed)
				}
			}
		}
	}
	walk(newRootCommand(session.New(genericiooptions.IOStreams{})), nil)
}

// TestYesFlag verifies that every command that changes something accepts --yes and -y.
func TestYesFlag(t *testing.T) {
	var walk func(parent *cobra.Command, path []string)
	walk = func(parent *cobra.Command, path []string) {
		for _, cmd := range parent.Commands() {
			if cmd.GroupID == "inspect" || cmd.Hidden {
				continue
			}
			args := append(path[:len(path):len(path)], cmd.Name())
			walk(cmd, args)
			if code, printed := runPlugin(t, append(args, "--yes", "-y", "--help")...); code != 0 {
				t.Errorf("%v: got exit code %d: %.100s", args, code, printed)
			}
		}
	}
	walk(newRootCommand(session.New(genericiooptions.IOStreams{})), nil)
}
