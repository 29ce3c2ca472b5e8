package store

import (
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

	"cloud.google.com/go/storage"
	"github.com/Azure/azure-sdk-for-go/sdk/azidentity"
	"gocloud.dev/gcerrors"
	"golang.org/x/oauth2"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// maxDetailBytes limits the store's explanation in a message.
const maxDetailBytes = 512

// These errors originate in this package, not in an SDK.
var (
	errNoDirectory = errors.New("no such directory")
	errNoIdentity  = errors.New("no cloud identity")
	errStalled     = errors.New("no progress in time")
)

// translateError converts an SDK error into an *Error that is safe to show to the user. op is the verb that starts the
// message.
func (s *Store) translateError(op, key string, err error) error {
	if _, translated := errors.AsType[*Error](err); translated || err == nil {
		return err
	}
	reason, detail := classify(err)
	if reason == Interrupted && errors.Is(err, errStalled) && s.location.scheme != schemeFile && s.bytesTransferred.Load() == 0 {
		// No byte was ever transferred, so the store is unreachable and was not interrupted.
		reason = Unreachable
	}
	if reason == NotFound && (op == opWrite || key == "" || op == "list") {
		// A write or a listing needs no existing object, so the bucket must be missing.
		reason = WrongBucket
	}
	hint := s.selectHint(op, reason)
	if _, hasAnswered := extractResponse(err); hasAnswered && reason == Interrupted {
		hint = temporaryErrorHint
	}
	if detail != "" {
		// Redact first, because a truncated credential would not be recognized.
		hint.cause += " (" + bounds.Truncate(bounds.SanitizeText(s.redactor.Replace(detail)), maxDetailBytes) + ")"
	}
	e := &Error{Reason: reason, Message: fmt.Sprintf("%s %s: %s: %s", op, s.URL(key), hint.cause, hint.advice)}
	for _, ctxErr := range []error{context.Canceled, context.DeadlineExceeded} {
		if errors.Is(err, ctxErr) {
			e.cause = ctxErr
		}
	}
	return e
}

// withStallCause replaces err with errStalled if the stall timeout cancelled ctx.
func withStallCause(ctx context.Context, err error) error {
	if err != nil && errors.Is(context.Cause(ctx), errStalled) {
		return errStalled
	}
	return err
}

// classify returns the reason for err and a detail from the store's response. The detail contains only the store's
// explanation or a root cause, because the wrapping errors contain URLs, headers and bodies.
func classify(err error) (Reason, string) {
	switch {
	case errors.Is(err, errStalled):
		return Interrupted, errStalled.Error()
	case errors.Is(err, errNoIdentity):
		return NoIdentity, ""
	case errors.Is(err, errNoDirectory):
		return WrongBucket, errNoDirectory.Error()
	}
	if tunnelErr, ok := errors.AsType[tunnelError](err); ok {
		return Unreachable, tunnelErr.Error()
	}
	if response, ok := extractResponse(err); ok {
		return response.reason(), response.describe()
	}
	for _, classifier := range []func(error) (Reason, string, bool){classifyAuthError, classifyNetworkError, classifyFileError} {
		if reason, detail, ok := classifier(err); ok {
			return reason, detail
		}
	}
	switch gcerrors.Code(err) {
	case gcerrors.NotFound:
		return NotFound, ""
	case gcerrors.FailedPrecondition:
		return Exists, ""
	case gcerrors.PermissionDenied:
		return AccessDenied, ""
	}
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		return Unknown, errno.Error()
	}
	return Unknown, fmt.Sprintf("%T", rootCause(err))
}

