package resource

import (
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
)

// OperatorPodLabels are the labels of the operator's pods, which config/ sets: a test
// there holds them to it, as a policy that is enforced would lock the operator
// out.
func OperatorPodLabels() map[string]string {
	return map[string]string{labelName: valueQuorate, labelComponent: "operator"}
}

// NetworkPolicy builds who may reach which port of the members: peers among
// themselves, the control port from the operator and whoever brings a snapshot,
// clients and metrics as the spec says. What members send is not restricted.
func NetworkPolicy(in Inputs) *networkingv1.NetworkPolicy {
	members := networkingv1.NetworkPolicyPeer{PodSelector: labelSelector(in.Cluster.Name)}
	operator := networkingv1.NetworkPolicyPeer{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{
			corev1.LabelMetadataName: in.OperatorNamespace,
		}},
		PodSelector: &metav1.LabelSelector{MatchLabels: OperatorPodLabels()},
	}
	controllers := []networkingv1.NetworkPolicyPeer{operator}
	if Restores(in.Cluster) {
		controllers = append(controllers, networkingv1.NetworkPolicyPeer{
			PodSelector: &metav1.LabelSelector{MatchLabels: restoreSelector(in.Cluster.Name)},
		})
	}
	var clients []networkingv1.NetworkPolicyPeer
	if in.Cluster.Spec.NetworkPolicy == v1alpha1.NetworkPolicyRestricted {
		// Members and Jobs of this namespace.
		own := &metav1.LabelSelector{MatchLabels: map[string]string{ManagedByLabel: ManagedByValue}}
		clients = []networkingv1.NetworkPolicyPeer{operator, {PodSelector: own}}
	}
	return setAppliedHash(&networkingv1.NetworkPolicy{
		TypeMeta:   typeMeta("networking.k8s.io/v1", "NetworkPolicy"),
		ObjectMeta: meta(in.Cluster, in.Cluster.Name),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *labelSelector(in.Cluster.Name),
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress: []networkingv1.NetworkPolicyIngressRule{
				allow(PortPeer, members),
				allow(PortClient, clients...),
				allow(PortMetrics, clients...),
				allow(PortControl, controllers...),
			},
		},
	})
}

// allow lets these peers in on a port; none means anyone.
func allow(port int32, from ...networkingv1.NetworkPolicyPeer) networkingv1.NetworkPolicyIngressRule {
	return networkingv1.NetworkPolicyIngressRule{
		From:  from,
		Ports: []networkingv1.NetworkPolicyPort{{Protocol: new(corev1.ProtocolTCP), Port: new(intstr.FromInt32(port))}},
	}
}
