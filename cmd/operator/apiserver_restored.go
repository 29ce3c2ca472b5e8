package main

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// revisionPollInterval is how often the operator reads the API server's revision.
const revisionPollInterval = 5 * time.Second

// revisionMonitor stops the operator when the API server's revision decreases, which means that its etcd was restored
// from a backup. Watches then resume at a future revision and report neither errors nor changes, so the caches would
// keep the lost state forever. A restart refills them.
type revisionMonitor struct {
	apiReader client.Reader
	// namespaces lists the namespaces that the operator may read. Empty means all.
	namespaces []string
}

// NeedLeaderElection returns false, because a standby replica has caches too.
func (revisionMonitor) NeedLeaderElection() bool { return false }

// Start polls the revision until ctx is done. It returns an error as soon as the revision decreases.
func (w revisionMonitor) Start(ctx context.Context) error {
	var highest uint64
	for {
		if current, known := w.readRevision(ctx); known && current < highest {
			return fmt.Errorf("the API server went back from revision %d to %d, as after a restore of its etcd: restarting to read all objects again", highest, current)
		} else if known {
			highest = current
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(revisionPollInterval):
		}
	}
}

// readRevision returns the resourceVersion of a consistent list. The list is always empty, because "_" is not a valid
// object name.
func (w revisionMonitor) readRevision(ctx context.Context) (revision uint64, known bool) {
	ctx, cancel := context.WithTimeout(ctx, revisionPollInterval)
	defer cancel()
	namespaces := w.namespaces
	if len(namespaces) == 0 {
		namespaces = []string{""}
	}
	for _, namespace := range namespaces {
		list := &v1alpha1.EtcdClusterList{}
		if w.apiReader.List(ctx, list, client.InNamespace(namespace), client.MatchingFields{"metadata.name": "_"}) == nil {
			revision, err := strconv.ParseUint(list.ResourceVersion, 10, 64)
			return revision, err == nil
		}
	}
	return 0, false
}
