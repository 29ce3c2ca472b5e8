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

// fakeRevisionReader returns the given revisions in order, and then repeats the last one. An empty revision simulates
// an outage.
type fakeRevisionReader struct {
	client.Reader
	revisions []string
}

func (r *fakeRevisionReader) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	if new(client.ListOptions).ApplyOptions(options).Namespace == "forbidden" {
		return errors.New("forbidden")
	}
	revision := r.revisions[0]
	if len(r.revisions) > 1 {
		r.revisions = r.revisions[1:]
	}
	if revision == "" {
		return errors.New("connection refused")
	}
	list.SetResourceVersion(revision)
	return nil
}

func TestOperatorExitsWhenRevisionDecreases(t *testing.T) {
	for history, wantErr := range map[string]bool{
		"90,450,450,,,451": false,
		"450,opaque,451":   false,
		"90,450,,,118":     true,
	} {
		for _, namespaces := range [][]string{nil, {"forbidden", "apps"}} {
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
				defer cancel()
				err := revisionMonitor{&fakeRevisionReader{revisions: strings.Split(history, ",")}, namespaces}.Start(ctx)
				if (err != nil) != wantErr {
					t.Errorf("revisions %s, namespaces %q: got %v, want an error: %t", history, namespaces, err, wantErr)
				}
			})
		}
	}
}
