package pki

import (
	"crypto/x509"
	"net"
	"slices"
	"strings"
)

// leafSpec describes one leaf certificate: its names and usages, and the Secret keys for the certificate, its private
// key and its trust bundle.
type leafSpec struct {
	ca                                Kind
	commonName                        string
	dnsNames                          []string
	ips                               []net.IP
	usages                            []x509.ExtKeyUsage
	certKey, privateKeyKey, bundleKey string
	// source and bundleSource are the external Secrets from which the certificate and the bundle are copied, if any.
	source, bundleSource Kind
	// extraCAs holds CAs, in PEM, that are trusted in addition to the CA's bundle.
	extraCAs []byte
}

// leafSpecs returns the certificates that a Secret should hold.
func (p Plan) leafSpecs(kind Kind) []leafSpec {
	var specs []leafSpec
	switch kind {
	case MemberTLS:
		specs = []leafSpec{p.peerLeaf(), p.serverLeaf(), p.memberControlLeaf()}
	case OperatorTLS:
		specs = []leafSpec{
			clientLeaf(ClientCA, rootCommonName, "client-ca.crt", "client.crt", "client.key"),
			clientLeaf(ControlCA, operatorCommonName, "control-ca.crt", "control.crt", "control.key"),
		}
		if p.IssueRestoreCert {
			specs = append(specs, clientLeaf(ControlCA, restoreCommonName, "control-ca.crt", "restore.crt", "restore.key"))
		}
	case WALTLS:
		specs = []leafSpec{clientLeaf(ControlCA, walCommonName, KeyBundle, KeyCert, KeyPrivateKey)}
	case ClientTLS:
		specs = []leafSpec{clientLeaf(ClientCA, p.Cluster+"-client", KeyBundle, KeyCert, KeyPrivateKey)}
	}
	for i := range specs {
		specs[i] = p.applySources(specs[i])
	}
	return specs
}

func (p Plan) peerLeaf() leafSpec {
	return leafSpec{
		ca: PeerCA, commonName: p.Cluster + "-peer", dnsNames: p.memberNames(),
		usages:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		certKey: "peer.crt", privateKeyKey: "peer.key", bundleKey: "peer-ca.crt",
	}
}

// serverLeaf omits the client auth usage, so that a member's server certificate cannot be used to log in.
func (p Plan) serverLeaf() leafSpec {
	shortNames := []string{p.ClientService, p.ClientService + "." + p.Namespace, "localhost"}
	l := leafSpec{
		ca: ClientCA, commonName: p.Cluster + "-server",
		dnsNames: slices.Concat(p.memberNames(), p.serviceNames(p.ClientService), shortNames),
		ips:      []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
		usages:   []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		certKey:  "server.crt", privateKeyKey: "server.key", bundleKey: "client-ca.crt",
	}
	for _, name := range p.ServerNames {
		ip := net.ParseIP(name)
		switch {
		case ip == nil && !slices.Contains(l.dnsNames, name):
			l.dnsNames = append(l.dnsNames, name)
		case ip != nil && !slices.ContainsFunc(l.ips, ip.Equal):
			l.ips = append(l.ips, ip)
		}
	}
	return l
}

func (p Plan) memberControlLeaf() leafSpec {
	return leafSpec{
		ca: ControlCA, commonName: p.Cluster + "-control", dnsNames: p.memberNames(),
		usages:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		certKey: "control.crt", privateKeyKey: "control.key", bundleKey: "control-ca.crt",
	}
}

func clientLeaf(ca Kind, commonName, bundleKey, certKey, privateKeyKey string) leafSpec {
	return leafSpec{
		ca: ca, commonName: commonName, usages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		certKey: certKey, privateKeyKey: privateKeyKey, bundleKey: bundleKey,
	}
}

// memberNames returns wildcard names that cover all current and future members, so that scaling up needs no new
// certificate.
func (p Plan) memberNames() []string { return p.serviceNames("*." + p.PeersService) }

// serviceNames returns HOST.NAMESPACE.svc, both alone and with each cluster domain appended.
func (p Plan) serviceNames(host string) []string {
	base := host + "." + p.Namespace + ".svc"
	names := []string{base}
	for _, domain := range p.Domains {
		domain = strings.ToLower(strings.Trim(domain, "."))
		if name := base + "." + domain; domain != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names
}
