//go:build envtest

package controllers

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/cure"
)

// TestDefaultQuotaGrows verifies on the README's cluster, whose quota is 256 MiB, that the first command for a full or nearly full
// database restarts all members with at least twice the quota. An expansion alone restarts none.
func TestDefaultQuotaGrows(t *testing.T) {
	if testing.Short() {
		t.Skip("each case rolls out three members")
	}
	t.Parallel()
	for _, tc := range []struct {
		reason       reason.Reason
		liveMiB      int64
		isExpandable bool
		wantQuotaMiB int64
	}{
		{reason.NoSpace, 255, true, 768}, {reason.NoSpace, 255, false, 512},
		{reason.DatabaseNearlyFull, 200, true, 768}, {reason.DatabaseNearlyFull, 200, false, 512},
	} {
		t.Run(fmt.Sprintf("%s, expandable %t", tc.reason, tc.isExpandable), func(t *testing.T) {
			s := newFilledCluster(t, tc.liveMiB, tc.reason == reason.NoSpace, tc.isExpandable)
			m := s.readMessage(v1alpha1.ConditionReady)
			if got := reasonOf(getCluster(t, s.cluster).Status.Conditions, v1alpha1.ConditionReady); got != string(tc.reason) || len(m.Advice) == 0 {
				t.Fatalf("Ready has the reason %s: %s", got, m)
			}
			m.Advice = m.Advice[:1]
			raise := cure.Follow(t, advice.RaiseQuota).Reached(m)
			runCommand(t, raise.Command())
			if m := s.readMessage(v1alpha1.ConditionReady); strings.Contains(m.String(), raise.Command()) {
				t.Errorf("the command is still advised: %s", m)
			}
			raise.Cured(s.runUntilAtRest())
			s.wantQuota(tc.wantQuotaMiB, 3)
			if spec := getCluster(t, s.cluster).Spec; (spec.Etcd.QuotaBackend == nil) != tc.isExpandable {
				t.Errorf("the command is: %s", raise.Command())
			}
		})
	}
	t.Run("enough room", func(t *testing.T) {
		s := newFilledCluster(t, 100, false, true)
		s.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.Size = resource.MustParse("2Gi") })
		if why, text := s.runUntilAtRest(); why != string(reason.Steady) || s.getPVC(2).Status.Capacity.Storage().String() != "2Gi" {
			t.Fatalf("the expansion ends with %s: %s", why, text)
		}
		s.wantQuota(256, 0)
	})
}

// TestFullVolumeGrows verifies that an expansion is advised for a full volume, whether its member still runs or refuses to start.
func TestFullVolumeGrows(t *testing.T) {
	t.Parallel()
	s := newFilledCluster(t, 100, false, true)
	var healthy memberapi.Report
	s.agents[1].UpdateReport(func(r *memberapi.Report) {
		healthy = *r
		r.State, r.Reason, r.Etcd = memberapi.StateRefused, memberapi.ReasonVolumeUnusable, nil
		r.Message, r.Advice = "The volume is full.", advice.ExpandVolumes.Name
	})
	s.wantAdvice(v1alpha1.ConditionReady, advice.ExpandVolumes)
	s.agents[1].UpdateReport(func(r *memberapi.Report) { *r = healthy; r.Etcd.VolumeNearlyFull = true })
	expand := cure.Follow(t, advice.ExpandVolumes).Reached(s.readMessage(v1alpha1.ConditionReady))
	runCommand(t, expand.Command())
	if why, text := s.runUntilAtRest(); s.getPVC(1).Status.Capacity.Storage().String() != "2Gi" {
		t.Fatalf("the full volume has not grown, and Ready is %s: %s", why, text)
	}
	s.agents[1].UpdateReport(func(r *memberapi.Report) { r.Etcd.VolumeNearlyFull = false })
	expand.Cured(s.runUntilAtRest())
}

var quotaSettingPattern = regexp.MustCompile(`quota-backend-bytes=(\d+)`)

