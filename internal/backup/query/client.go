package query

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/lib/bounds"
)

const (
	// maxResponseBytes fits a catalog of over 100,000 backups.
	maxResponseBytes = 64 << 20
	pingTimeout      = 30 * time.Second
)

// ErrDisconnected means that the Job has ended or cannot be reached. Errors that the Job reports are a *backupformat.Error.
var ErrDisconnected = errors.New("the connection to the Job was lost")

var errInvalid = errors.New("the Job's answer is invalid. Check that --image is of this release")

// Client queries one Job, and keeps it running until Close. It is safe for concurrent use. A copy shares the connection.
type Client struct {
	// Archive is sent with each query.
	Archive Archive
	// WithSummaries is sent with each query too.
	WithSummaries bool
	// OnProgress, unless it is nil, is called at each sign of life before an answer. The Job's text is not sanitized.
	OnProgress func(backupformat.Progress)
	// DescribeFailure, unless it is nil, returns the text of an error that the Job reports, with its advice.
	DescribeFailure func(backupformat.Result) string

	transport *http.Transport
	token     transfer.Token
	lifetime  context.Context
	cancel    context.CancelFunc
}

// Connect returns a client if the Job accepts the token.
func Connect(ctx context.Context, dial func(context.Context) (net.Conn, error), token transfer.Token) (*Client, error) {
	c := &Client{token: token, transport: &http.Transport{
		DialContext:     func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
		IdleConnTimeout: 2 * KeepAliveInterval, MaxResponseHeaderBytes: bounds.MaxHeaderBytes, DisableCompression: true,
	}}
	c.lifetime, c.cancel = context.WithCancel(context.WithoutCancel(ctx))
	if err := c.ping(ctx); err != nil {
		c.Close()
		return nil, err
	}
	pinger := *c // The caller may set the exported fields.
	go pinger.keepAlive()
	return c, nil
}

// Close ends all queries.
func (c *Client) Close() {
	c.cancel()
	c.transport.CloseIdleConnections()
}

// IsConnected is false after Close, and after the connection was lost.
func (c *Client) IsConnected() bool { return c.lifetime.Err() == nil }

// keepAlive also ends the queries to a Job that has stopped answering.
func (c *Client) keepAlive() {
	defer c.Close()
	for {
		select {
		case <-c.lifetime.Done():
			return
		case <-time.After(KeepAliveInterval):
		}
		if c.ping(c.lifetime) != nil {
			return
		}
	}
}

func (c *Client) ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, pingTimeout)
	defer cancel()
	_, err := call[bool](ctx, c, PathPing, nil, nil)
	return err
}

// ReadActivity returns the activity in an interval.
func (c *Client) ReadActivity(ctx context.Context, interval Interval) (Activity, error) {
	return call[Activity](ctx, c, PathActivity, interval, nil)
}

// ListChanges returns one step of a search. To continue, call it with First-1 until the page is complete.
func (c *Client) ListChanges(ctx context.Context, q ChangesQuery) (Changes, error) {
	page, err := call[Changes](ctx, c, PathChanges, q, nil)
	if err == nil && page.First > q.Revision && !page.IsComplete() { // The search would never end.
		err = errInvalid
	}
	return page, err
}

// FindTimes returns the time of each revision.
func (c *Client) FindTimes(ctx context.Context, revisions []int64) (times []ChangeTime, _ error) {
	for chunk := range slices.Chunk(revisions, MaxTimes) {
		found, err := call[[]ChangeTime](ctx, c, PathTimes, chunk, nil)
		if err != nil {
			return nil, err
		}
		isInvalid := func(t ChangeTime) bool { return t.Precision != "" && t.Precision != Before && t.Precision != After }
		if len(found) != len(chunk) || slices.ContainsFunc(found, isInvalid) {
			return nil, errInvalid
		}
		times = append(times, found...)
	}
	return times, nil
}

// FindRevision returns the revision at a time. If that is not archived, the error names the nearest moments.
func (c *Client) FindRevision(ctx context.Context, q RevisionQuery) (int64, error) {
	revision, err := call[int64](ctx, c, PathRevision, q, nil)
	if err == nil && revision < 1 && !q.OrEarlier { // etcd takes 0 for the current revision.
		err = errInvalid
	}
	return revision, err
}

// call sends a query. Unless readRest is nil, it gets the data after a successful answer.
func call[T any](ctx context.Context, c *Client, path string, q any, readRest func(T, io.Reader) error) (none T, _ error) {
	body, err := json.Marshal(Request[any]{Archive: c.Archive, WithSummaries: c.WithSummaries, WithProgress: true, Query: q})
	if err != nil {
		return none, err
	}
	requestCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(c.lifetime, cancel)()
	request, _ := http.NewRequestWithContext(requestCtx, http.MethodPost, "http://job"+path, bytes.NewReader(body)) // The URL is valid.
	request.Header.Set(TokenHeader, hex.EncodeToString(c.token[:]))
	request.Header["Idempotency-Key"] = nil // This lets net/http repeat a query if its idle connection was closed.
	resp, err := c.transport.RoundTrip(request)
	if err != nil {
		return none, c.disconnect(ctx, err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return none, errInvalid
	}
	limited := &io.LimitedReader{R: resp.Body, N: maxResponseBytes}
	reader := bufio.NewReader(limited)
	response, err := readResponse[T](reader, c.OnProgress)
	switch {
	case errors.Is(err, errInvalid):
		return none, err
	case err != nil && limited.N == 0:
		return none, fmt.Errorf("the Job's answer is larger than %d MiB. List one cluster at a time, without -A", maxResponseBytes>>20)
	case err != nil:
		return none, c.disconnect(ctx, err)
	case response.Reason == "" && readRest != nil:
		err = readRest(response.Answer, io.MultiReader(reader, resp.Body))
		response.Reason, response.Message = backupformat.Reason(resp.Trailer.Get(ReasonTrailer)), resp.Trailer.Get(MessageTrailer)
	default:
		_, _ = io.Copy(io.Discard, reader) // Otherwise the next query would need a new port-forward.
	}
	if response.Reason != "" {
		return none, c.newFailure(backupformat.Result{Reason: response.Reason, Message: response.Message, Advice: response.Advice})
	}
	return response.Answer, cmp.Or(ctx.Err(), err)
}

// readResponse returns the first Response that is no progress. onProgress may be nil.
func readResponse[T any](reader *bufio.Reader, onProgress func(backupformat.Progress)) (Response[T], error) {
	for {
		var response Response[T]
		switch line, err := reader.ReadBytes('\n'); {
		case err != nil:
			return response, err
		case len(line) == 1:
			response.Progress = &backupformat.Progress{}
		case json.Unmarshal(line, &response) != nil:
			return response, errInvalid
		case response.Progress == nil:
			return response, nil
		}

		if onProgress != nil {
			onProgress(*response.Progress)
		}
	}
}

func (c *Client) newFailure(r backupformat.Result) error {
	if c.DescribeFailure == nil {
		return r.Reason.Errorf("%s", bounds.SanitizeText(r.Message))
	}
	return r.Reason.Errorf("%s", c.DescribeFailure(r))
}

// disconnect closes the client after a failed request, unless the caller has canceled that.
func (c *Client) disconnect(ctx context.Context, cause error) error {
	if ctx.Err() != nil {
		return ctx.Err()
	}
	c.Close()
	return fmt.Errorf("%w: %w", ErrDisconnected, bounds.SanitizeError(cause))
}
