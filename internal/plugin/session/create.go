package session

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// CreatedByLabels mark the auxiliary objects that the plugin creates. Callers must not modify the map.
var CreatedByLabels = map[string]string{v1alpha1.LabelCreatedBy: v1alpha1.CreatedByPlugin}

// CreateTimestamped creates o under a name from TimestampedName. It retries if the name is taken, because two users
// may run a command in the same second.
func (s *Session) CreateTimestamped(ctx context.Context, o client.Object, cluster string, options ...client.CreateOption) error {
	const maxNames = 20
	now := time.Now()
	for attempt := 1; ; attempt++ {
		o.SetName(TimestampedName(cluster, now, attempt))
		if err := s.Create(ctx, o, options...); !apierrors.IsAlreadyExists(err) || attempt == maxNames {
			return err
		}
	}
}

// TimestampedName returns a name such as demo-20261222-200501, in UTC. Attempts after the first append their number.
// The cluster name is truncated so that the result fits the API's limit of 52 characters.
func TimestampedName(cluster string, now time.Time, attempt int) string {
	suffix := now.UTC().Format("-20060102-150405")
	if attempt > 1 {
		suffix += fmt.Sprintf("-%d", attempt)
	}
	return cluster[:min(len(cluster), 52-len(suffix))] + suffix
}

// DeleteByUID deletes o, but not another object of the same name. It is meant for cleanup, so it runs even if ctx is
// canceled, and ignores NotFound.
func (s *Session) DeleteByUID(ctx context.Context, o client.Object) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	uid := o.GetUID()
	return client.IgnoreNotFound(s.Delete(ctx, o, client.Preconditions{UID: &uid}, client.PropagationPolicy(metav1.DeletePropagationBackground)))
}
