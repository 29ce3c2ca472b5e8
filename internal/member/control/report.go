package control

import (
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Report is all that the operator is told. It never waits for a task.
func (h *Handler) Report() memberapi.Report {
	// A member that waits is never reported without the snapshot that lies there: who
	// takes one has left off waiting, and one is found before there is waiting.
	snapshot := h.Snapshot.Look()
	v := h.View()
	if snapshot == nil {
		snapshot = h.Snapshot.Look()
	}
	record := v.Record
	r := memberapi.Report{
		Member: h.Config.Name, State: v.State, Reason: v.Reason, Message: v.Message,
		Confirmed: record.Found != nil && record.Found.Reason == v.Reason,
		Volume: memberapi.Volume{
			ID: record.ID, Contents: v.Contents, Starts: record.Starts, Again: record.StartAgain(volume.SinceBoot()),
			Authorization: record.Authorized, Halted: record.Halted, Survived: record.Survived,
		},
		Binary: etcdline.BinaryVersion().String(), Trust: h.Config.Trust(v.Server), Snapshot: snapshot,
	}
	r.Step, r.Volume.Kept = h.Upgrade.Look()
	if v.Server == nil {
		r.Log, r.Database, r.Listed = v.LogEnd, v.Database, v.Members
		return r
	}
	runs, last := h.defragmentations.Look() // first: the sizes must not be older than its end
	r.Etcd = v.Server.Status(v.Unready() == "")
	if r.Etcd.Leader == 0 {
		r.Listed = v.Server.Members()
	}
	r.Etcd.Defragmenting, r.Etcd.Defragmented = runs, last
	return r
}
