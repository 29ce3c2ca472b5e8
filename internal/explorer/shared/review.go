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
	"github.com/quorate/quorate/internal/lib/access"
)

// fresh is how long an answer of the API server is good for: a right that is taken away ends within ten seconds.
const fresh = 5 * time.Second

// who tells whose token it is.
func (d *Door) who(ctx context.Context, token string) (authenticationv1.UserInfo, error) {
	if token == "" {
		return authenticationv1.UserInfo{}, explorer.Refuse(explorer.Unknown, "Sign in with a Kubernetes bearer token.")
	}
	return cached(d.users, []byte(token), func() (authenticationv1.UserInfo, error) {
		review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: token}}
		if err := d.kubernetes.Create(ctx, review); err != nil {
			return review.Status.User, explorer.Refuse(explorer.Unavailable, "Cannot verify your token with Kubernetes: %v", err)
		}
		if !review.Status.Authenticated {
			return review.Status.User, explorer.Refuse(explorer.Unknown, "The token is invalid or has expired. Sign in again.")
		}
		return review.Status.User, nil
	})
}

// resourceOf is what a right is called in a Role.
func resourceOf(right explorer.Right) (subresource, verb string) {
	if right == explorer.Reveal {
		return "secretkeys", "get"
	}
	return "keys", string(right)
}

func refusal(cluster *v1alpha1.EtcdCluster, right explorer.Right) string {
	subresource, verb := resourceOf(right)
	return fmt.Sprintf("You need the verb %s on etcdclusters/%s of %s in the namespace %s. Ask an administrator of that namespace.", verb, subresource, cluster.Name, cluster.Namespace)
}

// may asks whether somebody has a right to a cluster's keys.
func (v visitor) may(ctx context.Context, cluster *v1alpha1.EtcdCluster, right explorer.Right) (bool, error) {
	subresource, verb := resourceOf(right)
	extra := map[string]authorizationv1.ExtraValue{}
	for name, value := range v.user.Extra {
		extra[name] = authorizationv1.ExtraValue(value)
	}
	spec := authorizationv1.SubjectAccessReviewSpec{
		User: v.user.Username, Groups: v.user.Groups, UID: v.user.UID, Extra: extra,
		ResourceAttributes: &authorizationv1.ResourceAttributes{
			Group: v1alpha1.GroupName, Version: "*", Resource: "etcdclusters", Subresource: subresource, Verb: verb,
			Namespace: cluster.Namespace, Name: cluster.Name,
		},
	}
	return v.reviewed(spec, func() (bool, error) {
		review := &authorizationv1.SubjectAccessReview{Spec: spec}
		err := v.kubernetes.Create(ctx, review)
		return review.Status.Allowed && !review.Status.Denied, err
	})
}

// mayConnect asks whether this pod may read a cluster's client certificate.
func (d *Door) mayConnect(ctx context.Context, cluster *v1alpha1.EtcdCluster) (bool, error) {
	spec := authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
		Version: "v1", Resource: "secrets", Verb: "get", Namespace: cluster.Namespace, Name: access.SecretName(cluster),
	}}
	return d.reviewed(spec, func() (bool, error) {
		review := &authorizationv1.SelfSubjectAccessReview{Spec: spec}
		err := d.kubernetes.Create(ctx, review)
		return review.Status.Allowed && !review.Status.Denied, err
	})
}

func (d *Door) reviewed(spec any, ask func() (bool, error)) (bool, error) {
	question, err := json.Marshal(spec)
	if err != nil {
		return false, err
	}
	return cached(d.reviews, question, func() (bool, error) {
		allowed, err := ask()
		if err != nil {
			return false, explorer.Refuse(explorer.Unavailable, "Cannot check your permissions with Kubernetes: %v", err)
		}
		return allowed, nil
	})
}

// cached keeps what the API server says while that is fresh. It keeps only the hash of a question, which may be a token, or long.
func cached[T any](answers *cache.Expiring, question []byte, ask func() (T, error)) (T, error) {
	key, asked := sha256.Sum256(question), time.Now()
	if known, ok := answers.Get(key); ok {
		return known.(T), nil
	}
	answer, err := ask()
	if err == nil {
		answers.Set(key, answer, fresh-time.Since(asked))
	}
	return answer, err
}
