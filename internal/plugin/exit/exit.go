package exit

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// The exit codes of the plugin. They are documented in Help and in docs/kubectl-quorate.md.
const (
	OK           = 0
	Failed       = 1
	Usage        = 2
	Stalled      = 3
	NotConfirmed = 4
	Interrupted  = 130
)

// Help describes the exit codes for --help.
const Help = `Exit codes:
  0    success
  1    failure; the message says why and what to do
  2    invalid command line; nothing was done
  3    action required: the cluster is stalled, paused, hibernated or has no quorum, its backups are not healthy,
       or something blocks the command
  4    not confirmed; nothing was done
  130  interrupted, or the output was closed; an operation that has already started in the cluster continues`

// exitError attaches an exit code to an error.
type exitError struct {
	code int
	error
}

func (e exitError) Unwrap() error { return e.error }

// Errorf is like fmt.Errorf, and attaches an exit code to the error.
func Errorf(code int, format string, args ...any) error {
	return exitError{code, fmt.Errorf(format, args...)}
}

// UsageErrorf returns an error for an invalid command line.
func UsageErrorf(format string, args ...any) error {
	return Errorf(Usage, format, args...)
}

// InvalidAsUsage turns a validation error from the API server into a usage error, for objects that were built from
// flags. Other errors are returned unchanged.
func InvalidAsUsage(err error) error {
	if apierrors.IsInvalid(err) {
		return exitError{Usage, err}
	}
	return err
}

// Code returns the exit code for err, which may be nil.
func Code(err error) int {
	switch exitErr, ok := errors.AsType[exitError](err); {
	case err == nil:
		return OK
	case ok:
		return exitErr.code
	case errors.Is(err, context.Canceled):
		return Interrupted
	default:
		return Failed
	}
}

// HasCode reports whether err, or an error that it wraps, was given an exit code by this package.
func HasCode(err error) bool {
	_, ok := errors.AsType[exitError](err)
	return ok
}
