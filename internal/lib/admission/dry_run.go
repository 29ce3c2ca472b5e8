package admission

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/bounds"
)

const (
	// dryRunTimeout is longer than the API server waits for a webhook by default: only then is it known
	// whether a webhook that hangs keeps pods out.
	dryRunTimeout = 12 * time.Second
	// maxWhy leaves room for the next step in a condition's message.
	maxWhy = 400
)

// The API server tells these refusals apart only by their texts.
var (
	// brokenLimit matches a minimum, a maximum or a ratio of a LimitRange, and a request above its default limit.
	brokenLimit   = regexp.MustCompile(`(usage|ratio) per (Container|Pod)|\.resources\.requests: Invalid value: \S+ must be less`)
	fullQuota     = regexp.MustCompile(`exceeded quota: (\S+), requested: (\S+), used: (\S*), limited: (\S+)`)
	unsetResource = regexp.MustCompile(`^failed quota: (\S+): must specify (\S+)`)
	failedWebhook = regexp.MustCompile(`failed calling webhook "[^"]+"`)
	objectName    = regexp.MustCompile(`^\S+ "[^"]+" is (forbidden|invalid): `)
)

// ByQuota reports whether a full ResourceQuota has refused a request.
func ByQuota(err error) bool { return err != nil && fullQuota.MatchString(err.Error()) }

// ByLimitRange reports whether a LimitRange has refused a pod or its resize.
func ByLimitRange(err error) bool { return err != nil && brokenLimit.MatchString(err.Error()) }

// ByPolicy reports whether anything else in admission has refused a pod.
func ByPolicy(err error) bool { return err != nil && !ByQuota(err) && refusal(err).Outcome == Rejected }

// answer is what a dry run has shown. A full quota is Accepted: quotas are the last step of admission,
// and the old pod may make room.
type answer struct {
	Verdict
	// admitted: the pod now has all that admission adds.
	admitted bool
	// quota is a full one, and requested what it has counted for the pod, of the resources that it lacks.
	quota     corev1.ResourceQuota
	requested corev1.ResourceList
}

func (c Checker) dryRun(ctx context.Context, o client.Object) answer {
	ctx, cancel := context.WithTimeout(ctx, dryRunTimeout)
	defer cancel()
	err := c.DryRun.Create(ctx, o, client.DryRunAll)
	if err == nil || apierrors.IsAlreadyExists(err) { // names are checked after admission
		return answer{Verdict: Verdict{Outcome: Accepted}, admitted: err == nil}
	}
	if full := fullQuota.FindStringSubmatch(err.Error()); full != nil {
		q := corev1.ResourceQuota{}
		q.Name, q.Status.Used, q.Status.Hard = full[1], parseAmounts(full[3]), parseAmounts(full[4])
		return answer{Verdict: Verdict{Outcome: Accepted}, quota: q, requested: parseAmounts(full[2])}
	}
	v := refusal(err)
	v.Why = bounds.Cut(strings.Join(strings.Fields(v.Why), " "), maxWhy)
	return answer{Verdict: v}
}

func refusal(err error) Verdict {
	status, answered := errors.AsType[*apierrors.StatusError](err)
	if !answered || apierrors.IsTimeout(err) {
		return Verdict{NoAnswer, "the request failed or timed out"}
	}
	why := strings.TrimSuffix(objectName.ReplaceAllString(status.Error(), ""), ".")
	switch unset := unsetResource.FindStringSubmatch(why); {
	case unset != nil:
		return Verdict{ExceedsQuota, fmt.Sprintf("ResourceQuota %q requires each pod to set %s", unset[1], unset[2])}
	case brokenLimit.MatchString(why):
		return Verdict{BreaksLimitRange, why}
	case strings.Contains(why, `cannot create resource "pods"`):
		return Verdict{NotChecked, why}
	case failedWebhook.MatchString(why): // the rest has addresses that change with each call
		return Verdict{Rejected, failedWebhook.FindString(why)}
	case strings.HasPrefix(why, "admission webhook"): // it chooses its own code
		return Verdict{Rejected, why}
	case status.Status().Code >= http.StatusTooManyRequests, strings.HasPrefix(why, "status unknown for quota"):
		return Verdict{NoAnswer, why}
	default:
		return Verdict{Rejected, why}
	}
}

// amount leaves out exponents: one with many digits takes very long to parse.
var amount = regexp.MustCompile(`^([^=]+)=(\d{1,19}[a-zA-Z]{0,2})$`)

// parseAmounts reads "limits.memory=1Gi,pods=1".
func parseAmounts(text string) corev1.ResourceList {
	all := corev1.ResourceList{}
	for one := range strings.SplitSeq(text, ",") {
		if found := amount.FindStringSubmatch(one); found != nil {
			if q, err := resource.ParseQuantity(found[2]); err == nil {
				all[corev1.ResourceName(found[1])] = q
			}
		}
	}
	return all
}
