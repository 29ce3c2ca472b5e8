package action

import "github.com/quorate/quorate/internal/operator/plan/list"

// RecordVersion writes the patch that was chosen for a line to the status. An empty Version deletes the record.
type RecordVersion struct{ Version string }

func (a RecordVersion) describe() Description {
	return Description{Name: "RecordVersion", Target: a.Version}
}

// MarkVersion copies that record to PVCs.
type MarkVersion struct{ PVCs []string }

func (a MarkVersion) describe() Description {
	return Description{Name: "MarkVersion", Target: list.Join(a.PVCs), Deferrable: true, Background: true}
}
