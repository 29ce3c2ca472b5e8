package status

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kstatus "sigs.k8s.io/cli-utils/pkg/kstatus/status"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

var (
	healthy     = toolHealth{"Healthy", kstatus.CurrentStatus}
	progressing = toolHealth{"Progressing", kstatus.InProgressStatus}
	suspended   = toolHealth{"Suspended", kstatus.CurrentStatus}
	degraded    = toolHealth{"Degraded", kstatus.FailedStatus}

	firstObserved    = metav1.NewTime(time.Date(2026, 1, 10, 12, 0, 0, 0, time.UTC))
	afterGracePeriod = metav1.NewTime(firstObserved.Add(dependencyGracePeriod))
)

// wantHealth checks the health of an object, and that the same status means progressing once the spec has changed.
func wantHealth(t *testing.T, name string, object runtime.Object, want toolHealth) {
	t.Helper()
	if got := assessHealth(t, object); got != want {
		t.Errorf("%s: got %v, want %v", name, got, want)
	}
	changed := object.DeepCopyObject()
	changed.(metav1.Object).SetGeneration(100)
	if got := assessHealth(t, changed); got != progressing {
		t.Errorf("%s, with a stale status: got %v", name, got)
	}
}

// checkHealthyOnlyIfReady checks an invariant of all stories: no tool shows a cluster as healthy that is stalled or not ready.
func checkHealthyOnlyIfReady(t *testing.T, s v1alpha1.EtcdClusterStatus) {
	t.Helper()
	got := assessHealth(t, &v1alpha1.EtcdCluster{Generation: s.ObservedGeneration, Status: s})
	works := meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) && !meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionStalled)
	if !works && (got.argo == healthy.argo || got.kstatus == healthy.kstatus) {
		t.Errorf("got %v for %v", got, s.Conditions)
	}
}

func TestClusterHealthInTools(t *testing.T) {
	unchanged := func(*View) {}
	outdated := func(v *View) { v.Observation.Members[0].RestartChanges = "its settings have changed" }
	noQuorum := func(v *View) { v.Observation.Etcd = state.EtcdView{Error: "no leader"} }
	hibernated := func(v *View) { noQuorum(v); v.Desired.Hibernated, v.Observation.Members = true, nil }
	for name, c := range map[string]struct {
		change  func(*View)
		outcome decision.Outcome
		reason  reason.Reason
		want    toolHealth
	}{
		"ready":                 {unchanged, decision.OutcomeSteady, "Ready", healthy},
		"failed backup":         {func(v *View) { v.Backups.State = health.Failed }, decision.OutcomeSteady, "Ready", healthy},
		"forming":               {func(v *View) { v.Observation = state.Observation{} }, decision.OutcomeWait, reason.Forming, progressing},
		"awaiting approval":     {outdated, decision.OutcomeBlocked, reason.AwaitingApproval, toolHealth{"Suspended", kstatus.FailedStatus}},
		"hibernating":           {hibernated, decision.OutcomeWait, reason.Hibernating, progressing},
		"hibernated":            {hibernated, decision.OutcomeSteady, reason.Hibernated, toolHealth{"Suspended", kstatus.InProgressStatus}},
		"waking":                {noQuorum, decision.OutcomeWait, reason.Waking, progressing},
		"stopped for a restore": {noQuorum, decision.OutcomeWait, reason.StoppingForRestore, progressing},
		"paused":                {unchanged, decision.OutcomeWait, reason.Paused, suspended},
		"paused without quorum": {noQuorum, decision.OutcomeWait, reason.Paused, degraded},
		"quorum may return":     {noQuorum, decision.OutcomeWait, reason.QuorumLost, toolHealth{"Degraded", kstatus.InProgressStatus}},
		"quorum cannot return":  {noQuorum, decision.OutcomeBlocked, reason.QuorumLost, degraded},
		"unreachable":           {noQuorum, decision.OutcomeWait, reason.MembersUnreachable, toolHealth{"Degraded", kstatus.InProgressStatus}},
		"serving, but stalled":  {unchanged, decision.OutcomeBlocked, reason.CertificateAuthorityLost, degraded},
	} {
		const url = "https://demo-0:2380"
		report := &memberapi.Report{State: memberapi.StateRunning, Etcd: &memberapi.Etcd{MemberID: 0xa0, Ready: true}}
		v := View{Generation: 1, Desired: state.Desired{Replicas: 1}, Decision: decision.Decision{Outcome: c.outcome, Reason: c.reason}}
		v.Observation = state.Observation{
			Record:  state.Record{ClusterID: 0xc1},
			Members: []state.Member{{Name: "demo-0", PeerURL: url, Pod: state.PodRunning, Ready: true, Agent: report}},
			Etcd:    state.EtcdView{QuorumReadOK: true, ClusterID: 0xc1, Members: etcd.Members{{ID: 0xa0, PeerURLs: []string{url}}}},
		}
		c.change(&v)
		wantHealth(t, name, &v1alpha1.EtcdCluster{Generation: 1, Status: ForCluster(v, nil, firstObserved)}, c.want)
	}
}

func TestRestoreHealthInTools(t *testing.T) {
	blockedDryRun := toolHealth{"Degraded", kstatus.CurrentStatus}
	for _, c := range []struct {
		progress     decision.RestoreStatus
		first, later toolHealth
	}{
		{plan.RestoreComplete(false), healthy, healthy},
		{decision.RestoreStatus{Reason: reason.ClusterIDRequired, Blocked: true}, degraded, degraded},
		{decision.RestoreStatus{Reason: reason.ClusterIDMismatch, Blocked: true, Failed: true}, degraded, degraded},
		{decision.RestoreStatus{Reason: reason.VerifyingBackup}, progressing, progressing},
		{decision.RestoreStatus{Reason: reason.SecretInvalid, Blocked: true}, degraded, degraded},
		{decision.RestoreStatus{Reason: reason.ClusterNotFound}, progressing, degraded},
		{decision.RestoreStatus{Reason: reason.DryRun}, healthy, healthy},
		{decision.RestoreStatus{Reason: reason.DryRunBlocked}, blockedDryRun, blockedDryRun},
	} {
		r := &v1alpha1.EtcdRestore{Generation: 1}
		r.Status = ForRestore(r, nil, c.progress, firstObserved)
		wantHealth(t, string(c.progress.Reason), r, c.first)
		r.Status = ForRestore(r, nil, c.progress, afterGracePeriod)
		wantHealth(t, string(c.progress.Reason)+", later", r, c.later)
	}
}
