package controllers

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func TestLongStartIsPolledLessOften(t *testing.T) {
	t.Parallel()
	now := time.Now()
	for age, want := range map[time.Duration]time.Duration{
		time.Second: bootstrapPollInterval, 20 * time.Second: 500 * time.Millisecond, time.Hour: progressPollInterval,
	} {
		observed := &observe.Result{
			Pods:   map[etcd.MemberName]*corev1.Pod{"demo-0": {CreationTimestamp: metav1.NewTime(now.Add(-age))}},
			Agents: map[etcd.MemberName]memberclient.Agent{"demo-0": {}},
		}
		observed.Observation.Members = []state.Member{{Name: "demo-0"}}
		if got := memberPollInterval(observed, now); got != want {
			t.Errorf("a pod of %s is polled every %s, want %s", age, got, want)
		}
	}
}
