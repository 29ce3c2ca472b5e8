// Command kubectl-quorate is the plugin `kubectl quorate`: see docs/kubectl-quorate.md.
package main

import (
	"os"
	"path/filepath"
	"strings"

	"github.com/quorate/quorate/internal/plugin"
	"github.com/quorate/quorate/internal/plugin/session"
)

func main() {
	ctx, streams := session.NotifyInterrupt(os.Stdin, os.Stdout, os.Stderr)
	args := os.Args[1:]
	if strings.HasPrefix(filepath.Base(os.Args[0]), "kubectl_complete") {
		args = append([]string{"__complete"}, args...) // kubectl runs a binary of this name for shell completion.
	}
	os.Exit(plugin.Run(ctx, args, streams))
}
