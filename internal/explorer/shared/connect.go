package shared

import (
	"context"
	"fmt"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/resource"
)

// clientEndpoints returns the client URLs of the members in the status, or of the expected members if the status lists
// none yet.
func clientEndpoints(c *v1alpha1.EtcdCluster) []string {
	var urls []string
	for _, m := range c.Status.Members {
		urls = append(urls, resource.ClientURL(c, etcd.PodName(m.Name)))
	}
	if len(urls) > 0 {
		return urls
	}
	for ordinal := range int(c.Spec.Replicas) {
		urls = append(urls, resource.ClientURL(c, resource.PodName(c.Name, ordinal)))
	}
	return urls
}

// configKey returns a string that changes with the cluster's UID, client certificate Secret or endpoints.
func configKey(c *v1alpha1.EtcdCluster) string {
	return fmt.Sprint(c.UID, " ", access.SecretName(c), " ", strings.Join(clientEndpoints(c), " "))
}

func (a *Authenticator) newConnectFunc(c *v1alpha1.EtcdCluster) func(context.Context) (*keyspace.Client, error) {
	return func(ctx context.Context) (*keyspace.Client, error) {
		config, err := access.TLS(ctx, a.kubeClient, c)
		if err != nil {
			return nil, err
		}
		return keyspace.Open(ctx, keyspace.Target{Endpoints: clientEndpoints(c), TLS: config, Dial: a.Dial})
	}
}
