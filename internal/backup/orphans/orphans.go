// Package orphans decides which look-alikes in a store are orphans: backups in a namespace that is known to have no such cluster.
// The operator and the plugin both ask it, each with its own permissions.
package orphans

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// maxNamed is the number of orphans that a message names.
const maxNamed = 5

// Finding is the result of Find. Only orphans have names, because other look-alikes may belong to other tenants.
type Finding struct {
	// Orphans is sorted by the last backup, newest first.
	Orphans []backupformat.LookAlike
	// HasOthers is true if there are look-alikes that are not known to be orphans.
	HasOthers bool
	// WasForbidden is true if that is because the reader may not look into the namespace of one.
	WasForbidden bool
}

// Find looks up the cluster of each look-alike. A cluster in cache exists. Only live can tell that one does not, because a cache may lag
// or lack a namespace. cache may be nil. An error means that Kubernetes has not answered.
func Find(ctx context.Context, cache, live client.Reader, lookAlikes backupformat.LookAlikes) (Finding, error) {
	found := Finding{HasOthers: lookAlikes.HasOthers}
	for _, l := range lookAlikes.Accepted {
		if !isClusterName(l) {
			found.HasOthers = true
			continue
		}

		key, c := client.ObjectKey{Namespace: l.Namespace, Name: l.Cluster}, &v1alpha1.EtcdCluster{}
		var err error
		if cache == nil || cache.Get(ctx, key, c) != nil {
			err = live.Get(ctx, key, c)
		}

		switch {
		case apierrors.IsNotFound(err), meta.IsNoMatchError(err), err == nil && c.DeletionTimestamp != nil:
			found.Orphans = append(found.Orphans, l)
		case err == nil:
			found.HasOthers = true
		case apierrors.IsForbidden(err):
			found.HasOthers, found.WasForbidden = true, true
		default: // The text may name the namespace of another tenant.
			return Finding{}, fmt.Errorf("look up an EtcdCluster that has backups in the store: the API server gave no answer (%q)", apierrors.ReasonForError(err))
		}
	}

	slices.SortStableFunc(found.Orphans, func(a, b backupformat.LookAlike) int { return b.LastBackup.Compare(a.LastBackup) })
	return found, nil
}

// isClusterName reports whether an EtcdCluster can have this namespace and name. They come from a pod, and become part of a command.
func isClusterName(l backupformat.LookAlike) bool {
	return len(validation.IsDNS1123Label(l.Namespace)) == 0 && len(validation.IsDNS1123Label(l.Cluster)) == 0
}

// Describe lists the newest orphans for a message, each with the time of its last backup.
func (f Finding) Describe() string {
	var parts []string
	for _, l := range f.Orphans[:min(len(f.Orphans), maxNamed)] {
		parts = append(parts, fmt.Sprintf("%s (last backup %s)", l, l.LastBackup.UTC().Format(time.RFC3339)))
	}

	text := strings.Join(parts, ", ")
	if more := len(f.Orphans) - maxNamed; more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return text
}
