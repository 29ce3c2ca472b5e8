package plugintest

import (
	"os"
	"os/exec"
	"os/signal"
	"syscall"
)

// StartWithSIGHUP starts a process that does not ignore SIGHUP, even if the tests run under nohup. A child inherits an
// ignored signal, but not a handled one.
func StartWithSIGHUP(cmd *exec.Cmd) error {
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	return cmd.Start()
}
