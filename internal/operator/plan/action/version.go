package action

// RecordVersion writes the patch that was chosen for a line to the status. An empty Version deletes the record.
type RecordVersion struct{ Version string }

func (a RecordVersion) describe() Description {
	return Description{Name: "RecordVersion", Target: a.Version}
}
