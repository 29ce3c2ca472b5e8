package store

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

// Reason is the cause of a failed store operation.
type Reason = backupformat.Reason

// These are the reasons that a store returns. Package backupformat documents them.
var (
	NotFound             = backupformat.NotFound
	Exists               = backupformat.ObjectExists
	AccessDenied         = backupformat.AccessDenied
	BadCredentials       = backupformat.BadCredentials
	UntrustedCertificate = backupformat.UntrustedCertificate
	WrongBucket          = backupformat.WrongBucket
	StoreFull            = backupformat.StoreFull
	ReadOnly             = backupformat.ReadOnly
	Unreachable          = backupformat.Unreachable
	Interrupted          = backupformat.Interrupted
	BadLocation          = backupformat.BadLocation
	NoIdentity           = backupformat.NoIdentity
	Refused              = backupformat.StoreRefused
	ProxyDenied          = backupformat.ProxyDenied
	ColdStorage          = backupformat.ColdStorage
	Unknown              = backupformat.Unknown
)

// Error is the error type of all store operations. It does not wrap the SDK's error, which may contain credentials.
type Error struct {
	Reason Reason
	// Message is one sentence with the operation, the location and the cause.
	Message string
	// cause is the context's error, or nil.
	cause error
}

// Error implements error.
func (e *Error) Error() string { return e.Message }

// Unwrap returns context.Canceled or context.DeadlineExceeded if the caller's context ended, and nil otherwise.
func (e *Error) Unwrap() error { return e.cause }

// ReasonOf returns the reason of a store error, or Unknown for any other error.
func ReasonOf(err error) Reason {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Reason
	}
	return Unknown
}

// IsTransient reports whether a later attempt of a whole operation may succeed. The store has already repeated the request.
func IsTransient(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok || errors.Is(err, context.Canceled) {
		return false
	}
	return e.Reason == Unreachable || e.Reason == Interrupted || e.Reason == Unknown
}

// IsRefusal reports whether the store has understood a request and definitely not carried it out.
func IsRefusal(err error) bool {
	reason := ReasonOf(err)
	return reason == AccessDenied || reason == ReadOnly || reason == Refused || reason == ColdStorage
}

// fault is the judgement of a failed request.
type fault struct {
	reason Reason
	// cause follows "because". It is empty if the one in causes applies. detail quotes the store or the system, and may be empty.
	cause, detail string
	// advice is empty if the reason determines it.
	advice []advice.Advice

	// isFinal is true if the same request would fail again, although the reason is a transient one.
	isFinal bool
	// isThrottling is true if the store asks for fewer requests. retryAfter is the pause that it asks for, or zero.
	isThrottling bool
	retryAfter   time.Duration
}

// isRepeatable reports whether the same request may succeed later.
func (f fault) isRepeatable() bool {
	return (f.reason == Unreachable || f.reason == Interrupted) && !f.isFinal
}

// because returns the fault with a more specific cause.
func (f fault) because(cause string, a ...advice.Advice) fault {
	f.cause, f.advice = cause, a
	return f
}

// causes claim only what every fault with that reason shows.
var causes = map[Reason]string{
	NotFound:             "the object does not exist",
	Exists:               "the object already exists",
	AccessDenied:         "access is denied",
	BadCredentials:       "the credentials are rejected",
	NoIdentity:           "the Job has no credentials, and got no cloud identity",
	UntrustedCertificate: "the server's certificate is not trusted",
	WrongBucket:          "the server finds no such bucket",
	StoreFull:            "the store has no space or quota left",
	ReadOnly:             "the store does not allow this operation",
	Refused:              "the store refuses the request",
	ProxyDenied:          "the proxy denies the connection",
	ColdStorage:          "it is in an archival storage class",
	Unreachable:          "the connection cannot be established",
	Interrupted:          "the connection was lost or made no progress",
	Unknown:              "of an unexpected error",
}

// volumeCauses replaces the causes that mention a server or a connection.
var volumeCauses = map[Reason]string{WrongBucket: "the store's path is not a directory", Interrupted: "the volume fails or makes no progress"}

// selectAdvice returns the advice for a failed operation, or nil if the reason determines it. A store reports a violated rule of the
// bucket like a missing permission, so the advice names the rule that can apply to the operation.
func (s *Store) selectAdvice(op string, f fault) []advice.Advice {
	switch {
	case f.cause == "" && (f.reason == Interrupted || f.reason == Unknown):
		return []advice.Advice{cmp.Or(advice.CheckStoreNetwork.If(f.reason == Interrupted && s.location.scheme != schemeFile), advice.CheckStoreServer)}
	case s.location.scheme == schemeFile, f.reason != AccessDenied && f.reason != Refused:
	case op == opDelete:
		return []advice.Advice{advice.AllowStoreDeletion}
	case op == opWrite && s.location.scheme == schemeS3:
		return []advice.Advice{cmp.Or(advice.GrantStoreAccess.If(f.reason == AccessDenied), advice.CheckStoreServer), advice.SetStoreEncryption}
	}
	return f.advice
}

// These operations have a cause or advice of their own. The values follow "cannot".
const (
	opList   = "list"
	opWrite  = "write"
	opDelete = "delete"
)
