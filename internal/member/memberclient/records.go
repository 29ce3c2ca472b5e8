package memberclient

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// SendArchiveStatus gives the agent the archiver's status for its reports.
func (c *Client) SendArchiveStatus(ctx context.Context, status memberapi.ArchiveStatus) (memberapi.ArchiveSource, error) {
	text, _ := json.Marshal(status) // It has only strings and numbers.
	get, err := c.newRecordsRequest(ctx, url.Values{"status": {string(text)}})
	if err != nil {
		return memberapi.ArchiveSource{}, err
	}
	return send[memberapi.ArchiveSource](c.http, get)
}

// Records returns a batch that lacks no revision and answers req. Only ctx limits its duration.
func (c *Client) Records(ctx context.Context, req memberapi.RecordsRequest) (records.Batch, error) {
	get, err := c.newRecordsRequest(ctx, url.Values{
		"cluster": {req.ClusterID.String()}, "after": {strconv.FormatInt(req.After, 10)}, "checksum": {req.Checksum}, "auth": {req.Auth},
		"markOnly": {strconv.FormatBool(req.MarkOnly)}, "maxBytes": {strconv.FormatInt(req.MaxBytes, 10)},
	})
	if err != nil {
		return records.Batch{}, err
	}
	resp, err := sendForBody(c.download, get)
	if err != nil {
		return records.Batch{}, err
	}
	defer func() { _ = resp.Body.Close() }()
	if limit := min(cmp.Or(req.MaxBytes, records.MaxBatchBytes), records.MaxBatchBytes); resp.ContentLength < 0 || resp.ContentLength > limit {
		return records.Batch{}, fmt.Errorf("answer to %s: its length is unknown, or more than %d bytes", memberapi.PathRecords, limit)
	}
	body := make([]byte, resp.ContentLength)
	_, readErr := io.ReadFull(resp.Body, body)
	batch, _, err := records.ConsumeBatch(body)
	if err := cmp.Or(readErr, err, checkAnswers(batch, req)); err != nil {
		return records.Batch{}, fmt.Errorf("answer to %s: %w", memberapi.PathRecords, bounds.SanitizeError(err))
	}
	return batch, nil
}

func (c *Client) newRecordsRequest(ctx context.Context, query url.Values) (*http.Request, error) {
	return http.NewRequestWithContext(ctx, http.MethodGet, c.baseURL+memberapi.PathRecords+"?"+query.Encode(), nil)
}

func checkAnswers(b records.Batch, req memberapi.RecordsRequest) error {
	switch {
	case b.After != cmp.Or(req.After, b.Mark.Revision) || b.Last > b.Mark.Revision:
		return fmt.Errorf("it has the revisions from %d to %d of %d, not those after %d", b.After, b.Last, b.Mark.Revision, req.After)
	case req.MarkOnly && (b.Last > b.After || b.HasAuth()):
		return errors.New("it has more than a mark")
	case !req.MarkOnly && b.Last == b.After && b.Last < b.Mark.Revision:
		return fmt.Errorf("it lacks the records after revision %d", b.After)
	}
	return nil
}

// IsCertificateRefused reports whether the agent has ended the handshake with an alert, as it does for a name that it does not know.
func IsCertificateRefused(err error) bool {
	opErr, ok := errors.AsType[*net.OpError](err)
	return ok && opErr.Op == "remote error" // crypto/tls has no exported type for a received alert
}
