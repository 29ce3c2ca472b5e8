package importer

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/exit"
)

var errSourceChanged = errors.New("the copy may be incomplete")

// listFences returns the fences on the source, including those of other imports.
func (s *oldEtcd) listFences(ctx context.Context) (fences []etcd.Fence, err error) {
	alarms, err := s.listAlarms(ctx)
	for _, a := range alarms {
		if fence := a.Fence(); fence != 0 {
			fences = append(fences, fence)
		}
	}
	return fences, err
}

// checkAlarms returns an error if the source has a NOSPACE or CORRUPT alarm, or another fence than own, which may be zero.
func (s *oldEtcd) checkAlarms(ctx context.Context, own etcd.Fence) error {
	alarms, err := s.listAlarms(ctx)
	for _, a := range alarms {
		switch fence := a.Fence(); {
		case fence != 0 && fence == own:
		case fence != 0:
			return s.explainOtherMove()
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

func (s *oldEtcd) explainOtherMove() error {
	return exit.Errorf(exit.Stalled, "another import of %s has started. Continue that one, or undo it: %s", s.name, s.undoCommand)
}

// checkUnchanged returns errSourceChanged if the fence was lifted, as by a job that runs `etcdctl alarm disarm`, or the users have changed,
// which a fence does not prevent. The source must also have the revision of the copy, once that is known: etcd 3.4 and 3.5 stop
// enforcing the fence when a NOSPACE alarm is raised or cleared.
func (s *oldEtcd) checkUnchanged(ctx context.Context, r record) error {
	fences, err := s.listFences(ctx)
	if err != nil {
		return err
	}
	if !slices.Contains(fences, r.Fence) {
		return exit.Errorf(exit.Failed, "%w, because writes to %s are not blocked. `etcdctl alarm disarm`, its operator or --undo may have unblocked them",
			errSourceChanged, s.name)
	}
	if current, err := s.readRevision(ctx); err != nil {
		return err
	} else if r.isSwitching() && current != r.Revision {
		return exit.Errorf(exit.Failed, "%w, because it has revision %d, and %s has revision %d", errSourceChanged, r.Revision, s.name, current)
	}
	auth, err := s.readAuthVersion(ctx)
	if err == nil && auth != r.Auth {
		err = exit.Errorf(exit.Failed, "%w, because the users or roles of %s were changed. Check them, then import again", errSourceChanged, s.name)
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

// sourceState is what the source has answered at one moment. Its revision is zero if err is set.
type sourceState struct {
	err      error
	fences   []etcd.Fence
	revision int64
}

func (s sourceState) isAt(fence etcd.Fence, revision int64) bool {
	return slices.Contains(s.fences, fence) && s.revision == revision
}

// observe uses a new connection, because the pods may have been replaced.
func (s *oldEtcd) observe(ctx context.Context) (state sourceState) {
	if state.err = s.reconnect(ctx); state.err == nil {
		state.fences, state.err = s.listFences(ctx)
	}
	if state.err == nil {
		state.revision, state.err = s.readRevision(ctx)
	}
	return state
}
