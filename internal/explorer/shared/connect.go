package shared

import (
	"context"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/movedto"
	"github.com/quorate/quorate/internal/lib/names"
)

// clientEndpoints returns the client URLs of the members in the status, or of the expected members if the status lists
// none yet.
func clientEndpoints(c *v1alpha1.EtcdCluster) []string {
	var urls []string
	for _, m := range c.Status.Members {
		urls = append(urls, names.ClientURL(c, etcd.PodName(m.Name)))
	}
	if len(urls) > 0 {
		return urls
	}
	for ordinal := range int(c.Spec.Replicas) {
		urls = append(urls, names.ClientURL(c, names.Pod(c.Name, ordinal)))
	}
	return urls
}

// credentialsSecretName returns the name of the Secret with which the pod connects.
func credentialsSecretName(c *v1alpha1.EtcdCluster) string {
	if user := c.Annotations[access.AnnotationExplorerUser]; user != "" {
		return v1alpha1.UserSecretName(c.Name, user)
	}
	return access.SecretName(c)
}

// configKey returns a string that changes with the cluster's UID, credentials or endpoints.
func configKey(c *v1alpha1.EtcdCluster) string {
	return fmt.Sprint(c.UID, " ", credentialsSecretName(c), " ", access.IsSharedClientDenied(c), " ", strings.Join(clientEndpoints(c), " "))
}

func (a *Authenticator) newConnectFunc(c *v1alpha1.EtcdCluster) func(context.Context) (*keyspace.Client, error) {
	return func(ctx context.Context) (*keyspace.Client, error) {
		if ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady); ready != nil && ready.Reason == string(reason.Hibernated) {
			if target, isMoved := movedto.Read(c); isMoved {
				return nil, explorer.Errorf(explorer.CodeHibernated, "A move to %s has stopped %s, so no member is running.", target, c.Name)
			}
			return nil, explorer.Errorf(explorer.CodeHibernated,
				"%[1]s is hibernated, so no member is running. Run `kubectl quorate -n %[2]s wake %[1]s` to start it.", c.Name, c.Namespace)
		}

		user := c.Annotations[access.AnnotationExplorerUser]
		if user == "" && access.IsSharedClientDenied(c) {
			return nil, explorer.Errorf(explorer.CodeDenied, "%[1]s has auth.sharedClient: Denied. Create an EtcdUser for the explorer, "+
				"allow the explorer's ServiceAccount to get its Secret, and run: kubectl -n %[2]s annotate etcdcluster.etcd.quorate.dev %[1]s %[3]s=USER",
				c.Name, c.Namespace, access.AnnotationExplorerUser)
		}
		credentials, err := access.ReadCredentials(ctx, a.kubeClient, c, user)
		if err != nil {
			return nil, err
		}
		return keyspace.Open(ctx, keyspace.Target{
			Endpoints: clientEndpoints(c), Dial: a.Dial, TLS: credentials.TLS, Username: credentials.Username, Password: credentials.Password,
		})
	}
}
