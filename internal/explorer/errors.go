package explorer

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// What can go wrong: Error.Code.
const (
	Conflict    = "conflict"    // the key moved on since it was read
	Compacted   = "compacted"   // etcd no longer has this revision
	Denied      = "denied"      // this visitor, or this certificate, may not do that
	Missing     = "missing"     // there is no such target, key or lease
	Refused     = "refused"     // nobody may do that here, or not in this way
	Unavailable = "unavailable" // etcd does not answer
	Invalid     = "invalid"     // the request cannot be understood
	Busy        = "busy"        // too much is asked for at once
	Unknown     = "unknown"     // it is not known who asks
)

var statusOf = map[string]int{
	Conflict: http.StatusConflict, Compacted: http.StatusGone, Denied: http.StatusForbidden, Missing: http.StatusNotFound,
	Refused: http.StatusUnprocessableEntity, Unavailable: http.StatusServiceUnavailable, Invalid: http.StatusBadRequest,
	Busy: http.StatusTooManyRequests, Unknown: http.StatusUnauthorized,
}

func (e *Error) Error() string { return e.Message }

// Refuse makes an Error for the page. It shortens its arguments first: %q makes a text up to four times as long.
func Refuse(code, format string, of ...any) error {
	for i, argument := range of {
		switch argument := argument.(type) {
		case string:
			of[i] = bounds.Text(argument)
		case error:
			of[i] = bounds.Error(argument)
		}
	}
	return &Error{Code: code, Message: fmt.Sprintf(format, of...)}
}

// errorOf says to the page what went wrong. Every error of the API passes here, so its message is bounded here.
func errorOf(err error) *Error {
	e := *classify(err) // a copy: requests share some errors
	e.Message = bounds.Text(e.Message)
	return &e
}

func classify(err error) *Error {
	var known *Error
	var etcd interface{ Code() codes.Code } // as clientv3 wraps what a member says
	switch {
	case errors.As(err, &known):
		return known
	case errors.Is(err, keyspace.ErrNoKey):
		return &Error{Code: Missing, Message: "The key does not exist, or did not exist at that revision."}
	case errors.Is(err, keyspace.ErrNoLease):
		return &Error{Code: Missing, Message: "This lease has expired or was revoked."}
	case errors.Is(err, keyspace.ErrCompacted):
		return &Error{Code: Compacted, Message: "This revision was compacted: etcd has only later ones. Read the current value."}
	case errors.Is(err, keyspace.ErrTooLarge):
		return &Error{Code: Refused, Message: "The request is too large. etcd accepts at most 1.5 MiB, unless its members run with a larger --max-request-bytes."}
	case status.Code(err) == codes.ResourceExhausted && strings.Contains(err.Error(), "received message larger"):
		return &Error{Code: Refused, Message: "The response from etcd is too large for this explorer. Open a folder by its name, or use kubectl quorate etcdctl."}
	case errors.Is(err, keyspace.ErrUnclear):
		return &Error{Code: Unavailable, Message: "etcd did not answer in time, and the change may have been made. Read the key again."}
	case errors.Is(err, context.DeadlineExceeded):
		return &Error{Code: Unavailable, Message: "etcd did not answer in time. Try again."}
	case status.Code(err) == codes.Unavailable:
		return &Error{Code: Unavailable, Message: "No member of etcd answers. Check that the cluster runs and is not hibernated, then try again. The cause: " + bounds.Text(status.Convert(err).Message())}
	case errors.As(err, &etcd) && etcd.Code() == codes.PermissionDenied:
		return &Error{Code: Denied, Message: "This etcd user has no permission to read or change these keys. Open a folder that the user can read: type its name, including the trailing slash."}
	case errors.As(err, &etcd) && etcd.Code() == codes.OutOfRange:
		return &Error{Code: Invalid, Message: "etcd has not reached this revision yet."}
	case errors.As(err, &etcd) && slices.Contains([]codes.Code{codes.InvalidArgument, codes.FailedPrecondition, codes.ResourceExhausted}, etcd.Code()):
		return &Error{Code: Refused, Message: "etcd rejected the request: " + bounds.Text(err.Error())}
	}
	return &Error{Code: Unavailable, Message: "The request to etcd failed: " + bounds.Text(err.Error())}
}
