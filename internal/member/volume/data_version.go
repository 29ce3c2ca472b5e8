package volume

import "github.com/quorate/quorate/internal/lib/etcd"

// IsTooNew reports whether a newer release line than the binary's wrote the database. Patch releases of one line can
// read each other's data.
func (db Database) IsTooNew(binary etcd.Version) bool {
	return isNewerReleaseLine(db.Storage, binary) || isNewerReleaseLine(db.Cluster, binary)
}

func isNewerReleaseLine(data *etcd.Version, binary etcd.Version) bool {
	if data == nil {
		return false
	}
	return etcd.Version{Major: data.Major, Minor: data.Minor}.
		Compare(etcd.Version{Major: binary.Major, Minor: binary.Minor}) > 0
}

// IsTooOld reports whether the database is more than one minor version behind the binary.
func (db Database) IsTooOld(binary etcd.Version) bool {
	return db.Cluster != nil && !db.isVersionUndecided() && db.Cluster.Major == binary.Major && db.Cluster.Minor+1 < binary.Minor
}

// isVersionUndecided reports whether the cluster version is the placeholder 3.0, which a new cluster records until its
// leader has reached all members. Real etcd 3.0 data differs in that it records no term.
func (db Database) isVersionUndecided() bool { return db.Cluster.Minor == 0 && db.AppliedTerm > 0 }

// WrittenBy returns the newest version that is recorded in the database, or the zero value if none is.
func (db Database) WrittenBy() etcd.Version {
	v := etcd.Version{}
	for _, candidate := range []*etcd.Version{db.Storage, db.Cluster} {
		if candidate != nil && candidate.Compare(v) > 0 {
			v = *candidate
		}
	}
	return v
}
