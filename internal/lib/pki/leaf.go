package pki

import (
	"crypto/x509"
	"net"
	"slices"
	"strings"
)

// leaf is one certificate of a Secret: what it says, and the keys under which
// it, its private key and the CAs to trust beside it lie.
type leaf struct {
	ca                      Kind
	commonName              string
	dns                     []string
	ips                     []net.IP
	usages                  []x509.ExtKeyUsage
	certKey, keyKey, bundle string
	// source and trust are the Secrets that certificate and bundle are copied
	// from, when they come from elsewhere.
	source, trust Kind
	// also are authorities that are trusted beside the CA's bundle.
	also []byte
}

// leaves returns the certificates that a Secret should hold.
func (p Plan) leaves(kind Kind) []leaf {
	var all []leaf
	switch kind {
	case MemberTLS:
		all = []leaf{p.peerLeaf(), p.serverLeaf(), p.memberControlLeaf()}
	case OperatorTLS:
		all = []leaf{
			clientLeaf(ClientCA, rootCommonName, "client-ca.crt", "client.crt", "client.key"),
			clientLeaf(ControlCA, operatorCommonName, "control-ca.crt", "control.crt", "control.key"),
		}
		if p.Restores {
			all = append(all, clientLeaf(ControlCA, restoreCommonName, "control-ca.crt", "restore.crt", "restore.key"))
		}
	case ClientTLS:
		all = []leaf{clientLeaf(ClientCA, p.Cluster+"-client", KeyBundle, KeyCert, KeyKey)}
	}
	for i := range all {
		all[i] = p.origin(all[i])
	}
	return slices.DeleteFunc(all, func(l leaf) bool { return p.Disabled && l.ca != ControlCA })
}

func (p Plan) peerLeaf() leaf {
	return leaf{
		ca: PeerCA, commonName: p.Cluster + "-peer", dns: p.memberNames(),
		usages:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		certKey: "peer.crt", keyKey: "peer.key", bundle: "peer-ca.crt",
	}
}

// serverLeaf has no client usage: a member's certificate is nobody's login.
func (p Plan) serverLeaf() leaf {
	short := []string{p.ClientService, p.ClientService + "." + p.Namespace, "localhost"}
	l := leaf{
		ca: ClientCA, commonName: p.Cluster + "-server",
		dns:     slices.Concat(p.memberNames(), p.serviceNames(p.ClientService), short),
		ips:     []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback},
		usages:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		certKey: "server.crt", keyKey: "server.key", bundle: "client-ca.crt",
	}
	for _, name := range p.ServerNames {
		ip := net.ParseIP(name)
		switch {
		case ip == nil && !slices.Contains(l.dns, name):
			l.dns = append(l.dns, name)
		case ip != nil && !slices.ContainsFunc(l.ips, ip.Equal):
			l.ips = append(l.ips, ip)
		}
	}
	return l
}

func (p Plan) memberControlLeaf() leaf {
	return leaf{
		ca: ControlCA, commonName: p.Cluster + "-control", dns: p.memberNames(),
		usages:  []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth},
		certKey: "control.crt", keyKey: "control.key", bundle: "control-ca.crt",
	}
}

func clientLeaf(ca Kind, commonName, bundle, certKey, keyKey string) leaf {
	return leaf{
		ca: ca, commonName: commonName, usages: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
		certKey: certKey, keyKey: keyKey, bundle: bundle,
	}
}

// memberNames covers every member, present and coming, by one wildcard, so
// that growing the cluster issues nothing.
func (p Plan) memberNames() []string { return p.serviceNames("*." + p.PeersService) }

// serviceNames returns host under the namespace, without and with each domain.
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
