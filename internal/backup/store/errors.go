package store

import (
	"cmp"
	"context"
	"errors"

	"github.com/quorate/quorate/internal/backup/backupformat"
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

// IsRefusal reports whether the store has understood a request and definitely not carried it out.
func IsRefusal(err error) bool {
	reason := ReasonOf(err)
	return reason == AccessDenied || reason == ReadOnly || reason == Refused || reason == ColdStorage
}

// hint explains a reason to the user.
type hint struct{ cause, advice string }

var hints = map[Reason]hint{
	NotFound:       {"there is no such object", "check the name, and the URL of the EtcdBackupStore"},
	Exists:         {"there is such an object already", "choose another name, or delete it first"},
	AccessDenied:   {"the store denies access", "allow the credentials to list, read, write and delete objects there"},
	BadCredentials: {"the credentials are not accepted", "fix the Secret, or the identity of the ServiceAccount"},
	NoIdentity:     {"the Secret has no credentials, and the pod got no cloud identity", "fix the Secret, or the identity of the ServiceAccount"},
	UntrustedCertificate: {"the server's certificate is not trusted",
		"give the certificate of its authority as ca.crt in the store's Secret, and the endpoint by a name in the server's certificate"},
	WrongBucket: {"there is no such bucket or directory, or it is in another region",
		"create it, or fix endpoint and region; another URL needs a new EtcdBackupStore"},
	StoreFull: {"there is no room left", "make room or raise the quota"},
	ReadOnly:  {"the store takes no writes", "make it writable, or use another"},
	Refused:   {"the store refuses the request", "correct the settings of the bucket, or the store's Secret"},
	ProxyDenied: {"the proxy denies the connection",
		"allow the host in the proxy; or, in the store's Secret, set https-proxy or http-proxy with user and password, or list the host under no-proxy"},
	ColdStorage: {"it is in an archival storage class, such as S3 Glacier or Azure Archive",
		"restore or rehydrate it in the store, and limit the lifecycle rule to backups that no recovery needs"},
	Unreachable: {"nothing answers there", "fix the endpoint, or the network or proxy between"},
	Interrupted: {"the connection was lost or made no progress", "try again, and look at the store's load and the network between"},
	Unknown:     {"the request failed", "look at the store's own log"},
}

// temporaryErrorHint replaces the hint for Interrupted if the store has answered, so that the connection is not blamed.
var temporaryErrorHint = hint{"the store answers with an error that may be temporary", "try again, and look at the store's load and its own log"}

// volumeHints overrides the hints that mention credentials or a log, because a volume has neither.
var volumeHints = map[Reason]hint{
	AccessDenied: {"the Job may not do this on the volume", "let the Job's user (by default 65532) read and write there"},
	Unknown:      {"the operation failed", "check the volume, and the path in the store's URL"},
}

// selectHint returns the hint for a failed operation. A store reports a violated rule of the bucket like a missing
// permission, so the advice names the rule that can apply to the operation.
func (s *Store) selectHint(op string, reason Reason) hint {
	h := hints[reason]
	switch {
	case s.location.scheme == schemeFile:
		return cmp.Or(volumeHints[reason], h)
	case reason != AccessDenied && reason != Refused:
	case op == opDelete:
		h.advice = "if the object is locked, keep backups for longer than the lock lasts; otherwise allow the credentials to delete objects there"
	case op == opAbortUploads:
		h.advice = "allow s3:ListBucketMultipartUploads and s3:AbortMultipartUpload, or let a lifecycle rule of the bucket abort them"
	case op == opWrite && s.location.scheme == schemeS3:
		h.advice = "if the bucket requires encryption, set " + fileEncryption + " (and " + fileKMSKeyID + ") in the store's Secret; otherwise " + h.advice
	}
	return h
}

// These operations have advice of their own. The values start the message.
const (
	opWrite        = "write"
	opDelete       = "delete"
	opAbortUploads = "abort unfinished uploads in"
)
