// Package peercall lets the agents of one cluster ask each other on the probe port. That port has no TLS, so requests and answers
// are signed. They are not secret.
package peercall

import (
	"context"
	"crypto/hmac"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"github.com/quorate/quorate/internal/lib/bounds"
)

const (
	signatureHeader = "Quorate-Signature"
	maxAnswerBytes  = 16 << 10
)

// Anybody on the network can cause these errors of Call.
var (
	// ErrNotSigned means that an answer has arrived, but without the receiver's signature.
	ErrNotSigned = errors.New("the answer is not signed by the member")
	// ErrUnknownPath is how an agent answers that does not have the path yet.
	ErrUnknownPath = errors.New("the member does not know this request")
)

// transport uses no proxy. It keeps no connection, because one to the former address of a pod would hang.
var transport = &http.Transport{DisableKeepAlives: true, MaxResponseHeaderBytes: bounds.MaxHeaderBytes}

// Signer returns a signature that only the members of one cluster can compute.
type Signer func(text string) string

// A request names its receiver and has a random part. The signature of the answer covers that of the request.

func (sign Signer) signRequest(receiver string, u *url.URL) string {
	return sign(fmt.Sprintf("request %s %s", receiver, u.RequestURI()))
}

func (sign Signer) signAnswer(requestSignature string, body []byte) string {
	return sign(fmt.Sprintf("answer %s %s", requestSignature, body))
}

// Request is a call of one member.
type Request struct {
	// Address is HOST:PORT. Receiver is the name that the member there has given to Serve.
	Address, Receiver string
	Path              string
	Query             url.Values
}

// Call decodes the receiver's JSON into answer.
func (sign Signer) Call(ctx context.Context, r Request, answer any) error {
	u := &url.URL{Scheme: "http", Host: r.Address, Path: r.Path, RawQuery: r.Query.Encode() + "&nonce=" + rand.Text()}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, u.String(), nil)
	if err != nil {
		return err
	}
	signature := sign.signRequest(r.Receiver, u)
	request.Header.Set(signatureHeader, signature)

	response, err := transport.RoundTrip(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()

	body, err := io.ReadAll(io.LimitReader(response.Body, maxAnswerBytes))
	if err != nil {
		return err
	}

	switch {
	case response.StatusCode == http.StatusNotFound:
		return ErrUnknownPath
	case !hmac.Equal([]byte(response.Header.Get(signatureHeader)), []byte(sign.signAnswer(signature, body))):
		return ErrNotSigned
	}
	return json.Unmarshal(body, answer)
}

// ReadUnsignedStatus returns the HTTP status of a path, or 0 if there is no response. Anybody on the network can forge it.
func ReadUnsignedStatus(ctx context.Context, address, path string) int {
	request, err := http.NewRequestWithContext(ctx, http.MethodHead, "http://"+address+path, nil)
	if err != nil {
		return 0
	}

	response, err := transport.RoundTrip(request)
	if err != nil {
		return 0
	}
	_ = response.Body.Close()
	return response.StatusCode
}

// IsCall reports whether a request claims to come from Call. Only Serve verifies that.
func IsCall(r *http.Request) bool { return r.Header.Get(signatureHeader) != "" }

// Serve responds with the result of answer, if a member has signed the request for this receiver.
func (sign Signer) Serve(w http.ResponseWriter, r *http.Request, receiver string, answer func() any) {
	signature := r.Header.Get(signatureHeader)
	if !hmac.Equal([]byte(signature), []byte(sign.signRequest(receiver, r.URL))) {
		http.Error(w, "only a member can send this request", http.StatusForbidden)
		return
	}

	body, err := json.Marshal(answer())
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set(signatureHeader, sign.signAnswer(signature, body))
	_, _ = w.Write(body)
}
