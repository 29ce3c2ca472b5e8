package sim

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// keyspace is etcd's status of its keys, which the model does not represent.
type keyspace struct {
	revision, compacted int64
	// archive is the archiver's last status, or nil.
	archive *memberapi.ArchiveStatus
	// memoryLimit is in MiB. The key index takes a quarter of the size of the keys.
	memoryLimit int64
	// quota is the quota of new pods in MiB, or zero if the story sets that of each member.
	quota int64
	// prefixes has the size in MiB of the live keys with each prefix.
	prefixes map[string]int64
	// noSpaceAlarms lists the members that have a NOSPACE alarm.
	noSpaceAlarms []etcd.MemberID
	// corruptAlarms lists the IDs of members that have a CORRUPT alarm. The model itself supports only one alarm.
	corruptAlarms []string
	// hashes lists the comparisons that the members have stored, without the hash values.
	hashes []memberapi.KeysHash
	// comparing is nil if the agents do not hash their keys themselves.
	comparing *memberapi.ComparisonStatus
}

// database describes a member's database. Sizes are in MiB.
type database struct {
	size, inUse, quota int64
	// history is spread evenly over the revisions since the last compaction.
	live, history int64
	defragCount   int
	lastDefrag    *memberapi.Defragmentation
	// measuring is true if the agent has not measured the database yet.
	measuring bool
}

func (d *database) parse(value string) error {
	n, _ := fmt.Sscanf(value, "%d/%d/%d/%d", &d.size, &d.inUse, &d.quota, &d.live)
	if n < 3 {
		return errors.New("want size/inuse/quota[/live]")
	}
	if n == 3 {
		d.live = d.inUse
	}
	d.history = d.inUse - d.live
	return nil
}

func (d *database) defragment(compactRevision int64) {
	d.inUse = d.live + d.history
	d.defragCount++
	d.size, d.lastDefrag = d.inUse, &memberapi.Defragmentation{Number: d.defragCount, Seconds: 2, Bytes: d.inUse << 20, Compacted: compactRevision}
}

// freedAt returns the MiB that a compaction at a revision frees.
func (k *keyspace) freedAt(d *database, revision int64) int64 {
	return d.history * (revision - k.compacted) / max(1, k.revision-k.compacted)
}

func (k *keyspace) measure(d *database) *memberapi.Usage {
	switch {
	case d.size == 0:
		return nil
	case d.measuring:
		return &memberapi.Usage{}
	}
	u := &memberapi.Usage{Revision: k.revision, Compacted: k.compacted, LiveBytes: d.live << 20, HistoryBytes: d.history << 20}
	u.MemoryLimitBytes, u.LiveIndexBytes, u.HistoryIndexBytes = k.memoryLimit<<20, u.LiveBytes/4, u.HistoryBytes/4
	for revision := k.compacted + 5; revision < k.revision; revision += max(5, (k.revision-k.compacted)/20) {
		u.Steps = append(u.Steps, memberapi.CompactionStep{Revision: revision, FreedBytes: k.freedAt(d, revision) << 20})
	}
	return u
}

func (k *keyspace) parsePrefix(value string) error {
	prefix, size, _ := strings.Cut(value, ":")
	return withParsed(func(mib int64) { k.prefixes = map[string]int64{prefix: mib} })(size)
}

// deleteKeys turns the keys with a prefix into history.
func (s *Story) deleteKeys(prefix string) {
	for i := range s.members {
		db := &s.members[i].volume.db
		deleted := min(db.live, s.keys.prefixes[prefix])
		db.live, db.history = db.live-deleted, db.history+deleted
	}
	delete(s.keys.prefixes, prefix)
}

func (s *Story) changeQuota(mib int64) {
	s.changeSpec(fmt.Sprintf("spec.etcd.quotaBackend %dMi -> %dMi", s.members[0].volume.db.quota, mib))
	s.keys.quota, s.overlay.Template.QuotaBytes, s.desired.NewVolumeQuota = mib, mib<<20, mib<<20
}

func (s *Story) setDefragmentation(value string) {
	d := &s.desired.Defragmentation
	*d = state.Defragmentation{}
	if n, _ := fmt.Sscanf(value, "%d/%d/%f+%f", &d.MinFreePercent, &d.MinFreeBytes, &d.MaxPauseSeconds, &d.ExtraPauseSecondsPerGiB); n >= 3 {
		d.AllowedNow, d.MinFreeBytes = true, d.MinFreeBytes<<20
	}
}

func (k *keyspace) setCompactions(revisions []string) error {
	k.hashes = nil
	for _, r := range revisions {
		var revision int64
		if err := assignValue(&revision, r); err != nil {
			return err
		}
		k.hashes = append(k.hashes, memberapi.KeysHash{Revision: revision, CompactRevision: revision - 100})
	}
	return nil
}

func (s *Story) setComparisonAge(seconds string) error {
	s.desired.CompareIntervalSeconds = compareIntervalSeconds
	if s.keys.comparing == nil {
		s.keys.comparing = &memberapi.ComparisonStatus{}
	}
	return assignValue(&s.keys.comparing.Seconds, seconds)
}

func (s *Story) applyToKeys(a action.Action) {
	switch k := &s.keys; a := a.(type) {
	case action.CompareKeys:
		k.hashes = append(k.hashes, memberapi.KeysHash{Revision: a.Revision, Round: a.Round})
		k.comparing = &memberapi.ComparisonStatus{Round: a.Round}
	case action.Compact:
		for i := range s.members {
			db := &s.members[i].volume.db
			db.history -= k.freedAt(db, a.Revision) // inUse follows only after the next write.
		}
		k.compacted = a.Revision
	case action.Defragment:
		s.model.nodes[ordinalOf(a.Name)].fragmented = true // The model defragments only fragmented databases.
	case action.DisarmNoSpace:
		k.noSpaceAlarms = slices.DeleteFunc(k.noSpaceAlarms, func(id etcd.MemberID) bool { return slices.Contains(a.IDs, id) })
	}
}

func (k *keyspace) overlayStatus(i int, v *volumeOverlay, e *memberapi.Etcd) {
	e.Revision, e.Compacted, e.NoSpace, e.Comparing = cmp.Or(e.Revision, k.revision), k.compacted, k.noSpaceAlarms, k.comparing
	e.DBSize, e.DBSizeInUse, e.Quota, e.Defragmented = v.db.size<<20, v.db.inUse<<20, v.db.quota<<20, v.db.lastDefrag
	e.VolumeNearlyFull, e.Usage = v.nearlyFull, k.measure(&v.db)
	for _, text := range k.corruptAlarms {
		if id := etcd.MemberID(0); assignValue(&id, text) == nil {
			e.Corrupt = append(e.Corrupt, id)
		}
	}
	for _, h := range k.hashes {
		comparison := fmt.Sprint(h.Revision)
		if h.Round > 0 {
			comparison = fmt.Sprint("r", h.Round)
		}
		if slices.Contains(v.missingHashes, comparison) {
			continue
		}
		if h.Hash = 1; slices.Contains(v.wrongHashes, comparison) {
			h.Hash = 2 + uint32(memberNames[i][len(memberNames[i])-1]) // Each affected member has a different wrong hash.
		}
		e.Hashes = append(e.Hashes, h)
	}
	if v.hashing {
		e.Comparing = &memberapi.ComparisonStatus{Running: true}
	}
	if v.duplicateHashes {
		e.Hashes = slices.Repeat(e.Hashes, 2)
	}
}
