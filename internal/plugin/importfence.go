package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// fences are those of all imports that have stopped the writes of the old etcd.
func (s *source) fences(ctx context.Context) (all []keyspace.Fence, err error) {
	alarms, err := s.alarms(ctx)
	for _, a := range alarms {
		if fence, is := a.Fence(); is {
			all = append(all, fence)
		}
	}
	return all, err
}

// unfenced is an error where an alarm says that the data is damaged, or an earlier import did not end.
func (s *source) unfenced(ctx context.Context) error {
	alarms, err := s.alarms(ctx)
	for _, a := range alarms {
		switch fence, is := a.Fence(); {
		case fence == s.fence:
		case is:
			return endWith(exitStalled, "%s already refuses writes: another import has started. If that import is no longer running, unblock writes to %s: %s", s.set.Name, s.set.Name, s.wayBack())
		case a.Name == "NOSPACE":
			return endWith(exitStalled, "%s refuses writes because the database of member %s is full (alarm NOSPACE). Compact and defragment it first, then clear the alarm: etcdctl alarm disarm", s.set.Name, a.Member)
		case a.Name == "CORRUPT":
			return endWith(exitStalled, "etcd reports that the data of member %s of %s differs from the other members (alarm CORRUPT). Replace that member first, then clear the alarm: etcdctl alarm disarm", a.Member, s.set.Name)
		}
	}
	return err
}

// stopWrites does so unless another import has done it: of two, none goes on.
func (s *source) stopWrites(ctx context.Context) error {
	if err := retryTimeouts(ctx, func() error { return s.etcd.Fence(ctx, s.fence) }); err != nil {
		return err
	}
	return s.unfenced(ctx)
}

// stillFenced is an error where somebody has ended this import's fence: by --undo, or by `etcdctl alarm disarm`, which
// jobs do that defragment. Nobody raises it again, so while it stands it has stood since the copy began.
func (s *source) stillFenced(ctx context.Context) error {
	fences, err := s.fences(ctx)
	if err != nil || slices.Contains(fences, s.fence) {
		return err
	}
	return endWith(exitFailed, "writes to %s were unblocked during the import (by `--undo` or `etcdctl alarm disarm`), so the copy may be missing writes", s.set.Name)
}

// unfenceAfter lets the old etcd accept writes again after a failure, also where the person has left. The fence of
// another import stays.
func (s *source) unfenceAfter(ctx context.Context, failed error) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	err := retryTimeouts(ctx, func() error { return s.etcd.Unfence(ctx, s.fence) })
	if others, _ := s.fences(ctx); err == nil && len(others) > 0 {
		return failed
	}
	if err == nil {
		return endWith(exitCode(failed), "%w. %s accepts writes again, and no cluster was created", failed, s.set.Name)
	}
	return endWith(exitCode(failed), "%w. %s may still refuse writes. To unblock them: %s", errors.Join(failed, err), s.set.Name, s.wayBack())
}

func (s *source) alarms(ctx context.Context) (all []keyspace.Alarm, err error) {
	err = retryTimeouts(ctx, func() error { all, err = s.etcd.Alarms(ctx); return err })
	return all, err
}

// unfence ends the fences of all imports.
func (s *source) unfence(ctx context.Context) error {
	fences, err := s.fences(ctx)
	for _, fence := range fences {
		err = errors.Join(err, retryTimeouts(ctx, func() error { return s.etcd.Unfence(ctx, fence) }))
	}
	return err
}

// wayBack is the command as it has to be typed for this very etcd.
func (s *source) wayBack() string {
	return strings.TrimSpace(fmt.Sprintf("kubectl quorate import %s --undo %s", s.set.Name, s.login.typed))
}
