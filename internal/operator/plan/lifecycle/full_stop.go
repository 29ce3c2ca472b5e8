package lifecycle

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

const (
	// minWriteStopMillis is the remaining time at which a stop of writes is renewed. The pods have at least this long to get their SIGTERM.
	minWriteStopMillis = 15_000
	// maxTotalWriteStopMillis ends the attempts of an operator that is so slow that each observation asks for a renewal.
	maxTotalWriteStopMillis = 90_000
)

// awaitLastWrite stops the writes, and waits until the last one is known and archived. It returns nil once the pods may stop, which
// they also may after a bounded wait. state.Cluster.JudgeLastWrite then says what is missing.
func awaitLastWrite(c *state.Cluster, why reason.Reason) *decision.Decision {
	hasTriedTooLong := func(m state.Member) bool {
		return m.WriteStop() != nil && m.WriteStop().TotalMillis >= maxTotalWriteStopMillis
	}
	if !canStopPods(c) || slices.ContainsFunc(c.Members, hasTriedTooLong) {
		return nil
	}
	if d := stopWrites(c, why); d != nil {
		return d
	}

	last := c.JudgeLastWrite()
	if !last.IsWorthWaiting {
		return nil
	}
	return decision.Wait(why, fmt.Sprintf("Waiting up to 30 seconds before the pods stop, because %s.", last.Doubt))
}

// stopWrites begins or renews the stop of writes. It names all members that can stop them, so that its action stays the same while time passes.
func stopWrites(c *state.Cluster, why reason.Reason) *decision.Decision {
	capable := list.Filter(c.Members, func(m state.Member) bool { return m.WriteStop() != nil })
	isDue := func(m state.Member) bool { return m.WriteStop().RemainingMillis < minWriteStopMillis }
	if !c.IsFormed() || !slices.ContainsFunc(capable, isDue) {
		return nil
	}
	return decision.Act(action.StopWrites{Members: state.MemberNames(capable)}, why, "Stopping all writes, so that the last one is known before the pods stop.")
}

// canStopPods is false while a policy keeps the pods running. Clients must not lose their writes for a stop that does not come.
func canStopPods(c *state.Cluster) bool { return !c.IsOverridden(state.KindStatefulSet) }

// ResumeWrites lets clients write again if the members do not stop after all.
func ResumeWrites(c *state.Cluster) *decision.Decision {
	hibernates := c.Hibernated && !c.IsHibernationDelayed()
	stopsForRestore := c.Record.Restore.InProgress() && c.Record.Epoch < c.Record.Restore.Epoch
	if (hibernates || stopsForRestore) && canStopPods(c) {
		return nil
	}

	stopped := list.Filter(c.Members, func(m state.Member) bool { return m.WriteStop() != nil && *m.WriteStop() != memberapi.WriteStop{} })
	if len(stopped) == 0 {
		return nil
	}
	return decision.Act(action.ResumeWrites{Members: state.MemberNames(stopped)}, reason.Waking, "The members do not stop after all. Clients may write again.")
}
