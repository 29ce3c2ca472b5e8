package coldstart

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// admission is why clients need not wait any longer. The zero value keeps them out.
type admission struct {
	// format has whole sentences, and a %s for the members.
	format string
	// isUnchecked is true if a witness that may know of newer data has not been heard.
	isUnchecked bool
}

// judgeAdmission returns why the members that wait may serve.
func judgeAdmission(c *state.Cluster) admission {
	_, isConfirmed := c.ColdLeader()
	isFit := !c.Finding().Holds() && !c.JudgeData().Holds() // During a restore, RecordFinding does not write what it finds.
	areMembersChecked := isFit && c.HasCheckedQuorum()

	switch {
	case c.IsServing():
		return admission{format: "The cluster serves already. Admitting clients to %s too."}
	case areMembersChecked && !c.AwaitsStore():
		return admission{format: "No newer data is known. Admitting clients to %s."}
	case areMembersChecked && c.IsPlannedRestart():
		return admission{format: "Quorate itself has restarted %s. Admitting clients without waiting for the store."}
	case areMembersChecked && c.StoreCheck.IsDenied && !c.HasNewCopies():
		return admission{"The store refuses to answer, so waiting for it would not help. Admitting clients to %s without its check.", true}
	case isFit && isConfirmed && slices.ContainsFunc(c.MembersOfTimeline(), func(m state.Member) bool { return isAdmittedByUser(c, m) }):
		return admission{"The annotation etcd.quorate.dev/admit-clients ends the wait. Admitting clients to %s without the check.", true}
	default:
		return admission{}
	}
}

func isAdmittedByUser(c *state.Cluster, m state.Member) bool {
	return m.AwaitsCheck() && m.ColdStart().ID == c.AdmittedStart
}

// AdmitClients opens the members' gates if the check has found nothing, or if the cluster serves already. It ends the check
// once the store has answered. While the store is silent, the agents open their gates by themselves after a wait.
func AdmitClients(c *state.Cluster) *decision.Decision {
	if !slices.ContainsFunc(c.Members, func(m state.Member) bool { return m.ColdStart() != nil }) {
		return nil
	}
	cause := judgeAdmission(c)
	if cause.format == "" {
		return nil
	}

	// With a late finding the question stays open, so that the store is asked again after an exclusion.
	isChecked := !c.AwaitsStore() && (c.Finding() == nil || c.StoreQuestion() == nil)
	members := list.Filter(c.MembersOfTimeline(), func(m state.Member) bool {
		return m.IsRunning() && m.ColdStart() != nil && (m.AwaitsCheck() || isChecked)
	})
	if len(members) == 0 {
		return nil
	}
	if !slices.ContainsFunc(members, state.Member.AwaitsCheck) {
		cause.format = "The check is complete for %s, which had begun to serve without it."
	}

	requests := list.Map(members, func(m state.Member) memberapi.AdmitRequest {
		return memberapi.AdmitRequest{ClusterID: c.Record.ClusterID, StartID: m.ColdStart().ID, Checked: isChecked}
	})
	admit := action.AdmitClients{Members: state.MemberNames(members), Requests: requests}
	d := decision.Act(admit, reason.CheckingColdStart, fmt.Sprintf(cause.format, joinNames(members)))

	if cause.isUnchecked {
		d.Note(describeSilentStore(c))
	}
	unproven := describeUnprovenSuccessor(c)
	d.IsWarning = cause.isUnchecked || unproven != ""
	return d.Note(unproven)
}

// describeUnprovenSuccessor returns "" unless the store has answered with one.
func describeUnprovenSuccessor(c *state.Cluster) string {
	answer := c.StoreCheck.Answer
	if answer == nil || answer.Unproven.Timeline == 0 {
		return ""
	}
	return fmt.Sprintf("An unsigned object in the store says that the cluster has moved to %s, as timeline %s. "+
		"Whoever may write to that directory could have made it, so it stops nothing. If the cluster has moved, hibernate this one",
		cmp.Or(answer.Unproven.Cluster, "another name"), answer.Unproven.Timeline)
}

// AwaitCheck keeps all later rules from changing a cluster whose data is not checked yet.
func AwaitCheck(c *state.Cluster) *decision.Decision {
	if !c.IsCold() {
		return nil
	}

	d := decision.Wait(reason.CheckingColdStart, "No client is served until Quorate has checked that the cluster has started on its newest data.")
	if unread := findSilentMembers(c); len(unread) > 0 && !c.HasCheckedQuorum() {
		d.Note("That needs answers from a majority of the voters", state.NotReadyMessages(unread))
	} else if c.AwaitsStore() {
		d.Note(cmp.Or(describeSilentStore(c), "It waits for the store's answer"))
	} else {
		return d
	}

	if problem := c.StoreCheck.Problem; problem != nil {
		d.Advise(problem.Advice...)
	}
	leader, _ := c.LeadingMember()
	return d.Note(describeDeadline(c)).Advise(advice.AdmitClients.With("start", leader.ColdStart().ID))
}

// describeDeadline says when the members serve by themselves. The others follow their leader.
func describeDeadline(c *state.Cluster) string {
	switch leader, _ := c.LeadingMember(); {
	case leader.ColdStart().Deadline != "":
		return "The members serve without the check at " + leader.ColdStart().Deadline + " at the latest"
	case c.HasStore:
		return "The members serve without the check after at most three minutes"
	default:
		return "The members serve without the check after at most 30 seconds"
	}
}
