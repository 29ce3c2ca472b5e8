package inspect

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/health"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// newBackedUpCluster returns a Ready cluster of one member, with a backup and a drill before now, and its ready pod. problem may be empty.
func newBackedUpCluster(now time.Time, archive v1alpha1.ArchiveCoverage, problem reason.Reason) (*v1alpha1.EtcdCluster, *corev1.Pod) {
	c := plugintest.NewCluster("demo-0", v1alpha1.MemberStatus{Name: "demo-0", Role: v1alpha1.RoleLeader, Ready: true})
	c.Status.ObservedGeneration, c.Status.Quorum, c.Status.Voters, c.Status.HealthyVoters = 1, "1/1", 1, 1
	c.Status.Conditions = []metav1.Condition{
		plugintest.NewCondition("Ready", "True", "Steady", "The voter is healthy."), plugintest.NewCondition("QuorumAvailable", "True", "QuorumHealthy", ""),
	}
	if problem != "" {
		c.Status.Conditions = append(c.Status.Conditions, plugintest.NewCondition("BackupHealthy", "False", string(problem), "It is broken."))
	}
	c.Status.RecoveryPoint = &v1alpha1.RecoveryPoint{
		Scheduled: true, Backup: "hourly", BackupTime: new(metav1.NewTime(now.Add(-42 * time.Minute))),
		Archive: archive, ArchiveInterval: &v1alpha1.Duration{Duration: 5 * time.Second}, LastSuccessfulDrillTime: new(metav1.NewTime(now.Add(-72 * time.Hour))),
	}

	pod := &corev1.Pod{Name: "demo-0", Labels: etcdcluster.MemberLabels(c.Name)}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
	return c, pod
}

func TestStatusShowsRecoveryPoint(t *testing.T) {
	now := time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)
	endedAgo := func(age time.Duration, revision int64) health.Cluster {
		return health.Cluster{Revision: 100, ArchiveEnd: health.ArchiveEnd{Time: now.Add(-age), Revision: revision}}
	}
	type cluster = *v1alpha1.EtcdCluster
	const current, interrupted, none = v1alpha1.ArchiveCurrent, v1alpha1.ArchiveInterrupted, v1alpha1.ArchiveNone
	for name, test := range map[string]struct {
		archive    v1alpha1.ArchiveCoverage
		problem    reason.Reason
		live       health.Cluster
		change     func(cluster)
		cell, text string
	}{
		"no archive": {archive: none, cell: "42m",
			text: "A disaster now would lose the writes of the last 42m, since the newest backup. The newest backup is 42m old. The last successful drill was 3d ago."},
		"writes":         {archive: current, live: endedAgo(3*time.Second, 90), cell: "3s", text: "last 3s: the archive ends at 2026-01-31T11:59:57Z, revision 90."},
		"idle":           {archive: current, live: endedAgo(50*time.Second, 100), cell: "0s", text: "no write"},
		"clock ahead":    {archive: current, live: endedAgo(-time.Minute, 90), cell: "1s", text: "last 1s"},
		"unnoticed stop": {archive: current, live: endedAgo(20*time.Minute, 90), cell: "20m", text: "last 20m"},
		"not asked":      {archive: current, cell: "5s", text: "about 5s"},
		"revoked key":    {archive: interrupted, problem: reason.ArchiveBroken, live: endedAgo(10*time.Minute, 90), cell: "10m", text: "at 2026-01-31T11:50:00Z"},
		"diverged":       {archive: interrupted, problem: reason.ArchiveBroken, live: endedAgo(10*time.Minute, 900), cell: "10m", text: "last 10m"},
		"later backup":   {archive: interrupted, problem: reason.ArchiveBroken, live: endedAgo(time.Hour, 90), cell: "42m", text: "since the newest backup"},
		"unknown end":    {archive: interrupted, problem: reason.ArchiveBroken, cell: "42m", text: "up to 42m"},
		"no base":        {archive: none, problem: reason.ArchiveBroken, live: endedAgo(time.Second, 100), cell: "42m", text: "since the newest backup"},
		"deleted keys":   {archive: none, problem: reason.BackupBlocked, cell: "42m?", text: "It may lose more"},
		"fixed moment": {archive: current, problem: reason.BackupFailed, live: endedAgo(time.Second, 100), cell: "unknown", text: "would not restore the newest",
			change: func(c cluster) { c.Status.RecoveryPoint.Check = v1alpha1.RecoveryCheckFailed }},
		"other keys": {archive: current, live: endedAgo(time.Second, 100), cell: "unknown", text: "not checked",
			change: func(c cluster) { c.Status.RecoveryPoint.Check = v1alpha1.RecoveryCheckPending }},
		"unseen spec": {archive: current, cell: "unknown", text: "not checked", change: func(c cluster) { c.Generation = 2 }},
		"no drill":    {archive: none, change: func(c cluster) { c.Status.RecoveryPoint.LastSuccessfulDrillTime = nil }, cell: "42m", text: "No drill"},
		"no backup":   {archive: none, change: func(c cluster) { c.Status.RecoveryPoint.BackupTime = nil }, cell: "none", text: "all data"},
		"recovering": {archive: none, cell: "none", text: "not formed yet", change: func(c cluster) {
			c.Spec.Bootstrap, c.Status.ClusterID, c.Status.RecoveryPoint.BackupTime = &v1alpha1.Bootstrap{}, "", nil
		}},
		"hibernated": {archive: none, cell: "0s", text: "no write", change: func(c cluster) {
			c.Spec.Hibernated, c.Status.Hibernation = true, &v1alpha1.HibernationStatus{Archive: v1alpha1.ArchiveComplete}
		}},
	} {
		c, _ := newBackedUpCluster(now, test.archive, test.problem)
		if test.change != nil {
			test.change(c)
		}
		if r := summarizeRecovery(c, recoveryFacts{now: now, live: test.live}); r.formatCell() != test.cell || !strings.Contains(r.Message, test.text) {
			t.Errorf("%s: got %s and %q, want %s and %q", name, r.formatCell(), r.Message, test.cell, test.text)
		}
	}

	c, pod := newBackedUpCluster(time.Now(), current, "")
	sess := plugintest.NewSession(t, nil, c, pod)
	writes := plugintest.RecordWrites(sess)
	plugintest.Must(t, showCluster(t.Context(), sess, []string{c.Name}, output.Text, false))
	plugintest.Must(t, showClusters(t.Context(), sess, listOptions{allNamespaces: true}, output.Text))
	plugintest.Must(t, showClusters(t.Context(), sess, listOptions{}, output.JSON))
	plugintest.RequireOutput(t, sess, "Recovery A disaster now would lose the writes of about 5s", "RECOVERY-POINT", "5s Steady", `"lossSeconds": 5`)
	if t.Log(sess.Out); len(*writes) > 0 {
		t.Errorf("got the writes %q", *writes)
	}
}

