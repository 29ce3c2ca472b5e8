package state

import (
	"slices"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// SlowestUpload returns the snapshot upload of the member that has received the least, even if it is complete. It is zero without one.
func (o *Observation) SlowestUpload() (slowest memberapi.Transfer) {
	for _, m := range o.Members {
		if m.Agent == nil || m.Agent.Snapshot == nil || m.Agent.Snapshot.Size <= 0 {
			continue
		}
		if s := m.Agent.Snapshot; slowest.TotalBytes == 0 || s.Received < slowest.Bytes {
			slowest = memberapi.Transfer{Bytes: s.Received, TotalBytes: s.Size, BytesPerSecond: s.BytesPerSecond}
		}
	}
	return slowest
}

// RunningTransfer returns the copy of the database that a member is receiving from a Job or from the leader. It is zero without one.
func (o *Observation) RunningTransfer() (running memberapi.Transfer) {
	if slices.ContainsFunc(o.Members, Member.IsReceivingSnapshot) {
		return o.SlowestUpload()
	}
	var leaderBytes int64
	for _, m := range o.Members {
		switch {
		case m.Agent == nil || m.Agent.Etcd == nil:
		case m.Agent.Etcd.Receiving != nil:
			running = *m.Agent.Etcd.Receiving
		case m.Agent.Etcd.Leader == m.Agent.Etcd.MemberID:
			leaderBytes = m.Agent.Etcd.DBSize
		}
	}
	if running.Bytes > 0 {
		running.TotalBytes = leaderBytes
	}
	return running
}
