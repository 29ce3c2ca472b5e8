package control

import (
	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Report returns the member's report for the operator. It never waits for a task.
func (h *Handler) Report() memberapi.Report {
	// A waiting member must never be reported without its staged snapshot, so the snapshot is read both before and
	// after the view. A member leaves the waiting state before it consumes a snapshot, and loads a snapshot before it
	// enters that state.
	snapshot := h.Snapshot.Status()
	v := h.View()
	if snapshot == nil {
		snapshot = h.Snapshot.Status()
	}
	record := v.Record
	r := memberapi.Report{
		Member: h.Config.Name, State: v.State, Reason: v.Reason, Message: v.Message, Advice: v.Advice,
		Confirmed: record.SuspectedLoss != nil && record.SuspectedLoss.Reason == v.Reason,
		Volume: memberapi.Volume{
			ID: record.ID, Contents: v.Contents, EmptyStarts: record.EmptyStarts, RestartWouldCount: record.RestartWouldCount(volume.CurrentUptime()),
			Authorization: record.Authorization, Halted: record.Halted, Survived: record.Survived, LastStop: v.LastStop,
		},
		Binary: etcdline.BinaryVersion().String(), Trust: h.Config.Trust(v.Server), Snapshot: snapshot, Archive: h.ArchiveStatus(),
		AgentVersion: version.Version, VolumeFormat: volume.Format, PendingStart: v.PendingStart.ID,
	}
	if record.ID != "" {
		r.Volume.Provenance, r.Volume.KeepsNode = &v.Provenance, true
	}
	r.Upgrade, r.Volume.UpgradeSnapshot = h.Upgrade.Status()
	if v.State == memberapi.StateHalted {
		r.Volume.ForkShortfall = h.Layout.ForkShortfall()
	}
	if v.Server == nil {
		r.Log, r.Database, r.LocalMembers = v.LogEnd, v.Database, v.Members
		return r
	}
	running, last := h.defragmentations.Status() // read first, so that the sizes are not older than the end of the defragmentation
	r.Etcd = v.Server.Status(v.NotReadyMessage() == "")
	if r.Etcd.Leader == 0 {
		r.LocalMembers = v.Server.Members()
	}
	r.Etcd.Defragmenting, r.Etcd.Defragmented = running, last
	return r
}
