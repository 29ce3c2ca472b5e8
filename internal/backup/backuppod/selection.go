package backuppod

import (
	"cmp"
	"path"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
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

// NoNamedState is the result of FormatNamedState for a cluster that starts empty, or from the newest state.
const NoNamedState = "{}"

// FormatNamedState returns the backup or the moment that spec.bootstrap.restore names, such as "{revision: 42}". PVCs keep this
// text in v1alpha1.AnnotationBootstrapState, so the same selector must give the same text in every release.
func FormatNamedState(c *v1alpha1.EtcdCluster) string {
	if c.Spec.Bootstrap == nil || c.Spec.Bootstrap.Restore == nil {
		return NoNamedState
	}

	var fields []string
	add := func(name, value string) {
		if value != "" {
			fields = append(fields, name+": "+value)
		}
	}

	selector := c.Spec.Bootstrap.Restore
	add("backupName", selector.BackupName)
	add("storedName", selector.StoredName)
	add("file", selector.File)
	if selector.At != "" {
		add("at", SelectForBootstrap(c).At.Format(time.RFC3339Nano))
	}
	if selector.Revision != 0 {
		add("revision", strconv.FormatInt(selector.Revision, 10))
	}
	if len(fields) == 0 {
		return NoNamedState
	}

	add("claimName", selector.ClaimName)
	add("storeName", selector.StoreName)
	add("clusterNamespace", selector.ClusterNamespace)
	add("clusterName", selector.ClusterName)
	return "{" + strings.Join(fields, ", ") + "}"
}

// PredecessorOf returns the value for Request.Predecessor. c may be nil.
func PredecessorOf(c *v1alpha1.EtcdCluster) string {
	if storeref.OfRecovery(c) == "" {
		return ""
	}

	s := SelectForBootstrap(c)
	if s.Namespace == c.Namespace && s.Cluster == c.Name {
		return ""
	}
	return s.Namespace + "/" + s.Cluster
}

// AdviseOnOrphan returns how to let spec.bootstrap.restore select an orphan.
func AdviseOnOrphan(c *v1alpha1.EtcdCluster, orphan backupformat.LookAlike) advice.Advice {
	name := orphan.Cluster
	if name == SelectForBootstrap(c).Cluster {
		name = "" // The patch then leaves the field out.
	}
	return advice.RecoverOrphans.With("orphan", orphan, "orphanNamespace", orphan.Namespace, "orphanName", name)
}
