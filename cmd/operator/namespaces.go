package main

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
)

// namespacesInterval is how often the operator looks whether it has got rights in a namespace that it skips.
const namespacesInterval = 10 * time.Second

// namespaces are those of --watch-namespaces. One that is deleted takes the operator's RoleBinding with it.
// The cache would wait for it for ever, and nothing would be done in the others.
type namespaces struct {
	client           kubernetes.Interface
	watched, skipped []string
}

func findNamespaces(ctx context.Context, config *rest.Config, asked []string) (*namespaces, error) {
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("make a client: %w", err)
	}
	n := &namespaces{client: client}
	for _, name := range asked {
		switch err := n.read(ctx, name); {
		case apierrors.IsForbidden(err):
			ctrl.Log.Error(err, "a namespace is skipped: give the operator its RoleBinding there, or remove it from --watch-namespaces", "namespace", name)
			n.skipped = append(n.skipped, name)
		case err != nil:
			return nil, fmt.Errorf("read namespace %s: %w", name, err)
		default:
			n.watched = append(n.watched, name)
		}
	}
	if len(asked) > 0 && len(n.watched) == 0 { // to the cache, none means all
		return nil, fmt.Errorf("the operator has rights in none of the namespaces %v: give it its RoleBinding there, or correct --watch-namespaces", asked)
	}
	return n, nil
}

func (n *namespaces) read(ctx context.Context, name string) error {
	_, err := n.client.AppsV1().StatefulSets(name).List(ctx, metav1.ListOptions{Limit: 1})
	return err
}

// Start ends the operator once it has rights in a skipped namespace: a running cache cannot add one.
func (n *namespaces) Start(ctx context.Context) error {
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(namespacesInterval):
		}
		if i := slices.IndexFunc(n.skipped, func(name string) bool { return n.read(ctx, name) == nil }); i >= 0 {
			return fmt.Errorf("the operator now has rights in namespace %s, and restarts to act there", n.skipped[i])
		}
	}
}
