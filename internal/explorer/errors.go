package explorer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// These are the values of Error.Code.
const (
	CodeConflict        = "conflict"    // The key has changed since it was read.
	CodeCompacted       = "compacted"   // The revision was compacted.
	CodeDenied          = "denied"      // The user or the client certificate lacks permission.
	CodeNotFound        = "missing"     // The target, key or lease does not exist.
	CodeRejected        = "refused"     // The request is not allowed, regardless of permissions.
	CodeUnavailable     = "unavailable" // The etcd cluster does not respond.
	CodeHibernated      = "hibernated"  // The EtcdCluster has spec.hibernated, and no running member.
	CodeDeleted         = "deleted"     // The EtcdCluster was deleted after the explorer had started.
	CodeFull            = "full"        // The database is at its quota. etcd can apply a write, and still report this.
	CodeInvalid         = "invalid"     // The request is malformed.
	CodeArchive         = "archive"     // The Job that reads the archive has failed, or its store.
	CodeBusy            = "busy"        // A concurrency or memory limit was reached.
	CodeUnauthenticated = "unknown"     // The user is not authenticated.
)

var httpStatusByCode = map[string]int{
	CodeConflict: http.StatusConflict, CodeCompacted: http.StatusGone, CodeDenied: http.StatusForbidden, CodeNotFound: http.StatusNotFound,
	CodeRejected: http.StatusUnprocessableEntity, CodeUnavailable: http.StatusServiceUnavailable, CodeInvalid: http.StatusBadRequest,
	CodeBusy: http.StatusTooManyRequests, CodeUnauthenticated: http.StatusUnauthorized, CodeFull: http.StatusInsufficientStorage,
	CodeArchive: http.StatusBadGateway, CodeHibernated: http.StatusServiceUnavailable, CodeDeleted: http.StatusNotFound,
}

func (e *Error) Error() string { return e.Message }

// Errorf returns an *Error with a formatted message. It truncates string and error arguments first, because %q can
// make them four times as long.
func Errorf(code, format string, args ...any) error {
	for i, argument := range args {
		switch argument := argument.(type) {
		case string:
			args[i] = bounds.SanitizeText(argument)
		case error:
			args[i] = bounds.SanitizeError(argument)
		}
	}
	return &Error{Code: code, Message: fmt.Sprintf(format, args...)}
}

// toAPIError converts err to the Error that the browser receives. Every API error passes through it, so it truncates
// the message.
func toAPIError(err error) *Error {
	e := *classifyError(err) // Copy the error, because requests share some errors.
	e.Message = bounds.SanitizeText(e.Message)
	return &e
}

func classifyError(err error) *Error {
	var apiErr *Error
	switch {
	case errors.As(err, &apiErr):
		return apiErr
	case errors.Is(err, keyspace.ErrNoKey):
		return &Error{Code: CodeNotFound, Message: "The key does not exist, or did not exist at that revision."}
	case errors.Is(err, keyspace.ErrNoLease):
		return &Error{Code: CodeNotFound, Message: "This lease has expired or was revoked."}
	case errors.Is(err, keyspace.ErrCompacted):
		return &Error{Code: CodeCompacted, Message: "This revision was compacted: etcd has only later ones. Read the current value."}
	case errors.Is(err, keyspace.ErrHistoryOutOfReach):
		return &Error{Code: CodeRejected, Message: "Older changes are not listed: " + keyspace.ErrHistoryOutOfReach.Error() + "."}
	case errors.Is(err, keyspace.ErrTooLarge):
		return &Error{Code: CodeRejected, Message: "The request is too large. " +
			"etcd accepts at most 1.5 MiB, unless its members run with a larger --max-request-bytes."}
	case status.Code(err) == codes.ResourceExhausted && strings.Contains(err.Error(), "received message larger"):
		return &Error{Code: CodeRejected, Message: "The response from etcd is too large for this explorer. " +
			"Open a folder by its name, or use kubectl quorate etcdctl."}
	case errors.Is(err, keyspace.ErrOutcomeUnknown):
		return &Error{Code: CodeUnavailable, Message: "etcd did not answer in time, and the change may have been made. Read the key again."}
	case errors.Is(err, context.DeadlineExceeded):
		return &Error{Code: CodeUnavailable, Message: "etcd did not answer in time. Try again."}
	}
	return classifyEtcdError(err)
}

const signInAdvice = "To sign in to etcd, run kubectl quorate ui with --etcd-user."

// hasStaleCredentials reports whether a new connection may help, because it reads the Secret of an EtcdUser again.
func hasStaleCredentials(err error) bool {
	return errors.Is(err, keyspace.ErrUnknownUser) || errors.Is(err, rpctypes.ErrAuthFailed)
}

// classifyEtcdError classifies an error from a member, or from the connection to it.
func classifyEtcdError(err error) *Error {
	var etcdErr interface{ Code() codes.Code } // clientv3 wraps the errors of members in a type with this method.
	switch {
	case status.Code(err) == codes.Unavailable:
		return &Error{Code: CodeUnavailable, Message: "No member of etcd answers: " + keyspace.DescribeConnectionError(err) +
			". Check that the cluster runs and is not hibernated."}
	case errors.Is(err, rpctypes.ErrNoLeader):
		return &Error{Code: CodeUnavailable, Message: "etcd has no leader, so its keys may be out of date. " +
			"If this lasts, check that a majority of the members run and reach each other."}
	case errors.Is(err, rpctypes.ErrNoSpace):
		return &Error{Code: CodeFull, Message: "The database has reached its quota, so etcd accepts only reads and deletions. " +
			"The write that filled it may have been applied. Open Usage to see what fills it, then free space or raise the quota."}
	case errors.Is(err, rpctypes.ErrUserEmpty):
		return &Error{Code: CodeDenied, Message: "etcd has authentication enabled. " + signInAdvice}
	case errors.Is(err, keyspace.ErrUnknownUser):
		return &Error{Code: CodeDenied, Message: "etcd has authentication enabled, and no user for these credentials. " + signInAdvice}
	case errors.Is(err, rpctypes.ErrAuthFailed):
		return &Error{Code: CodeDenied, Message: "etcd rejected the user name or password. " + signInAdvice}
	case errors.As(err, &etcdErr) && etcdErr.Code() == codes.PermissionDenied:
		return &Error{Code: CodeDenied, Message: "etcd has authentication enabled, and this user has no permission to read or change these keys. " +
			"Users lists its permissions. For another user, run kubectl quorate ui with --etcd-user."}
	case errors.As(err, &etcdErr) && etcdErr.Code() == codes.OutOfRange:
		return &Error{Code: CodeInvalid, Message: "etcd has not reached this revision yet."}
	case errors.As(err, &etcdErr) && slices.Contains([]codes.Code{codes.InvalidArgument, codes.FailedPrecondition, codes.ResourceExhausted}, etcdErr.Code()):
		return &Error{Code: CodeRejected, Message: "etcd rejected the request: " + bounds.SanitizeText(err.Error())}
	}
	return &Error{Code: CodeUnavailable, Message: "The request to etcd failed: " + bounds.SanitizeText(err.Error())}
}
