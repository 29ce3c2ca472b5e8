package admission

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Outcome is what would happen to a new pod.
type Outcome string

// The outcomes of a check.
const (
	Accepted         Outcome = "Accepted"
	ExceedsQuota     Outcome = "ExceedsQuota"
	BreaksLimitRange Outcome = "BreaksLimitRange"
	// Rejected by anything else: Pod Security, an admission policy, a webhook, a missing PriorityClass.
	Rejected Outcome = "Rejected"
	// NoAnswer: the API server could not decide. It may later.
	NoAnswer Outcome = "NoAnswer"
	// NotChecked: no refusal was found, but the caller lacks a right that the check needs.
	NotChecked Outcome = "NotChecked"
)

// Verdict is the result of a check.
type Verdict struct {
	Outcome Outcome
	// Why is a clause for people; empty for Accepted.
	Why string
}

// Checker asks the API server. It changes nothing.
type Checker struct {
	Live client.Reader
	// DryRun is only sent dry runs.
	DryRun client.Writer
}

// Check says whether each of the old pods can be replaced by one from the set's template, one at a time and
// in any order. A nil pod stands for an additional one.
func (c Checker) Check(ctx context.Context, set *appsv1.StatefulSet, old []*corev1.Pod) (Verdict, error) {
	pod := nextPod(set)
	answer := c.dryRun(ctx, pod)
	if answer.Outcome == ExceedsQuota || answer.Outcome == BreaksLimitRange {
		return answer.Verdict, nil
	}
	why, err := c.exceededQuota(ctx, pod, answer, old)
	switch {
	case why != "":
		return Verdict{ExceedsQuota, why}, nil
	case err != nil && !unreadable(err):
		return Verdict{}, err
	case err != nil && answer.Outcome == Accepted:
		return Verdict{NotChecked, err.Error()}, nil
	}
	return answer.Verdict, nil
}

// exceededQuota says which quota has no room. Without LimitRanges it still judges, and returns their error too.
func (c Checker) exceededQuota(ctx context.Context, pod *corev1.Pod, answer answer, old []*corev1.Pod) (why string, err error) {
	quotas := &corev1.ResourceQuotaList{}
	if err := c.list(ctx, pod.Namespace, "ResourceQuotas", quotas); err != nil || len(quotas.Items) == 0 {
		return "", err
	}
	if !answer.admitted {
		ranges := &corev1.LimitRangeList{}
		err = c.list(ctx, pod.Namespace, "LimitRanges", ranges)
		estimate(pod, ranges.Items, old)
	}
	each := usage(pod)
	maps.Copy(each, answer.requested)
	for _, q := range quotas.Items {
		if !inScope(q, pod) {
			continue
		}
		if why := Lacks(q, growth(q, each, old)); why != "" {
			return why, err
		}
	}
	return "", err
}

func (c Checker) list(ctx context.Context, namespace, what string, into client.ObjectList) error {
	if err := c.Live.List(ctx, into, client.InNamespace(namespace), client.Limit(100)); err != nil {
		return fmt.Errorf("list %s: %w", what, err)
	}
	return nil
}

func unreadable(err error) bool {
	_, tooLong := errors.AsType[*http.MaxBytesError](err)
	return tooLong || apierrors.IsForbidden(err)
}
