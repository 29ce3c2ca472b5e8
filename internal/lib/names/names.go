// Package names defines how a cluster is addressed: its Services, ports, pods and member URLs. The operator creates
// these, and the plugin and the explorer connect to them. The agent's port is memberapi.Port.
package names

import (
	"fmt"
	"net"
	"strconv"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Ports of a member.
const (
	PortClient  = 2379
	PortPeer    = 2380
	PortMetrics = 2381 // This port also serves the probes.
)

// PeersService returns the name of the headless Service that gives each member its DNS name, ready or not.
func PeersService(cluster string) string { return cluster + "-peers" }

// ClientService returns the name of the Service for clients.
func ClientService(cluster string) string { return cluster + "-client" }

// Pod returns the name of the member pod with the given ordinal.
func Pod(cluster string, ordinal int) etcd.PodName {
	return etcd.PodName(cluster + "-" + strconv.Itoa(ordinal))
}

// PodHost returns the DNS name of a member without the cluster domain. This name resolves under any cluster domain,
// and every member certificate covers it.
func PodHost(namespace, cluster string, pod etcd.PodName) string {
	return fmt.Sprintf("%s.%s.%s.svc", pod, PeersService(cluster), namespace)
}

// ClientHost returns the DNS name of the client Service. Every server certificate covers it.
func ClientHost(cluster *v1alpha1.EtcdCluster) string {
	return ClientService(cluster.Name) + "." + cluster.Namespace + ".svc"
}

// ClientAddress returns the host:port of the client port at a pod's or a Service's IP address.
func ClientAddress(ip string) string { return net.JoinHostPort(ip, strconv.Itoa(PortClient)) }

// PeerURL returns the URL of a member's peer port.
func PeerURL(cluster *v1alpha1.EtcdCluster, pod etcd.PodName) string {
	return memberURL(cluster, pod, PortPeer)
}

// ClientURL returns the URL of a member's client port.
func ClientURL(cluster *v1alpha1.EtcdCluster, pod etcd.PodName) string {
	return memberURL(cluster, pod, PortClient)
}

func memberURL(cluster *v1alpha1.EtcdCluster, pod etcd.PodName, port int32) string {
	return fmt.Sprintf("https://%s:%d", PodHost(cluster.Namespace, cluster.Name, pod), port)
}
