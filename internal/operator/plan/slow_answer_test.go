package plan_test

import (
	"cmp"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/quorate/quorate/internal/operator/plan"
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
	conditions, err := sim.CheckStatus(desired, o, d)
	if err != nil {
		t.Error(err)
	}
	var messages []string
	for _, c := range conditions {
		if c.Message != "" && isFirst(c.Message) { // A story has no backups.
			messages = append(messages, c.Message)
		}
	}
	for _, message := range messages {
		if err := invariant.CheckMessage(message); err != nil {
			t.Error(err)
		}
	}
}

var alreadyChecked sync.Map

// isFirst reports whether a key is new. The stories repeat most decisions, and checking each again would triple their time.
func isFirst(key any) bool {
	_, found := alreadyChecked.LoadOrStore(key, true)
	return !found
}

// lastResortPattern matches advice that deletes data, or gives up a member or a restore.
var lastResortPattern = regexp.MustCompile(`(?i)\bdelete (?:(?:the|its|this|that|these) )?(?:PVC|EtcdRestore|EtcdCluster)|give that data up|` +
	`restore a backup|apply an EtcdRestore|lostMembers|/replace=|kubectl quorate replace|member remove`)

// requireNoDiagnosisFromSlowAnswer lets the linearizable read, each agent, and both together time out once. It verifies
// that no message then gains advice of last resort, that the status is consistent, and that only advice waits for the
// outage to last.
func requireNoDiagnosisFromSlowAnswer(t *testing.T, desired state.Desired, o state.Observation) {
	t.Helper()
	before := strings.Join(messagesOf(desired, o), " ")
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
			if !reflect.DeepEqual(d.Action, lasting.Action) {
				t.Errorf("the age of an outage changes the action from %v to %v", d.Action, lasting.Action)
			}
			if _, err := sim.CheckStatus(desired, slow, d); err != nil {
				t.Errorf("after one slow answer, %v", err)
			}
			for _, message := range messagesOf(desired, slow) {
				if slices.ContainsFunc(lastResortPattern.FindAllString(message, -1), func(advice string) bool { return !strings.Contains(before, advice) }) {
					t.Errorf("one slow answer leads to advice of last resort: %s", message)
				}
			}
		}
	}
}

// messagesOf returns the messages of the cluster, of its EtcdRestore, and of the same EtcdRestore as a dry run.
func messagesOf(desired state.Desired, o state.Observation) []string {
	d := plan.Next(desired, o)
	messages := []string{d.Message}
	if o.RestoreRequest != nil {
		messages = append(messages, plan.RestoreStatusOf(desired, o, d).Message, plan.DryRun(desired, o).Message)
	}
	return messages
}
