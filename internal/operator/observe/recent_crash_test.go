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
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/resource"
)

func TestRecentCrash(t *testing.T) {
	now := time.Now()
	for name, c := range map[string]struct {
		reason, limit string
		exitCode      int32
		age           time.Duration
		want          string
		advice        advice.Advice
	}{
		"out of memory":          {"OOMKilled", "512Mi", 137, 59 * time.Minute, "ran out of memory, with a limit of 512Mi", advice.RaiseMemberMemory},
		"an hour later":          {"OOMKilled", "512Mi", 137, time.Hour, "<nil>", advice.Advice{}},
		"the advice is followed": {"OOMKilled", "1Gi", 137, time.Minute, "raised to 1Gi since", advice.Advice{}},
		"a panic":                {"Error", "512Mi", 2, time.Minute, "exit code 2", advice.ReadCrashLog},
		"a clean stop":           {"Completed", "512Mi", 0, time.Minute, "<nil>", advice.Advice{}},
		"a reboot of the node":   {"Unknown", "512Mi", 255, time.Minute, "<nil>", advice.Advice{}},
	} {
		limits, pod := corev1.ResourceList{corev1.ResourceMemory: apiresource.MustParse(c.limit)}, &corev1.Pod{}
		end := &corev1.ContainerStateTerminated{Reason: c.reason, ExitCode: c.exitCode, FinishedAt: metav1.NewTime(now.Add(-c.age))}
		pod.Spec.Containers = []corev1.Container{{Name: resource.ContainerName, Resources: corev1.ResourceRequirements{Limits: limits}}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: resource.ContainerName, LastTerminationState: corev1.ContainerState{Terminated: end}}}

		crash, given := findRecentCrash(&v1alpha1.EtcdCluster{}, pod, &memberapi.Report{StartMemoryLimit: 512 << 20}, now), advice.Advice{}
		if crash != nil && len(crash.Advice) > 0 {
			given = crash.Advice[0]
		}
		if !strings.Contains(fmt.Sprint(crash), c.want) || given.Name != c.advice.Name {
			t.Errorf("%s: got %+v", name, crash)
		}
	}
}
