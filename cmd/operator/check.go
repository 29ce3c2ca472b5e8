package main

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/version"
)

// checkTimeout is how long a newly installed operator may take to acquire its Lease.
const checkTimeout = time.Minute

// runCheck waits until an operator is managing clusters, and returns an error after checkTimeout. `helm test` runs it.
func runCheck(ctx context.Context, o *options) error {
	c, err := newCommandClient(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	for {
		holder, err := getLeaseHolder(ctx, c, client.ObjectKey{Namespace: o.namespace, Name: o.name})
		if err == nil {
			fmt.Printf("operator %s is managing clusters; this is Quorate %s\n", holder, version.Version)
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("no operator is managing clusters: %w; see `kubectl -n %s logs deployment/%s`", err, o.namespace, o.name)
		case <-time.After(time.Second):
		}
	}
}

// getLeaseHolder returns the replica that holds the Lease. It returns an error if the Lease has no holder or has expired.
func getLeaseHolder(ctx context.Context, c client.Reader, key client.ObjectKey) (string, error) {
	lease := &coordinationv1.Lease{}
	if err := c.Get(ctx, key, lease); err != nil {
		return "", fmt.Errorf("read Lease %s: %w", key, err)
	}
	spec := lease.Spec
	if spec.HolderIdentity == nil || *spec.HolderIdentity == "" || spec.RenewTime == nil || spec.LeaseDurationSeconds == nil {
		return "", fmt.Errorf("no replica holds Lease %s", key)
	}
	if age := time.Since(spec.RenewTime.Time); age > time.Duration(*spec.LeaseDurationSeconds)*time.Second {
		return "", fmt.Errorf("%s has not renewed Lease %s for %s", *spec.HolderIdentity, key, age.Round(time.Second))
	}
	return *spec.HolderIdentity, nil
}
