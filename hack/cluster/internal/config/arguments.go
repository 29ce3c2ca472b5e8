package config

import (
	"fmt"
	"net/netip"
	"strings"

	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// SecurePort is where the API server listens in the control plane's namespace.
const SecurePort = 6443

// APIServerEndpoint returns the API server's address inside the cluster.
func APIServerEndpoint(c *state.Cluster) netip.AddrPort {
	if c.IsEmbedded() {
		return c.ControlPlaneAddress(network.LoopbackAPIServerPort)
	}
	return c.ControlPlaneAddress(SecurePort)
}

// EtcdArgs returns the command line of the control plane's etcd. It disables fsync, because this data is disposable.
// Clients outside the control plane's network namespace need a certificate.
func EtcdArgs(l state.Layout, c *state.Cluster) []string {
	var externalURLs []string
	for _, address := range c.Plan().ControlPlaneIPs() {
		externalURLs = append(externalURLs, "https://"+netip.AddrPortFrom(address, network.EtcdPort).String())
	}
	return []string{
		l.Bin("etcd"), "--name=control-plane", "--data-dir=" + l.EtcdDir(), "--unsafe-no-fsync",
		"--listen-client-urls=http://127.0.0.1:2379," + strings.Join(externalURLs, ","), "--advertise-client-urls=" + strings.Join(externalURLs, ","),
		"--client-cert-auth", "--trusted-ca-file=" + l.PKI("etcd/ca.crt"), "--cert-file=" + l.PKI("etcd/server.crt"), "--key-file=" + l.PKI("etcd/server.key"),
		"--listen-peer-urls=http://127.0.0.1:2380", "--initial-advertise-peer-urls=http://127.0.0.1:2380",
		"--initial-cluster=control-plane=http://127.0.0.1:2380", "--quota-backend-bytes=4294967296",
		"--log-level=warn",
	}
}

// etcdURL is where the API server reaches etcd.
func etcdURL(c *state.Cluster) string {
	if c.IsEmbedded() {
		return "https://" + c.ControlPlaneAddress(network.LoopbackEtcdPort).String()
	}
	return "http://127.0.0.1:2379"
}

// APIServerArgs returns the command line of the API server.
func APIServerArgs(l state.Layout, c *state.Cluster) []string {
	plan := c.Plan()
	return []string{
		l.Bin("kube-apiserver"),
		"--etcd-servers=" + etcdURL(c),
		"--advertise-address=" + plan.ControlPlaneIPs()[0].String(),
		"--bind-address=" + plan.BindAddress(),
		fmt.Sprintf("--secure-port=%d", APIServerEndpoint(c).Port()),
		"--service-cluster-ip-range=" + network.Join(plan.ServiceCIDRs()),
		"--authorization-mode=Node,RBAC",
		"--enable-admission-plugins=NodeRestriction",
		"--allow-privileged=true",
		"--enable-aggregator-routing=true",
		"--client-ca-file=" + l.PKI("ca.crt"),
		"--tls-cert-file=" + l.PKI("apiserver.crt"),
		"--tls-private-key-file=" + l.PKI("apiserver.key"),
		"--kubelet-certificate-authority=" + l.PKI("ca.crt"),
		"--kubelet-client-certificate=" + l.PKI("apiserver-kubelet.crt"),
		"--kubelet-client-key=" + l.PKI("apiserver-kubelet.key"),
		"--kubelet-preferred-address-types=InternalIP",
		"--service-account-issuer=https://kubernetes.default.svc." + c.Domain,
		"--service-account-key-file=" + l.PKI("service-account.pub"),
		"--service-account-signing-key-file=" + l.PKI("service-account.key"),
		"--requestheader-client-ca-file=" + l.PKI("front-proxy-ca.crt"),
		"--requestheader-allowed-names=front-proxy-client",
		"--requestheader-extra-headers-prefix=X-Remote-Extra-",
		"--requestheader-group-headers=X-Remote-Group",
		"--requestheader-username-headers=X-Remote-User",
		"--proxy-client-cert-file=" + l.PKI("front-proxy-client.crt"),
		"--proxy-client-key-file=" + l.PKI("front-proxy-client.key"),
		"--profiling=false",
	}
}

// ControllerManagerArgs returns the command line of kube-controller-manager. It allocates no pod CIDRs, because each
// node has a fixed one.
func ControllerManagerArgs(l state.Layout, c *state.Cluster) []string {
	plan := c.Plan()
	return []string{
		l.Bin("kube-controller-manager"),
		"--kubeconfig=" + l.PKI("controllers.kubeconfig"),
		"--authentication-kubeconfig=" + l.PKI("controllers.kubeconfig"),
		"--authorization-kubeconfig=" + l.PKI("controllers.kubeconfig"),
		"--bind-address=127.0.0.1",
		"--leader-elect=false",
		"--use-service-account-credentials=true",
		"--service-account-private-key-file=" + l.PKI("service-account.key"),
		"--root-ca-file=" + l.PKI("ca.crt"),
		"--cluster-signing-cert-file=" + l.PKI("ca.crt"),
		"--cluster-signing-key-file=" + l.PKI("ca.key"),
		"--requestheader-client-ca-file=" + l.PKI("front-proxy-ca.crt"),
		"--service-cluster-ip-range=" + network.Join(plan.ServiceCIDRs()),
		"--cluster-cidr=" + network.Join(plan.PodCIDRs()),
		"--allocate-node-cidrs=false",
		"--node-monitor-period=2s",
		"--node-monitor-grace-period=20s",
		"--kube-api-qps=200", "--kube-api-burst=400",
		"--profiling=false",
	}
}

// SchedulerArgs returns the command line of kube-scheduler.
func SchedulerArgs(l state.Layout) []string {
	return []string{
		l.Bin("kube-scheduler"),
		"--kubeconfig=" + l.PKI("scheduler.kubeconfig"),
		"--authentication-kubeconfig=" + l.PKI("scheduler.kubeconfig"),
		"--authorization-kubeconfig=" + l.PKI("scheduler.kubeconfig"),
		"--bind-address=127.0.0.1",
		"--leader-elect=false",
		"--kube-api-qps=200", "--kube-api-burst=400",
		"--profiling=false",
	}
}

// KubeletArgs returns the command line of a node's kubelet.
func KubeletArgs(l state.NodeLayout, c *state.Cluster) []string {
	return []string{
		l.Bin("kubelet"),
		"--config=" + l.Path("kubelet.yaml"),
		"--kubeconfig=" + l.PKI(l.Node.Name+".kubeconfig"),
		"--root-dir=" + l.Path("kubelet"),
		"--cert-dir=" + l.Path("kubelet", "pki"),
		"--hostname-override=" + l.Node.Name,
		"--node-ip=" + network.Join(c.Plan().NodeIPs(l.Node.Index)),
		"--node-labels=topology.kubernetes.io/zone=" + l.Node.Zone() + ",topology.kubernetes.io/region=quorate",
		"--housekeeping-interval=1m", // container statistics are unused, so they are collected rarely
		"--v=1",
	}
}

// KubeProxyArgs returns the command line of a node's kube-proxy.
func KubeProxyArgs(l state.NodeLayout) []string {
	return []string{l.Bin("kube-proxy"), "--config=" + l.Path("kube-proxy.yaml")}
}
