//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/test/pty"
	"github.com/quorate/quorate/test/tier"
)

// TestK9s verifies that the real k9s offers every shortcut, which it does not for a key that is taken, and presses one.
func TestK9s(t *testing.T) {
	tier.Declare(t, 10*tier.Seconds, tier.Kubelets, tier.K9s)
	t.Parallel()
	c := sharedCluster(t)
	text, err := os.ReadFile(testEnv.repoPath("config/k9s/quorate.yaml"))
	must(t, err)
	var file struct {
		Plugins map[string]struct{ ShortCut, Description string }
	}
	must(t, yaml.Unmarshal(text, &file))
	k9s := startK9s(c.namespace)
	k9s.waitForText("<s> Scale", c.name)
	for _, shortcut := range file.Plugins {
		k9s.waitForText("<" + shortcut.ShortCut + "> " + shortcut.Description)
	}
	_, err = io.WriteString(k9s.keyboard, file.Plugins["quorate-status"].ShortCut)
	must(t, err)
	k9s.waitForText(append(c.memberNames(), "Press Enter to return.")...)
}

type k9sTerminal struct {
	t          *testing.T
	keyboard   io.Writer
	outputPath string
}

// startK9s installs the shortcuts as the documentation says, and shows the EtcdClusters of the namespace.
func startK9s(ns *namespace) k9sTerminal {
	t := ns.t
	t.Helper()
	home := t.TempDir()
	must(t, os.CopyFS(filepath.Join(home, ".config/k9s/plugins"), os.DirFS(testEnv.repoPath("config/k9s"))))
	must(t, os.WriteFile(filepath.Join(home, ".config/k9s/config.yaml"), []byte("k9s: {skipLatestRevCheck: true}"), 0o600))
	output, err := os.Create(filepath.Join(home, "output"))
	must(t, err)
	terminal, userEnd := pty.Open(t)
	cmd := exec.CommandContext(t.Context(), testEnv.repoPath("bin/k9s"), "--splashless", "--logoless", "--namespace", ns.name, "--command", "etcd")
	cmd.Env = []string{
		"PATH=" + testEnv.repoPath("bin") + ":" + testEnv.toolPath("") + ":" + os.Getenv("PATH"),
		"HOME=" + home, "TMPDIR=" + home, "USER=test", "TERM=xterm-256color", "LANG=C.UTF-8", "KUBECONFIG=" + testEnv.kubeconfig,
	}
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = terminal, terminal, terminal, &syscall.SysProcAttr{Setsid: true, Setctty: true}
	must(t, cmd.Start())
	go func() { _, _ = io.Copy(output, userEnd) }()
	t.Cleanup(func() { _, _ = cmd.Wait(), output.Close() })
	return k9sTerminal{t, userEnd, output.Name()}
}

// terminalLayout matches escape sequences, and spaces, for which a program may move the cursor instead.
var terminalLayout = regexp.MustCompile(`\x1b(\[[0-9;:?]*[a-zA-Z]|\(B|\][^\x1b]*\x1b\\)|\s`)

// waitForText waits until all phrases have been written to the terminal.
func (k k9sTerminal) waitForText(phrases ...string) {
	k.t.Helper()
	eventually(k.t, mediumTimeout, fmt.Sprintf("k9s shows %q", phrases), func(context.Context) error {
		output, err := os.ReadFile(k.outputPath)
		text := string(terminalLayout.ReplaceAll(output, nil))
		for _, phrase := range phrases {
			if !strings.Contains(text, terminalLayout.ReplaceAllString(phrase, "")) {
				return fmt.Errorf("%q is not in %q", phrase, text)
			}
		}
		return err
	})
}
