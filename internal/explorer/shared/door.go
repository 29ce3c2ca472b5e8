// Package shared is the explorer's door in a pod that many people use.
//
// Kubernetes says who they are, by a TokenReview of their bearer token, and what they may do, by a
// SubjectAccessReview on resources that exist for this alone: etcdclusters/keys (get, update, delete) and
// etcdclusters/secretkeys (get). An EtcdCluster is shown once a RoleBinding lets this pod read its client
// certificate.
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
	"github.com/quorate/quorate/internal/lib/access"
)

// Door lets in whom Kubernetes knows.
type Door struct {
	// Dial connects to a member's address; nil does so directly.
	Dial func(ctx context.Context, address string) (net.Conn, error)

	kubernetes     client.Client
	users, reviews *cache.Expiring
}

// NewDoor takes a client that asks the API server, without a cache.
func NewDoor(kubernetes client.Client) *Door {
	return &Door{kubernetes: kubernetes, users: cache.NewExpiring(), reviews: cache.NewExpiring()}
}

// Authenticate is explorer.Server's.
func (d *Door) Authenticate(r *http.Request) (explorer.Visitor, error) {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	if !strings.EqualFold(scheme, "Bearer") {
		token = ""
		if cookie, err := r.Cookie(cookieName); err == nil {
			token = cookie.Value
		}
	}
	user, err := d.who(r.Context(), token)
	if err != nil {
		return nil, err
	}
	return visitor{d, user}, nil
}

// visitor is a user of Kubernetes.
type visitor struct {
	*Door
	user authenticationv1.UserInfo
}

// Name implements explorer.Visitor.
func (v visitor) Name() string { return v.user.Username }

// atOnce is how many clusters the API server is asked about at a time.
const atOnce = 16

// Places implements explorer.Visitor.
func (v visitor) Places(ctx context.Context) ([]explorer.Place, error) {
	clusters := &v1alpha1.EtcdClusterList{}
	if err := v.kubernetes.List(ctx, clusters); err != nil {
		return nil, explorer.Refuse(explorer.Unavailable, "Cannot list the EtcdClusters: %v", err)
	}
	all := make([]*explorer.Place, len(clusters.Items))
	var asked errgroup.Group
	asked.SetLimit(atOnce)
	for i := range clusters.Items {
		asked.Go(func() (err error) {
			all[i], err = v.place(ctx, &clusters.Items[i])
			return err
		})
	}
	if err := asked.Wait(); err != nil {
		return nil, err
	}
	var places []explorer.Place
	for _, place := range all {
		if place != nil {
			places = append(places, *place)
		}
	}
	return places, nil
}

// Place implements explorer.Visitor. Who may not read a cluster's keys learns not even whether it exists.
func (v visitor) Place(ctx context.Context, target string, right explorer.Right) (explorer.Place, error) {
	namespace, name, _ := strings.Cut(target, ".")
	cluster := &v1alpha1.EtcdCluster{}
	cluster.Namespace, cluster.Name = namespace, name
	for _, needed := range []explorer.Right{explorer.Read, right} {
		may, err := v.may(ctx, cluster, needed)
		if err != nil {
			return explorer.Place{}, err
		}
		if !may {
			return explorer.Place{}, explorer.Refuse(explorer.Denied, "%s", refusal(cluster, needed))
		}
	}
	if err := v.kubernetes.Get(ctx, client.ObjectKeyFromObject(cluster), cluster); err != nil {
		return explorer.Place{}, explorer.Refuse(explorer.Missing, "There is no EtcdCluster %s in %s.", name, namespace)
	}
	place, err := v.place(ctx, cluster)
	if err != nil {
		return explorer.Place{}, err
	}
	if place == nil {
		return explorer.Place{}, explorer.Refuse(explorer.Missing, "The explorer may not read the Secret %s in %s. A RoleBinding has to allow it.", access.SecretName(cluster), namespace)
	}
	return *place, nil
}

// place is a cluster as this visitor may use it; nil where they, or this pod, may not read it.
func (v visitor) place(ctx context.Context, cluster *v1alpha1.EtcdCluster) (*explorer.Place, error) {
	may := map[explorer.Right]bool{}
	for _, right := range []explorer.Right{explorer.Read, explorer.Update, explorer.Reveal} {
		var err error
		if may[right], err = v.may(ctx, cluster, right); err != nil {
			return nil, err
		}
		if !may[explorer.Read] {
			return nil, nil
		}
	}
	if mine, err := v.mayConnect(ctx, cluster); err != nil || !mine {
		return nil, err
	}
	place := &explorer.Place{Connect: v.connect(cluster), Way: way(cluster), Target: explorer.Target{
		ID: cluster.Namespace + "." + cluster.Name, Title: cluster.Name + " (" + cluster.Namespace + ")", Reveals: may[explorer.Reveal],
	}}
	if !may[explorer.Update] {
		place.ReadOnly = refusal(cluster, explorer.Update)
	}
	return place, nil
}
