package plan

import "github.com/quorate/quorate/internal/lib/etcd"

// PrepareMember has a member find out whether another release line can read its data,
// fix what that could not, and keep a snapshot of its database on the volume.
type PrepareMember struct {
	Name etcd.MemberName
	To   string // release line
}

// EndPreparation ends what was prepared, and deletes the snapshot that was kept.
type EndPreparation struct{ Name etcd.MemberName }

// Downgrade tells etcd that the cluster goes back to a release line.
type Downgrade struct{ To string }

// CancelDowngrade tells etcd that it does not.
type CancelDowngrade struct{ To string }

func (PrepareMember) action()   {}
func (EndPreparation) action()  {}
func (Downgrade) action()       {}
func (CancelDowngrade) action() {}

func (a PrepareMember) String() string   { return "PrepareMember " + string(a.Name) + " for " + a.To }
func (a EndPreparation) String() string  { return "EndPreparation " + string(a.Name) }
func (a Downgrade) String() string       { return "Downgrade to " + a.To }
func (a CancelDowngrade) String() string { return "CancelDowngrade to " + a.To }
