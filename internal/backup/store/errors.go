package store

import (
	"context"
	"errors"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Reason is the cause of a failed store operation.
type Reason = backupformat.Reason

// These are the reasons that a store returns. Package backupformat documents them.
const (
	NotFound             = backupformat.NotFound
	Exists               = backupformat.Exists
	AccessDenied         = backupformat.AccessDenied
	BadCredentials       = backupformat.BadCredentials
	UntrustedCertificate = backupformat.UntrustedCertificate
	WrongBucket          = backupformat.WrongBucket
	StoreFull            = backupformat.StoreFull
	ReadOnly             = backupformat.ReadOnly
	Unreachable          = backupformat.Unreachable
	Interrupted          = backupformat.Interrupted
	BadLocation          = backupformat.BadLocation
	Unknown              = backupformat.Unknown
)

// Error is the error type of all store operations. It does not wrap the SDK's error, which may contain credentials.
type Error struct {
	Reason Reason
	// Message names the operation, the location, the cause and the fix.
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

// IsTransient reports whether a retry may succeed after err.
func IsTransient(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok || errors.Is(err, context.Canceled) {
		return false
	}
	return e.Reason == Unreachable || e.Reason == Interrupted || e.Reason == Unknown
}

// hints holds the explanation and the advice for each reason.
var hints = map[Reason]string{
	NotFound:       "there is no such object: list what there is",
	Exists:         "there is such an object already: choose another name, or delete it first",
	AccessDenied:   "the credentials may not do this: grant them to list, read, write and delete objects there",
	BadCredentials: "the credentials are not accepted: fix the Secret, or the identity of the ServiceAccount",
	UntrustedCertificate: "the server's certificate is not trusted: " +
		"give the certificate of its authority as ca.crt in the store's Secret, and the endpoint by a name in the server's certificate",
	WrongBucket: "there is no such bucket or directory, or it is in another region: create it, or fix URL, endpoint and region",
	StoreFull:   "there is no room left: make room or raise the quota",
	ReadOnly:    "the store takes no writes: make it writable, or use another",
	Unreachable: "nothing answers there: fix the endpoint, or the network between",
	Interrupted: "the connection was lost or made no progress: try again, and look at the store's load and the network between",
	Unknown:     "look at the store's own log",
}

// volumeHints overrides the hints that mention credentials or a log, because a volume has neither.
var volumeHints = map[Reason]string{
	AccessDenied: "the Job may not do this on the volume: let user 65532 read and write there",
	Unknown:      "check the volume, and the path in the store's URL",
}
