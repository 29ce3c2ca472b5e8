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

// warning returns the newest matching Event's message on an object, live.
func (o *Observer) warning(ctx context.Context, on client.Object, kind string, match func(corev1.Event) bool) (string, error) {
	event, err := o.lastEvent(ctx, on, kind, match)
	if err != nil || event == nil {
		return "", err
	}
	return bounds.Text(event.Message), nil
}

// lastEvent returns the newest matching Event on an object, live; nil where there is none.
func (o *Observer) lastEvent(ctx context.Context, on client.Object, kind string, match func(corev1.Event) bool) (*corev1.Event, error) {
	events := &corev1.EventList{}
	err := o.Live.List(ctx, events, client.InNamespace(on.GetNamespace()), client.Limit(200),
		client.MatchingFields{"involvedObject.kind": kind, "involvedObject.name": on.GetName()})
	if bounds.TooLong(err) || apierrors.IsForbidden(err) {
		return nil, nil // a cause that cannot be read is no reason to stop
	}
	if err != nil {
		return nil, fmt.Errorf("list events of %s %s: %w", kind, on.GetName(), err)
	}
	matching := slices.DeleteFunc(events.Items, func(e corev1.Event) bool {
		return e.InvolvedObject.UID != on.GetUID() || !match(e)
	})
	if len(matching) == 0 {
		return nil, nil
	}
	newest := slices.MaxFunc(matching, func(a, b corev1.Event) int { return seen(a).Compare(seen(b)) })
	return &newest, nil
}

// seen is when an Event was last seen; the newer API leaves the old field out.
func seen(e corev1.Event) time.Time {
	switch {
	case e.Series != nil:
		return e.Series.LastObservedTime.Time
	case !e.LastTimestamp.IsZero():
		return e.LastTimestamp.Time
	default:
		return e.EventTime.Time
	}
}
