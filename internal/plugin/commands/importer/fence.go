package importer

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// listFences returns the fences on the source, including those of other imports.
func (s *source) listFences(ctx context.Context) (fences []keyspace.Fence, err error) {
	alarms, err := s.listAlarms(ctx)
	for _, a := range alarms {
		if fence, isFence := a.Fence(); isFence {
			fences = append(fences, fence)
		}
	}
	return fences, err
}

// checkAlarms returns an error if the source has a NOSPACE or CORRUPT alarm, or the fence of another import.
func (s *source) checkAlarms(ctx context.Context) error {
	alarms, err := s.listAlarms(ctx)
	for _, a := range alarms {
		switch fence, isFence := a.Fence(); {
		case fence == s.fence:
		case isFence:
			return exit.Errorf(exit.Stalled, "%s already refuses writes: another import has started. "+
				"If that import is no longer running, unblock writes to %s: %s", s.statefulSet.Name, s.statefulSet.Name, s.undoCommand())
		case a.Name == "NOSPACE":
			return exit.Errorf(exit.Stalled, "%s refuses writes because the database of member %s is full (alarm NOSPACE). "+
				"Compact and defragment it first, then clear the alarm: etcdctl alarm disarm", s.statefulSet.Name, a.Member)
		case a.Name == "CORRUPT":
			return exit.Errorf(exit.Stalled, "etcd reports that the data of member %s of %s differs from the other members (alarm CORRUPT). "+
				"Replace that member first, then clear the alarm: etcdctl alarm disarm", a.Member, s.statefulSet.Name)
		}
	}
	return err
}

// stopWrites fences the source. It returns an error if another import has also fenced it, so two imports never both
// proceed.
func (s *source) stopWrites(ctx context.Context) error {
	if err := retryOnTimeout(ctx, func() error { return s.etcd.Fence(ctx, s.fence) }); err != nil {
		return err
	}
	return s.checkAlarms(ctx)
}

// checkStillFenced returns an error if this import's fence was removed, by --undo or by `etcdctl alarm disarm`, which
// defragmentation jobs run. A fence is never raised twice, so if it exists now, it has existed throughout the copy.
func (s *source) checkStillFenced(ctx context.Context) error {
	fences, err := s.listFences(ctx)
	if err != nil || slices.Contains(fences, s.fence) {
		return err
	}
	return exit.Errorf(exit.Failed, "writes to %s were unblocked during the import (by `--undo` or `etcdctl alarm disarm`), "+
		"so the copy may be missing writes", s.statefulSet.Name)
}

// unfenceAfterFailure removes this import's fence, even if ctx is canceled, and returns cause with the outcome
// appended. The fences of other imports remain.
func (s *source) unfenceAfterFailure(ctx context.Context, cause error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	err := retryOnTimeout(ctx, func() error { return s.etcd.Unfence(ctx, s.fence) })
	if otherFences, _ := s.listFences(ctx); err == nil && len(otherFences) > 0 {
		return cause
	}
	if err == nil {
		return exit.Errorf(exit.Code(cause), "%w. %s accepts writes again, and no cluster was created", cause, s.statefulSet.Name)
	}
	return exit.Errorf(exit.Code(cause), "%w. %s may still refuse writes. To unblock them: %s", errors.Join(cause, err), s.statefulSet.Name, s.undoCommand())
}

func (s *source) listAlarms(ctx context.Context) (alarms []keyspace.Alarm, err error) {
	err = retryOnTimeout(ctx, func() error { alarms, err = s.etcd.Alarms(ctx); return err })
	return alarms, err
}

// removeAllFences removes the fences of all imports.
func (s *source) removeAllFences(ctx context.Context) error {
	fences, err := s.listFences(ctx)
	for _, fence := range fences {
		err = errors.Join(err, retryOnTimeout(ctx, func() error { return s.etcd.Unfence(ctx, fence) }))
	}
	return err
}

// undoCommand returns the command line that rolls back the import, including the credential flags.
func (s *source) undoCommand() string {
	return strings.TrimSpace(fmt.Sprintf("kubectl quorate import %s --undo %s", s.statefulSet.Name, s.credentials.flags))
}
