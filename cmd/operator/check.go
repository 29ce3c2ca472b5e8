package main

import (
	"context"
	"fmt"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/version"
)

// checkWithin is how long an operator that has just been installed may take to begin.
const checkWithin = time.Minute

// check reports whether an operator looks after clusters: `helm test` runs it.
func check(ctx context.Context, o *options) error {
	c, err := connect(ctx)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, checkWithin)
	defer cancel()
	for {
		holder, err := leading(ctx, c, client.ObjectKey{Namespace: o.namespace, Name: o.name})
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

// leading names the replica that holds the Lease and renews it.
func leading(ctx context.Context, c client.Reader, key client.ObjectKey) (string, error) {
	lease := &coordinationv1.Lease{}
	if err := c.Get(ctx, key, lease); err != nil {
		return "", fmt.Errorf("read Lease %s: %w", key, err)
	}
	s := lease.Spec
	if s.HolderIdentity == nil || *s.HolderIdentity == "" || s.RenewTime == nil || s.LeaseDurationSeconds == nil {
		return "", fmt.Errorf("no replica holds Lease %s", key)
	}
	if age := time.Since(s.RenewTime.Time); age > time.Duration(*s.LeaseDurationSeconds)*time.Second {
		return "", fmt.Errorf("%s has not renewed Lease %s for %s", *s.HolderIdentity, key, age.Round(time.Second))
	}
	return *s.HolderIdentity, nil
}
