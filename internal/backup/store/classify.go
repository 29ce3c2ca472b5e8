package store

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"net/url"
	"os"
	"strings"
	"syscall"

	"cloud.google.com/go/compute/metadata"
	"cloud.google.com/go/storage"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"gocloud.dev/gcerrors"
	"golang.org/x/oauth2"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxDetailBytes limits the store's explanation in a message.
const maxDetailBytes = 512

// These errors originate in this package, not in an SDK.
var (
	errNoDirectory = errors.New("no such directory")
	errNoIdentity  = errors.New("no cloud identity")
	errStalled     = errors.New("timed out")

	errOversizedAnswer = errors.New("the answer is too large")
	errServerSpeaksTLS = errors.New("the endpoint has http://, but the server speaks TLS")
)

// translateError converts an SDK error into an *Error that is safe to show to the user. op is the verb of the message.
func (s *Store) translateError(op, key string, err error) error {
	if _, translated := errors.AsType[*Error](err); translated || err == nil {
		return err
	}
	f := classify(err)
	if f.reason == Interrupted && errors.Is(err, errStalled) && s.location.scheme != schemeFile && s.bytesTransferred.Load() == 0 {
		// No byte was ever transferred, so the store is unreachable and was not interrupted.
		f.reason = Unreachable
	}
	needsNoObject := op == opWrite || op == opList || key == ""
	if f.reason == NotFound && needsNoObject {
		f.reason = WrongBucket
		if s.location.endpointNamesBucket() { // The server has found the bucket, and taken its second mention for an object.
			f = fault{reason: BadLocation}.because("the endpoint must not contain the bucket's name, which the store's URL already has", advice.SetStoreEndpoint)
		}
	}
	e := &Error{Reason: f.reason, Message: fmt.Sprintf("cannot %s %s, because %s", op, s.URL(key), s.describeFault(f))}
	for _, ctxErr := range []error{context.Canceled, context.DeadlineExceeded} {
		if errors.Is(err, ctxErr) {
			e.cause = ctxErr
		}
	}
	return backupformat.Advise(e, s.selectAdvice(op, f)...)
}

// describeFault returns a clause that is safe to show to the user.
func (s *Store) describeFault(f fault) string {
	cause := cmp.Or(f.cause, causes[f.reason])
	if s.location.scheme == schemeFile {
		cause = cmp.Or(f.cause, volumeCauses[f.reason], cause)
	}
	if f.detail == "" {
		return cause
	}

	// Redact first, because a truncated credential would not be recognized.
	return cause + " (" + bounds.Truncate(bounds.SanitizeText(s.redactor.Replace(f.detail)), maxDetailBytes) + ")"
}

// withStallCause replaces err with errStalled if the stall timeout cancelled ctx.
func withStallCause(ctx context.Context, err error) error {
	if err != nil && errors.Is(context.Cause(ctx), errStalled) {
		return errStalled
	}
	return err
}

// classify judges err. The detail contains only the store's explanation or a root cause, because the wrapping errors contain URLs,
// headers and bodies.
func classify(err error) fault {
	switch {
	case errors.Is(err, errStalled):
		return fault{reason: Interrupted, detail: errStalled.Error()}
	case errors.Is(err, errOversizedAnswer):
		return fault{reason: Unknown, detail: errOversizedAnswer.Error()}
	case errors.Is(err, errNoIdentity):
		return classifyMissingIdentity(err)
	case errors.Is(err, errNoDirectory):
		return fault{reason: WrongBucket}
	}
	if tunnelErr, ok := errors.AsType[tunnelError](err); ok {
		return fault{reason: Unreachable, detail: tunnelErr.Error()}
	}
	if response, ok := extractResponse(err); ok {
		return response.classify()
	}
	for _, classifier := range []func(error) fault{classifyAuthError, classifyTLSError, classifyNetworkError, classifyFileError} {
		if f := classifier(err); f.reason != "" {
			return f
		}
	}
	switch gcerrors.Code(err) {
	case gcerrors.NotFound:
		return fault{reason: NotFound}
	case gcerrors.FailedPrecondition:
		return fault{reason: Exists}
	case gcerrors.PermissionDenied:
		return fault{reason: AccessDenied}
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return fault{reason: Unknown, detail: errno.Error()}
	}
	return fault{reason: Unknown} // The text of an unknown error may quote a server that is no store.
}

// classifyMissingIdentity tells a metadata server that refuses, as it does without a binding for Workload Identity, from an absent one.
func classifyMissingIdentity(err error) fault {
	f := fault{reason: NoIdentity}
	if refusal, ok := errors.AsType[*metadata.Error](err); ok {
		f.cause, f.detail = "Google's metadata server issues no token for the Job's ServiceAccount", fmt.Sprint("HTTP ", refusal.Code)
	}
	return f
}

