//go:build envtest

package controllers

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/member/memberapi"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

var fortyPercent = v1alpha1.Progress{Percent: 40, CopiedBytes: 405, TotalBytes: 1000, RemainingSeconds: 60}

func TestBackupShowsProgress(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	s.settleBackup()
	s.advanceClock(5 * time.Second)
	send := func(bytes int64) {
		s.agents[1].UpdateReport(func(r *memberapi.Report) {
			r.Etcd.Sending = &memberapi.Transfer{Bytes: bytes, TotalBytes: 1000, BytesPerSecond: 10}
		})
	}
	send(405)
	if p := s.settleBackup().Status.Progress; p == nil || *p != fortyPercent {
		t.Errorf("the progress is %+v", p)
	}
	send(415)
	s.wantWrites(t, 0, "one second of a copy", func() { s.settleBackup() })
	s.finishJob(builders.SaveJobName(s.backup.Name), true, successfulResult())
	if p := s.settleBackup().Status.Progress; p != nil {
		t.Errorf("a complete backup shows %+v", p)
	}
}

func TestNewMemberShowsProgress(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.scale(3)
	f.agents[0].UpdateReport(func(r *memberapi.Report) { r.Etcd.DBSize = 1000 })
	report := runningReport(f.memberName(1), f.addLearner(1))
	report.Etcd.IsLearner, report.Etcd.Ready, report.Etcd.AppliedIndex = true, false, 0
	report.State, report.Etcd.Receiving = memberapi.StateStarting, &memberapi.Transfer{Bytes: 405, BytesPerSecond: 10}
	f.addPVC(1, nil)
	f.addPod(1, report)
	if p := f.settle(t, f.cluster).Status.Progress; p == nil || *p != fortyPercent {
		t.Errorf("the progress is %+v", p)
	}
	f.agents[1].UpdateReport(func(r *memberapi.Report) { r.Etcd.Receiving = nil })
	if p := f.settle(t, f.cluster).Status.Progress; p != nil {
		t.Errorf("after the copy, the progress is %+v", p)
	}
}
