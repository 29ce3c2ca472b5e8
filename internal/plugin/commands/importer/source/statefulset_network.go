package source

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
)

// keepNetworkIsolation restricts the ingress of the new cluster if that of the source is restricted, unless the manifest decides
// otherwise. It returns an error if the clients of redirected Services would then be cut off.
func (s *StatefulSet) keepNetworkIsolation(ctx context.Context, isDryRun bool) error {
	manifest := s.destination.Manifest
	ingress := &manifest.Spec.NetworkPolicy.Ingress

	policies := &networkingv1.NetworkPolicyList{}
	if err := s.sess.List(ctx, policies, client.InNamespace(s.sess.Namespace)); err != nil && !apierrors.IsForbidden(err) {
		return err
	}

	memberLabels := etcdcluster.MemberLabels(manifest.Name)
	isRestricted, keepsClients := comparePolicies(policies.Items, s.pod.Labels, memberLabels, etcdPort(s.pod))
	if isRestricted && *ingress == "" {
		*ingress = v1alpha1.IngressRestricted
	}
	if *ingress != v1alpha1.IngressRestricted || keepsClients || isDryRun {
		return nil
	}
	return exit.Errorf(exit.Stalled, "%s would have spec.networkPolicy.ingress: Restricted, and no NetworkPolicy admits its clients, so nothing was done. "+
		"Copy the policy of %s, with a podSelector for %s. Or set that field to Open in a manifest: %s",
		manifest.Name, s.etcd.Name, labels.Set(memberLabels), output.DocsURL("security.md"))
}

// comparePolicies reports whether the policies restrict the clients of the old pods, and whether they admit clients to the new ones.
func comparePolicies(policies []networkingv1.NetworkPolicy, oldPods, newPods labels.Set, port corev1.ContainerPort) (isRestricted, keepsClients bool) {
	var isIsolated, isOpen, losesRules, hasOwnRules bool
	for _, p := range policies {
		selectsOld, selectsNew, hasRules := limitsIngress(p, oldPods), limitsIngress(p, newPods), len(p.Spec.Ingress) > 0
		isIsolated, isOpen = isIsolated || selectsOld, isOpen || selectsOld && admitsEveryone(p, port)
		losesRules, hasOwnRules = losesRules || hasRules && selectsOld && !selectsNew, hasOwnRules || hasRules && selectsNew && !selectsOld
	}
	return isIsolated && !isOpen, hasOwnRules || isIsolated && !losesRules
}

func limitsIngress(p networkingv1.NetworkPolicy, podLabels labels.Set) bool {
	selector, err := metav1.LabelSelectorAsSelector(&p.Spec.PodSelector)
	return err == nil && selector.Matches(podLabels) && slices.Contains(p.Spec.PolicyTypes, networkingv1.PolicyTypeIngress)
}

func admitsEveryone(p networkingv1.NetworkPolicy, port corev1.ContainerPort) bool {
	return slices.ContainsFunc(p.Spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
		return len(rule.From) == 0 && (len(rule.Ports) == 0 || slices.ContainsFunc(rule.Ports, func(p networkingv1.NetworkPolicyPort) bool {
			return p.Port == nil || p.Port.IntVal == port.ContainerPort || port.Name != "" && p.Port.StrVal == port.Name
		}))
	})
}
