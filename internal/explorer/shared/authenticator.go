// Package shared authenticates and authorizes the users of the shared explorer pod.
//
// It authenticates a bearer token with a TokenReview. It authorizes with a SubjectAccessReview on subresources that
// exist only for this purpose: etcdclusters/keys (get, update, delete), etcdclusters/secretkeys and etcdclusters/wal (get). An
// EtcdCluster is listed only if a RoleBinding lets the pod read its client certificate, or the Secret of the EtcdUser
// that access.AnnotationExplorerUser names.
package shared

import (
	"context"
	"net"
	"net/http"
	"strings"

	"golang.org/x/sync/errgroup"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/walclient"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// Authenticator delegates authentication and authorization to the Kubernetes API server.
type Authenticator struct {
	// Dial connects to a member's address. If it is nil, a direct TCP connection is used.
	Dial func(ctx context.Context, address string) (net.Conn, error)

	kubeClient              client.Client
	tokenCache, accessCache *cache.Expiring
	readBudget              bounds.ReadBudget
}

// NewAuthenticator returns an Authenticator. kubeClient must read directly from the API server, without a cache, and
// through bounds.WrapTransport.
func NewAuthenticator(kubeClient client.Client) *Authenticator {
	return &Authenticator{kubeClient: kubeClient, tokenCache: cache.NewExpiring(), accessCache: cache.NewExpiring()}
}

// Authenticate implements explorer.Server.Authenticate. It takes the bearer token from the Authorization header, or
// else from the sign-in cookie.
func (a *Authenticator) Authenticate(r *http.Request) (explorer.User, error) {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		token = ""
		if cookie, err := r.Cookie(cookieName); err == nil {
			token = cookie.Value
		}
	}
	user, err := a.reviewToken(r.Context(), token)
	if err != nil {
		return nil, err
	}
	return kubeUser{a, user}, nil
}

// kubeUser is a user that Kubernetes has authenticated.
type kubeUser struct {
	*Authenticator
	user authenticationv1.UserInfo
}

// Name implements explorer.User.
func (u kubeUser) Name() string { return u.user.Username }

// maxConcurrentReviews limits the number of clusters whose access is checked in parallel.
const maxConcurrentReviews = 16

// ListTargets implements explorer.User.
func (u kubeUser) ListTargets(ctx context.Context) ([]explorer.ResolvedTarget, error) {
	clusters := &v1alpha1.EtcdClusterList{}
	if err := u.kubeClient.List(ctx, clusters); err != nil {
		return nil, explorer.Errorf(explorer.CodeUnavailable, "Cannot list the EtcdClusters: %v", err)
	}
	results := make([]*explorer.ResolvedTarget, len(clusters.Items))
	var group errgroup.Group
	group.SetLimit(maxConcurrentReviews)
	for i := range clusters.Items {
		group.Go(func() (err error) {
			if allowed, err := u.hasPermission(ctx, &clusters.Items[i], explorer.PermissionRead); err != nil || !allowed {
				return err
			}
			results[i], err = u.resolveCluster(ctx, &clusters.Items[i])
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	var targets []explorer.ResolvedTarget
	for _, target := range results {
		if target != nil {
			targets = append(targets, *target)
		}
	}
	return targets, nil
}

// ResolveTarget implements explorer.User. It authorizes first, so that a user without read permission cannot learn
// whether the cluster exists.
func (u kubeUser) ResolveTarget(ctx context.Context, target string, permission explorer.Permission) (explorer.ResolvedTarget, error) {
	namespace, name, _ := strings.Cut(target, ".")
	cluster := &v1alpha1.EtcdCluster{}
	cluster.Namespace, cluster.Name = namespace, name
	for _, required := range []explorer.Permission{explorer.PermissionRead, permission} {
		allowed, err := u.hasPermission(ctx, cluster, required)
		if err != nil {
			return explorer.ResolvedTarget{}, err
		}
		if !allowed {
			return explorer.ResolvedTarget{}, explorer.Errorf(explorer.CodeDenied, "%s", deniedMessage(cluster, required))
		}
	}
	if err := u.kubeClient.Get(ctx, client.ObjectKeyFromObject(cluster), cluster); err != nil {
		return explorer.ResolvedTarget{}, explorer.Errorf(explorer.CodeNotFound, "There is no EtcdCluster %s in %s.", name, namespace)
	}
	resolved, err := u.resolveCluster(ctx, cluster)
	if err != nil {
		return explorer.ResolvedTarget{}, err
	}
	if resolved == nil {
		return explorer.ResolvedTarget{}, explorer.Errorf(explorer.CodeNotFound,
			"The explorer may not read the Secret %s in %s. A RoleBinding has to allow it.", credentialsSecretName(cluster), namespace)
	}
	return *resolved, nil
}

// resolveCluster returns the target for cluster with the user's permissions. The caller must have checked that the user
// may read it. It returns nil if the pod may not read the cluster's Secret.
func (u kubeUser) resolveCluster(ctx context.Context, cluster *v1alpha1.EtcdCluster) (*explorer.ResolvedTarget, error) {
	allowed := map[explorer.Permission]bool{}
	for _, permission := range []explorer.Permission{explorer.PermissionUpdate, explorer.PermissionReveal, explorer.PermissionWAL} {
		var err error
		if allowed[permission], err = u.hasPermission(ctx, cluster, permission); err != nil {
			return nil, err
		}
	}
	if podAllowed, err := u.canReadClientSecret(ctx, cluster); err != nil || !podAllowed {
		return nil, err
	}
	target := &explorer.ResolvedTarget{Connect: u.newConnectFunc(cluster), ConfigKey: configKey(cluster), Target: explorer.Target{
		ID: cluster.Namespace + "." + cluster.Name, Title: cluster.Name + " (" + cluster.Namespace + ")", CanReveal: allowed[explorer.PermissionReveal],
	}}
	target.Target = target.WithLogin(bounds.SanitizeText(cluster.Annotations[access.AnnotationExplorerUser]))
	target.ReadClusterStatus = u.newClusterStatusFunc(client.ObjectKeyFromObject(cluster))
	if !allowed[explorer.PermissionUpdate] {
		target.ReadOnly = deniedMessage(cluster, explorer.PermissionUpdate)
	}
	if allowed[explorer.PermissionWAL] {
		target.WAL = walclient.New(u.kubeClient, cluster, u.Dial)
	}
	return target, nil
}
