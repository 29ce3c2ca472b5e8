package observe

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

func podWithLimit(limit string, previous *corev1.ContainerStateTerminated) *corev1.Pod {
	limits, pod := corev1.ResourceList{corev1.ResourceMemory: apiresource.MustParse(limit)}, &corev1.Pod{}
	pod.Spec.Containers = []corev1.Container{{Name: resource.ContainerName, Resources: corev1.ResourceRequirements{Limits: limits}}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: resource.ContainerName, LastTerminationState: corev1.ContainerState{Terminated: previous}}}
	return pod
}

// recordCrash returns a cluster whose status has the crash of demo-0, which may be nil.
func recordCrash(crash *state.Crash) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{}
	if crash != nil {
		c.Status.Members = []v1alpha1.MemberStatus{{Name: "demo-0", LastCrash: &v1alpha1.MemberCrash{
			Time: metav1.Unix(crash.Time, 0), ExitCode: crash.ExitCode, OutOfMemory: crash.OutOfMemory, MemoryLimitBytes: crash.MemoryLimit,
		}}}
	}
	return c
}

// TestRecentCrash observes a container that has ended with a limit of 512Mi, and then the member again, some time later.
func TestRecentCrash(t *testing.T) {
	for name, c := range map[string]struct {
		reason     string
		exitCode   int32
		age        time.Duration
		limit      string
		isReplaced bool
		want       string
		advice     advice.Advice
	}{
		"out of memory":             {"OOMKilled", 137, 59 * time.Minute, "512Mi", false, "with a limit of 512Mi", advice.RaiseMemberMemory},
		"out of memory, new pod":    {"OOMKilled", 137, 59 * time.Minute, "512Mi", true, "with a limit of 512Mi", advice.RaiseMemberMemory},
		"an hour later":             {"OOMKilled", 137, time.Hour, "512Mi", false, "<nil>", advice.Advice{}},
		"an hour later, new pod":    {"OOMKilled", 137, time.Hour, "512Mi", true, "<nil>", advice.Advice{}},
		"limit raised in place":     {"OOMKilled", 137, time.Minute, "1Gi", false, "raised to 1Gi since", advice.Advice{}},
		"limit raised by a new pod": {"OOMKilled", 137, time.Minute, "1Gi", true, "raised to 1Gi since", advice.Advice{}},
		"a panic":                   {"Error", 2, time.Minute, "512Mi", false, "exit code 2", advice.ReadCrashLog},
		"a panic, new pod":          {"Error", 2, time.Minute, "512Mi", true, "no longer has that log", advice.Advice{}},
		"a clean stop":              {"Completed", 0, time.Minute, "512Mi", false, "<nil>", advice.Advice{}},
		"a reboot of the node":      {"Unknown", 255, time.Minute, "512Mi", false, "<nil>", advice.Advice{}},
	} {
		ended := time.Now()
		end := &corev1.ContainerStateTerminated{Reason: c.reason, ExitCode: c.exitCode, FinishedAt: metav1.NewTime(ended)}
		cluster := recordCrash(findLastCrash(&v1alpha1.EtcdCluster{}, "demo-0", podWithLimit("512Mi", end), ended))
		if c.isReplaced {
			cluster = recordCrash(findLastCrash(cluster, "demo-0", nil, ended))
			end = nil
		}

		var problem *state.Problem
		pod, given := podWithLimit(c.limit, end), advice.Advice{}
		if crash := findLastCrash(cluster, "demo-0", pod, ended.Add(c.age)); crash != nil {
			problem = describeCrash(cluster, pod, *crash)
		}
		if problem != nil && len(problem.Advice) > 0 {
			given = problem.Advice[0]
		}
		if !strings.Contains(fmt.Sprint(problem), c.want) || given.Name != c.advice.Name {
			t.Errorf("%s: got %+v", name, problem)
		}
	}
}
