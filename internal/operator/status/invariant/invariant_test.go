package invariant_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/sim"
	"github.com/quorate/quorate/internal/operator/status"
	"github.com/quorate/quorate/internal/operator/status/invariant"
)

// TestConditionsAgree verifies that real statuses pass, and that each planted contradiction is caught by its invariant.
// The planner's TestStories and the simulator check all other statuses.
func TestConditionsAgree(t *testing.T) {
	steady, degraded := clusterStatusAfter(t), clusterStatusAfter(t, `member demo-2 silent="timed out"`)
	lost := clusterStatusAfter(t, "member demo-1 pod=Pending", "member demo-2 pod=Pending")
	t.Run("cluster", func(t *testing.T) { testCluster(t, steady, degraded, lost) })
	t.Run("restore", func(t *testing.T) { testRestore(t, steady, lost) })
	t.Run("store", testStore)
}

func testCluster(t *testing.T, steady, degraded, lost *v1alpha1.EtcdClusterStatus) {
	type cluster = *v1alpha1.EtcdClusterStatus
	with := func(lines ...string) func(cluster) { return func(s cluster) { plant(&s.Conditions, lines...) } }
	for _, c := range []struct {
		want  string
		base  cluster
		plant func(cluster)
	}{
		{"Ready needs a quorum", degraded, with("Ready True Steady")},
		{"the reason of an outage", steady, with("Ready True StoppingForRestore")},
		{"Steady is Ready", steady, with("Ready False Steady")},
		{"Progressing, Stalled or at rest", degraded, with("Progressing False MemberNotReady")},
		{"exclude each other", degraded, with("Stalled True MemberNotReady")},
		{"Stalled has the reason of Ready", degraded, with("Stalled False Steady")},
		{"QuorumHealthy means", lost, with("QuorumAvailable True QuorumHealthy 0/3 voters are healthy.")},
		{"only while etcd answers", lost, func(s cluster) { s.HealthyVoters = 1 }},
		{"counts the voters that are ready", steady, func(s cluster) { s.Members[1].Ready = false }},
		{"quorum repeats", steady, func(s cluster) { s.Quorum = "2/3" }},
		{"the reason QuorumLost", degraded, with("Ready False QuorumLost", "Stalled False QuorumLost")},
		{"the reason MembersUnreachable", lost, with("Ready False MembersUnreachable", "Stalled False MembersUnreachable")},
		{"no majority is ready", lost, func(s cluster) { s.Members[0].Ready, s.Members[1].Ready = true, true }},
		{"no leader without a quorum", lost, func(s cluster) { s.Leader = "demo-0" }},
		{"the role Leader", steady, func(s cluster) { s.Leader = "demo-7" }},
		{"claims a quorum", lost, with("Ready False QuorumLost The cluster has a quorum.")},
		{"says that the cluster serves", lost, with("Ready False QuorumLost The cluster keeps serving.")},
		{"says that quorum is lost", degraded, with("Ready False MemberNotReady Quorum is lost.")},
		{"denies a quorum", degraded, with("Ready False MemberNotReady No member answers.")},
		{"counts the healthy voters", degraded, with("Ready False MemberNotReady 3 of 3 voters are healthy.")},
	} {
		s := c.base.DeepCopy()
		requireError(t, invariant.CheckCluster(s), "")
		c.plant(s)
		requireError(t, invariant.CheckCluster(s), c.want)
	}
}

func testRestore(t *testing.T, steady, lost *v1alpha1.EtcdClusterStatus) {
	stalled := lost.DeepCopy()
	plant(&stalled.Conditions, "Stalled True QuorumLost")
	for _, c := range []struct {
		want    string
		cluster *v1alpha1.EtcdClusterStatus
		lines   []string
	}{
		{"", lost, nil},
		{"a complete restore", lost, []string{"Complete True Complete"}},
		{"a failed restore", lost, []string{"Failed True ClusterIDMismatch"}},
		{"exclude each other", lost, []string{"Stalled True Restoring"}},
		{"Stalled with its cluster", stalled, nil},
		{"not Ready while its data is replaced", steady, nil},
		{"claims a quorum", lost, []string{"Complete False Restoring The cluster has a quorum."}},
	} {
		running := decision.RestoreStatus{Reason: reason.Restoring, Progress: &decision.RestoreProgress{Step: "Restoring"}}
		s := status.ForRestore(&v1alpha1.EtcdRestore{}, nil, running, metav1.Now())
		plant(&s.Conditions, c.lines...)
		requireError(t, invariant.CheckRestore(&s, c.cluster), c.want)
	}
}

func testStore(t *testing.T) {
	for want, lines := range map[string][]string{
		"":                       nil,
		"Writable or Readable":   {"Ready False Writable"},
		"has no other condition": {"Stalled True Writable"},
		"exclude each other":     {"Ready False CheckFailed", "Stalled True CheckFailed", "Reconciling True CheckFailed"},
		"one reason":             {"Ready False CheckFailed", "Stalled True Writable"},
	} {
		writable := metav1.Condition{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: string(reason.Writable)}
		s := v1alpha1.EtcdBackupStoreStatus{Conditions: status.StoreConditions(&v1alpha1.EtcdBackupStore{}, writable, metav1.Now())}
		plant(&s.Conditions, lines...)
		requireError(t, invariant.CheckStore(&s), want)
	}
}

// TestMessageForm verifies that each fault in the form of a message is caught.
func TestMessageForm(t *testing.T) {
	const link = "https://github.com/quorate/quorate/blob/main/docs/restore.md"
	for message, want := range map[string]string{
		"demo-1 is down. See condition Ready.": "",

		"its pod is starting.":              "as a sentence",
		"Correct it: etcdctl member update": "as a sentence",
		"The pod does not run.. Check it.":  "doubled punctuation",
		"Waiting for . Check it.":           "doubled punctuation",
		"See " + link + ".":                 "outside of its advice",

		"Run `kubectl quorate backup demo`.":     "outside of its advice",
		"Run `kubectl -n a delete pod b`.":       "outside of its advice",
		"Correct it with etcdctl member update.": "outside of its advice",
	} {
		requireError(t, invariant.CheckMessage(message), want)
	}
}

// clusterStatusAfter returns the status of a formed cluster of three members, after these lines of a story.
func clusterStatusAfter(t *testing.T, lines ...string) *v1alpha1.EtcdClusterStatus {
	story := sim.NewStory(3)
	observeAndPlan := func() status.View {
		story.Settle()
		return status.View{Desired: story.Desired(), Observation: story.Observe(), Decision: plan.Next(story.Desired(), story.Observe())}
	}
	for v := observeAndPlan(); v.Decision.Action != nil; v = observeAndPlan() {
		story.Do(v.Decision.Action)
	}
	for _, line := range lines {
		requireError(t, story.ApplyLine(line), "")
	}
	return new(status.ForCluster(observeAndPlan(), nil, metav1.Now()))
}

// plant sets conditions, each from a line with its type, status, reason and message.
func plant(conditions *[]metav1.Condition, lines ...string) {
	for _, line := range lines {
		parts := strings.SplitN(line+" ", " ", 4)
		meta.SetStatusCondition(conditions, metav1.Condition{Type: parts[0], Status: metav1.ConditionStatus(parts[1]), Reason: parts[2], Message: parts[3]})
	}
}

// requireError verifies that the first line of err contains want, or that there is no error if want is empty.
func requireError(t *testing.T, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(strings.SplitN(err.Error(), "\n", 2)[0], want) {
		t.Errorf("got %v, want %q", err, want)
	}
}