// classifyAuthError recognizes failures to obtain a token or a cloud identity.
func classifyAuthError(err error) (Reason, string, bool) {
	if tokenErr, ok := errors.AsType[*oauth2.RetrieveError](err); ok && tokenErr.Response != nil {
		response := errorResponse{status: tokenErr.Response.StatusCode, code: tokenErr.ErrorCode}
		reason := response.reason()
		if reason != Interrupted && reason != ProxyDenied {
			reason = BadCredentials
		}
		return reason, strings.TrimSpace(response.describe() + " at the token's server"), true
	}
	// Google's oauth2 package does not wrap the cause, so only its text is available.
	if text := err.Error(); strings.Contains(text, "cannot fetch token") {
		switch {
		case strings.Contains(text, "x509:"):
			return UntrustedCertificate, "at the token's server", true
		case strings.Contains(text, "dial tcp"):
			return Unreachable, "the token's server", true
		case strings.Contains(text, "timeout"), strings.Contains(text, "EOF"):
			return Interrupted, "the token's server", true
		}
		return Unreachable, "the token's server", true
	}
	var authErr *azidentity.AuthenticationFailedError
	var credentialErr interface{ NonRetriable() }
	if errors.As(err, &authErr) || errors.As(err, &credentialErr) {
		return NoIdentity, "", true
	}
	// The AWS SDK has no error type for missing credentials.
	if text := err.Error(); strings.Contains(text, "get credentials") || strings.Contains(text, "get identity") ||
		strings.Contains(text, "refresh cached credentials") {
		return NoIdentity, "", true
	}
	return "", "", false
}

// classifyNetworkError recognizes TLS, DNS, connection and timeout errors.
func classifyNetworkError(err error) (Reason, string, bool) {
	var verifyErr *tls.CertificateVerificationError
	var unknownCAErr x509.UnknownAuthorityError
	var hostnameErr x509.HostnameError
	var invalidCertErr x509.CertificateInvalidError
	if errors.As(err, &verifyErr) || errors.As(err, &unknownCAErr) || errors.As(err, &hostnameErr) || errors.As(err, &invalidCertErr) {
		return UntrustedCertificate, rootCause(err).Error(), true
	}
	if opErr, ok := errors.AsType[*net.OpError](err); ok && opErr.Op == "proxyconnect" {
		return Unreachable, "at the proxy: " + rootCause(opErr).Error(), true
	}
	var recordErr tls.RecordHeaderError
	if errors.As(err, &recordErr) || strings.Contains(err.Error(), "server gave HTTP response to HTTPS client") {
		return Unreachable, "the server does not speak TLS: is the endpoint http:// instead of https://", true
	}
	if dnsErr, ok := errors.AsType[*net.DNSError](err); ok {
		return Unreachable, "no address for " + dnsErr.Name, true
	}
	if opErr, ok := errors.AsType[*net.OpError](err); ok {
		if opErr.Op == "dial" {
			return Unreachable, rootCause(opErr).Error(), true
		}
		return Interrupted, rootCause(opErr).Error(), true
	}
	var netErr net.Error
	switch {
	case errors.Is(err, io.ErrUnexpectedEOF), errors.Is(err, io.EOF), errors.Is(err, net.ErrClosed),
		errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return Interrupted, "the connection was lost", true
	case errors.Is(err, context.Canceled):
		return Interrupted, "told to stop", true
	case errors.Is(err, context.DeadlineExceeded), errors.Is(err, os.ErrDeadlineExceeded), errors.As(err, &netErr) && netErr.Timeout():
		return Interrupted, errStalled.Error(), true
	}
	return "", "", false
}

// classifyFileError recognizes file system errors, and the equivalent errors of the GCS client.
func classifyFileError(err error) (Reason, string, bool) {
	detail := ""
	if errno, ok := errors.AsType[syscall.Errno](err); ok {
		detail = errno.Error()
	}
	switch {
	case errors.Is(err, storage.ErrBucketNotExist):
		return WrongBucket, "", true
	case errors.Is(err, syscall.ENOTDIR):
		return WrongBucket, detail, true
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, storage.ErrObjectNotExist):
		return NotFound, "", true
	case errors.Is(err, fs.ErrExist):
		return Exists, "", true
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT), errors.Is(err, syscall.EFBIG):
		return StoreFull, detail, true
	case errors.Is(err, syscall.EROFS):
		return ReadOnly, detail, true
	case errors.Is(err, fs.ErrPermission):
		return AccessDenied, detail, true
	case errors.Is(err, syscall.EIO), errors.Is(err, syscall.ESTALE), errors.Is(err, syscall.ETIMEDOUT):
		return Interrupted, detail, true
	}
	return "", "", false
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
