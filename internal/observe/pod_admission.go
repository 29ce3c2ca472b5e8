package observe

import (
	"context"
	"errors"
	"fmt"
	"maps"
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

// admission finds out whether a ResourceQuota or a LimitRange would refuse a member's next pod.
// It asks only while members may have to stop.
func (o *Observer) admission(ctx context.Context, c *v1alpha1.EtcdCluster, s *Sight) (err error) {
	seen := &s.Observation
	changes := slices.ContainsFunc(seen.Members, func(m plan.Member) bool { return m.Stale != "" || m.Adjust != "" })
	restores := seen.Request != nil && (seen.Record.Restore == nil || seen.Record.Restore.UID != seen.Request.UID)
	if !changes && !restores {
		return nil
	}
	// Any other refusal may be true only of this pod: a quota has no room for one more, or a policy
	// wants all pods made by controllers.
	refusal := o.dryRunPod(ctx, c, s)
	if brokenLimit.MatchString(refusal) {
		seen.Template.BreaksLimitRange = refusal
	}
	if unset := unsetResource.FindStringSubmatch(refusal); unset != nil {
		seen.Template.ExceedsQuota = fmt.Sprintf("ResourceQuota %q requires each pod to set %s", unset[1], unset[2])
		return nil
	}
	seen.Template.ExceedsQuota, err = o.exceedsQuota(ctx, c, slices.Collect(maps.Values(s.Pods)))
	return err
}

var (
	// brokenLimit matches a minimum, a maximum or a ratio of a LimitRange, and a request above its default limit.
	brokenLimit   = regexp.MustCompile(`(usage|ratio) per (Container|Pod)|\.resources\.requests: Invalid value`)
	unsetResource = regexp.MustCompile(`^failed quota: (\S+): must specify ([^ ]+)`)
)

// dryRunPod is why the API server refuses a pod with the resources of the spec; empty if it accepts it, or does not answer.
func (o *Observer) dryRunPod(ctx context.Context, c *v1alpha1.EtcdCluster, s *Sight) string {
	i := slices.IndexFunc(s.Wanted, func(want client.Object) bool { _, ok := want.(*appsv1.StatefulSet); return ok })
	if o.DryRun == nil || i < 0 {
		return ""
	}
	ctx, cancel := context.WithTimeout(ctx, dryRunTimeout)
	defer cancel()
	pod := resource.DryRunPod(c, s.Wanted[i].(*appsv1.StatefulSet))
	answer, ok := errors.AsType[*apierrors.StatusError](o.DryRun.Create(ctx, pod, client.DryRunAll))
	if !ok {
		return ""
	}
	_, cause, _ := strings.Cut(answer.Error(), ": ") // without the name of a pod that never exists
	return strings.TrimSuffix(cause, ".")
}
