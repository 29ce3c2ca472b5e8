package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// A step takes a cluster to another release line. It begins once every member is
// prepared for it, and with the template that names the new line. A step back is
// etcd's own downgrade before that: the cluster's version falls first, and each
// member brings its data into the older form.

// minorChange returns the lines that a step not begun yet goes from and to.
func (w *planner) minorChange() (from, to etcd.Version, ok bool) {
	to, supported := w.SupportedVersion()
	from, known := w.templateVersion()
	return from, to, w.Template.Changes.Any() && supported && known && from.Line() != to.Line()
}

// templateVersion is the release in the template or, where that does not tell,
// the first that is known to run.
func (w *planner) templateVersion() (etcd.Version, bool) {
	if v, err := etcd.ParseVersion(w.Template.Version); err == nil {
		return v, true
	}
	if all := w.versions(); len(all) > 0 {
		return all[0], true
	}
	return etcd.Version{}, false
}

// mayUpdateTemplate reports whether a change may reach the template before all else: no
// step, or the way back from one that not all members have taken, so that the
// cluster is still of the line that it returns to.
func (w *planner) mayUpdateTemplate() bool {
	from, to, changesMinor := w.minorChange()
	return !changesMinor || w.clusterIsAt(to) && w.anyRuns(to) || w.noneCanPrepare(from, to)
}

// anyRuns reports whether a member runs a release of a line. Once none does, etcd is about to raise the
// cluster's version to theirs.
func (w *planner) anyRuns(line etcd.Version) bool {
	return slices.ContainsFunc(w.Members, func(m state.Member) bool { return m.Agent != nil && state.ReleaseLine(m.Agent.Binary) == line.Line() })
}

// noneCanPrepare reports whether no member runs that could be prepared for a step, for a cause that another
// template fixes: it cannot read their data, or no pod ever started from it. Agents guard the data.
func (w *planner) noneCanPrepare(from, to etcd.Version) bool {
	kept := list.Filter(w.ExpectedMembers(), func(m state.Member) bool { return m.Pod == state.PodPending && m.Problem != nil })
	return w.releaseCannotRead() || w.podsWithoutEtcd() && isDowngrade(from, to) && len(kept) == len(w.ExpectedMembers())
}

// releaseCannotRead reports whether no member runs because the pods' release does not read the data. That
// release then says nothing of the data's own.
func (w *planner) releaseCannotRead() bool {
	return w.podsWithoutEtcd() && len(w.MembersReporting(func(m state.Member, r memberapi.Report) bool {
		return m.RefusesToStart() && (r.Reason == memberapi.ReasonNewerData || r.Reason == memberapi.ReasonOlderData)
	})) > 0
}

func (w *planner) podsWithoutEtcd() bool {
	return w.Pods > 0 && len(w.MembersReporting(func(_ state.Member, r memberapi.Report) bool { return r.Etcd != nil })) == 0
}

func isDowngrade(from, to etcd.Version) bool {
	return etcd.Version{Major: to.Major, Minor: to.Minor}.Compare(etcd.Version{Major: from.Major, Minor: from.Minor}) < 0
}

// clusterIsAt reports whether the cluster is of a line, and all data that is known has
// its form.
func (w *planner) clusterIsAt(line etcd.Version) bool {
	told := w.MembersReporting(func(_ state.Member, r memberapi.Report) bool { return r.Etcd != nil && r.Etcd.Version != "" })
	return len(told) > 0 && !slices.ContainsFunc(told, func(m state.Member) bool {
		e := m.Agent.Etcd
		return state.ReleaseLine(e.Version) != line.Line() || e.Storage != "" && e.Storage != line.Line()
	})
}

// upgradeStep takes the next step towards another release line; nil when the change
// crosses none.
func (w *planner) upgradeStep() *Decision {
	from, to, changesMinor := w.minorChange()
	if !changesMinor {
		return nil
	}
	hasTo := fmt.Sprintf("The cluster changes from etcd %s to %s", from.Line(), to.Line())
	if d := w.upgradeBlocker(from, to, hasTo); d != nil {
		return d
	}
	if d := w.prepareMembers(to, hasTo); d != nil {
		return d
	}
	if isDowngrade(from, to) {
		if d := w.downgrade(to, hasTo); d != nil {
			return d
		}
	}
	if d := w.unapproved(); d != nil {
		return d
	}
	return act(action.UpdateTemplate{Wanted: w.Template.Wanted}, reason.RollingOut, fmt.Sprintf("%s (%s). All members are prepared. Restarting them one by one.", hasTo, w.Template.Changes))
}

