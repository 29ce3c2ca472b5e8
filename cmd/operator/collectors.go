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
	// reviewTimeout is how long Prometheus waits by default.
	reviewTimeout = 10 * time.Second
	// reviewsPerSecond bounds what strangers make the operator ask of the API server.
	reviewsPerSecond = 50
)

// collectors asks Kubernetes who may read the metrics. See docs/decisions/0048-limits-on-unauthenticated-connections.md.
type collectors struct {
	tokens authentication.TokenReviewInterface
	rights authorization.SubjectAccessReviewInterface
	// turn lets one caller be reviewed at a time, in the order of arrival. One that has gone costs nothing.
	turn chan struct{}
}

func newCollectors(config *rest.Config) (*collectors, error) {
	config = rest.CopyConfig(config)
	config.QPS, config.Burst = reviewsPerSecond, reviewsPerSecond
	tokens, err := authentication.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create a client for TokenReviews: %w", err)
	}
	rights, err := authorization.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create a client for SubjectAccessReviews: %w", err)
	}
	return &collectors{tokens.TokenReviews(), rights.SubjectAccessReviews(), make(chan struct{}, 1)}, nil
}

// only passes the requests of those who may get the metrics' path.
func (c *collectors) only(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
		if !strings.EqualFold(scheme, "Bearer") || token == "" {
			http.Error(w, "A Kubernetes bearer token is required.", http.StatusUnauthorized)
			return
		}
		if status, why := c.review(r.Context(), token); status != http.StatusOK {
			http.Error(w, why, status)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// review gives the HTTP status for a token, and the cause of a refusal.
func (c *collectors) review(caller context.Context, token string) (status int, why string) {
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-caller.Done():
		return http.StatusServiceUnavailable, "There are too many requests."
	}
	// A review that has begun is finished: cancelled ones would be no load here, but on the API server.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(caller), reviewTimeout)
	defer cancel()
	who, err := c.tokens.Create(ctx, &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: token}}, metav1.CreateOptions{})
	if err != nil {
		return http.StatusServiceUnavailable, "The operator's TokenReview failed: " + failure(err)
	}
	if !who.Status.Authenticated {
		return http.StatusUnauthorized, "The token is invalid or has expired."
	}
	may, err := c.rights.Create(ctx, mayCollect(who.Status.User), metav1.CreateOptions{})
	if err != nil {
		return http.StatusServiceUnavailable, "The operator's SubjectAccessReview failed: " + failure(err)
	}
	if !may.Status.Allowed {
		return http.StatusForbidden, who.Status.User.Username + " may not get /metrics. Bind the ClusterRole quorate-metrics-reader to it."
	}
	return http.StatusOK, ""
}

// failure tells a stranger the kind of an error, and none of its names and addresses.
func failure(err error) string {
	return cmp.Or(string(apierrors.ReasonForError(err)), "no answer from the API server")
}

func mayCollect(user authenticationv1.UserInfo) *authorizationv1.SubjectAccessReview {
	extra := map[string]authorizationv1.ExtraValue{}
	for name, value := range user.Extra {
		extra[name] = authorizationv1.ExtraValue(value)
	}
	return &authorizationv1.SubjectAccessReview{Spec: authorizationv1.SubjectAccessReviewSpec{
		User: user.Username, Groups: user.Groups, UID: user.UID, Extra: extra,
		NonResourceAttributes: &authorizationv1.NonResourceAttributes{Verb: "get", Path: metricsPath},
	}}
}
