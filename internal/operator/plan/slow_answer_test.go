package plan_test

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"sync"
	"testing"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/sim"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/status/invariant"
)

// requireConsistentStatus verifies that the statuses after a decision do not contradict themselves, and that their
// messages have the right form.
func requireConsistentStatus(t *testing.T, desired state.Desired, o state.Observation, d decision.Decision) {
	t.Helper()
	// Most stories have no image and no expiry.
	o.Image.Current, o.Image.Desired = cmp.Or(o.Image.Current, "member:v1"), cmp.Or(o.Image.Desired, "member:v1")
	o.Certificates.EarliestExpiry = cmp.Or(o.Certificates.EarliestExpiry, "2027-01-01T00:00:00Z")
	messages, err := sim.CheckStatus(desired, o, d)
	if err != nil {
		t.Error(err)
	}
	for _, m := range messages {
		if text := m.Explanation(); text != "" && isFirst(text) { // A story has no backups.
			if err := invariant.CheckMessage(text); err != nil {
				t.Error(err)
			}
		}
	}
}

var alreadyChecked sync.Map

// isFirst reports whether a key is new. The stories repeat most decisions, and checking each again would triple their time.
// A check whose result depends on more than its key must add the story's name, so that the order of the stories does not matter.
func isFirst(key any) bool {
	_, found := alreadyChecked.LoadOrStore(key, true)
	return !found
}

// lastResortPattern matches advice that deletes data, or gives up a member or a restore. It finds advice that lacks its flag.
var lastResortPattern = regexp.MustCompile(`(?i)\bdelete (?:(?:the|its|this|that|these) )?(?:PVC|EtcdRestore|EtcdCluster)|` +
	`restore a backup|apply an EtcdRestore|lostMembers|/replace=|quorate -n \S+ (?:replace|restore)|member remove`)

// requireNoDiagnosisFromSlowAnswer lets the linearizable read, each agent, and both together time out once. It verifies
// that no message then gains advice of last resort, that the status is consistent, and that only advice waits for the
// outage to last. The exception is a restore that has seen no volume yet.
func requireNoDiagnosisFromSlowAnswer(t *testing.T, desired state.Desired, o state.Observation) {
	t.Helper()
	before := adviceOf(desired, o)
	for silent := -1; silent < len(o.Members); silent++ {
		for _, readFails := range []bool{false, true} {
			slow := o
			if slow.Members = slices.Clone(o.Members); silent >= 0 && o.Members[silent].Agent != nil {
				slow.Members[silent].Agent, slow.Members[silent].AgentFailure = nil, state.Failure{Message: "no answer in time"}
			} else if silent >= 0 || !readFails {
				continue
			}
			if readFails {
				slow.Etcd = state.EtcdView{Error: "no answer in time"}
			}
			lasting := plan.Next(desired, slow)
			slow.OutageIsNew = true
			d := plan.Next(desired, slow)
			_, beginsRestore := lasting.Action.(action.BeginRestore)
			awaitsMarks := beginsRestore && !slices.ContainsFunc(slow.Members, state.Member.HasFormedVolume)
			if !reflect.DeepEqual(d.Action, lasting.Action) && !awaitsMarks {
				t.Errorf("the age of an outage changes the action from %v to %v", d.Action, lasting.Action)
			}
			if _, err := sim.CheckStatus(desired, slow, d); err != nil {
				t.Errorf("after one slow answer, %v", err)
			}
			for _, a := range adviceOf(desired, slow) {
				if followsFromEarlierFact(a, o) {
					continue
				}
				if (a.IsLastResort || lastResortPattern.MatchString(a.String())) && !slices.ContainsFunc(before, func(b advice.Advice) bool { return b.Name == a.Name }) {
					t.Errorf("one slow answer leads to advice of last resort: %s: %s", d.Message.Explanation(), a.Name)
				}
			}
		}
	}
}

// followsFromEarlierFact reports whether an advice is for something that was known before the slow answer. It shows whenever no rule acts.
func followsFromEarlierFact(a advice.Advice, o state.Observation) bool {
	switch a.Name {
	case advice.StartNewTimeline.Name:
		return o.Record.Rewind != nil
	case advice.AcceptVolumes.Name:
		return o.RecordedFinding().HasServed()
	case advice.DiscardReplacedCA.Name:
		return o.Certificates.MismatchInUse
	case advice.DeleteUnusedPVCs.Name:
		return hasCopiedPVC(o)
	default:
		return false
	}
}

// hasCopiedPVC reports whether two PVCs have the annotations of the same member.
func hasCopiedPVC(o state.Observation) bool {
	return slices.ContainsFunc(o.Members, func(m state.Member) bool {
		return m.PVC != nil && m.PVC.MemberID != 0 && slices.ContainsFunc(o.Members, func(other state.Member) bool {
			return other.Name != m.Name && other.PVC != nil && other.PVC.MemberID == m.PVC.MemberID
		})
	})
}

// adviceOf returns the advice of the cluster, of its EtcdRestore, and of the same EtcdRestore as a dry run.
func adviceOf(desired state.Desired, o state.Observation) []advice.Advice {
	d := plan.Next(desired, o)
	if o.RestoreRequest == nil {
		return d.Message.Advice
	}
	return slices.Concat(d.Message.Advice, plan.RestoreStatusOf(desired, o, d).Message.Advice, plan.DryRun(desired, o).Message.Advice)
}
