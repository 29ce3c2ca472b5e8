package controlplane

import (
	"net/netip"

	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/network"
	"github.com/quorate/quorate/hack/cluster/internal/pki"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

const adminGroup = "system:masters"

// clients are the components that get a kubeconfig for use inside the cluster.
var clients = []struct{ name, user, group string }{
	{"controllers", "system:kube-controller-manager", ""},
	{"scheduler", "system:kube-scheduler", ""},
	{"kube-proxy", "system:kube-proxy", ""},
	{"provisioner", "provisioner", adminGroup},
}

// EnsurePKI creates the missing certificates and keys, and writes the kubeconfigs.
func EnsurePKI(l state.Layout, c *state.Cluster) error {
	ca, err := pki.LoadOrCreateCA(l.PKI("ca"), "quorate-cluster")
	if err != nil {
		return err
	}
	if err := ensureAPIServerCerts(l, c, ca); err != nil {
		return err
	}
	if err := ensureEtcdCerts(l, c); err != nil {
		return err
	}
	for _, client := range clients {
		if err := ensureClientCredentials(l, c, ca, client.name, client.user, client.group); err != nil {
			return err
		}
	}
	for _, n := range c.Nodes {
		if err := ensureKubeletCredentials(l, c, ca, n); err != nil {
			return err
		}
	}
	if err := ca.Issue(l.PKI("admin"), pki.Request{CommonName: "admin", Groups: []string{adminGroup}}); err != nil {
		return err
	}
	return ca.WriteKubeconfig(l.Kubeconfig(), c.ServerURL(), "admin", l.PKI("admin"))
}

func ensureAPIServerCerts(l state.Layout, c *state.Cluster, ca *pki.CA) error {
	if err := pki.EnsureServiceAccountKey(l.PKI("service-account")); err != nil {
		return err
	}
	frontProxyCA, err := pki.LoadOrCreateCA(l.PKI("front-proxy-ca"), "quorate-cluster-front-proxy")
	if err != nil {
		return err
	}
	if err := frontProxyCA.Issue(l.PKI("front-proxy-client"), pki.Request{CommonName: "front-proxy-client"}); err != nil {
		return err
	}
	plan := c.Plan()
	addresses := []netip.Addr{netip.MustParseAddr("127.0.0.1"), netip.IPv6Loopback()}
	addresses = append(append(addresses, plan.ControlPlaneIPs()...), plan.APIServiceIPs()...)
	server := pki.Request{CommonName: "kube-apiserver", Addresses: addresses, DNSNames: []string{
		"localhost", "kubernetes", "kubernetes.default", "kubernetes.default.svc", "kubernetes.default.svc." + c.Domain,
	}}
	if err := ca.Issue(l.PKI("apiserver"), server); err != nil {
		return err
	}
	return ca.Issue(l.PKI("apiserver-kubelet"), pki.Request{CommonName: config.KubeletClientName, Groups: []string{adminGroup}})
}

// ensureEtcdCerts creates the certificates for access to etcd from outside the control plane. The file names match
// kubeadm's.
func ensureEtcdCerts(l state.Layout, c *state.Cluster) error {
	ca, err := pki.LoadOrCreateCA(l.PKI("etcd/ca"), "quorate-cluster-etcd")
	if err != nil {
		return err
	}
	plan := c.Plan()
	server := pki.Request{CommonName: "control-plane", Addresses: append(plan.ControlPlaneIPs(), plan.NodeIPs(network.ControlPlaneNode)...)}
	if err := ca.Issue(l.PKI("etcd/server"), server); err != nil {
		return err
	}
	return ca.Issue(l.PKI("apiserver-etcd-client"), pki.Request{CommonName: "kube-apiserver-etcd-client"})
}

func ensureClientCredentials(l state.Layout, c *state.Cluster, ca *pki.CA, name, user, group string) error {
	r := pki.Request{CommonName: user}
	if group != "" {
		r.Groups = []string{group}
	}
	if err := ca.Issue(l.PKI(name), r); err != nil {
		return err
	}
	return ca.WriteKubeconfig(l.PKI(name+".kubeconfig"), inClusterURL(c), user, l.PKI(name))
}

// ensureKubeletCredentials creates a kubelet's kubeconfig and key pair. The certificate is both its client and its
// serving certificate.
func ensureKubeletCredentials(l state.Layout, c *state.Cluster, ca *pki.CA, n state.Node) error {
	user := "system:node:" + n.Name
	r := pki.Request{
		CommonName: user, Groups: []string{"system:nodes"}, DNSNames: []string{n.Name},
		Addresses: c.Plan().NodeIPs(n.Index),
	}
	if err := ca.Issue(l.PKI(n.Name), r); err != nil {
		return err
	}
	return ca.WriteKubeconfig(l.PKI(n.Name+".kubeconfig"), inClusterURL(c), user, l.PKI(n.Name))
}

func inClusterURL(c *state.Cluster) string { return "https://" + config.APIServerEndpoint(c).String() }
