package main

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// revisions is an API server that answers with one after the other, and then with the last. At "" it is down.
type revisions struct {
	client.Reader
	next []string
}

func (r *revisions) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	if new(client.ListOptions).ApplyOptions(options).Namespace == "forbidden" {
		return errors.New("forbidden")
	}
	now := r.next[0]
	if len(r.next) > 1 {
		r.next = r.next[1:]
	}
	if now == "" {
		return errors.New("connection refused")
	}
	list.SetResourceVersion(now)
	return nil
}

func TestOperatorEndsWhenTheAPIServerGoesBack(t *testing.T) {
	for history, ends := range map[string]bool{
		"90,450,450,,,451": false,
		"450,opaque,451":   false,
		"90,450,,,118":     true,
	} {
		for _, namespaces := range [][]string{nil, {"forbidden", "apps"}} {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				err := rewindWatch{&revisions{next: strings.Split(history, ",")}, namespaces}.Start(ctx)
				if (err != nil) != ends {
					t.Errorf("revisions %s, namespaces %q: got %v, want an error: %t", history, namespaces, err, ends)
				}
			})
		}
	}
}
