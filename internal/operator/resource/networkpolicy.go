package resource

import (
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// OperatorPodLabels returns the labels that the manifests in config/ set on the operator's pods. A test checks that
// they match, because otherwise the NetworkPolicy would lock the operator out.
func OperatorPodLabels() map[string]string {
	return map[string]string{labelName: appNameQuorate, labelComponent: "operator"}
}

// NetworkPolicy builds the rules for the members. The peer port is open to members, and the control port to
// the operator, the shared explorer beside it, the send Job and the archiver. The client and metrics ports follow spec.networkPolicy.ingress.
//
// Egress rules are opt-in, because a pod that any policy selects for Egress loses all destinations that are not listed.
func NetworkPolicy(in Inputs) *networkingv1.NetworkPolicy {
	members := networkingv1.NetworkPolicyPeer{PodSelector: labelSelector(in.Cluster.Name)}
	operator := networkingv1.NetworkPolicyPeer{
		NamespaceSelector: &metav1.LabelSelector{MatchLabels: map[string]string{
			corev1.LabelMetadataName: in.OperatorNamespace,
		}},
		PodSelector: &metav1.LabelSelector{MatchLabels: OperatorPodLabels()},
	}
	explorer := networkingv1.NetworkPolicyPeer{ // It reads the write-ahead log, if it is granted the certificate.
		NamespaceSelector: operator.NamespaceSelector,
		PodSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{labelName: appNameQuorate, labelComponent: "explorer"}},
	}
	controlPeers := []networkingv1.NetworkPolicyPeer{operator, explorer}
	if UsesSendJob(in.Cluster) {
		controlPeers = append(controlPeers, networkingv1.NetworkPolicyPeer{
			PodSelector: &metav1.LabelSelector{MatchLabels: restoreSelector(in.Cluster.Name)},
		})
	}
	if in.Archived {
		controlPeers = append(controlPeers, networkingv1.NetworkPolicyPeer{
			PodSelector: &metav1.LabelSelector{MatchLabels: archiverSelector(in.Cluster.Name)},
		})
	}
	var clients []networkingv1.NetworkPolicyPeer
	if in.Cluster.Spec.NetworkPolicy.Ingress == v1alpha1.IngressRestricted {
		// This selects Quorate's members and Jobs in the same namespace.
		managedPods := &metav1.LabelSelector{MatchLabels: map[string]string{ManagedByLabel: ManagedByValue}}
		clients = []networkingv1.NetworkPolicyPeer{operator, {PodSelector: managedPods}}
	}
	policy := &networkingv1.NetworkPolicy{
		TypeMeta:   typeMeta("networking.k8s.io/v1", "NetworkPolicy"),
		ObjectMeta: ownedObjectMeta(in.Cluster, in.Cluster.Name),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: *labelSelector(in.Cluster.Name),
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress: []networkingv1.NetworkPolicyIngressRule{
				newIngressRule(names.PortPeer, members),
				newIngressRule(names.PortClient, clients...),
				newIngressRule(names.PortMetrics, clients...),
				newIngressRule(memberapi.Port, controlPeers...),
			},
		},
	}
	if in.Cluster.Spec.NetworkPolicy.Egress == v1alpha1.EgressRestricted {
		allowEgress(&policy.Spec, in.Cluster.Name, names.PortPeer, names.PortMetrics) // Members ask each other for free space and holds.
	}
	return setAppliedHash(policy)
}

// jobsNetworkPolicy builds the Egress rules for the Jobs that read from the members or send a backup to them. Its name
// has a dot, so that it cannot collide with the policy of another cluster.
func jobsNetworkPolicy(c *v1alpha1.EtcdCluster) *networkingv1.NetworkPolicy {
	policy := &networkingv1.NetworkPolicy{
		TypeMeta:   typeMeta("networking.k8s.io/v1", "NetworkPolicy"),
		ObjectMeta: ownedObjectMeta(c, c.Name+".jobs"),
	}
	policy.Spec.PodSelector.MatchLabels = map[string]string{v1alpha1.LabelConnectsTo: c.Name}
	allowEgress(&policy.Spec, c.Name, names.PortClient, memberapi.Port)
	return setAppliedHash(policy)
}

// connectToMembers labels a Job's pod for jobsNetworkPolicy. It does not use the cluster label, which an anti-affinity
// of the members may select.
func connectToMembers(job *batchv1.Job, cluster string) *batchv1.Job {
	job.Spec.Template.Labels = mergeMaps(job.Spec.Template.Labels, map[string]string{v1alpha1.LabelConnectsTo: cluster})
	return job
}

// Policies apply to the port of the DNS pod, not of its Service. They differ on OpenShift.
const portDNS, portOpenShiftDNS = 53, 5353

// allowEgress adds rules for the given ports of a cluster's members, and for DNS. The DNS rule has no destination,
// because the server's namespace and labels differ between platforms, and a node-local cache has neither.
func allowEgress(spec *networkingv1.NetworkPolicySpec, cluster string, ports ...int32) {
	spec.PolicyTypes = append(spec.PolicyTypes, networkingv1.PolicyTypeEgress)
	spec.Egress = []networkingv1.NetworkPolicyEgressRule{
		{To: []networkingv1.NetworkPolicyPeer{{PodSelector: labelSelector(cluster)}}, Ports: policyPorts(corev1.ProtocolTCP, ports...)},
		{Ports: append(policyPorts(corev1.ProtocolUDP, portDNS, portOpenShiftDNS), policyPorts(corev1.ProtocolTCP, portDNS, portOpenShiftDNS)...)},
	}
}

func policyPorts(protocol corev1.Protocol, numbers ...int32) (ports []networkingv1.NetworkPolicyPort) {
	for _, number := range numbers {
		ports = append(ports, networkingv1.NetworkPolicyPort{Protocol: new(protocol), Port: new(intstr.FromInt32(number))})
	}
	return ports
}

// newIngressRule opens a port to the given peers, or to all sources if there are none.
func newIngressRule(port int32, from ...networkingv1.NetworkPolicyPeer) networkingv1.NetworkPolicyIngressRule {
	return networkingv1.NetworkPolicyIngressRule{From: from, Ports: policyPorts(corev1.ProtocolTCP, port)}
}
