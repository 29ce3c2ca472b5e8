package status

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func TestMembersUpToDate(t *testing.T) {
	unusable := func(v *View) {
		v.Observation.Image = state.MemberImage{Current: "old", Desired: "new", Kept: true, Validation: state.ValidationFailed, ValidationError: "it is missing"}
	}
	withOperator := func(version string) func(*View) { return func(v *View) { v.Observation.OperatorVersion = version } }
	for _, tc := range []struct {
		agent           string
		change          func(*View)
		reason, message string
	}{
		{"v0.10.1", nil, "AgentOutdated", "The image of demo-0 is outdated"},
		{"v0.9.0", nil, "AgentOutdated", "The agent of demo-0 is v0.9.0, and the operator is v0.10.1"},
		{"v0.9.0-rc.1", nil, "AgentOutdated", "kubectl quorate -n default restart demo"},
		{"v0.10.1-rc.1", nil, "AgentOutdated", "The agent of demo-0 is v0.10.1-rc.1, and the operator is v0.10.1"},
		{"v0.10.1-rc.9", withOperator("v0.10.1-rc.10"), "AgentOutdated", "the operator is v0.10.1-rc.10"},
		{"v0.10.0", withOperator("v0.10.0-rc.1"), "AgentNewer", "from v0.9.0 to v0.10.0-rc.1"},
		{"v0.8.9", nil, "AgentTooOld", "from v0.9.0 to v0.10.1"},
		{"v0.10.2", nil, "AgentNewer", "from v0.9.0 to v0.10.1"},
		{"v0.8.9", unusable, "MemberImageUnusable", "from v0.9.0 to v0.10.1"},
		{"v0.9.0", func(v *View) { v.Observation.Image.Current, v.Desired.Paused = "old", true }, "MemberImagePending", "spec.paused"},
		{"v0.9.0", func(v *View) { v.Observation.Members[0].RestartChanges = "a restart" }, "RollingOut", "pending rollout"},
		{"", func(v *View) {
			v.Observation.Members[0] = state.Member{Name: "demo-0", Problem: &state.Problem{Reason: "ImagePullFailed"}}
		}, "MemberImageUnusable", "new cannot be pulled"},
	} {
		v := View{Observation: state.Observation{
			OperatorVersion: "v0.10.1", Record: state.Record{ClusterID: 1}, Image: state.MemberImage{Current: "new", Desired: "new"},
			Members: []state.Member{{Name: "demo-0", ImageOutdated: true, Agent: &memberapi.Report{AgentVersion: tc.agent}}},
		}}
		if tc.change != nil {
			tc.change(&v)
		}
		if c, _ := readCondition(v, v1alpha1.ConditionMembersUpToDate); c.Status != metav1.ConditionFalse || c.Reason != tc.reason ||
			!strings.Contains(c.Message, tc.message) {
			t.Errorf("%s: got %+v, want %s with %q", tc.agent, c, tc.reason, tc.message)
		}
	}
}

func TestHostileAgentVersion(t *testing.T) {
	for _, version := range []string{"latest", "v1.0.0\nRun this", "v1.0.0-" + strings.Repeat("a", 64)} {
		v := View{Observation: state.Observation{Members: []state.Member{{Name: "demo-0", Agent: &memberapi.Report{AgentVersion: version}}}}}
		if got := buildMemberStatuses(v, "")[0].AgentVersion; got != "" {
			t.Errorf("the status has %q", got)
		}
	}
}
