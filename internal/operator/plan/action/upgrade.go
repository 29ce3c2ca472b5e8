package action

import "github.com/quorate/quorate/internal/lib/etcd"

// PrepareMember asks a member to check that its data is readable by another minor version of etcd, and to save a snapshot of its
// database on its volume.
type PrepareMember struct {
	Name etcd.MemberName
	To   string // minor version, such as "3.7"
}

func (a PrepareMember) describe() Description {
	return Description{
		Name:        "PrepareMember",
		Target:      string(a.Name) + " for " + a.To,
		Members:     []etcd.MemberName{a.Name},
		AllowCached: true,
	}
}

// EndPreparation ends the preparation that PrepareMember started, and deletes its snapshot.
type EndPreparation struct{ Name etcd.MemberName }

func (a EndPreparation) describe() Description {
	return Description{Name: "EndPreparation", Target: string(a.Name), Members: []etcd.MemberName{a.Name}, AllowCached: true}
}

// Downgrade starts etcd's downgrade of the cluster version.
type Downgrade struct {
	To string // minor version, such as "3.6"
}

func (a Downgrade) describe() Description {
	return Description{Name: "Downgrade", Target: "to " + a.To}
}

// CancelDowngrade cancels etcd's downgrade of the cluster version.
type CancelDowngrade struct {
	To string // minor version, such as "3.6"
}

func (a CancelDowngrade) describe() Description {
	return Description{Name: "CancelDowngrade", Target: "to " + a.To}
}
