package action

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// Compact discards the history of all keys before a revision.
type Compact struct{ Revision int64 }

func (a Compact) describe() Description {
	return Description{Name: "Compact", Target: fmt.Sprintf("to revision %d", a.Revision), Deferrable: true, Background: true}
}

// Defragment asks a member to rewrite its database without the free pages. The member serves no clients meanwhile.
type Defragment struct {
	Name etcd.MemberName
	ID   etcd.MemberID
}

func (a Defragment) describe() Description {
	return Description{Name: "Defragment", Target: memberTarget(a.Name, a.ID), Members: []etcd.MemberName{a.Name}}
}

// DisarmNoSpace disarms the NOSPACE alarms of these members, so that etcd accepts writes again.
type DisarmNoSpace struct{ IDs []etcd.MemberID }

func (a DisarmNoSpace) describe() Description {
	return Description{Name: "DisarmNoSpace", Target: list.JoinIDs(a.IDs)}
}

// CompareKeys asks members to hash all their keys at one revision.
type CompareKeys struct {
	Members  []etcd.MemberName
	Revision int64
	// Round numbers the comparisons, which may repeat at the same revision.
	Round int64
}

func (a CompareKeys) describe() Description {
	return Description{
		Name:        "CompareKeys",
		Target:      fmt.Sprintf("%s at revision %d", list.Join(a.Members), a.Revision),
		Members:     a.Members,
		AllowCached: true,
	}
}
