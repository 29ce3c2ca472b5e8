package observe

import (
	"cmp"
	"strconv"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// desiredNamedState returns the backup or the moment that spec.bootstrap.restore names, or nil.
func desiredNamedState(c *v1alpha1.EtcdCluster) *state.NamedState {
	text := backuppod.FormatNamedState(c)
	if text == backuppod.NoNamedState {
		return nil
	}

	selector, selection := c.Spec.Bootstrap.Restore, backuppod.SelectForBootstrap(c)
	named := &state.NamedState{
		Text: text, Revision: selector.Revision, RestoreFlags: restoreFlags(selector, selection),
		LacksStore: cmp.Or(selector.StoreName, c.Spec.StoreName) == "",
	}
	if selector.At != "" {
		named.AtUnixMilli = selection.At.UnixMilli()
	}
	return named
}

// restoreFlags returns the flags with which `kubectl quorate restore` selects the same state, or nil if it has none for that.
func restoreFlags(selector *v1alpha1.BackupSelector, selection backupformat.Selection) (flags []string) {
	switch {
	case selector.File != "", selector.AllowUnprotected, len(selector.Exclude) > 0:
		return nil
	case selector.BackupName != "":
		flags = []string{"--backup", "etcdbackup/" + selector.BackupName}
	case selector.StoredName != "":
		flags = []string{"--backup", selector.StoredName}
	case selector.At != "":
		flags = []string{"--at", selection.At.Format(time.RFC3339Nano)}
	default:
		flags = []string{"--revision", strconv.FormatInt(selector.Revision, 10)}
	}

	if selector.StoreName != "" {
		flags = append(flags, "--store", selector.StoreName)
	}
	if selector.ClusterNamespace != "" || selector.ClusterName != "" {
		flags = append(flags, "--from", selection.Namespace+"/"+selection.Cluster)
	}
	return flags
}
