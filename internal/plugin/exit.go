package plugin

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// The exit codes of the plugin. They are documented in exitHelp and in docs/kubectl-quorate.md.
const (
	exitOK           = 0
	exitFailed       = 1
	exitUsage        = 2
	exitStalled      = 3
	exitNotConfirmed = 4
	exitInterrupted  = 130
)

// exitHelp describes the exit codes for --help.
const exitHelp = `Exit codes:
  0    success
  1    failure; the message says why and what to do
  2    invalid command line; nothing was done
  3    action required: the cluster is stalled, paused, hibernated or has no quorum, or something blocks the command
  4    not confirmed; nothing was done
  130  interrupted; an operation that has already started in the cluster continues`

// exitError attaches an exit code to an error.
type exitError struct {
	code int
	error
}

func (e exitError) Unwrap() error { return e.error }

// exitErrorf is like fmt.Errorf, and attaches an exit code to the error.
func exitErrorf(code int, format string, args ...any) error {
	return exitError{code, fmt.Errorf(format, args...)}
}

// usageErrorf returns an error for an invalid command line.
func usageErrorf(format string, args ...any) error { return exitErrorf(exitUsage, format, args...) }

// invalidAsUsage turns a validation error from the API server into a usage error, for objects that were built from
// flags. Other errors are returned unchanged.
func invalidAsUsage(err error) error {
	if apierrors.IsInvalid(err) {
		return exitError{exitUsage, err}
	}
	return err
}

// exitCode returns the exit code for err, which may be nil.
func exitCode(err error) int {
	switch exitErr, ok := errors.AsType[exitError](err); {
	case err == nil:
		return exitOK
	case ok:
		return exitErr.code
	case errors.Is(err, context.Canceled):
		return exitInterrupted
	default:
		return exitFailed
	}
}

// maxArgs is like cobra.MaximumNArgs, but returns a usage error.
func maxArgs(n int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > n {
			return usageErrorf("unexpected argument %q. Usage: %s", args[n], cmd.UseLine())
		}
		return nil
	}
}
