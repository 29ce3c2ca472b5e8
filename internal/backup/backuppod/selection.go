package backuppod

import (
	"cmp"
	"path"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

// Select returns the selection of a source that names no EtcdBackup, with defaults from the cluster.
func Select(c *v1alpha1.EtcdCluster, s v1alpha1.BackupSelector) backupformat.Selection {
	selection := backupformat.Selection{
		Namespace: cmp.Or(s.ClusterNamespace, c.Namespace), Cluster: cmp.Or(s.ClusterName, c.Name),
		Revision: s.Revision, Exclude: s.Exclude, File: s.File, AllowUnprotected: s.AllowUnprotected,
	}
	if s.At != "" {
		// The API server accepts a few times that Go does not. They must select nothing, and the zero time would select the newest state.
		at, _ := time.Parse(time.RFC3339, strings.ToUpper(s.At))
		selection.At = cmp.Or(at, time.Unix(0, 0)).UTC()
	}
	if s.StoredName != "" {
		selection.Name = backupformat.Name(path.Join(selection.Namespace, selection.Cluster, s.StoredName))
	}
	return selection
}

// SelectForBootstrap returns the selection of spec.bootstrap.restore, which must not be nil.
func SelectForBootstrap(c *v1alpha1.EtcdCluster) backupformat.Selection {
	selection := Select(c, *c.Spec.Bootstrap.Restore)
	if !c.Spec.Bootstrap.Copy {
		selection.NewCluster = c.Namespace + "/" + c.Name
	}
	return selection
}

// AdviseOnOrphan returns how to let spec.bootstrap.restore select an orphan.
func AdviseOnOrphan(c *v1alpha1.EtcdCluster, orphan backupformat.LookAlike) advice.Advice {
	name := orphan.Cluster
	if name == SelectForBootstrap(c).Cluster {
		name = "" // The patch then leaves the field out.
	}
	return advice.RecoverOrphans.With("orphan", orphan, "orphanNamespace", orphan.Namespace, "orphanName", name)
}
