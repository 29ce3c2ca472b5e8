// Package embedded implements nodes that run pods as plain processes of the current user, each on its own loopback address.
//
// One daemon stands in for the kubelets, kube-proxy, CoreDNS and the volume provisioner of all nodes. There are no containers:
//
//   - An image is the binary bin/images/NAME:TAG in the state directory.
//   - Mount paths and listen addresses are rewritten in the binary's arguments.
//   - The binary finds the DNS server through hack/cluster/_overlay, and the API server through $KUBECONFIG.
//
// Pods are not isolated from each other or from the user's files.
package embedded
