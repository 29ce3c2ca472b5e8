package config

import (
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// KubeletClientName is the common name of the certificate with which the API server calls nodes.
const KubeletClientName = "kube-apiserver-kubelet-client"

// EmbeddedEtcdArgs returns the command line of an embedded cluster's etcd. Every user of the host can reach loopback
// addresses, so both ports require a client certificate.
func EmbeddedEtcdArgs(l state.Layout, c *state.Cluster) []string {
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

// EmbeddedAPIServerArgs returns the command line of an embedded cluster's API server.
func EmbeddedAPIServerArgs(l state.Layout, c *state.Cluster) []string {
	return append(APIServerArgs(l, c),
		"--etcd-cafile="+l.PKI("etcd/ca.crt"),
		"--etcd-certfile="+l.PKI("apiserver-etcd-client.crt"),
		"--etcd-keyfile="+l.PKI("apiserver-etcd-client.key"),
		"--anonymous-auth=false",
		"--endpoint-reconciler-type=none",                   // Endpoints must not contain loopback addresses
		"--disable-admission-plugins=TaintNodesByCondition", // only the node lifecycle controller would remove the taint
	)
}

// EmbeddedControllerManagerArgs returns the command line of an embedded cluster's controller manager. It disables the
// endpoint controllers, because endpoints must not contain loopback addresses, and the node lifecycle controller,
// because embedded nodes send no heartbeats.
func EmbeddedControllerManagerArgs(l state.Layout, c *state.Cluster) []string {
	return append(ControllerManagerArgs(l, c), "--secure-port=0",
		// Volumes are neither attached nor expanded. Those controllers would create a plugin directory, and recreate
		// it when it is deleted.
		"--controllers=-persistentvolume-attach-detach-controller,-persistentvolume-expander-controller",
		"--controllers=*,-endpoints-controller,-endpointslice-controller,-endpointslice-mirroring-controller,-node-lifecycle-controller",
	)
}

// EmbeddedSchedulerArgs returns the command line of an embedded cluster's scheduler.
func EmbeddedSchedulerArgs(l state.Layout) []string {
	return append(SchedulerArgs(l), "--secure-port=0")
}
