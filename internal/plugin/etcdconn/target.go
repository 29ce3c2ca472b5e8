package etcdconn

import (
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/session"
)

// UnavailableError reports that a cluster cannot accept connections in its current state.
type UnavailableError struct {
	// Cause describes the state.
	Cause error
	// advice is the next step.
	advice string
}

func (e *UnavailableError) Error() string { return e.Cause.Error() + ". " + e.advice }

func (e *UnavailableError) Unwrap() error { return e.Cause }

// ResolveTarget returns the endpoints, credentials and dialer for a cluster. The endpoints are the members'
// in-cluster URLs, which the dialer maps to port-forwards.
func ResolveTarget(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, login Login) (keyspace.Target, error) {
	credentials, err := login.readCredentials(ctx, sess, c)
	if apierrors.IsNotFound(err) {
		return keyspace.Target{}, &UnavailableError{
			Cause:  fmt.Errorf("%s has no client certificate yet: %w", c.Name, err),
			advice: fmt.Sprintf("`kubectl quorate status %s` shows the progress", c.Name),
		}
	}
	if err != nil {
		return keyspace.Target{}, err
	}
	endpoints, err := listEndpoints(ctx, sess, c)
	if err != nil {
		return keyspace.Target{}, err
	}
	return moveReachableFirst(ctx, sess.ErrOut, keyspace.Target{
		Endpoints: endpoints, Dial: NewPodDialer(sess, c.Namespace), TLS: credentials.TLS, Username: credentials.Username, Password: credentials.Password,
	})
}

// moveReachableFirst rotates the endpoints so that the first one accepts connections, because a pod still appears
// ready for a while after its node fails. If none is reachable, it returns the last dial error; gRPC would report only
// a timeout. Each attempt can take seconds, so it reports those that fail to progress.
func moveReachableFirst(ctx context.Context, progress io.Writer, t keyspace.Target) (keyspace.Target, error) {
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
		if lastErr = err; ctx.Err() == nil && i+1 < len(t.Endpoints) {
			pod, _, _ := strings.Cut(endpointURL.Hostname(), ".")
			fmt.Fprintf(progress, "%s does not answer. Trying the next member.\n", pod)
		}
	}
	return t, lastErr
}

// listEndpoints returns the client URLs of all running member pods, serving members first.
func listEndpoints(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) ([]string, error) {
	pods, err := sess.ListMemberPods(ctx, c)
	if err != nil {
		return nil, err
	}
	var serving, notServing []string
	for _, p := range pods {
		switch url := names.ClientURL(c, etcd.PodName(p.Name)); {
		case p.Status.Phase != corev1.PodRunning || p.DeletionTimestamp != nil:
		case p.Labels[v1alpha1.LabelServing] == "true" && etcdcluster.IsPodReady(&p):
			serving = append(serving, url)
		default:
			notServing = append(notServing, url)
		}
	}
	if urls := append(serving, notServing...); len(urls) > 0 {
		return urls, nil
	}
	if c.Spec.Hibernated {
		return nil, etcdcluster.CheckActive(c)
	}
	return nil, &UnavailableError{
		Cause:  fmt.Errorf("no member of %s is running", c.Name),
		advice: fmt.Sprintf("`kubectl quorate status %s` shows why", c.Name),
	}
}

// Open connects to the members of a cluster to read their status. etcd allows that even to a shared client without
// access to keys, so Open never asks for a password. The caller must close the client.
func Open(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (*keyspace.Client, error) {
	var login Login
	if explainMissingSecret(ctx, sess, c) == nil {
		var err error
		if login, err = ReadLogin(ctx, sess, c); err != nil {
			return nil, err
		}
	}
	target, err := ResolveTarget(ctx, sess, c, login)
	if err != nil {
		return nil, err
	}
	return keyspace.Open(ctx, target)
}
