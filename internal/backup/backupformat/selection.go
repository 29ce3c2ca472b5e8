package backupformat

import "time"

// Selection selects one past state in a store. A restore, the check of a recovery, a drill and the plugin all pass it to the
// same code in package job, so that they cannot disagree.
type Selection struct {
	// Name selects the backup with this path in the store. Point, unless it is nil, repeats an earlier merge into that backup.
	Name  Name   `json:"name,omitempty"`
	Point *Point `json:"point,omitempty"`
	// File selects an object without a manifest: the output of etcdctl snapshot save, or the database in a copy of a member's volume.
	File string `json:"file,omitempty"`
	// SHA256 is the checksum that the database of Name or File must have, as an EtcdBackup or a verification has recorded it.
	SHA256 string `json:"sha256,omitempty"`
	// AllowUnprotected waives the store's encryption and signature for Name or File.
	AllowUnprotected bool `json:"allowUnprotected,omitempty"`

	// Without Name and File, the newest backup of this cluster is selected, and its archive is merged into it.
	Namespace string `json:"namespace,omitempty"`
	Cluster   string `json:"cluster,omitempty"`
	// At, unless it is zero, excludes later backups and writes. Revision, unless it is 0, selects exactly that revision.
	At       time.Time `json:"at,omitzero"`
	Revision int64     `json:"revision,omitempty"`
	// Exclude lists timeline IDs, and names of backups and segments without their directory.
	Exclude []string `json:"exclude,omitempty"`
	// NewCluster is NAMESPACE/NAME of a cluster that is bootstrapped, whose own backups must not be bypassed. It may be empty.
	NewCluster string `json:"newCluster,omitempty"`

	// KeepHistory is the number of earlier revisions that stay readable after a merge.
	KeepHistory int64 `json:"keepHistory,omitempty"`
	// VerifyArchive merges the archive only to verify it, and then reads the backup as it is.
	VerifyArchive bool `json:"verifyArchive,omitempty"`
}

// IsNamed reports whether the selection is the same whatever else the store contains.
func (s Selection) IsNamed() bool { return s.Name != "" || s.File != "" }

// MayMerge reports whether the selected state can be the result of a merge.
func (s Selection) MayMerge() bool { return !s.IsNamed() || s.Point != nil }

// IsEmpty reports whether neither a backup nor a cluster is selected.
func (s Selection) IsEmpty() bool { return !s.IsNamed() && s.Cluster == "" }

// HasMoment reports whether At or Revision is set.
func (s Selection) HasMoment() bool { return s.Revision != 0 || !s.At.IsZero() }

// ClusterPath returns NAMESPACE/CLUSTER of the selected backups, as Name.ClusterPath does.
func (s Selection) ClusterPath() string {
	if s.Name != "" {
		return s.Name.ClusterPath()
	}
	return s.Namespace + "/" + s.Cluster
}

// Dir returns the directory of the selected cluster's backups with a final slash, or "" without a cluster; see Name.
func (s Selection) Dir() string {
	if s.Cluster == "" {
		return ""
	}
	return s.Namespace + "/" + s.Cluster + "/"
}
