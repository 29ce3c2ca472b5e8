package lifecycle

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
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// podStartFailureReasons are the reasons of the Stalled condition that indicate that a new pod may not start. An
// unbound PVC is not among them, because a ready member keeps its volume.
var podStartFailureReasons = []reason.Reason{
	reason.Unschedulable, reason.QuotaExceeded, reason.PodRejected, reason.ImagePullFailed, reason.MountFailed, reason.PodCrashLooping, reason.SidecarFailed,
	reason.VolumeOnCordonedNode,
}

// checkNewPods returns an error if one of the named members is ready now but might not start after an eviction. It
// returns a warning if the user lacks the permissions for this check.
func checkNewPods(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options restartOptions, names ...string) (warning string, _ error) {
	ready := slices.DeleteFunc(slices.Clone(names), func(name string) bool { m := etcdcluster.FindMember(c, name); return m == nil || !m.Ready })
	if options.force || len(ready) == 0 {
		return "", nil
	}
	errPrefix := fmt.Sprintf("cannot restart %s: a new pod may not start", strings.Join(ready, ", "))
	stalled := etcdcluster.FindTrueCondition(c.Status.Conditions, v1alpha1.ConditionStalled)
	if stalled != nil && slices.Contains(podStartFailureReasons, reason.Reason(stalled.Reason)) {
		return "", fmt.Errorf("%s. %w", errPrefix, etcdcluster.CheckNotStalled(c))
	}
	if hasInvalidCertificates(c) {
		return "", exit.Errorf(exit.Stalled, "%s, because the certificates are not valid: %s. "+
			"`kubectl quorate status %s` says what to do. To skip this check, use --force",
			errPrefix, strings.TrimSuffix(etcdcluster.ConditionMessage(c, v1alpha1.ConditionCertificatesValid), "."), c.Name)
	}
	verdict, err := predictAdmission(ctx, sess, c, ready)
	if err != nil {
		return "", err
	}
	switch verdict.Outcome {
	case admission.Accepted:
		return "", nil
	case admission.NotChecked:
		return "Warning: cannot check whether Kubernetes accepts the new pods: " + verdict.Message + ".\n", nil
	case admission.NoAnswer:
		return "", exit.Errorf(exit.Failed, "%s, because %s Try again", errPrefix, verdict.Explain())
	default:
		return "", exit.Errorf(exit.Stalled, "%s, because %s To skip this check, use --force", errPrefix, verdict.Explain())
	}
}

// hasInvalidCertificates reports whether a new pod may get unusable certificates. The certificates of a lost CA remain
// usable while that CA is being replaced.
func hasInvalidCertificates(c *v1alpha1.EtcdCluster) bool {
	valid := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionCertificatesValid)
	return valid != nil && valid.Status == metav1.ConditionFalse &&
		(valid.Reason != string(reason.CertificateAuthorityLost) || etcdcluster.CheckNotStalled(c) != nil)
}

// predictAdmission checks whether the API server would admit replacements for the named pods, and whether they fit on
// a node.
func predictAdmission(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, names []string) (admission.Verdict, error) {
	set := &appsv1.StatefulSet{}
	switch err := sess.Get(ctx, client.ObjectKeyFromObject(c), set); {
	case apierrors.IsForbidden(err), apierrors.IsNotFound(err): // The operator recreates a missing StatefulSet.
		return admission.Verdict{Outcome: admission.NotChecked, Message: err.Error()}, nil
	case err != nil:
		return admission.Verdict{}, err
	}
	var currentPods []*corev1.Pod
	for _, name := range names {
		pod := &corev1.Pod{}
		if err := sess.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, pod); err == nil {
			currentPods = append(currentPods, pod)
		} else if !apierrors.IsNotFound(err) {
			return admission.Verdict{}, err
		}
	}
	forecast, err := admission.Checker{APIReader: sess.Client, DryRun: sess.Client}.Check(ctx, set, currentPods)
	if err != nil {
		return admission.Verdict{}, err
	}
	if exceeds, err := exceedsAllNodes(ctx, sess, forecast.Requests()); exceeds || err != nil {
		return admission.Verdict{Outcome: admission.ExceedsNodes}, err
	}
	return forecast.Verdict, nil
}

// exceedsAllNodes reports whether every node is known to be too small for the requests.
func exceedsAllNodes(ctx context.Context, sess *session.Session, requests corev1.ResourceList) (bool, error) {
	for continueToken := client.Continue(""); ; {
		page := &corev1.NodeList{}
		switch err := sess.List(ctx, page, client.Limit(100), continueToken); {
		case apierrors.IsForbidden(err): // Most users may not list nodes.
			return false, nil
		case err != nil:
			return false, err
		case slices.ContainsFunc(page.Items, func(node corev1.Node) bool { return admission.CanFitOnNode(&node, requests) }):
			return false, nil
		case page.Continue == "":
			return len(page.Items) > 0, nil
		}
		continueToken = client.Continue(page.Continue)
	}
}
