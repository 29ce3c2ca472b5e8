//go:build e2e

package e2e

import "sigs.k8s.io/controller-runtime/pkg/client"

// inNamespace restricts a list to the namespace.
func inNamespace(ns *namespace) client.ListOption { return client.InNamespace(ns.name) }

// involvingObject restricts a list of Events to those about objects with the given name.
func involvingObject(name string) client.ListOption {
	return client.MatchingFields{"involvedObject.name": name}
}