// newFilledCluster returns the README's cluster with live keys. Each member reports the quota that its pod was started with.
func newFilledCluster(t *testing.T, liveMiB int64, hasAlarm, isExpandable bool) *simulator {
	s := newSimulator(newClusterFixture(t, 3, func(c *v1alpha1.EtcdCluster) { c.Spec = readReadmeCluster(t).Spec }))
	class := &storagev1.StorageClass{
		Name: s.cluster.Namespace, Provisioner: "example.com/none", AllowVolumeExpansion: &isExpandable,
	}
	create(t, class)
	for n := range 3 { // A default StorageClass would affect the other tests.
		pvc := s.getPVC(n)
		pvc.Spec.StorageClassName = &class.Name
		update(t, pvc)
	}
	bindPVCs(t, s.clusterFixture)
	s.onStart = func(r *memberapi.Report) {
		setting := quotaSettingPattern.FindStringSubmatch(fmt.Sprint(s.getStatefulSet().Spec.Template.Spec.Containers[0].Args))
		r.Etcd.Quota, _ = strconv.ParseInt(setting[1], 10, 64)
	}
	for _, agent := range s.agents {
		agent.UpdateReport(func(r *memberapi.Report) {
			s.onStart(r)
			r.Etcd.DBSize, r.Etcd.DBSizeInUse, r.Etcd.Usage = liveMiB<<20, liveMiB<<20, &memberapi.Usage{Revision: r.Etcd.Revision, LiveBytes: liveMiB << 20}
			if hasAlarm {
				r.Etcd.NoSpace = []etcd.MemberID{0xa0}
			}
		})
	}
	return s
}

// runUntilAtRest also stands in for Kubernetes in an expansion and an eviction, and for etcd's alarms. It returns the reason and message of Ready.
func (s *simulator) runUntilAtRest() (why, text string) {
	s.t.Helper()
	isProgressing := func() bool {
		return meta.IsStatusConditionTrue(getCluster(s.t, s.cluster).Status.Conditions, v1alpha1.ConditionProgressing)
	}
	for i, quiet := 0, 0; i < 100 && (quiet < 2 || isProgressing()); i++ {
		writes := s.writes.Load()
		s.advanceClock(time.Second)
		s.reconcile(s.t, s.cluster)
		if hasStatefulSet := s.syncOwners(); !hasStatefulSet {
			continue
		}
		s.completeRequests()
		if quiet++; s.step() || s.writes.Load() != writes {
			quiet = 0
		}
	}
	ready := meta.FindStatusCondition(getCluster(s.t, s.cluster).Status.Conditions, v1alpha1.ConditionReady)
	return ready.Reason, ready.Message
}

// completeRequests grows volumes, passes validations, allows an eviction, and clears a disarmed alarm.
func (s *simulator) completeRequests() {
	_, pvcs := s.listPodsAndPVCs()
	for _, pvc := range pvcs.Items {
		pvc.Status.Capacity = pvc.Spec.Resources.Requests
		updateStatus(s.t, &pvc)
	}
	s.allowRollout()
	if slices.ContainsFunc(s.etcd.Calls(), func(call string) bool { return strings.HasPrefix(call, "DisarmNoSpace") }) {
		for _, pod := range s.runningPods {
			pod.agent.UpdateReport(func(r *memberapi.Report) { r.Etcd.NoSpace = nil })
		}
	}
}

func (s *simulator) wantQuota(quotaMiB int64, restarts int) {
	s.t.Helper()
	if got := len(s.agents) - 3; got != restarts || len(s.runningPods) != 3 {
		s.t.Errorf("%d members run after %d restarts, want %d restarts", len(s.runningPods), got, restarts)
	}
	for _, pod := range s.runningPods {
		pod.agent.UpdateReport(func(r *memberapi.Report) {
			if r.Etcd.Quota != quotaMiB<<20 {
				s.t.Errorf("%s has a quota of %d MiB, want %d", r.Member, r.Etcd.Quota>>20, quotaMiB)
			}
		})
	}
}
