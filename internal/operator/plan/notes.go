package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/coldstart"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/maintenance"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/recovery"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// notes lists what a user must know whichever rule has decided, in the order of the message. A decision with an action gets none.
var notes = []func(*state.Cluster, decision.Decision) decision.Note{
	maintenance.RefusedWritesNote,
	deletedPVCNote,
	unhealthyVotersNote,
	recentCrashNote,
	lifecycle.DelayedHibernationNote,
	membership.HashMismatchNote,
	membership.DifferencesNote,
	certificates.WrongCertificatesNote,
	pendingRestoreNote,
	recovery.NetworkNote,
	coldstart.FindingNote,
	coldstart.MigrationNote,
	coldstart.UncheckedNote,
	membership.RewindNote,
	rollout.ImageVersionNote,
	membership.RelocationNote,
	localVolumeNote,
	ignoredReplaceNote,
	membership.DisplacementNote,
	maintenance.NearlyFullNote,
}

// unhealthyVotersNote is for the rules that hide the later rules that report unhealthy voters.
func unhealthyVotersNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	if d.Reason == reason.Paused || d.Reason == reason.WrongPeerURL {
		n.Message = decision.UnhealthyVotersWarning(c)
	}
	return n
}

// recentCrashNote reports the members that the kubelet has restarted, with the advice for the first of each cause.
func recentCrashNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	var causes []state.Explanation
	for _, m := range c.Members {
		if m.RecentCrash == nil {
			continue
		}

		causes = append(causes, state.Explanation{Subject: string(m.Name), Cause: m.RecentCrash.Message})
		for _, a := range m.RecentCrash.Advice {
			isGiven := slices.ContainsFunc(n.Advice, func(earlier advice.Advice) bool { return earlier.Name == a.Name })
			n.Message = n.Advise(a.If(!isGiven))
		}
	}

	if len(causes) > 0 {
		n.Message = n.Note("Restarted in the last hour: " + state.JoinCauses(causes))
	}
	return n
}

// pendingRestoreNote warns of an EtcdRestore that will start as soon as it can. It does so while clients write, and in
// messages that promise that the data is kept.
func pendingRestoreNote(c *state.Cluster, d decision.Decision) (n decision.Note) {
	request := c.RestoreRequest
	isPending := request != nil && !request.FromSurvivor && !c.Record.Restore.InProgress() && !c.IsRestoreCompleted(request)
	promisesData := d.Reason == reason.CertificateAuthorityLost || d.Reason == reason.Hibernated
	if !isPending || !promisesData && !c.IsServing() {
		return n
	}

	n.Message = n.Warn(fmt.Sprintf("EtcdRestore %q is waiting, and replaces the cluster's data as soon as it can", request.Name))
	if promisesData { // Otherwise the advice would look like a cure for the cluster's own problem.
		n.Message = n.Advise(advice.DeleteRestore.With("restore", request.Name).Proven())
	}
	return n
}

// ignoredReplaceNote explains why the annotation etcd.quorate.dev/replace has no effect.
func ignoredReplaceNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	const prefix = "The annotation etcd.quorate.dev/replace has no effect: "
	switch {
	case c.MemberToReplace == 0 && c.InvalidReplaceValue == "":
	case c.Record.Restore.InProgress() && !c.WasFormed(): // The annotation is left over from before the restore.
	case !c.WasFormed():
		n.Message = n.Note(prefix + "the cluster has not formed yet, so no member can be replaced")
	case c.InvalidReplaceValue != "":
		n.Message = n.Note(fmt.Sprintf(prefix+"%q is no member ID. The IDs are in status.members", c.InvalidReplaceValue))
	}
	return n
}
