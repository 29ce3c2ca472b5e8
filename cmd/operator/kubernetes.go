package main

import (
	"context"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"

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
