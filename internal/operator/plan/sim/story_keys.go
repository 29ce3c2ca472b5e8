package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// keyspace is what etcd says of its keys. A World has none.
type keyspace struct {
	revision, compacted int64
	// full are the members that a NOSPACE alarm names.
	full []etcd.MemberID
	// alarms are the IDs that CORRUPT alarms name: a World has one at most.
	alarms []string
	// hashes are the comparisons that members remember, without the hash itself.
	hashes []memberapi.KeysHash
	// comparing is nil where agents hash nothing by themselves.
	comparing *memberapi.Comparing
}

// database is a member's, in MiB.
type database struct {
	size, inUse, quota, compacted int64
	last                          *memberapi.Defragmentation
	freed                         bool // it was compacted since it was copied
}

func (d *database) tell(value string) error {
	d.compacted = -1
	if n, _ := fmt.Sscanf(value, "%d/%d/%d/%d", &d.size, &d.inUse, &d.quota, &d.compacted); n < 3 {
		return errors.New("want size/inuse/quota[/compacted]")
	}
	return nil
}

func (d *database) defragmented(compacted int64) {
	if d.freed {
		d.inUse, d.freed = d.compacted, false
	}
	d.size, d.last = d.inUse, &memberapi.Defragmentation{Seconds: 2, Bytes: d.inUse << 20, Compacted: compacted}
}

func (s *Story) tellDefragmentation(value string) {
	d := &s.desired.Defragmentation
	*d = state.Defragmentation{}
	if n, _ := fmt.Sscanf(value, "%d/%d/%f", &d.FreePercent, &d.MinFree, &d.MaxPause); n == 3 {
		d.Now, d.MinFree = true, d.MinFree<<20
	}
}

func (k *keyspace) tellCompacted(revisions []string) error {
	k.hashes = nil
	for _, r := range revisions {
		var at int64
		if err := assign(&at, r); err != nil {
			return err
		}
		k.hashes = append(k.hashes, memberapi.KeysHash{Revision: at, CompactRevision: at - 100})
	}
	return nil
}

func (s *Story) tellHashed(seconds string) error {
	s.desired.CompareEvery = day
	if s.keys.comparing == nil {
		s.keys.comparing = &memberapi.Comparing{}
	}
	return assign(&s.keys.comparing.Seconds, seconds)
}

func (s *Story) doKeys(a action.Action) {
	switch k := &s.keys; a := a.(type) {
	case action.CompareKeys:
		k.hashes = append(k.hashes, memberapi.KeysHash{Revision: a.Revision, Round: a.Round})
		k.comparing = &memberapi.Comparing{Round: a.Round}
	case action.Compact:
		k.compacted = a.Revision
		for i := range s.members {
			db := &s.members[i].volume.db
			db.freed = db.compacted >= 0 // which shows after the next write
		}
	case action.Defragment:
		s.w.nodes[ordinal(a.Name)].bloated = true // the World copies no other database
	case action.DisarmNoSpace:
		k.full = slices.DeleteFunc(k.full, func(id etcd.MemberID) bool { return slices.Contains(a.IDs, id) })
	}
}

func (k *keyspace) report(i int, v *toldVolume, e *memberapi.Etcd) {
	e.Revision, e.Compacted, e.NoSpace, e.Comparing = k.revision, k.compacted, k.full, k.comparing
	e.DBSize, e.DBSizeInUse, e.Quota, e.Defragmented = v.db.size<<20, v.db.inUse<<20, v.db.quota<<20, v.db.last
	for _, text := range k.alarms {
		if id := etcd.MemberID(0); assign(&id, text) == nil {
			e.Corrupt = append(e.Corrupt, id)
		}
	}
	for _, h := range k.hashes {
		which := fmt.Sprint(h.Revision)
		if h.Round > 0 {
			which = fmt.Sprint("r", h.Round)
		}
		if slices.Contains(v.untold, which) {
			continue
		}
		if h.Hash = 1; slices.Contains(v.odd, which) {
			h.Hash = 2 + uint32(names[i][len(names[i])-1]) // each in its own way
		}
		e.Hashes = append(e.Hashes, h)
	}
	if v.hashing {
		e.Comparing = &memberapi.Comparing{Runs: true}
	}
	if v.twice {
		e.Hashes = slices.Repeat(e.Hashes, 2)
	}
}
