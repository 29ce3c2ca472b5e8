package resource

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// OperatorPodLabels returns the labels that the manifests in config/ set on the operator's pods. A test checks that
// they match, because otherwise the NetworkPolicy would lock the operator out.
func OperatorPodLabels() map[string]string {
	return map[string]string{labelName: appNameQuorate, labelComponent: "operator"}
}

// NetworkPolicy builds the ingress rules for the members. The peer port is open to members, and the control port to
// the operator and the send Job. The client and metrics ports follow spec.networkPolicy. Egress is not restricted.
func NetworkPolicy(in Inputs) *networkingv1.NetworkPolicy {
	members := networkingv1.NetworkPolicyPeer{PodSelector: labelSelector(in.Cluster.Name)}
	operator := networkingv1.NetworkPolicyPeer{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{
			corev1.LabelMetadataName: in.OperatorNamespace,
		}},
		PodSelector: &metav1.LabelSelector{MatchLabels: OperatorPodLabels()},
	}
	controlPeers := []networkingv1.NetworkPolicyPeer{operator}
	if UsesSendJob(in.Cluster) {
		controlPeers = append(controlPeers, networkingv1.NetworkPolicyPeer{
			PodSelector: &metav1.LabelSelector{MatchLabels: restoreSelector(in.Cluster.Name)},
		})
	}
	var clients []networkingv1.NetworkPolicyPeer
	if in.Cluster.Spec.NetworkPolicy == v1alpha1.NetworkPolicyRestricted {
		// This selects Quorate's members and Jobs in the same namespace.
		managedPods := &metav1.LabelSelector{MatchLabels: map[string]string{ManagedByLabel: ManagedByValue}}
		clients = []networkingv1.NetworkPolicyPeer{operator, {PodSelector: managedPods}}
	}
	return setAppliedHash(&networkingv1.NetworkPolicy{
		TypeMeta:   typeMeta("networking.k8s.io/v1", "NetworkPolicy"),
		ObjectMeta: ownedObjectMeta(in.Cluster, in.Cluster.Name),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *labelSelector(in.Cluster.Name),
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress: []networkingv1.NetworkPolicyIngressRule{
				newIngressRule(PortPeer, members),
				newIngressRule(PortClient, clients...),
				newIngressRule(PortMetrics, clients...),
				newIngressRule(PortControl, controlPeers...),
			},
		},
	})
}

// newIngressRule opens a port to the given peers, or to all sources if there are none.
func newIngressRule(port int32, from ...networkingv1.NetworkPolicyPeer) networkingv1.NetworkPolicyIngressRule {
	return networkingv1.NetworkPolicyIngressRule{
		From:  from,
		Ports: []networkingv1.NetworkPolicyPort{{Protocol: new(corev1.ProtocolTCP), Port: new(intstr.FromInt32(port))}},
	}
}
