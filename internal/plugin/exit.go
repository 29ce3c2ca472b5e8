package plugin

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// Exit codes. docs/kubectl-quorate.md has them for people.
const (
	exitDone        = 0
	exitFailed      = 1
	exitUsage       = 2
	exitStalled     = 3
	exitNotAgreed   = 4
	exitInterrupted = 130
)

const exitHelp = `Exit codes:
  0    success
  1    failure; the message says why and what to do
  2    invalid command line; nothing was done
  3    action required: the cluster is stalled, paused, hibernated or has no quorum, or something blocks the command
  4    not confirmed; nothing was done
  130  interrupted; an operation that has already started in the cluster continues`

// exitError is an error with an exit code of its own.
type exitError struct {
	code int
	error
}

func (e exitError) Unwrap() error { return e.error }

func endWith(code int, format string, args ...any) error {
	return exitError{code, fmt.Errorf(format, args...)}
}

func badUsage(format string, args ...any) error { return endWith(exitUsage, format, args...) }

// invalidAsUsage blames the command line for an object that the API server finds invalid.
func invalidAsUsage(err error) error {
	if apierrors.IsInvalid(err) {
		return exitError{exitUsage, err}
	}
	return err
}

func exitCode(err error) int {
	switch own, ok := errors.AsType[exitError](err); {
	case err == nil:
		return exitDone
	case ok:
		return own.code
	case errors.Is(err, context.Canceled):
		return exitInterrupted
	default:
		return exitFailed
	}
}

// atMost is how many arguments a verb takes.
func atMost(n int) cobra.PositionalArgs {
	return func(cmd *cobra.Command, args []string) error {
		if len(args) > n {
			return badUsage("unexpected argument %q. Usage: %s", args[n], cmd.UseLine())
		}
		return nil
	}
}
