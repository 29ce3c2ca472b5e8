package certificates

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// IssueWALCertificate never waits or blocks, because only people use this certificate.
func IssueWALCertificate(c *state.Cluster) *decision.Decision {
	wal := c.Certificates.WAL
	if !wal.Due {
		return nil
	}
	return decision.Act(action.IssueWALCertificate{Secret: wal.Secret}, reason.IssuingCertificates, fmt.Sprintf("Issuing %s.", wal.Secret))
}

// WALCertificateNote explains why the certificate cannot be issued, or returns "".
func WALCertificateNote(c *state.Cluster) string {
	const format = "Secret %q cannot be issued: %s. Only viewing the write-ahead log needs it. %s"
	switch wal, rejection := c.Certificates.WAL, c.RejectedActions[action.Describe(action.IssueWALCertificate{}).Name]; {
	case wal.Conflict != "":
		return fmt.Sprintf(format, wal.Secret, wal.Conflict, "Quorate issues it when the name is free.")
	case wal.Due && rejection.Failed():
		return fmt.Sprintf(format, wal.Secret, rejection.Message, "Quorate tries again every minute.")
	default:
		return ""
	}
}
