// Command coredns is CoreDNS with only the plugins that the test cluster's DNS needs, plus the etcd plugin for the
// client tests, which run CoreDNS standalone.
//
// The template plugin replaces an upstream resolver. The cluster has no route out of the host, so the plugin answers
// every name outside the cluster with NXDOMAIN.
package main
