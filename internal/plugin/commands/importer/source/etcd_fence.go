package source

import (
	"context"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/commands/importer/moveplan"
)

// Report is an inspection, with the details that only messages need.
type Report struct {
	moveplan.Inspection
	// Fences are those of all moves.
	Fences []etcd.Fence
	// FullMember and CorruptMember have raised the alarms of etcd itself.
	FullMember, CorruptMember etcd.MemberID
}

// Inspect needs a connection. own is the fence of the caller's move, or zero. The alarms are read first, so the revision is
// final if they include a fence.
func (e *Etcd) Inspect(ctx context.Context, own etcd.Fence) (Report, error) {
	report := Report{Inspection: moveplan.Inspection{IsDone: true, HasAnswered: true}}

	var alarms []keyspace.Alarm
	err := e.retry(ctx, func() (err error) {
		if alarms, err = e.client.Alarms(ctx); err != nil {
			return err
		}
		if report.Revision, err = e.client.CommittedRevision(ctx); err != nil {
			return err
		}
		report.Auth, err = e.client.AuthVersion(ctx)
		return err
	})
	if err != nil {
		return Report{}, err
	}

	for _, alarm := range alarms {
		fence := alarm.Fence()
		if fence != 0 {
			report.Fences = append(report.Fences, fence)
		}

		switch {
		case fence != 0 && fence == own:
			report.HasFence = true
		case fence != 0:
			report.OtherFence = fence
		case alarm.Name == "NOSPACE":
			report.IsFull, report.FullMember = true, alarm.Member
		case alarm.Name == "CORRUPT":
			report.IsCorrupt, report.CorruptMember = true, alarm.Member
		}
	}
	return report, nil
}

// RaiseFence stops the writes. Ctrl-C does not cancel a request, which could otherwise arrive after the one that lifts the fence.
func (e *Etcd) RaiseFence(ctx context.Context, fence etcd.Fence) error {
	return e.retry(ctx, func() error { return e.client.Fence(context.WithoutCancel(ctx), fence) })
}

// LiftFence clears no other alarm.
func (e *Etcd) LiftFence(ctx context.Context, fence etcd.Fence) error {
	return e.retry(ctx, func() error { return e.client.Unfence(ctx, fence) })
}
