package store

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"time"
)

const (
	// maxAnswerBytes limits a response that is no object. A page of a listing has less than a tenth of that.
	maxAnswerBytes = 32 << 20
	// smallRequestBytes is the size up to which a request has a time limit. A larger one only must not stall.
	smallRequestBytes = 256 << 10
)

// retryTransport repeats requests as its policy says. The SDKs' own retries are off, so every provider behaves the same.
type retryTransport struct {
	next    *http.Client
	policy  *retryPolicy
	limiter *limiter
	// attemptTimeout ends a small request that a server answers byte by byte.
	attemptTimeout time.Duration
}

func withRetries(client *http.Client, policy *retryPolicy, stallTimeout time.Duration) *http.Client {
	return &http.Client{Transport: &retryTransport{client, policy, newLimiter(), 3 * stallTimeout}, CheckRedirect: client.CheckRedirect}
}

// CloseIdleConnections is called by the method of http.Client with that name.
func (t *retryTransport) CloseIdleConnections() { t.next.CloseIdleConnections() }

// RoundTrip implements http.RoundTripper. It returns the outcome of the last attempt.
func (t *retryTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	r, err := makeRepeatable(r)
	if err != nil {
		return nil, err
	}

	ctx, retries := r.Context(), t.policy.begin()
	for {
		if err := t.limiter.acquire(ctx); err != nil {
			return nil, err
		}
		attemptedAt := time.Now()
		response, failure, err := t.attempt(r)
		t.limiter.release(failure.isThrottling)

		if !failure.isRepeatable() || ctx.Err() != nil {
			return response, err
		}
		if retries.awaitNext(ctx, failure, attemptedAt) {
			continue
		}
		if errors.Is(ctx.Err(), context.Canceled) {
			return nil, ctx.Err()
		}
		return response, err
	}
}

// makeRepeatable returns a request whose body can be sent again. The SDKs send objects in parts, so a copy has at most partSize.
func makeRepeatable(r *http.Request) (*http.Request, error) {
	if r.Body == nil || r.Body == http.NoBody {
		return r, nil
	}
	defer r.Body.Close()
	if r.GetBody != nil {
		return r, nil
	}

	body := bytes.NewBuffer(make([]byte, 0, max(0, r.ContentLength)+bytes.MinRead))
	if _, err := body.ReadFrom(r.Body); err != nil {
		return nil, err
	}
	r = r.WithContext(r.Context())
	r.GetBody = func() (io.ReadCloser, error) { return io.NopCloser(bytes.NewReader(body.Bytes())), nil }
	return r, nil
}

// attempt sends a request once. The fault is zero for a success. Only the body of a download is still to be read.
func (t *retryTransport) attempt(original *http.Request) (_ *http.Response, _ fault, err error) {
	ctx, cancel := context.WithCancelCause(original.Context())
	if original.ContentLength <= smallRequestBytes {
		defer time.AfterFunc(t.policy.limitAttempt(t.attemptTimeout), func() { cancel(errStalled) }).Stop()
	}
	t.policy.beginWait()
	defer t.policy.endWait()

	response, err := t.send(original.WithContext(ctx))
	if onBreak, isDownload := ctx.Value(downloadKey{}).(context.CancelCauseFunc); isDownload && err == nil && response.StatusCode < http.StatusMultipleChoices {
		response.Body = &downloadBody{response.Body, onBreak, cancel}
		return response, fault{}, nil
	}
	defer cancel(nil)

	var body []byte
	if err == nil {
		body, err = bufferBody(response)
	}
	if err != nil {
		err = withStallCause(ctx, err)
		return nil, classify(err), err
	}

	failure := judgeResponse(response, body)
	if !failure.isRepeatable() {
		t.policy.recordProgress()
	}
	return response, failure, nil
}

func (t *retryTransport) send(r *http.Request) (response *http.Response, err error) {
	if r.GetBody != nil {
		if r.Body, err = r.GetBody(); err != nil {
			return nil, err
		}
	}
	if response, err = t.next.Transport.RoundTrip(r); err == nil {
		t.policy.recordAnswer()
	}
	return response, err
}

// bufferBody reads a response into memory, so that a connection that breaks within it fails the attempt and not the SDK's parser.
func bufferBody(response *http.Response) ([]byte, error) {
	defer response.Body.Close()

	body := bytes.NewBuffer(make([]byte, 0, min(max(0, response.ContentLength), 1<<20)+bytes.MinRead))
	if _, err := body.ReadFrom(io.LimitReader(response.Body, maxAnswerBytes+1)); err != nil {
		return nil, err
	}
	if body.Len() > maxAnswerBytes {
		return nil, errOversizedAnswer
	}
	response.Body = io.NopCloser(bytes.NewReader(body.Bytes()))
	return body.Bytes(), nil
}

// downloadKey marks the context of a download. Its value cancels that context.
type downloadKey struct{}

// downloadBody is the body of an object. If it breaks, it cancels its download: Google's client would otherwise reconnect by itself,
// without a pause and without an end.
type downloadBody struct {
	io.ReadCloser
	onBreak, onClose context.CancelCauseFunc
}

// Read implements io.Reader.
func (b *downloadBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err != nil && !errors.Is(err, io.EOF) {
		b.onBreak(err)
	}
	return n, err
}

// Close implements io.Closer.
func (b *downloadBody) Close() error {
	defer b.onClose(nil)
	return b.ReadCloser.Close()
}
