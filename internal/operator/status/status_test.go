package status

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
	_ "github.com/quorate/quorate/test/fixedreleases"
)

// TestStories verifies the status for each View in testdata. A View is written as YAML whose keys are Go field names,
// or JSON names for fields with a tag. Conditions carry over between the commands of one file, as they do between
// reconciles.
//
// Run `go test ./internal/operator/status -rewrite` to update the expected output.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		clock := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		var conditions []metav1.Condition
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			v := View{Namespace: "default", Name: "demo", Observation: state.Observation{Image: state.MemberImage{Current: "member:v1", Desired: "member:v1"}}}
			if err := yaml.UnmarshalStrict([]byte(d.Input), &v); err != nil {
				d.Fatalf(t, "read the view: %v", err)
			}
			clock = clock.Add(time.Minute)
			s := ForCluster(v, conditions, metav1.NewTime(clock))
			conditions = s.Conditions
			checkHealthyOnlyIfReady(t, s)
			return formatStatus(s)
		})
	})
}

func formatStatus(s v1alpha1.EtcdClusterStatus) string {
	var b strings.Builder
	fmt.Fprintf(&b, "quorum=%s leader=%q version=%q replicas=%d ready=%d generation=%d\n",
		s.Quorum, s.Leader, s.Version, s.Replicas, s.ReadyReplicas, s.ObservedGeneration)
	if a := s.PendingApproval; a != nil {
		fmt.Fprintf(&b, "pendingApproval member=%s change=%s value=%s\n", a.Member, a.Change, a.Value)
	}
	for _, m := range s.Members {
		fmt.Fprintf(&b, "%s id=%s role=%s version=%q ready=%v ", m.Name, m.ID, m.Role, m.Version, m.Ready)
		if m.Replaceable {
			b.WriteString("replaceable=true ")
		}
		fmt.Fprintln(&b, m.Message)
	}
	for _, c := range s.Conditions {
		fmt.Fprintf(&b, "%s %s=%s %s: %s\n", c.LastTransitionTime.Format("15:04"), c.Type, c.Status, c.Reason, c.Message)
	}
	return b.String()
}

// readCondition returns a condition of the status for v, and its message in parts. Both are empty if the condition is absent.
func readCondition(v View, conditionType string) (metav1.Condition, message.Message) {
	v.Namespace, v.Name = "default", "demo"
	s := ForCluster(v, nil, metav1.Time{})
	return ptr.Deref(meta.FindStatusCondition(s.Conditions, conditionType), metav1.Condition{}), diagnosis.Read(s.Conditions, s.Diagnoses, conditionType)
}

// TestOutvotedAreRemembered verifies that status.record.outvotedMembers is preserved while the cluster has no quorum.
func TestOutvotedAreRemembered(t *testing.T) {
	v := View{Observation: state.Observation{Record: state.Record{ClusterID: 0xc1, OutvotedMembers: []etcd.MemberID{0xa1}}}}
	if got := ForCluster(v, nil, metav1.Time{}).Record.OutvotedMembers; len(got) != 1 || got[0] != "a1" {
		t.Errorf("got %v", got)
	}
}

// TestQuorumCountsVotersOnNewPVCs verifies that three voters are counted when two of three PVCs are new and the
// remaining member still lists three.
func TestQuorumCountsVotersOnNewPVCs(t *testing.T) {
	survivorReport := &memberapi.Report{LocalMembers: etcd.Members{{ID: 0xa0}, {ID: 0xa1}, {ID: 0xa2}, {ID: 0xa3, IsLearner: true}}}
	v := View{Observation: state.Observation{Record: state.Record{ClusterID: 0xc1}, Members: []state.Member{
		{Name: "demo-0", PVC: &state.PVC{}},
		{Name: "demo-1", PVC: &state.PVC{ClusterID: 0xc1}, Agent: survivorReport},
		{Name: "demo-2", PVC: &state.PVC{}},
	}}}
	if got := ForCluster(v, nil, metav1.Time{}); got.Quorum != "0/3" || got.HealthyVoters != 0 || got.Voters != 3 {
		t.Errorf("the quorum is %s (%d of %d), want 0/3", got.Quorum, got.HealthyVoters, got.Voters)
	}
}

// TestPauseHidesNoLostCA verifies that a lost CA sets Stalled even while the cluster is paused.
func TestPauseHidesNoLostCA(t *testing.T) {
	v := View{Decision: decision.Decision{Outcome: decision.OutcomeWait, Reason: reason.Paused}, Observation: state.Observation{
		Record:       state.Record{ClusterID: 0xc1},
		Etcd:         state.EtcdView{QuorumReadOK: true, ClusterID: 0xc1},
		Certificates: state.Certificates{LostCAs: []string{"demo-peer-ca"}},
	}}
	if c, _ := readCondition(v, v1alpha1.ConditionStalled); c.Status != metav1.ConditionTrue || !strings.Contains(c.Message, `"demo-peer-ca" is missing`) {
		t.Errorf("Stalled is %s: %s", c.Status, c.Message)
	}
	if c, _ := readCondition(v, v1alpha1.ConditionReady); !strings.Contains(c.Message,
		`"demo-peer-ca" is missing or unusable. If you have a backup of Secret demo-peer-ca, restore it`) {
		t.Errorf("Ready says: %s", c.Message)
	}
}

// TestLeaderThatSteppedDown verifies that a stale leader is not shown. A learner never starts an election, so it keeps
// reporting a leader that has lost its quorum.
func TestLeaderThatSteppedDown(t *testing.T) {
	newReport := func(self, leader etcd.MemberID) *memberapi.Report {
		return &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{MemberID: self, Leader: leader, Term: 2}}
	}
	v := View{Observation: state.Observation{Record: state.Record{ClusterID: 0xc1}, Members: []state.Member{
		{Name: "demo-0", Agent: newReport(0xa0, 0)}, {Name: "demo-1"}, {Name: "demo-2", Agent: newReport(0xa2, 0xa0)},
	}}}
	if got := ForCluster(v, nil, metav1.Time{}).Leader; got != "" {
		t.Errorf("the leader is %s, want none", got)
	}
}

// TestNotReadyWhileAMemberIsToBeReplaced verifies that Ready is false as soon as a replacement is requested. etcd may
// reject the removal for several seconds, and a user who waits for Ready expects to wait for the new member.
func TestNotReadyWhileAMemberIsToBeReplaced(t *testing.T) {
	const url = "https://demo-0:2380"
	v := View{Desired: state.Desired{Replicas: 1}, Observation: state.Observation{Record: state.Record{ClusterID: 0xc1}, Members: []state.Member{
		{Name: "demo-0", PeerURL: url, Ready: true, Agent: &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{MemberID: 0xa0, Ready: true}}},
	}}}
	v.Observation.Etcd.QuorumReadOK, v.Observation.Etcd.ClusterID, v.Observation.Etcd.Members = true, 0xc1, etcd.Members{{ID: 0xa0, PeerURLs: []string{url}}}
	for replace, want := range map[etcd.MemberID]bool{0: true, 0xa0: false, 0xb0: true} {
		if v.Desired.MemberToReplace = replace; v.IsReady() != want {
			t.Errorf("with the annotation %s the cluster is ready: %v", replace, !want)
		}
	}
	v.Desired.MemberToReplace = 0
	v.Observation.Members[0].Pod, v.Observation.Members[0].PVC = state.PodRunning, &state.PVC{MemberID: 0xa0, Deleting: true}
	if v.IsReady() {
		t.Error("the cluster is ready on a PVC that is being deleted")
	}
}
