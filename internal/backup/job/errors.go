package job

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// ReasonOf returns the reason of an error from this package, or Failed if the error has none.
func ReasonOf(err error) backupformat.Reason {
	if backupErr, ok := errors.AsType[*backupformat.Error](err); ok {
		return backupErr.Reason
	}
	if storeErr, ok := errors.AsType[*store.Error](err); ok {
		return storeErr.Reason
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return backupformat.TimedOut
	}
	return backupformat.Failed
}

// isTransient reports whether a retry may succeed after err.
func isTransient(err error) bool {
	if etcdclient.IsUnauthorized(err) {
		return false
	}
	switch ReasonOf(err) {
	case backupformat.NoQuorum, backupformat.NoMember, backupformat.SnapshotFailed, backupformat.Damaged, backupformat.ObjectExists:
		return true
	}
	return store.IsTransient(err)
}

// isStoreError reports whether the store has failed or refused a request, as opposed to having returned unusable data.
func isStoreError(err error) bool {
	_, ok := errors.AsType[*store.Error](err)
	return ok
}

// addContext says what has failed. It leaves an error of the store as it is, because that names its operation and its object.
func addContext(err error, format string, args ...any) error {
	if isStoreError(err) {
		return err
	}
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, args...), err)
}

// describeExclude begins a sentence about the effect of further entries in exclude. The advice has only the first choice.
func describeExclude(entries ...string) string {
	return `Adding exclude: ["` + strings.Join(entries, `", "`) + `"]`
}

// offerExclude adds to err the effect of further entries in exclude, and the advice to add them.
func offerExclude(err error, effect string, entries ...string) error {
	return adviseExclude(fmt.Errorf("%w. %s %s", err, describeExclude(entries...), effect), entries)
}

func adviseExclude(err error, entries []string) error {
	return backupformat.Advise(backupformat.WithChoice(err, backupformat.Choice{Exclude: entries}), advice.ExcludeFromRestore)
}
