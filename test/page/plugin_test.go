//go:build page

package page

import (
	"bufio"
	"io"
	"strings"
	"testing"

	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/commands/ui"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/chromium"
)

// browsePlugin runs `kubectl quorate ui` without a kubeconfig until the test ends, and opens its link.
func browsePlugin(t *testing.T, args ...string) *browser {
	t.Setenv("KUBECONFIG", t.TempDir()) // Reading it would fail.
	printed, out := io.Pipe()
	sess := session.New(genericiooptions.IOStreams{Out: out, ErrOut: io.Discard})
	cmd := ui.NewCommand(sess)
	sess.AddEtcdUserFlags(cmd)
	cmd.SetArgs(append(args, "--no-browser"))
	go func() { _ = out.CloseWithError(cmd.ExecuteContext(t.Context())) }()
	line, err := bufio.NewReader(printed).ReadString('\n')
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _, err := io.Copy(io.Discard, printed); err != nil {
			t.Error(err)
		}
	})
	b := &browser{chromium.Launch(t, strings.TrimSpace(line[strings.Index(line, "http://"):]))}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	return b
}
