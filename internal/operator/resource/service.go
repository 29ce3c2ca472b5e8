package resource

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// PeersServiceObject builds the headless Service for peer traffic. It publishes unready members, because no member is
// ready while a cluster forms or regains quorum.
func PeersServiceObject(in Inputs) *corev1.Service {
	return setAppliedHash(&corev1.Service{
		TypeMeta:   typeMeta("v1", "Service"),
		ObjectMeta: ownedObjectMeta(in.Cluster, names.PeersService(in.Cluster.Name)),
		Spec: corev1.ServiceSpec{
			Type:                     corev1.ServiceTypeClusterIP,
			ClusterIP:                corev1.ClusterIPNone,
			IPFamilyPolicy:           new(corev1.IPFamilyPolicyPreferDualStack),
			PublishNotReadyAddresses: true,
			Selector:                 Selector(in.Cluster.Name),
			Ports: []corev1.ServicePort{
				servicePort(portNamePeer, names.PortPeer), servicePort(portNameClient, names.PortClient),
				servicePort(portNameMetrics, names.PortMetrics), servicePort(portNameControl, memberapi.Port),
			},
		},
	})
}

// ClientServiceObject builds the Service for clients. It routes to members that are ready and are not about to be
// restarted.
func ClientServiceObject(in Inputs) *corev1.Service {
	return setAppliedHash(&corev1.Service{
		TypeMeta:   typeMeta("v1", "Service"),
		ObjectMeta: ownedObjectMeta(in.Cluster, names.ClientService(in.Cluster.Name)),
		Spec: corev1.ServiceSpec{
			Type:           corev1.ServiceTypeClusterIP,
			IPFamilyPolicy: new(corev1.IPFamilyPolicyPreferDualStack),
			Selector:       servingSelector(in.Cluster.Name),
			Ports:          []corev1.ServicePort{servicePort(portNameClient, names.PortClient)},
		},
	})
}

func servicePort(name string, port int32) corev1.ServicePort {
	return corev1.ServicePort{Name: name, Port: port, TargetPort: intstr.FromInt32(port), Protocol: corev1.ProtocolTCP}
}
