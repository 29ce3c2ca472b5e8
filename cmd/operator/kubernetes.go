package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"

	"github.com/quorate/quorate/controllers"
)

// minimumKubernetes is the oldest supported version. Quorate relies on the PodDisruptionBudget policy IfHealthyBudget,
// which is stable since 1.31.
const minimumKubernetes = "1.31.0"

// checkKubernetesVersion returns an error if the API server is older than minimumKubernetes.
func checkKubernetesVersion(config *rest.Config) error {
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return fmt.Errorf("ask the API server for its version: %w", err)
	}
	serverVersion, err := client.ServerVersion()
	if err != nil {
		return fmt.Errorf("ask the API server for its version: %w", err)
	}
	return requireMinimumVersion(serverVersion.GitVersion)
}

func requireMinimumVersion(gitVersion string) error {
	parsed, err := utilversion.ParseGeneric(gitVersion)
	if err != nil {
		return fmt.Errorf("read the API server's version %q: %w", gitVersion, err)
	}
	if parsed.LessThan(utilversion.MustParseGeneric(minimumKubernetes)) {
		return fmt.Errorf("this is Kubernetes %s, and Quorate needs %s or later: upgrade the control plane first", gitVersion, minimumKubernetes)
	}
	return nil
}

// newLeaderElectionLock creates the Lease lock, with the host name as this replica's identity. In a pod the host name
// is the pod name, so a restarted container need not wait for its own Lease to expire. $HOSTNAME takes precedence, for
// replicas that share a host.
func newLeaderElectionLock(config *rest.Config, o *options) (resourcelock.Interface, error) {
	hostname, err := os.Hostname()
	if err != nil {
		return nil, fmt.Errorf("read the host name: %w", err)
	}
	client, err := kubernetes.NewForConfig(rest.AddUserAgent(rest.CopyConfig(config), "leader-election"))
	if err != nil {
		return nil, fmt.Errorf("create the leader election client: %w", err)
	}
	return resourcelock.New(resourcelock.LeasesResourceLock, o.namespace, o.name, client.CoreV1(), client.CoordinationV1(),
		resourcelock.ResourceLockConfig{Identity: cmp.Or(os.Getenv("HOSTNAME"), hostname)})
}

// supportsPodResize reports whether the API server supports in-place resizing of running pods.
func supportsPodResize(config *rest.Config) (bool, error) {
	client, err := discovery.NewDiscoveryClientForConfig(config)
	if err != nil {
		return false, fmt.Errorf("reach the API server: %w", err)
	}
	coreResources, err := client.ServerResourcesForGroupVersion("v1")
	if err != nil {
		return false, fmt.Errorf("discover the API server's resources: %w", err)
	}
	return slices.ContainsFunc(coreResources.APIResources, func(r metav1.APIResource) bool { return r.Name == "pods/resize" }), nil
}

// canListNodes reports whether the operator may list nodes. Without that permission it cannot detect cordoned nodes.
func canListNodes(ctx context.Context, config *rest.Config) (bool, error) {
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return false, fmt.Errorf("create a client: %w", err)
	}
	_, err = client.CoreV1().Nodes().List(ctx, metav1.ListOptions{Limit: 1, FieldSelector: controllers.CordonedNodeSelector.String()})
	if apierrors.IsForbidden(err) {
		return false, nil
	}
	if err != nil {
		return false, fmt.Errorf("list nodes: %w", err)
	}
	return true, nil
}
