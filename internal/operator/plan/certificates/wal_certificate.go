package plan

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// issueWALCertificate never waits or blocks, because only people use this certificate.
func issueWALCertificate(p *planner) *Decision {
	wal := p.Certificates.WAL
	if !wal.Due {
		return nil
	}
	return act(action.IssueWALCertificate{Secret: wal.Secret}, reason.IssuingCertificates, fmt.Sprintf("Issuing %s.", wal.Secret))
}

// walCertificateNote explains why the certificate cannot be issued, or returns "".
func (p *planner) walCertificateNote() string {
	const format = " Secret %q cannot be issued: %s. Only viewing the write-ahead log needs it. %s"
	switch wal, rejection := p.Certificates.WAL, p.RejectedActions[action.Describe(action.IssueWALCertificate{}).Name]; {
	case wal.Conflict != "":
		return fmt.Sprintf(format, wal.Secret, wal.Conflict, "Quorate issues it when the name is free.")
	case wal.Due && rejection.Failed():
		return fmt.Sprintf(format, wal.Secret, rejection.Message, "Quorate tries again every minute.")
	default:
		return ""
	}
}
