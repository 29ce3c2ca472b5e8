package backuppod

import (
	"cmp"
	"path"
	"strconv"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// Selection selects one backup in a store. A restore, the check of a recovery, a drill and the plugin's listing all pass
// it to the same code in cmd/backup, so that they cannot disagree.
type Selection struct {
	// Name is the path of the backup in the store. If it is empty, the newest backup of Namespace and Cluster up to the
	// time At is used.
	Name               string
	Namespace, Cluster string
	At                 string
	// Revision, unless it is 0, selects exactly that revision instead of a time.
	Revision int64
	// Point, together with Name, repeats the merge of an earlier Job. Without it, Name selects only that backup.
	Point *backupformat.Point
	// Exclude lists the timelines, backups and segments that do not count as the newest.
	Exclude []string
	// File is the path of an etcdctl snapshot, relative to the store's URL.
	File string
	// SHA256 is the checksum of the database, as recorded by the EtcdBackup or verified by the restore. It may be empty.
	SHA256 string
	// AllowUnprotected waives the store's encryption and signature for Name or File.
	AllowUnprotected bool
	// NewCluster is NAMESPACE/NAME of a cluster whose own backups the selection must not bypass, or empty.
	NewCluster string
}

// Select returns the selection of a source that names no EtcdBackup, with defaults from the cluster.
func Select(c *v1alpha1.EtcdCluster, s v1alpha1.BackupSelector) Selection {
	selection := Selection{
		Namespace: cmp.Or(s.ClusterNamespace, c.Namespace), Cluster: cmp.Or(s.ClusterName, c.Name),
		At: s.At, Revision: s.Revision, Exclude: s.Exclude, File: s.File, AllowUnprotected: s.AllowUnprotected,
	}
	if s.StoredName != "" {
		selection.Name = path.Join(selection.Namespace, selection.Cluster, s.StoredName)
	}
	return selection
}

// SelectForBootstrap returns the selection of spec.bootstrap.restore, which must not be nil.
func SelectForBootstrap(c *v1alpha1.EtcdCluster) Selection {
	selection := Select(c, *c.Spec.Bootstrap.Restore)
	if !c.Spec.Bootstrap.Copy {
		selection.NewCluster = c.Namespace + "/" + c.Name
	}
	return selection
}

// IsNamed reports whether the selection is the same whatever else the store contains.
func (s Selection) IsNamed() bool { return s.Name != "" || s.File != "" }

// MayMerge reports whether the Job may use the archive, and therefore needs MountScratch.
func (s Selection) MayMerge() bool { return !s.IsNamed() || s.Point != nil }

// Args returns the flags of cmd/backup for the selection.
func (s Selection) Args() (args []string) {
	add := func(flag, value string) {
		if value != "" {
			args = append(args, "--"+flag+"="+value)
		}
	}
	switch {
	case s.File != "":
		add("key", s.File)
	case s.Name != "":
		add("name", s.Name)
		if p := s.Point; p != nil {
			add("revision", strconv.FormatInt(p.Revision, 10))
			add("at", backupformat.FormatMoment(p.Time))
			add("last-segment", p.LastSegment)
		}
	default:
		add("namespace", s.Namespace)
		add("cluster", s.Cluster)
		add("exclude", strings.Join(s.Exclude, ","))
		add("at", s.At)
		if s.Revision != 0 {
			add("revision", strconv.FormatInt(s.Revision, 10))
		}
		add("new-cluster", s.NewCluster)
	}
	add("sha256", s.SHA256)
	if s.AllowUnprotected {
		args = append(args, "--allow-unprotected")
	}
	return args
}
