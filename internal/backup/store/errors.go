package store

import (
	"context"
	"errors"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Reason says why a store does not do what it is asked.
type Reason = backupformat.Reason

// What a store says; see internal/backup/backupformat.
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

// Error is what every call of a store fails with. It wraps no error of an SDK:
// those may tell credentials.
type Error struct {
	Reason Reason
	// Message names what was done, the place, the cause and the fix.
	Message string
	// cause is the context's error or none.
	cause error
}

// Error implements error.
func (e *Error) Error() string { return e.Message }

// Unwrap gives context.Canceled or context.DeadlineExceeded, where the caller's
// context ended.
func (e *Error) Unwrap() error { return e.cause }

// ReasonOf gives the reason that an error of a store has; Unknown for others.
func ReasonOf(err error) Reason {
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Reason
	}
	return Unknown
}

// Passing is true for errors that another attempt may not meet.
func Passing(err error) bool {
	e, ok := errors.AsType[*Error](err)
	if !ok || errors.Is(err, context.Canceled) {
		return false
	}
	return e.Reason == Unreachable || e.Reason == Interrupted || e.Reason == Unknown
}

// fixes say what to do about a reason.
var fixes = map[Reason]string{
	NotFound:             "there is no such object: list what there is",
	Exists:               "there is such an object already: choose another name, or delete it first",
	AccessDenied:         "the credentials may not do this: grant them to list, read, write and delete objects there",
	BadCredentials:       "the credentials are not accepted: fix the Secret, or the identity of the ServiceAccount",
	UntrustedCertificate: "the server's certificate is not trusted: give the certificate of its authority as ca.crt in the store's Secret, and the endpoint by a name in the server's certificate",
	WrongBucket:          "there is no such bucket or directory, or it is in another region: create it, or fix URL, endpoint and region",
	StoreFull:            "there is no room left: make room or raise the quota",
	ReadOnly:             "the store takes no writes: make it writable, or use another",
	Unreachable:          "nothing answers there: fix the endpoint, or the network between",
	Interrupted:          "the connection was lost or made no progress: try again, and look at the store's load and the network between",
	Unknown:              "look at the store's own log",
}

// volumeFixes replace those that name credentials or a log: a volume has neither.
var volumeFixes = map[Reason]string{
	AccessDenied: "the Job may not do this on the volume: let user 65532 read and write there",
	Unknown:      "check the volume, and the path in the store's URL",
}
