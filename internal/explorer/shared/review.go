package shared

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
)

// reviewTTL is how long a review is cached. A revoked permission stops working within ten seconds.
const reviewTTL = 5 * time.Second

// reviewToken returns the user to whom token belongs.
func (a *Authenticator) reviewToken(ctx context.Context, token string) (authenticationv1.UserInfo, error) {
	if token == "" {
		return authenticationv1.UserInfo{}, explorer.Errorf(explorer.CodeUnauthenticated, "Sign in with a Kubernetes bearer token.")
	}
	return getOrFetch(a.tokenCache, []byte(token), func() (authenticationv1.UserInfo, error) {
		review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: token}}
		if err := a.kubeClient.Create(ctx, review); err != nil {
			return review.Status.User, explorer.Errorf(explorer.CodeUnavailable, "Cannot verify your token with Kubernetes: %v", err)
		}
		if !review.Status.Authenticated {
			return review.Status.User, explorer.Errorf(explorer.CodeUnauthenticated, "The token is invalid or has expired. Sign in again.")
		}
		return review.Status.User, nil
	})
}

// rbacAttributes returns the subresource and verb that grant permission in a Role.
func rbacAttributes(permission explorer.Permission) (subresource, verb string) {
	if permission == explorer.PermissionReveal {
		return "secretkeys", "get"
	}
	if permission == explorer.PermissionWAL {
		return "wal", "get"
	}
	return "keys", string(permission)
}

func deniedMessage(cluster *v1alpha1.EtcdCluster, permission explorer.Permission) string {
	subresource, verb := rbacAttributes(permission)
	return fmt.Sprintf("You need the verb %s on etcdclusters/%s of %s in the namespace %s. Ask an administrator of that namespace.",
		verb, subresource, cluster.Name, cluster.Namespace)
}

// hasPermission reports whether the user has permission on the cluster's keys.
func (u kubeUser) hasPermission(ctx context.Context, cluster *v1alpha1.EtcdCluster, permission explorer.Permission) (bool, error) {
	subresource, verb := rbacAttributes(permission)
	return u.isAllowed(ctx, &authorizationv1.ResourceAttributes{
		Group: v1alpha1.GroupName, Version: "*", Resource: "etcdclusters", Subresource: subresource, Verb: verb,
		Namespace: cluster.Namespace, Name: cluster.Name,
	})
}

// isAllowed reports whether Kubernetes authorizes a request of the user.
func (u kubeUser) isAllowed(ctx context.Context, attributes *authorizationv1.ResourceAttributes) (bool, error) {
	extra := map[string]authorizationv1.ExtraValue{}
	for name, value := range u.user.Extra {
		extra[name] = authorizationv1.ExtraValue(value)
	}
	spec := authorizationv1.SubjectAccessReviewSpec{
		User: u.user.Username, Groups: u.user.Groups, UID: u.user.UID, Extra: extra,
		ResourceAttributes: attributes,
	}
	return u.cachedAccessReview(spec, func() (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: spec}
		err := u.kubeClient.Create(ctx, review)
		return review.Status.Allowed && !review.Status.Denied, err
	})
}

// canReadClientSecret reports whether this pod may read its credentials for the cluster.
func (a *Authenticator) canReadClientSecret(ctx context.Context, cluster *v1alpha1.EtcdCluster) (bool, error) {
	spec := authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
		Version: "v1", Resource: "secrets", Verb: "get", Namespace: cluster.Namespace, Name: credentialsSecretName(cluster),
	}}
	return a.cachedAccessReview(spec, func() (bool, error) {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: spec}
		err := a.kubeClient.Create(ctx, review)
		return review.Status.Allowed && !review.Status.Denied, err
	})
}

func (a *Authenticator) cachedAccessReview(spec any, review func() (bool, error)) (bool, error) {
	request, err := json.Marshal(spec)
	if err != nil {
		return false, err
	}
	return getOrFetch(a.accessCache, request, func() (bool, error) {
		allowed, err := review()
		if err != nil {
			return false, explorer.Errorf(explorer.CodeUnavailable, "Cannot check your permissions with Kubernetes: %v", err)
		}
		return allowed, nil
	})
}

// getOrFetch caches a successful result of fetch for reviewTTL. The cache key is a hash of request, which may be a
// token or very long.
func getOrFetch[T any](results *cache.Expiring, request []byte, fetch func() (T, error)) (T, error) {
	key, start := sha256.Sum256(request), time.Now()
	if entry, ok := results.Get(key); ok {
		return entry.(T), nil
	}
	result, err := fetch()
	if err == nil {
		results.Set(key, result, reviewTTL-time.Since(start))
	}
	return result, err
}
