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
	"github.com/quorate/quorate/internal/lib/message"
)

const (
	// dryRunTimeout is longer than the API server's default webhook timeout. Only after that timeout does the response
	// show whether an unresponsive webhook blocks pods.
	dryRunTimeout = 12 * time.Second
	// maxMessageBytes limits Verdict.Message, so that the advice after it still fits into a condition's message.
	maxMessageBytes = 400
)

// These errors of the API server can be distinguished only by their messages.
var (
	// limitRangePattern matches a violated minimum, maximum or ratio of a LimitRange, and a request above the default
	// limit.
	limitRangePattern    = regexp.MustCompile(`(usage|ratio) per (Container|Pod)|\.resources\.requests: Invalid value: \S+ must be less`)
	quotaExceededPattern = regexp.MustCompile(`exceeded quota: (\S+), requested: (\S+), used: (\S*), limited: (\S+)`)
	unsetResourcePattern = regexp.MustCompile(`^failed quota: (\S+): must specify (\S+)`)
	failedWebhookPattern = regexp.MustCompile(`failed calling webhook "[^"]+"`)
	denialPattern        = regexp.MustCompile(`admission webhook "[^"]+" denied the request|ValidatingAdmissionPolicy '.+' denied request`)
	objectPrefixPattern  = regexp.MustCompile(`^\S+ "[^"]+" is (forbidden|invalid): `)
)

// IsQuotaExceeded reports whether err means that a request exceeded a ResourceQuota.
func IsQuotaExceeded(err error) bool {
	return err != nil && quotaExceededPattern.MatchString(err.Error())
}

// IsDenial reports whether err means that a webhook or a ValidatingAdmissionPolicy denied a request.
func IsDenial(err error) bool {
	return err != nil && denialPattern.MatchString(err.Error())
}

// IsLimitRangeViolation reports whether err means that a LimitRange rejected a pod or its resize.
func IsLimitRangeViolation(err error) bool {
	return err != nil && limitRangePattern.MatchString(err.Error())
}

// IsPolicyRejection reports whether err means that admission rejected a pod for a reason other than a ResourceQuota or
// a LimitRange.
func IsPolicyRejection(err error) bool {
	return err != nil && !IsQuotaExceeded(err) && classifyError(err).Outcome == Rejected
}

// dryRunResult is the result of a dry run. An exceeded quota counts as Accepted, because quotas are the last admission
// step and deleting the old pod may free enough quota.
type dryRunResult struct {
	Verdict
	// admitted is true if the API server returned the object, which then includes all mutations made by admission.
	admitted bool
	// quota is the exceeded quota, if any. requested is the pod's usage of the exceeded resources, as that quota
	// counted it.
	quota     corev1.ResourceQuota
	requested corev1.ResourceList
}

func (c Checker) dryRun(ctx context.Context, o client.Object) dryRunResult {
	ctx, cancel := context.WithTimeout(ctx, dryRunTimeout)
	defer cancel()
	err := c.DryRun.Create(ctx, o, client.DryRunAll)
	if err == nil || apierrors.IsAlreadyExists(err) { // The API server checks for name conflicts after admission.
		return dryRunResult{Verdict: Verdict{Outcome: Accepted}, admitted: err == nil}
	}
	if q, requested := parseQuotaError(err.Error()); q.Name != "" {
		return dryRunResult{Verdict: Verdict{Outcome: Accepted}, quota: q, requested: requested}
	}
	v := classifyError(err)
	v.Message = bounds.Truncate(strings.Join(strings.Fields(v.Message), " "), maxMessageBytes)
	return dryRunResult{Verdict: v}
}

// parseQuotaError returns the exceeded part of a quota, and what was requested of it. Both are empty for any other error.
func parseQuotaError(text string) (q corev1.ResourceQuota, requested corev1.ResourceList) {
	if match := quotaExceededPattern.FindStringSubmatch(text); match != nil {
		q.Name, requested, q.Status.Used, q.Status.Hard = match[1], parseAmounts(match[2]), parseAmounts(match[3]), parseAmounts(match[4])
	}
	return q, requested
}

// ClassifyMessage classifies the rejection of a pod that an Event quotes.
func ClassifyMessage(text string) Verdict { return classifyError(apierrors.NewBadRequest(text)) }

func classifyError(err error) Verdict {
	status, isStatusError := errors.AsType[*apierrors.StatusError](err)
	if !isStatusError || apierrors.IsTimeout(err) {
		return Verdict{NoAnswer, "the request failed or timed out"}
	}
	text := message.Clause(objectPrefixPattern.ReplaceAllString(status.Error(), ""))
	switch unset := unsetResourcePattern.FindStringSubmatch(text); {
	case unset != nil:
		return Verdict{LacksResources, fmt.Sprintf("ResourceQuota %q requires each pod to set %s", unset[1], unset[2])}
	case limitRangePattern.MatchString(text):
		return Verdict{BreaksLimitRange, text}
	case strings.Contains(text, `cannot create resource "pods"`):
		return Verdict{NotChecked, text}
	case failedWebhookPattern.MatchString(text): // The rest of the message contains addresses that change with each call.
		return Verdict{Rejected, failedWebhookPattern.FindString(text)}
	case strings.HasPrefix(text, "admission webhook"): // A webhook can return any status code.
		return Verdict{Rejected, text}
	case status.Status().Code >= http.StatusTooManyRequests, strings.HasPrefix(text, "status unknown for quota"):
		return Verdict{NoAnswer, text}
	default:
		return Verdict{Rejected, text}
	}
}

// amountPattern does not match exponents, because a quantity with a long exponent is very slow to parse.
var amountPattern = regexp.MustCompile(`^([^=]+)=(\d{1,19}[a-zA-Z]{0,2})$`)

// parseAmounts parses a list such as "limits.memory=1Gi,pods=1". It skips invalid entries.
func parseAmounts(text string) corev1.ResourceList {
	amounts := corev1.ResourceList{}
	for entry := range strings.SplitSeq(text, ",") {
		if match := amountPattern.FindStringSubmatch(entry); match != nil {
			if q, err := resource.ParseQuantity(match[2]); err == nil {
				amounts[corev1.ResourceName(match[1])] = q
			}
		}
	}
	return amounts
}
