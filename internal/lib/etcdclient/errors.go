package etcdclient

import (
	"context"
	"errors"
	"slices"
	"strings"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

var (
	errNoVoterReachable = errors.New("no voter answers")
	errNotLeader        = errors.New("it does not answer as the leader")
)

// transientErrors resolve without intervention. Typical causes are members that have been connected for less than five
// seconds, a lagging learner, or an election.
var transientErrors = []error{
	errNoVoterReachable, errNotLeader, context.DeadlineExceeded, context.Canceled,
	rpctypes.ErrUnhealthy, rpctypes.ErrMemberNotEnoughStarted, rpctypes.ErrMemberLearnerNotReady, rpctypes.ErrTooManyLearners,
	rpctypes.ErrNoLeader, rpctypes.ErrNotLeader, rpctypes.ErrLeaderChanged, rpctypes.ErrStopped,
	rpctypes.ErrTimeout, rpctypes.ErrTimeoutDueToLeaderFail, rpctypes.ErrTimeoutDueToConnectionLost, rpctypes.ErrTimeoutWaitAppliedIndex,
	rpctypes.Error(rpctypes.ErrGRPCNotSupportedForLearner),
}

// staleMembershipErrors mean that the change is already applied, or that the member list changed in the meantime.
var staleMembershipErrors = []error{rpctypes.ErrPeerURLExist, rpctypes.ErrMemberExist, rpctypes.ErrMemberNotFound, rpctypes.ErrMemberNotLearner}

// IsRetryable reports whether err is temporary. This includes errors caused by a member list that changed after the
// decision was made, because the next observation shows the remaining work.
func IsRetryable(err error) bool {
	if err == nil {
		return false
	}
	if isAny(err, transientErrors) || isAny(err, staleMembershipErrors) || strings.Contains(err.Error(), etcd.TransferTimeoutError) {
		return true
	}
	var grpcErr interface{ GRPCStatus() *status.Status }
	if !errors.As(err, &grpcErr) {
		return false
	}
	code := grpcErr.GRPCStatus().Code()
	return code == codes.Unavailable || code == codes.DeadlineExceeded || code == codes.Canceled
}

// authErrors are the errors of etcd's built-in authentication.
var authErrors = []error{
	rpctypes.ErrUserEmpty, rpctypes.ErrPermissionDenied, rpctypes.ErrInvalidAuthToken, rpctypes.ErrAuthFailed, rpctypes.ErrUserNotFound,
}

// IsUnauthorized reports whether etcd responded but rejected the caller. This happens when etcd's built-in
// authentication is enabled and has no matching user.
func IsUnauthorized(err error) bool { return isAny(err, authErrors) }

func isAny(err error, targets []error) bool {
	return slices.ContainsFunc(targets, func(target error) bool { return errors.Is(err, target) })
}