// classifyAuthError recognizes failures to obtain a token or a cloud identity. Like the other classifiers, it returns zero for any other error.
func classifyAuthError(err error) fault {
	if tokenErr, ok := errors.AsType[*oauth2.RetrieveError](err); ok && tokenErr.Response != nil {
		response := errorResponse{status: tokenErr.Response.StatusCode, code: tokenErr.ErrorCode}
		f := fault{reason: response.reason(), detail: strings.TrimSpace(response.describe() + " at the token's server")}
		if f.reason == Interrupted {
			return f.because("no access token was issued", advice.CheckStoreNetwork)
		} else if f.reason != ProxyDenied {
			f.reason = BadCredentials
		}
		return f
	}
	// Google's oauth2 package does not wrap the cause, so only its text is available.
	if text := err.Error(); strings.Contains(text, "cannot fetch token") {
		f := fault{reason: Unreachable}
		switch {
		case strings.Contains(text, "x509:"):
			return fault{reason: UntrustedCertificate, detail: "at the token's server"}
		case !strings.Contains(text, "dial tcp") && (strings.Contains(text, "timeout") || strings.Contains(text, "EOF")):
			f.reason = Interrupted
		}
		return f.because("the token's server does not answer", advice.CheckStoreNetwork)
	}
	var authErr *azidentity.AuthenticationFailedError
	var credentialErr interface{ NonRetriable() }
	// The AWS SDK has no error type for missing credentials.
	if text := err.Error(); errors.As(err, &authErr) || errors.As(err, &credentialErr) || strings.Contains(text, "get credentials") ||
		strings.Contains(text, "get identity") || strings.Contains(text, "refresh cached credentials") {
		return fault{reason: NoIdentity}
	}
	return fault{}
}

// classifyTLSError tells apart the faults of a certificate, because another CA cures only one of them.
func classifyTLSError(err error) fault {
	f := fault{reason: UntrustedCertificate, detail: strings.TrimPrefix(rootCause(err).Error(), "x509: ")}
	switch {
	case errors.As(err, new(x509.HostnameError)):
		return f.because("the server's certificate is for another host", advice.SetStoreEndpoint, advice.CheckStoreServer)
	case errors.As(err, new(x509.CertificateInvalidError)):
		return f.because("the server's certificate is not valid", advice.CheckStoreServer)
	case errors.As(err, new(*tls.CertificateVerificationError)), errors.As(err, new(x509.UnknownAuthorityError)):
		return f
	}
	return fault{}
}

// classifyNetworkError recognizes DNS, connection and timeout errors.
func classifyNetworkError(err error) fault {
	if opErr, ok := errors.AsType[*net.OpError](err); ok && opErr.Op == "proxyconnect" {
		return fault{reason: Unreachable, detail: rootCause(opErr).Error()}.because("the proxy cannot be reached", advice.CheckStoreNetwork)
	}
	if errors.As(err, new(tls.RecordHeaderError)) || strings.Contains(err.Error(), "server gave HTTP response to HTTPS client") {
		return fault{reason: BadLocation}.because("the endpoint has https://, but the server does not speak TLS", advice.SetStoreEndpoint)
	}
	if strings.Contains(err.Error(), errServerSpeaksTLS.Error()) { // Some SDKs keep only the text of an error.
		return fault{reason: BadLocation}.because(errServerSpeaksTLS.Error(), advice.SetStoreEndpoint)
	}
	if dnsErr, ok := errors.AsType[*net.DNSError](err); ok {
		return fault{reason: Unreachable, cause: "DNS gives no address for " + bounds.SanitizeText(dnsErr.Name), detail: dnsErr.Err}
	}
	if opErr, ok := errors.AsType[*net.OpError](err); ok {
		if opErr.Op == "dial" {
			return fault{reason: Unreachable, detail: rootCause(opErr).Error()}
		}
		return fault{reason: Interrupted, detail: rootCause(opErr).Error()}
	}
	var netErr net.Error
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF), errors.Is(err, net.ErrClosed),
		errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return fault{reason: Interrupted}
	case errors.Is(err, context.Canceled):
		return fault{reason: Interrupted, cause: "the Job was told to stop"}
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded), errors.As(err, &netErr) && netErr.Timeout():
		return fault{reason: Interrupted}.because("the request timed out", advice.CheckStoreServer)
	}
	return fault{}
}

// classifyFileError recognizes file system errors, and the equivalent errors of the GCS client.
func classifyFileError(err error) (f fault) {
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		f.detail = errno.Error()
	}
	switch {
	case errors.Is(err, storage.ErrBucketNotExist), errors.Is(err, syscall.ENOTDIR):
		return fault{reason: WrongBucket}
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, storage.ErrObjectNotExist):
		return fault{reason: NotFound}
	case errors.Is(err, fs.ErrExist):
		return fault{reason: Exists}
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT), errors.Is(err, syscall.EFBIG):
		f.reason = StoreFull
	case errors.Is(err, syscall.EROFS):
		f.reason = ReadOnly
	case errors.Is(err, fs.ErrPermission):
		f.reason = AccessDenied
	case errors.Is(err, syscall.EIO), errors.Is(err, syscall.ESTALE), errors.Is(err, syscall.ETIMEDOUT):
		f.reason = Interrupted
	}
	return f
}

// rootCause unwraps err completely. In particular, this removes the request's URL.
func rootCause(err error) error {
	if urlErr, ok := errors.AsType[*url.Error](err); ok {
		err = urlErr.Err
	}
	for {
		next := errors.Unwrap(err)
		if joined, ok := err.(interface{ Unwrap() []error }); ok && len(joined.Unwrap()) > 0 {
			next = joined.Unwrap()[0]
		}
		if next == nil {
			return err
		}
		err = next
	}
}