// upgradeBlocker is what has to be over before a step is prepared. A step back that is
// given up halfway waits for nobody: some members may only run on the line that
// it returns to.
func (w *planner) upgradeBlocker(from, to etcd.Version, hasTo string) *Decision {
	if learners := w.Learners(); len(learners) > 0 {
		return wait(reason.RollingOut, fmt.Sprintf("%s once no member is a learner. Waiting for %s.", hasTo, w.ExplainOutOfQuorum(learners)))
	}
	returns := w.anyRuns(to)
	if notReady := w.NotReadyVotersExcept(state.ListedMember{}); len(notReady) > 0 && !returns {
		return awaitListed(notReady, reason.RollingOut, fmt.Sprintf("%s once every voter is healthy and has caught up. Waiting for %s.", hasTo, w.ExplainNotReady(notReady)))
	}
	raises := isDowngrade(from, to) && !returns && w.clusterIsAt(to) && w.downgradeTarget() == "" // the last member has just left that line
	if !isDowngrade(from, to) && !w.clusterIsAt(from) || raises {
		return wait(reason.RollingOut, fmt.Sprintf("%s once etcd has raised the version of the cluster, and of every member's data, to %s.", hasTo, from.Line()))
	}
	return nil
}

// prepareMembers has members prepared, one at a time, and says what keeps them.
func (w *planner) prepareMembers(to etcd.Version, hasTo string) *Decision {
	for _, s := range w.Voters() {
		if !s.IsRunning() || state.ReleaseLine(s.Replica.Agent.Binary) == to.Line() {
			continue
		}
		switch step := s.Replica.Agent.Step; {
		case step == nil || step.To != to.Line():
			return act(action.PrepareMember{Name: s.Replica.Name, To: to.Line()}, reason.RollingOut,
				fmt.Sprintf("%s. Preparing %s: its data must be readable by %s, and a snapshot of its database is kept on the volume.", hasTo, s, to.Line()))
		case step.State == memberapi.StepBlocked:
			return blocked(reason.IncompatibleVersion, fmt.Sprintf("%s, but %s cannot be prepared for it: %s %s To change anything else first, such as the StorageClass, set spec.version back.", hasTo, s, step.Message, membersKeepRunning))
		case step.State != memberapi.StepReady:
			return wait(reason.RollingOut, fmt.Sprintf("%s. Waiting until %s is prepared: it saves a snapshot of its database on the volume.", hasTo, s))
		}
	}
	return nil
}

// downgrade has etcd lower the cluster's version, and waits for the members' data.
func (w *planner) downgrade(to etcd.Version, hasTo string) *Decision {
	switch {
	case w.downgradeTarget() == "" && !w.clusterIsAt(to):
		return act(action.Downgrade{To: to.Line()}, reason.RollingOut, fmt.Sprintf("%s. Starting etcd's downgrade, which lowers the version of the cluster and then of every member's data.", hasTo))
	case !w.clusterIsAt(to):
		return wait(reason.RollingOut, fmt.Sprintf("%s. Waiting until the data of every member has the format of %s.", hasTo, to.Line()))
	default:
		return nil
	}
}

// downgradeTarget is the line that etcd is downgrading the cluster to; empty when it is
// not.
func (w *planner) downgradeTarget() string {
	for _, m := range w.Members {
		if m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.Downgrade != "" {
			return m.Agent.Etcd.Downgrade
		}
	}
	return ""
}

// finishUpgrade ends what nobody wants any more: a downgrade, once the spec asks for
// another line, and what was prepared for a step that is over, or given up.
func finishUpgrade(w *planner) *Decision {
	to, ok := w.SupportedVersion()
	if !ok {
		return nil
	}
	if line := w.downgradeTarget(); line != "" && line != to.Line() {
		return act(action.CancelDowngrade{To: line}, reason.RollingOut, fmt.Sprintf("spec.version is %s: cancelling etcd's downgrade to %s.", to, line))
	}
	if w.Template.Changes.Any() || !w.upgradeComplete(to) {
		return nil
	}
	for _, s := range w.Voters() {
		if s.IsRunning() && (s.Replica.Agent.Step != nil || s.Replica.Agent.Volume.Kept != "") {
			return act(action.EndPreparation{Name: s.Replica.Name}, reason.RollingOut, fmt.Sprintf("Every member runs etcd %s. Deleting the snapshot that %s saved on its volume before.", to.Line(), s))
		}
	}
	return nil
}

// upgradeComplete reports whether every voter runs a line and serves, and the cluster is
// of that line.
func (w *planner) upgradeComplete(line etcd.Version) bool {
	if len(w.NotReadyVotersExcept(state.ListedMember{})) > 0 || !w.clusterIsAt(line) {
		return false
	}
	return !slices.ContainsFunc(w.Voters(), func(s state.ListedMember) bool { return state.ReleaseLine(s.Replica.Agent.Binary) != line.Line() })
}
