package plugin

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/access"
)

// target is how a cluster's members are reached from here: through port-forwards, by their own names.
func (k *kube) target(ctx context.Context, c *v1alpha1.EtcdCluster) (keyspace.Target, error) {
	config, err := access.TLS(ctx, k, c)
	if apierrors.IsNotFound(err) {
		return keyspace.Target{}, fmt.Errorf("%s has no client certificate yet: %w. `kubectl quorate status %s` shows the progress", c.Name, err, c.Name)
	}
	if err != nil {
		return keyspace.Target{}, err
	}
	endpoints, err := k.endpoints(ctx, c)
	if err != nil {
		return keyspace.Target{}, err
	}
	return reachableFirst(ctx, keyspace.Target{Endpoints: endpoints, TLS: config, Dial: k.dialMember(c.Namespace)})
}

// reachableFirst puts an endpoint first that takes a connection: a pod looks well for a while after its node has
// failed. If none does, it says why, for gRPC says only that time is up.
func reachableFirst(ctx context.Context, t keyspace.Target) (keyspace.Target, error) {
	var failed error
	for i, endpoint := range t.Endpoints {
		at, err := url.Parse(endpoint)
		if err != nil {
			return t, err
		}
		once, cancel := context.WithTimeout(ctx, 5*time.Second)
		conn, err := t.Dial(once, at.Host)
		cancel()
		if err == nil {
			t.Endpoints = slices.Concat(t.Endpoints[i:], t.Endpoints[:i])
			return t, conn.Close()
		}
		failed = err
	}
	return t, failed
}

// endpoints are the members whose pods run, those that serve first.
func (k *kube) endpoints(ctx context.Context, c *v1alpha1.EtcdCluster) ([]string, error) {
	pods, err := k.memberPods(ctx, c)
	if err != nil {
		return nil, err
	}
	var serving, others []string
	for _, p := range pods {
		switch url := memberURL(c, p.Name); {
		case p.Status.Phase != corev1.PodRunning || p.DeletionTimestamp != nil:
		case p.Labels[v1alpha1.LabelServing] == "true" && isPodReady(&p):
			serving = append(serving, url)
		default:
			others = append(others, url)
		}
	}
	if all := append(serving, others...); len(all) > 0 {
		return all, nil
	}
	if c.Spec.Hibernated {
		return nil, active(c)
	}
	return nil, fmt.Errorf("no member of %s is running. `kubectl quorate status %s` shows why", c.Name, c.Name)
}

func (k *kube) memberPods(ctx context.Context, c *v1alpha1.EtcdCluster) ([]corev1.Pod, error) {
	list := &corev1.PodList{}
	err := k.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels(memberLabels(c.Name)))
	return list.Items, err
}

// open connects to a cluster. Whoever calls it closes it.
func (k *kube) open(ctx context.Context, c *v1alpha1.EtcdCluster) (*keyspace.Client, error) {
	target, err := k.target(ctx, c)
	if err != nil {
		return nil, err
	}
	return keyspace.Open(ctx, target)
}
