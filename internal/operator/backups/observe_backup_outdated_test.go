package backups

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestOutdatedBackup verifies that a backup is outdated only if it has written nothing and is blocked by a template
// that was corrected since.
func TestOutdatedBackup(t *testing.T) {
	for _, c := range []struct {
		name, secret  string // secret is the Secret that the store names now.
		reason        reason.Reason
		started, want bool
	}{
		{name: "the name of the Secret was corrected", secret: "right", reason: reason.SecretInvalid, want: true},
		{name: "the Secret does not exist yet", secret: "wrong", reason: reason.SecretInvalid},
		{name: "it waits for a quorum", secret: "right", reason: reason.QuorumLost},
		{name: "it has begun, and its Job is gone", secret: "right", reason: reason.PodNotStarting, started: true},
	} {
		s := &v1alpha1.EtcdBackupSchedule{Namespace: "prod", Name: "nightly"}
		s.Spec.ClusterName, s.Spec.Schedule, s.Spec.StoreName = "demo", "0 3 * * *", "backups"
		b := resource.ScheduledBackup(s, newStore("s3://b", "wrong"), "nightly-202601010300")
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(c.reason)}}
		if c.started {
			b.Status.StartTime = new(metav1.NewTime(now))
		}
		b.Status.ScheduleName = s.Name
		p := observeSchedule(t, s, b, newStore("s3://b", c.secret))
		if got := p.Schedule.Observation.Backups; len(got) != 1 || got[0].Outdated != c.want {
			t.Errorf("%s: the backups are %+v, want one with Outdated %t", c.name, got, c.want)
		}
	}
}

func TestWaitingBackup(t *testing.T) {
	for reason, want := range map[reason.Reason]string{
		reason.Starting: "", reason.Running: "", reason.PodNotStarting: "PodNotStarting", reason.QuorumLost: "QuorumLost",
	} {
		b := &v1alpha1.EtcdBackup{}
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(reason)}}
		if got := scope.SummarizeBackup(b, now).WaitReason; got != want {
			t.Errorf("%s: it waits for %q, want %q", reason, got, want)
		}
	}
}

// TestOutdatedBackupWithAJob verifies that a backup with a Job is outdated only if none of its pods was ever scheduled.
func TestOutdatedBackupWithAJob(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*batchv1.Job, *corev1.Pod)
		want   bool
	}{
		"its pod is unschedulable": {func(*batchv1.Job, *corev1.Pod) {}, true},
		"its pod is rejected":      {func(_ *batchv1.Job, p *corev1.Pod) { p.Labels = nil }, true},
		"its pod is on a node":     {change: func(_ *batchv1.Job, p *corev1.Pod) { p.Spec.NodeName = "node-1" }},
		"an earlier pod failed":    {change: func(j *batchv1.Job, _ *corev1.Pod) { j.Status.Failed = 1 }},
		"an earlier pod is done":   {change: func(j *batchv1.Job, _ *corev1.Pod) { j.Status.Succeeded = 1 }},
		"one is not counted yet": {change: func(j *batchv1.Job, _ *corev1.Pod) {
			j.Status.UncountedTerminatedPods = &batchv1.UncountedTerminatedPods{Failed: []types.UID{"pod"}}
		}},
		"it is the second Job": {change: func(j *batchv1.Job, _ *corev1.Pod) { j.UID = "second" }},
	} {
		s := &v1alpha1.EtcdBackupSchedule{Namespace: "prod", Name: "nightly"}
		s.Spec.ClusterName, s.Spec.Schedule, s.Spec.StoreName = "demo", "0 3 * * *", "backups"
		b := resource.ScheduledBackup(s, newStore("volume://bakcups", ""), "nightly-202601010300")
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(reason.PodNotStarting)}}
		b.Status.StartTime, b.Status.Record.JobUID = new(metav1.NewTime(now)), "first"
		job := &batchv1.Job{Namespace: "prod", Name: resource.SaveJobName(b.Name), UID: "first"}
		pod := &corev1.Pod{Namespace: "prod", Name: "a", Labels: map[string]string{batchv1.JobNameLabel: job.Name}}
		c.change(job, pod)
		b.Status.ScheduleName = s.Name
		p := observeSchedule(t, s, b, job, pod, newStore("volume://backups", ""))
		if got := p.Schedule.Observation.Backups[0].Outdated; got != c.want {
			t.Errorf("%s: Outdated is %t", name, got)
		}
	}
}
