package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// findLastEventMessage returns the sanitized message of the newest matching Event for an object, or "".
func (o *Observer) findLastEventMessage(ctx context.Context, obj client.Object, kind string, match func(corev1.Event) bool) (string, error) {
	event, err := o.findLastEvent(ctx, obj, kind, match)
	if err != nil || event == nil {
		return "", err
	}
	return bounds.SanitizeText(event.Message), nil
}

// findLastEvent returns the newest matching Event for an object, or nil. It reads from the API server.
func (o *Observer) findLastEvent(ctx context.Context, obj client.Object, kind string, match func(corev1.Event) bool) (*corev1.Event, error) {
	events := &corev1.EventList{}
	err := o.Live.List(ctx, events, client.InNamespace(obj.GetNamespace()), client.Limit(200),
		client.MatchingFields{"involvedObject.kind": kind, "involvedObject.name": obj.GetName()})
	if bounds.IsTooLarge(err) || apierrors.IsForbidden(err) {
		return nil, nil // Events only explain a problem, so the reconcile continues without them.
	}
	if err != nil {
		return nil, fmt.Errorf("list events of %s %s: %w", kind, obj.GetName(), err)
	}
	matching := slices.DeleteFunc(events.Items, func(e corev1.Event) bool {
		return e.InvolvedObject.UID != obj.GetUID() || !match(e)
	})
	if len(matching) == 0 {
		return nil, nil
	}
	newest := slices.MaxFunc(matching, func(a, b corev1.Event) int { return lastEventTime(a).Compare(lastEventTime(b)) })
	return &newest, nil
}

// lastEventTime returns when an Event last occurred. Events from the events.k8s.io API have no LastTimestamp.
func lastEventTime(e corev1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case !e.LastTimestamp.IsZero():
		return e.LastTimestamp.Time
	default:
		return e.EventTime.Time
	}
}
