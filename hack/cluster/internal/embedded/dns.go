package embedded

import (
	"context"
	"net"
	"strings"
	"time"

	"github.com/miekg/dns"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/hack/cluster/internal/network"
)

// serveDNS answers pods' queries for IPv4 addresses until ctx ends.
func (n *nodeRuntime) serveDNS(ctx context.Context) error {
	conn, err := net.ListenPacket("udp", n.cluster.ControlPlaneAddress(network.LoopbackDNSPort).String())
	if err != nil {
		return err
	}
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	err = dns.ActivateAndServe(nil, conn, dns.HandlerFunc(func(out dns.ResponseWriter, query *dns.Msg) {
		source, _, _ := net.SplitHostPort(out.RemoteAddr().String())
		_ = out.WriteMsg(n.answerQuery(ctx, query, n.namespaceOf(source)))
	}))
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (n *nodeRuntime) answerQuery(ctx context.Context, query *dns.Msg, namespace string) *dns.Msg {
	reply := new(dns.Msg).SetReply(query)
	reply.RecursionAvailable, reply.Compress = true, true
	if len(query.Question) != 1 || query.Question[0].Qtype != dns.TypeA {
		return reply
	}
	name := query.Question[0].Name
	addresses, inCluster := n.resolveName(strings.ToLower(name), namespace)
	if !inCluster { // The host resolves external names, such as that of a backup store.
		ctx, cancel := context.WithTimeout(ctx, 4*time.Second)
		defer cancel()
		addresses, _ = net.DefaultResolver.LookupIP(ctx, "ip4", name)
	}
	if len(addresses) == 0 {
		reply.Rcode = dns.RcodeNameError
	}
	for _, address := range addresses {
		reply.Answer = append(reply.Answer, &dns.A{Hdr: dns.RR_Header{Name: name, Rrtype: dns.TypeA, Class: dns.ClassINET}, A: address})
	}
	return reply
}

// resolveName resolves [HOSTNAME.]SERVICE[.NAMESPACE[.svc[.DOMAIN]]]. for a pod in the given namespace.
// It ignores DOMAIN, because pods append the search domains of the host. inCluster is false for all other names.
func (n *nodeRuntime) resolveName(name, namespace string) (addresses []net.IP, inCluster bool) {
	name, _, qualified := strings.Cut(name, ".svc.")
	name = strings.TrimSuffix(name, ".")
	if !qualified {
		addresses = n.resolveService(name + "." + namespace)
	}
	if len(addresses) == 0 {
		addresses = n.resolveService(name)
	}
	return addresses, qualified || len(addresses) > 0
}

// resolveService resolves [HOSTNAME.]SERVICE.NAMESPACE.
func (n *nodeRuntime) resolveService(name string) []net.IP {
	parts, hostname := strings.Split(name, "."), ""
	if len(parts) == 3 {
		hostname, parts = parts[0], parts[1:]
	}
	if len(parts) != 2 {
		return nil
	}
	service, err := n.services.Services(parts[1]).Get(parts[0])
	if err != nil || service.Spec.ClusterIP == "" {
		return nil
	}
	if hostname == "" && service.Spec.ClusterIP != corev1.ClusterIPNone {
		return []net.IP{net.ParseIP(service.Spec.ClusterIP)}
	}
	var addresses []net.IP
	for _, pod := range n.endpoints(service) {
		if hostname == "" || pod.Spec.Hostname == hostname && pod.Spec.Subdomain == service.Name {
			addresses = append(addresses, net.ParseIP(pod.Status.PodIP))
		}
	}
	return addresses
}
