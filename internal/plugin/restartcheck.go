package plugin

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
)

// podCannotStart are the reasons of Stalled that mean that a new pod may not start. A PVC that does not bind is not one
// of them: a ready member keeps its volume.
var podCannotStart = []string{reasonUnschedulable, reasonQuotaExceeded, reasonPodRejected, reasonImagePull, reasonMountFailed, reasonCrashLooping}

// checkNewPods is an error where one of the members is ready, and may not come back after an eviction.
// It returns a warning where the user lacks a right to find that out.
func (k *kube) checkNewPods(ctx context.Context, c *v1alpha1.EtcdCluster, options restartOptions, names ...string) (warning string, _ error) {
	ready := slices.DeleteFunc(slices.Clone(names), func(name string) bool { m := memberOf(c, name); return m == nil || !m.Ready })
	if options.force || len(ready) == 0 {
		return "", nil
	}
	refused := fmt.Sprintf("cannot restart %s: a new pod may not start", strings.Join(ready, ", "))
	if s := trueCondition(c.Status.Conditions, v1alpha1.ConditionStalled); s != nil && slices.Contains(podCannotStart, s.Reason) {
		return "", fmt.Errorf("%s. %w", refused, stalled(c))
	}
	if badCertificates(c) {
		return "", endWith(exitStalled, "%s, because the certificates are not valid: %s. `kubectl quorate status %s` says what to do. To skip this check, use --force",
			refused, strings.TrimSuffix(message(c, v1alpha1.ConditionCertificatesValid), "."), c.Name)
	}
	verdict, err := k.admission(ctx, c, ready)
	if err != nil {
		return "", err
	}
	switch verdict.Outcome {
	case admission.Accepted:
		return "", nil
	case admission.NotChecked:
		return "Warning: cannot check whether Kubernetes accepts the new pods: " + verdict.Why + ".\n", nil
	case admission.NoAnswer:
		return "", endWith(exitFailed, "%s, because %s Try again", refused, verdict.Explain())
	default:
		return "", endWith(exitStalled, "%s, because %s To skip this check, use --force", refused, verdict.Explain())
	}
}

// badCertificates reports whether a new pod may get certificates that do not work. Those of a lost authority
// work while it is being replaced.
func badCertificates(c *v1alpha1.EtcdCluster) bool {
	valid := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCertificatesValid)
	return valid != nil && valid.Status == metav1.ConditionFalse && (valid.Reason != string(reason.CertificateAuthorityLost) || stalled(c) != nil)
}

// admission asks whether the API server accepts new pods in place of the named ones.
func (k *kube) admission(ctx context.Context, c *v1alpha1.EtcdCluster, names []string) (admission.Verdict, error) {
	set := &appsv1.StatefulSet{}
	switch err := k.Get(ctx, client.ObjectKeyFromObject(c), set); {
	case apierrors.IsForbidden(err), apierrors.IsNotFound(err): // the operator creates a missing one again
		return admission.Verdict{Outcome: admission.NotChecked, Why: err.Error()}, nil
	case err != nil:
		return admission.Verdict{}, err
	}
	var old []*corev1.Pod
	for _, name := range names {
		pod := &corev1.Pod{}
		if err := k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, pod); err == nil {
			old = append(old, pod)
		} else if !apierrors.IsNotFound(err) {
			return admission.Verdict{}, err
		}
	}
	forecast, err := admission.Checker{Live: k.Client, DryRun: k.Client}.Check(ctx, set, old)
	if err != nil {
		return admission.Verdict{}, err
	}
	if exceeds, err := k.exceedsNodes(ctx, forecast.Requests()); exceeds || err != nil {
		return admission.Verdict{Outcome: admission.ExceedsNodes}, err
	}
	return forecast.Verdict, nil
}

// exceedsNodes reports whether every node is known to be too small.
func (k *kube) exceedsNodes(ctx context.Context, requests corev1.ResourceList) (bool, error) {
	for next := client.Continue(""); ; {
		page := &corev1.NodeList{}
		switch err := k.List(ctx, page, client.Limit(100), next); {
		case apierrors.IsForbidden(err): // as for most users
			return false, nil
		case err != nil:
			return false, err
		case slices.ContainsFunc(page.Items, func(node corev1.Node) bool { return admission.LargeEnough(&node, requests) }):
			return false, nil
		case page.Continue == "":
			return len(page.Items) > 0, nil
		}
		next = client.Continue(page.Continue)
	}
}
