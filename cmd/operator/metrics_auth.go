package main

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strings"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	authentication "k8s.io/client-go/kubernetes/typed/authentication/v1"
	authorization "k8s.io/client-go/kubernetes/typed/authorization/v1"
	"k8s.io/client-go/rest"
)

const (
	metricsPath = "/metrics"
	// reviewTimeout equals the default scrape timeout of Prometheus.
	reviewTimeout = 10 * time.Second
	// reviewsPerSecond limits the API server requests that unauthenticated clients can cause.
	reviewsPerSecond = 50
)

// metricsAuthorizer authenticates and authorizes metrics requests through the API server. See
// docs/decisions/0040-client-port.md#unauthenticated-connections.
type metricsAuthorizer struct {
	tokenReviews  authentication.TokenReviewInterface
	accessReviews authorization.SubjectAccessReviewInterface
	// semaphore allows one review at a time, in order of arrival. A client that disconnects while it waits causes no
	// review.
	semaphore chan struct{}
}

func newMetricsAuthorizer(config *rest.Config) (*metricsAuthorizer, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.Burst = reviewsPerSecond, reviewsPerSecond
	authnClient, err := authentication.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create a client for TokenReviews: %w", err)
	}
	authzClient, err := authorization.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create a client for SubjectAccessReviews: %w", err)
	}
	return &metricsAuthorizer{authnClient.TokenReviews(), authzClient.SubjectAccessReviews(), make(chan struct{}, 1)}, nil
}

// requireAuthorization returns a handler that calls next only for clients that may get /metrics.
func (a *metricsAuthorizer) requireAuthorization(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
		if !strings.EqualFold(scheme, "Bearer") || token == "" {
			http.Error(w, "A Kubernetes bearer token is required.", http.StatusUnauthorized)
			return
		}
		if status, message := a.reviewToken(r.Context(), token); status != http.StatusOK {
			http.Error(w, message, status)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// reviewToken returns http.StatusOK if the token may get /metrics. Otherwise it returns an error status and a message
// for the client.
func (a *metricsAuthorizer) reviewToken(requestCtx context.Context, token string) (status int, message string) {
	select {
	case a.semaphore <- struct{}{}:
		defer func() { <-a.semaphore }()
	case <-requestCtx.Done():
		return http.StatusServiceUnavailable, "There are too many requests."
	}
	// A started review runs to completion. A cancelled review would release the semaphore, but still load the API server.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(requestCtx), reviewTimeout)
	defer cancel()
	tokenReview, err := a.tokenReviews.Create(ctx, &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: token}}, metav1.CreateOptions{})
	if err != nil {
		return http.StatusServiceUnavailable, "The operator's TokenReview failed: " + redactError(err)
	}
	if !tokenReview.Status.Authenticated {
		return http.StatusUnauthorized, "The token is invalid or has expired."
	}
	accessReview, err := a.accessReviews.Create(ctx, newMetricsAccessReview(tokenReview.Status.User), metav1.CreateOptions{})
	if err != nil {
		return http.StatusServiceUnavailable, "The operator's SubjectAccessReview failed: " + redactError(err)
	}
	if !accessReview.Status.Allowed {
		return http.StatusForbidden, tokenReview.Status.User.Username + " may not get /metrics. Bind the ClusterRole quorate-metrics-reader to it."
	}
	return http.StatusOK, ""
}

// redactError returns only the kind of an error, so that an untrusted client learns no names or addresses.
func redactError(err error) string {
	return cmp.Or(string(apierrors.ReasonForError(err)), "no answer from the API server")
}

func newMetricsAccessReview(user authenticationv1.UserInfo) *authorizationv1.SubjectAccessReview {
	extra := map[string]authorizationv1.ExtraValue{}
	for name, value := range user.Extra {
		extra[name] = authorizationv1.ExtraValue(value)
	}
	return &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: user.Username, Groups: user.Groups, UID: user.UID, Extra: extra,
		NonResourceAttributes: &authorizationv1.NonResourceAttributes{Verb: "get", Path: metricsPath},
	}}
}
