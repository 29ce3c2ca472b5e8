package observe

import (
	"context"
	"errors"
	"regexp"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plan"
	"github.com/quorate/quorate/internal/resource"
)

// dryRunTimeout keeps a webhook that does not answer from holding up the observation.
const dryRunTimeout = 3 * time.Second

// limitRange asks the API server, with a dry run, whether it would accept a pod with the resources of the spec.
// It asks only while members may have to stop.
func (o *Observer) limitRange(ctx context.Context, c *v1alpha1.EtcdCluster, s *Sight) {
	seen := &s.Observation
	changes := slices.ContainsFunc(seen.Members, func(m plan.Member) bool { return m.Stale != "" || m.Adjust != "" })
	restores := seen.Request != nil && (seen.Record.Restore == nil || seen.Record.Restore.UID != seen.Request.UID)
	if o.DryRun == nil || !changes && !restores {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, dryRunTimeout)
	defer cancel()
	for _, want := range s.Wanted {
		if set, ok := want.(*appsv1.StatefulSet); ok {
			seen.Template.BreaksLimitRange = brokenLimit(o.DryRun.Create(ctx, resource.DryRunPod(c, set), client.DryRunAll))
		}
	}
}

// refusedLimit matches a minimum, a maximum or a ratio of a LimitRange, and a request above its default limit.
var refusedLimit = regexp.MustCompile(`(usage|ratio) per (Container|Pod)|\.resources\.requests: Invalid value`)

// brokenLimit is what the API server says of a LimitRange; empty for any other answer. That may be true
// only of this pod: a quota has no room for one more, or a policy wants all pods made by controllers.
func brokenLimit(err error) string {
	answer, ok := errors.AsType[*apierrors.StatusError](err)
	if !ok || !refusedLimit.MatchString(answer.Error()) {
		return ""
	}
	_, cause, _ := strings.Cut(answer.Error(), ": ") // without the name of a pod that never exists
	return strings.TrimSuffix(cause, ".")
}
