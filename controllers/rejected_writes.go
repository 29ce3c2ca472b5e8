package controllers

import (
	"errors"
	"maps"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// rejectionTracker records actions that the API server has rejected for a lasting reason, such as a PVC that exceeds a
// ResourceQuota. The planner skips these actions, so that they do not block other work.
type rejectionTracker struct {
	mu    sync.Mutex
	byKey map[string]rejectedAction
}

type rejectedAction struct {
	failure state.Failure
	retryAt time.Time
	// generation identifies the rejected spec. After a spec change the action is retried at once.
	generation int64
}

// rejectionRetryDelay is the delay until a rejected action is retried.
const rejectionRetryDelay = time.Minute

// backgroundRetryDelay replaces rejectionRetryDelay for the transient errors of background actions.
const backgroundRetryDelay = 10 * time.Second

// isRejection reports whether the API server or an admission webhook rejected a write, or a webhook could not be called.
func isRejection(err error) bool {
	return apierrors.IsForbidden(err) || apierrors.IsInvalid(err) ||
		apierrors.IsBadRequest(err) || // from a webhook that sets no status code
		apierrors.IsInternalError(err) && strings.Contains(err.Error(), "failed calling webhook")
}

// sanitizeError formats an error for use in a condition message. A webhook can return any text, so the text is
// truncated to leave space for the advice that follows it.
func sanitizeError(err error) string {
	return strings.TrimSuffix(bounds.SanitizeText(strings.ReplaceAll(err.Error(), "\n", "; ")), ".")
}

// classifyActionError converts the error of an action for the planner and the status.
func classifyActionError(err error) state.Failure {
	if override, ok := errors.AsType[*act.OverrideError](err); ok {
		return state.Failure{Cause: state.CauseOverridden, Message: sanitizeError(override)}
	}
	failure := classify.APIError(sanitizeError(err))
	if advised, ok := errors.AsType[act.AdvisedError](err); ok {
		failure.Advice = advised.Advice
	} else if field := classify.MissingPodReference(failure.Message); field != "" { // The operator creates pods only from spec.podTemplate.
		failure.Advice = advice.RemovePodSetting.With("field", field)
	}
	return failure
}

// rejectionKeys returns the keys of Observation.RejectedActions for a failed action, or nil if it must not be skipped.
func rejectionKeys(attempted action.Description, err error) []string {
	switch override, overridden := errors.AsType[*act.OverrideError](err); {
	case overridden && len(override.Objects) > 0:
		return override.Objects
	case attempted.Deferrable && (overridden || isRejection(err)), attempted.Background && err != nil:
		return []string{attempted.Name}
	default:
		return nil
	}
}

// recordIfDeferrable records err if the planner can work around it, and reports whether that is news to the planner.
func (r *rejectionTracker) recordIfDeferrable(c *v1alpha1.EtcdCluster, attempted action.Action, err error, now time.Time) (isNew bool) {
	keys := rejectionKeys(action.Describe(attempted), err)
	if len(keys) == 0 {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.byKey == nil {
		r.byKey = map[string]rejectedAction{}
	}
	failure, delay := classifyActionError(err), rejectionRetryDelay
	if action.Describe(attempted).Background && !isRejection(err) && failure.Cause != state.CauseOverridden {
		failure.Cause, delay = state.CauseTransient, backgroundRetryDelay
	}
	for _, key := range keys {
		if _, known := r.byKey[key]; !known {
			r.byKey[key], isNew = rejectedAction{failure, now.Add(delay), c.Generation}, true
		}
	}
	return isNew
}

// activeRejections returns a cluster's rejections by action name, or nil. It drops those that have expired or belong
// to an older spec.
func (r *rejectionTracker) activeRejections(c *v1alpha1.EtcdCluster, now time.Time) map[string]state.Failure {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.byKey, func(_ string, entry rejectedAction) bool {
		return !now.Before(entry.retryAt) || entry.generation < c.Generation
	})
	if len(r.byKey) == 0 {
		return nil
	}
	failures := map[string]state.Failure{}
	for name, entry := range r.byKey {
		failures[name] = entry.failure
	}
	return failures
}

// isRejectedCreation reports whether the API server rejected a new object, other than in a terminating namespace.
func isRejectedCreation(err error) bool {
	return isRejection(err) && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause)
}

// describeRejection returns the message for an object that the API server rejected.
func describeRejection(object string, err error) message.Message {
	if statusErr, ok := errors.AsType[*apierrors.StatusError](err); ok {
		err = statusErr
	}
	m := message.Newf("Kubernetes refuses %s: %s", object, message.Clause(sanitizeError(err)))
	if classifyActionError(err).Cause == state.CauseQuotaExceeded {
		return m.Advise(advice.RaiseResourceQuota)
	}
	return m.Advise(advice.AllowRequest)
}
