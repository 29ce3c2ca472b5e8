package config

import (
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// KubeletClientName is the common name of the certificate with which the API server calls nodes.
const KubeletClientName = "kube-apiserver-kubelet-client"

// EmbeddedEtcd is the command line of an embedded cluster's etcd. Every user of the machine can reach loopback addresses, so both ports
// require a client certificate.
func EmbeddedEtcd(l state.Layout, c *state.Cluster) []string {
	peerURL := "https://" + c.ControlPlaneAddress(network.LoopbackEtcdPeerPort).String()
	argv := []string{
		l.Bin("etcd"), "--name=control-plane", "--data-dir=" + l.EtcdDir(), "--log-level=warn",
		"--listen-client-urls=" + etcdURL(c), "--advertise-client-urls=" + etcdURL(c),
		"--listen-peer-urls=" + peerURL, "--initial-advertise-peer-urls=" + peerURL, "--initial-cluster=control-plane=" + peerURL,
	}
	for _, prefix := range []string{"--", "--peer-"} {
		argv = append(argv, prefix+"client-cert-auth", prefix+"trusted-ca-file="+l.PKI("etcd/ca.crt"),
			prefix+"cert-file="+l.PKI("etcd/server.crt"), prefix+"key-file="+l.PKI("etcd/server.key"))
	}
	return argv
}

// EmbeddedAPIServer is the command line of an embedded cluster's API server.
func EmbeddedAPIServer(l state.Layout, c *state.Cluster) []string {
	return append(APIServer(l, c),
		"--etcd-cafile="+l.PKI("etcd/ca.crt"),
		"--etcd-certfile="+l.PKI("apiserver-etcd-client.crt"),
		"--etcd-keyfile="+l.PKI("apiserver-etcd-client.key"),
		"--anonymous-auth=false",
		"--endpoint-reconciler-type=none",                   // Endpoints must not contain loopback addresses
		"--disable-admission-plugins=TaintNodesByCondition", // only the node lifecycle controller would remove the taint
	)
}

// EmbeddedControllers is the command line of an embedded cluster's controller manager. It runs no controller for endpoints, which must
// not contain loopback addresses, and none for the node lifecycle, because embedded nodes send no heartbeats.
func EmbeddedControllers(l state.Layout, c *state.Cluster) []string {
	return append(Controllers(l, c), "--secure-port=0",
		// Volumes are neither attached nor expanded. Those controllers would create a plugin folder, and recreate it when it is deleted.
		"--controllers=-persistentvolume-attach-detach-controller,-persistentvolume-expander-controller",
		"--controllers=*,-endpoints-controller,-endpointslice-controller,-endpointslice-mirroring-controller,-node-lifecycle-controller",
	)
}

// EmbeddedScheduler is the command line of an embedded cluster's scheduler.
func EmbeddedScheduler(l state.Layout) []string { return append(Scheduler(l), "--secure-port=0") }
