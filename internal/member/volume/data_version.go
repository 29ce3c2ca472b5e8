package volume

import "github.com/quorate/quorate/internal/lib/etcd"

// TooNew reports whether a newer release line than this binary's wrote the database.
// Within one, data moves freely.
func (db Database) TooNew(binary etcd.Version) bool {
	return newer(db.Storage, binary) || newer(db.Cluster, binary)
}

func newer(data *etcd.Version, binary etcd.Version) bool {
	if data == nil {
		return false
	}
	return etcd.Version{Major: data.Major, Minor: data.Minor}.
		Compare(etcd.Version{Major: binary.Major, Minor: binary.Minor}) > 0
}

// TooOld reports whether a release line lies between the database and this binary.
func (db Database) TooOld(binary etcd.Version) bool {
	return db.Cluster != nil && !db.versionUndecided() && db.Cluster.Major == binary.Major && db.Cluster.Minor+1 < binary.Minor
}

// versionUndecided: a new cluster records version 3.0 until its leader has reached all members.
// etcd 3.0 itself records no term.
func (db Database) versionUndecided() bool { return db.Cluster.Minor == 0 && db.AppliedTerm > 0 }

// WrittenBy is the newest release line that is recorded in the database; "0.0" where none is.
func (db Database) WrittenBy() string {
	v := etcd.Version{}
	for _, candidate := range []*etcd.Version{db.Storage, db.Cluster} {
		if candidate != nil && candidate.Compare(v) > 0 {
			v = *candidate
		}
	}
	return v.Line()
}

// LineBefore is the release line before that of a binary.
func LineBefore(binary etcd.Version) string {
	return etcd.Version{Major: binary.Major, Minor: binary.Minor - 1}.Line()
}
