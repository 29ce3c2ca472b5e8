package importer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// listFences returns the fences on the source, including those of other imports.
func (s *oldEtcd) listFences(ctx context.Context) (fences []keyspace.Fence, err error) {
	alarms, err := s.listAlarms(ctx)
	for _, a := range alarms {
		if fence, isFence := a.Fence(); isFence {
			fences = append(fences, fence)
		}
	}
	return fences, err
}

// checkAlarms returns an error if the source has a NOSPACE or CORRUPT alarm, or the fence of another import.
func (s *oldEtcd) checkAlarms(ctx context.Context) error {
	alarms, err := s.listAlarms(ctx)
	for _, a := range alarms {
		switch fence, isFence := a.Fence(); {
		case isFence && fence == s.fence:
		case isFence:
			return exit.Errorf(exit.Stalled, "%s already refuses writes: another import has started. "+
				"If that import is no longer running, unblock writes to %s: %s", s.name, s.name, s.undoCommand)
		case a.Name == "NOSPACE":
			return exit.Errorf(exit.Stalled, "%s refuses writes because the database of member %s is full (alarm NOSPACE). "+
				"Compact and defragment it first, then clear the alarm: etcdctl alarm disarm", s.name, a.Member)
		case a.Name == "CORRUPT":
			return exit.Errorf(exit.Stalled, "etcd reports that the data of member %s of %s differs from the other members (alarm CORRUPT). "+
				"Replace that member first, then clear the alarm: etcdctl alarm disarm", a.Member, s.name)
		}
	}
	return err
}

// stopWrites fences the source. It returns an error if another import has also fenced it, so two imports never both
// proceed.
func (s *oldEtcd) stopWrites(ctx context.Context) error {
	s.fence = keyspace.NewFence()
	// Ctrl-C does not cancel the request, which could otherwise arrive after the one that removes the fence.
	err := s.retry(ctx, func() error { return s.etcd.Fence(context.WithoutCancel(ctx), s.fence) })
	if err != nil {
		return err
	}
	if s.fencedRevision, err = s.readRevision(ctx); err != nil {
		return err
	}
	return s.checkAlarms(ctx)
}

// checkStillFenced returns an error if this import's fence was removed, by --undo or by `etcdctl alarm disarm`, which
// defragmentation jobs run. A fence is never raised twice, so if it exists now, it has existed throughout the copy.
// The revision is compared as well, because etcd 3.4 and 3.5 stop enforcing the fence when a NOSPACE alarm is raised or cleared.
func (s *oldEtcd) checkStillFenced(ctx context.Context) error {
	fences, err := s.listFences(ctx)
	if err != nil {
		return err
	}
	if revision, err := s.readRevision(ctx); err != nil || slices.Contains(fences, s.fence) && revision == s.fencedRevision {
		return err
	}
	return exit.Errorf(exit.Failed, "writes to %s were unblocked during the import (by `--undo`, `etcdctl alarm disarm` or its operator), "+
		"so the copy may be missing writes", s.name)
}

// unfenceAfterFailure removes this import's fence, even if ctx is canceled, and returns cause with the outcome
// appended. The fences of other imports remain.
func (s *oldEtcd) unfenceAfterFailure(ctx context.Context, cause error) error {
	code := exitCode(ctx, cause)
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*time.Minute)
	defer cancel()
	err := s.retry(ctx, func() error { return s.etcd.Unfence(ctx, s.fence) })
	if otherFences, _ := s.listFences(ctx); err == nil && len(otherFences) > 0 {
		return exit.Errorf(code, "%w. Another import still blocks writes to %s. If it is no longer running: %s", cause, s.name, s.undoCommand)
	}
	if err == nil {
		return exit.Errorf(code, "%w. %s accepts writes again, and no cluster was created", cause, s.name)
	}
	return exit.Errorf(code, "%w. %s may still refuse writes. To unblock them: %s", errors.Join(cause, err), s.name, s.undoCommand)
}

// exitCode returns the code for an error that tells the state of the source. After Ctrl-C, the text of a plain failure is not printed.
func exitCode(ctx context.Context, err error) int {
	if ctx.Err() != nil {
		return exit.Interrupted
	}
	return exit.Code(err)
}

// checkAuthUnchanged returns an error if users or roles have changed. While it is fenced, etcd 3.5 allows any client to change them.
func (s *oldEtcd) checkAuthUnchanged(ctx context.Context, want etcd.AuthVersion) error {
	auth, err := s.readAuthVersion(ctx)
	if err == nil && auth != want {
		err = exit.Errorf(exit.Failed, "the users or roles of %s were changed during the copy. Check them, then import again", s.name)
	}
	return err
}

func (s *oldEtcd) readAuthVersion(ctx context.Context) (auth etcd.AuthVersion, err error) {
	err = s.retry(ctx, func() error { auth, err = s.etcd.AuthVersion(ctx); return err })
	return auth, err
}

func (s *oldEtcd) readRevision(ctx context.Context) (revision int64, err error) {
	err = s.retry(ctx, func() error { revision, err = s.etcd.CommittedRevision(ctx); return err })
	return revision, err
}

func (s *oldEtcd) listAlarms(ctx context.Context) (alarms []keyspace.Alarm, err error) {
	err = s.retry(ctx, func() error { alarms, err = s.etcd.Alarms(ctx); return err })
	return alarms, err
}

// removeAllFences removes the fences of all imports.
func (s *oldEtcd) removeAllFences(ctx context.Context) error {
	fences, err := s.listFences(ctx)
	for _, fence := range fences {
		err = errors.Join(err, s.retry(ctx, func() error { return s.etcd.Unfence(ctx, fence) }))
	}
	return err
}
