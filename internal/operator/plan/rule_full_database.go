package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A database that has reached its quota raises the NOSPACE alarm, and then no
// member of the cluster takes a write before the alarm is disarmed. Where there
// is space to be had, clearNoSpaceAlarm takes it. Where there is none, reportNoSpace says so,
// after all that may bring some: a rollout with a larger quota above all.

// nearQuota reports whether so many bytes are too near to a quota to end the alarm:
// the next write would raise it again.
func nearQuota(size, quota int64) bool { return quota > 0 && size > quota/10*9 }

// worthDefragmenting reports whether a copy of a crowded database has room for a good while.
// Where it would be full again soon, members would be copied over and over. What
// a compaction has freed shows as free only after the next write, and there is
// none: after each compaction a copy is worth it once.
func worthDefragmenting(e *memberapi.Etcd) bool {
	compacted := e.Compacted > 0 && (e.Defragmented == nil || e.Defragmented.Compacted < e.Compacted)
	return nearQuota(e.DBSize, e.Quota) && (compacted || wellBelowQuota(e.DBSizeInUse, e.Quota))
}

// wellBelowQuota reports whether so many bytes leave room for a good while.
func wellBelowQuota(size, quota int64) bool { return size <= quota/4*3 }

// clearNoSpaceAlarm brings a full cluster back to writing: history goes if the spec allows
// it, then every database that gains by it is copied, then the alarm ends.
func clearNoSpaceAlarm(w *planner) *Decision {
	raised := w.Full()
	if len(raised) == 0 {
		return nil
	}
	if revision, ok := w.compactable(); ok {
		return act(action.Compact{Revision: revision}, reason.NoSpace, fmt.Sprintf("etcd refuses writes: the database of %s has reached its quota. Compacting the history up to revision %d, as spec.maintenance.compactOnNoSpace allows.", w.JoinNamesByID(raised), revision))
	}
	if s, why, ok := w.nextDefragment(); ok {
		if len(w.NotReadyVotersExcept(s)) > 0 && !s.Replica.Agent.Etcd.Defragmenting {
			return nil // see reportNoSpace
		}
		return w.defragment(s, "etcd refuses writes; "+why, reason.NoSpace)
	}
	if len(w.votersNearQuota()) > 0 || len(w.VotersOutOfQuorumExcept(0)) > 0 {
		return nil // see reportNoSpace
	}
	return act(action.DisarmNoSpace{IDs: raised}, reason.NoSpace, fmt.Sprintf("Every database is well below its quota again. Disarming the NOSPACE alarm of %s, so that etcd accepts writes.", w.JoinNamesByID(raised)))
}

// compactable is the revision up to which history may go. Where even the last
// copy of a database was not roomy, it is keys that fill it: dropping history
// again and again would cost much and gain a few writes.
func (w *planner) compactable() (revision int64, ok bool) {
	for _, s := range w.Voters() {
		if !s.IsRunning() || s.Replica.Agent.Etcd.Defragmenting {
			return 0, false
		}
		e := s.Replica.Agent.Etcd
		if e.Defragmented != nil && !wellBelowQuota(e.Defragmented.Bytes, e.Quota) {
			return 0, false
		}
		revision = max(revision, e.Revision)
		ok = ok || e.Compacted < e.Revision
	}
	return revision, ok && w.CompactOnNoSpace && len(w.votersNearQuota()) > 0
}

func (w *planner) votersNearQuota() []state.ListedMember {
	return slices.DeleteFunc(w.Voters(), func(s state.ListedMember) bool {
		return !s.IsRunning() || !nearQuota(s.Replica.Agent.Etcd.DBSize, s.Replica.Agent.Etcd.Quota)
	})
}

// reportNoSpace says what a person can do about a full database.
func reportNoSpace(w *planner) *Decision {
	raised := w.Full()
	if len(raised) == 0 {
		return nil
	}
	if s, why, ok := w.nextDefragment(); ok {
		return w.defragment(s, "etcd refuses writes; "+why, reason.NoSpace)
	}
	var sizes []string
	for _, s := range w.Voters() {
		if s.IsRunning() {
			e := s.Replica.Agent.Etcd
			sizes = append(sizes, fmt.Sprintf("%s holds %s (%s in use) of %s", s.Replica.Name, state.FormatMiB(e.DBSize), state.FormatMiB(e.DBSizeInUse), state.FormatMiB(e.Quota)))
			if why := defragmentFailure(e); why != "" {
				sizes = append(sizes, string(s.Replica.Name)+why)
			}
		}
	}
	if others := w.VotersOutOfQuorumExcept(0); len(others) > 0 {
		sizes = append(sizes, w.ExplainOutOfQuorum(others))
	}
	next := "Delete keys and compact, or raise spec.etcd.quotaBackend (and spec.storage.size if needed)."
	if !w.CompactOnNoSpace {
		next = "Set spec.maintenance.compactOnNoSpace to true, which deletes old versions of keys and keeps the present ones. Or delete keys and run etcdctl compaction. Or, to delete nothing, raise spec.etcd.quotaBackend (and spec.storage.size if needed), which restarts the members."
	}
	return blocked(reason.NoSpace, fmt.Sprintf("etcd refuses writes: the database of %s has reached its quota. %s. %s In each case Quorate then defragments the members, and etcd accepts writes again.", w.JoinNamesByID(raised), strings.Join(sizes, "; "), next))
}
