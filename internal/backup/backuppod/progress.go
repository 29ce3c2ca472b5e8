package backuppod

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/units"
)

// DescribeProgress returns the sentences for what a Job has reported, or "" if that says nothing. The report is not trusted.
func DescribeProgress(p backupformat.Progress) string {
	text := describeStep(p)
	if p.Trouble != "" {
		text += " The Job is delayed, because " + message.Clause(bounds.SanitizeText(p.Trouble)) + "."
	}
	return strings.TrimSpace(text)
}

func describeStep(p backupformat.Progress) string {
	switch p.Step {
	case backupformat.StepList:
		return fmt.Sprintf("Listing the archive: %d segments so far.", p.Done)
	case backupformat.StepManifests:
		return fmt.Sprintf("Reading the manifests: %d of %d.", p.Done, p.Total)
	case backupformat.StepBackup:
		return fmt.Sprintf("Reading the backup: %s of %s (%d%%).", units.FormatBytes(p.Done), units.FormatBytes(p.Total), Percent(p))
	case backupformat.StepSegments:
		return fmt.Sprintf("Reading the archive: %d of %d segments (%d%%).", p.Done, p.Total, Percent(p))
	case backupformat.StepMerge:
		return "Merging the archive into the backup."
	}
	return ""
}

// Percent returns how much of the step is done, from 0 to 100.
func Percent(p backupformat.Progress) int32 {
	if p.Total <= 0 {
		return 0
	}
	return int32(100 * float64(min(max(0, p.Done), p.Total)) / float64(p.Total))
}
