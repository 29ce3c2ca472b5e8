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

// unavailableError reports that a cluster cannot accept connections in its current state.
type unavailableError struct {
	// Cause describes the state.
	Cause error
	// advice refers the user to the status command.
	advice string
}

func (e *unavailableError) Error() string { return e.Cause.Error() + ". " + e.advice }

func (e *unavailableError) Unwrap() error { return e.Cause }

// resolveTarget returns the endpoints, client certificate and dialer for a cluster. The endpoints are the members'
// in-cluster URLs, which the dialer maps to port-forwards.
func (k *kube) resolveTarget(ctx context.Context, c *v1alpha1.EtcdCluster) (keyspace.Target, error) {
	config, err := access.TLS(ctx, k, c)
	if apierrors.IsNotFound(err) {
		return keyspace.Target{}, &unavailableError{
			Cause:  fmt.Errorf("%s has no client certificate yet: %w", c.Name, err),
			advice: fmt.Sprintf("`kubectl quorate status %s` shows the progress", c.Name),
		}
	}
	if err != nil {
		return keyspace.Target{}, err
	}
	endpoints, err := k.listEndpoints(ctx, c)
	if err != nil {
		return keyspace.Target{}, err
	}
	return moveReachableFirst(ctx, keyspace.Target{Endpoints: endpoints, TLS: config, Dial: k.newPodDialer(c.Namespace)})
}

// moveReachableFirst rotates the endpoints so that the first one accepts connections, because a pod still appears
// ready for a while after its node fails. If none is reachable, it returns the last dial error; gRPC would report only
// a timeout.
func moveReachableFirst(ctx context.Context, t keyspace.Target) (keyspace.Target, error) {
	var lastErr error
	for i, endpoint := range t.Endpoints {
		endpointURL, err := url.Parse(endpoint)
		if err != nil {
			return t, err
		}
		dialCtx, cancel := context.WithTimeout(ctx, 5*time.Second)
		conn, err := t.Dial(dialCtx, endpointURL.Host)
		cancel()
		if err == nil {
			t.Endpoints = slices.Concat(t.Endpoints[i:], t.Endpoints[:i])
			return t, conn.Close()
		}
		lastErr = err
	}
	return t, lastErr
}

// listEndpoints returns the client URLs of all running member pods, serving members first.
func (k *kube) listEndpoints(ctx context.Context, c *v1alpha1.EtcdCluster) ([]string, error) {
	pods, err := k.listMemberPods(ctx, c)
	if err != nil {
		return nil, err
	}
	var serving, notServing []string
	for _, p := range pods {
		switch url := memberURL(c, p.Name); {
		case p.Status.Phase != corev1.PodRunning || p.DeletionTimestamp != nil:
		case p.Labels[v1alpha1.LabelServing] == "true" && isPodReady(&p):
			serving = append(serving, url)
		default:
			notServing = append(notServing, url)
		}
	}
	if urls := append(serving, notServing...); len(urls) > 0 {
		return urls, nil
	}
	if c.Spec.Hibernated {
		return nil, checkActive(c)
	}
	return nil, &unavailableError{
		Cause:  fmt.Errorf("no member of %s is running", c.Name),
		advice: fmt.Sprintf("`kubectl quorate status %s` shows why", c.Name),
	}
}

// listMemberPods returns the pods of the cluster's members, in any phase.
func (k *kube) listMemberPods(ctx context.Context, c *v1alpha1.EtcdCluster) ([]corev1.Pod, error) {
	list := &corev1.PodList{}
	err := k.List(ctx, list, client.InNamespace(c.Namespace), client.MatchingLabels(memberLabels(c.Name)))
	return list.Items, err
}

// openEtcd connects to the members of a cluster. The caller must close the client.
func (k *kube) openEtcd(ctx context.Context, c *v1alpha1.EtcdCluster) (*keyspace.Client, error) {
	target, err := k.resolveTarget(ctx, c)
	if err != nil {
		return nil, err
	}
	return keyspace.Open(ctx, target)
}
