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

// endpoints are those of the members that the cluster has, or is about to form.
func endpoints(c *v1alpha1.EtcdCluster) []string {
	var all []string
	for _, m := range c.Status.Members {
		all = append(all, resource.ClientURL(c, etcd.PodName(m.Name)))
	}
	if len(all) > 0 {
		return all
	}
	for ordinal := range int(c.Spec.Replicas) {
		all = append(all, resource.ClientURL(c, resource.PodName(c.Name, ordinal)))
	}
	return all
}

// way tells apart how a cluster is connected to: by other members, or by another certificate.
func way(c *v1alpha1.EtcdCluster) string {
	return fmt.Sprint(c.UID, " ", access.SecretName(c), " ", strings.Join(endpoints(c), " "))
}

func (d *Door) connect(c *v1alpha1.EtcdCluster) func(context.Context) (*keyspace.Client, error) {
	return func(ctx context.Context) (*keyspace.Client, error) {
		config, err := access.TLS(ctx, d.kubernetes, c)
		if err != nil {
			return nil, err
		}
		return keyspace.Open(ctx, keyspace.Target{Endpoints: endpoints(c), TLS: config, Dial: d.Dial})
	}
}