func TestExitCodeOfUnhealthyBackups(t *testing.T) {
	for name, test := range map[string]struct {
		problem                  reason.Reason
		isUnscheduled, hasNoData bool
		code                     int
	}{
		"healthy":             {},
		"broken":              {problem: reason.ArchiveBroken, code: exit.Stalled},
		"no schedule":         {problem: reason.BackupOverdue, isUnscheduled: true},
		"before first backup": {problem: reason.BackupBlocked, hasNoData: true},
		"first backup failed": {problem: reason.BackupFailed, hasNoData: true, code: exit.Stalled},
	} {
		t.Run(name, func(t *testing.T) {
			c, pod := newBackedUpCluster(time.Now(), v1alpha1.ArchiveNone, test.problem)
			if c.Status.RecoveryPoint.Scheduled = !test.isUnscheduled; test.hasNoData {
				c.Status.RecoveryPoint.BackupTime = nil
			}
			sess := plugintest.NewSession(t, nil, c, pod)

			for _, format := range []output.Format{output.Text, output.JSON} {
				plugintest.RequireExitCode(t, showCluster(t.Context(), sess, []string{c.Name}, format, false), test.code)
				plugintest.RequireExitCode(t, showClusters(t.Context(), sess, listOptions{allNamespaces: true}, format), test.code)
			}
			plugintest.Must(t, showCluster(t.Context(), sess, []string{c.Name}, output.Text, true))
		})
	}
}

// TestNoFormOfStatusTrustsAbsentOperator stops the operator, and then the only member.
func TestNoFormOfStatusTrustsAbsentOperator(t *testing.T) {
	c, pod := newBackedUpCluster(time.Now(), v1alpha1.ArchiveCurrent, "")
	c.Status.Operator = "prod/operator"
	sess := plugintest.NewSession(t, nil, c, pod, &appsv1.Deployment{Name: "operator"})
	forms := []func() error{
		func() error { return showCluster(t.Context(), sess, []string{c.Name}, output.Text, false) },
		func() error { return showClusters(t.Context(), sess, listOptions{}, output.Text) },
		func() error {
			return showClusters(t.Context(), sess, listOptions{allNamespaces: true, onlyProblems: true}, output.JSON)
		},
	}

	for _, show := range forms {
		plugintest.Must(t, show())
	}
	plugintest.RequireOutput(t, sess, "up to 42m", "42m Steady")
	if warnings := fmt.Sprint(sess.ErrOut); strings.Count(warnings, "the operator prod/operator has no ready pod") != len(forms) {
		t.Errorf("the warnings are %q", warnings)
	}

	plugintest.Must(t, sess.Delete(t.Context(), pod))
	for _, show := range forms {
		plugintest.RequireExitCode(t, show(), exit.Stalled, "demo has no quorum")
	}
	plugintest.RequireOutput(t, sess, "demo Unknown 0/1 - - 42m Outdated", `"ready": false`)

	ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
	defer cancel()
	plugintest.RequireExitCode(t, showCluster(ctx, sess, []string{c.Name}, output.Text, true), exit.Failed, "timed out")
	t.Log(sess.Out, sess.ErrOut)
}
