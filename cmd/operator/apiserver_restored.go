package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// rewindInterval is how often the operator asks for the API server's revision.
const rewindInterval = 5 * time.Second

// rewindWatch ends the operator when the API server's revision goes back: its etcd was restored from a backup.
// Watches then resume at a revision that is yet to come. They report no error and no change, so the caches
// would show the lost history for good. The next start fills them anew.
type rewindWatch struct {
	live client.Reader
	// namespaces are those that the operator may read; empty for all.
	namespaces []string
}

// NeedLeaderElection is false: a replica that waits has caches too.
func (rewindWatch) NeedLeaderElection() bool { return false }

// Start returns an error once the revision is lower than it has been.
func (w rewindWatch) Start(ctx context.Context) error {
	var highest uint64
	for {
		if now, known := w.revision(ctx); known && now < highest {
			return fmt.Errorf("the API server went back from revision %d to %d, as after a restore of its etcd: restarting to read all objects again", highest, now)
		} else if known {
			highest = now
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(rewindInterval):
		}
	}
}

// revision is that of a consistent list, which selects no object: no name has an underscore.
func (w rewindWatch) revision(ctx context.Context) (revision uint64, known bool) {
	ctx, cancel := context.WithTimeout(ctx, rewindInterval)
	defer cancel()
	namespaces := w.namespaces
	if len(namespaces) == 0 {
		namespaces = []string{""}
	}
	for _, namespace := range namespaces {
		list := &v1alpha1.EtcdClusterList{}
		if w.live.List(ctx, list, client.InNamespace(namespace), client.MatchingFields{"metadata.name": "_"}) == nil {
			revision, err := strconv.ParseUint(list.ResourceVersion, 10, 64)
			return revision, err == nil
		}
	}
	return 0, false
}
