package state

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// RestoreVerdict says whether an EtcdRestore applies to the cluster as it is now.
type RestoreVerdict int

// The verdicts of JudgeRestore.
const (
	// RestoreAllowed means that the restore has begun, or may begin.
	RestoreAllowed RestoreVerdict = iota
	// RestoreUndecided means that the cluster has not formed. Its volumes may still turn out to have the named timeline.
	RestoreUndecided
	// RestoreWithoutClusterID means that spec.replacesClusterID is not set.
	RestoreWithoutClusterID
	// RestoreOfOtherTimeline means that the cluster has formed on another timeline than the named one.
	RestoreOfOtherTimeline
	// RestoreUnneeded means that the source is a survivor, and the cluster has a quorum and no finding.
	RestoreUnneeded
	// RestoreUnneededBefore means that an EtcdRestore with this name was unneeded, and the quorum was lost later.
	RestoreUnneededBefore
	// RestoreRepeated means that the cluster is back on volumes that an EtcdRestore with this name has replaced.
	RestoreRepeated
	// RestoreExpired means that the restore could not begin for RestoreExpiryMinutes while the cluster served.
	RestoreExpired
)

// RestoreExpiryMinutes is how long a restore may be delayed while clients write the data that it would replace.
const RestoreExpiryMinutes = 10

// JudgeRestore protects the cluster from an outdated EtcdRestore. One that is not allowed never reaches the rules, so
// it changes nothing and delays neither another restore nor an automatic recovery.
func (o *Observation) JudgeRestore(request *RestoreRequest) RestoreVerdict {
	current := o.TimelineToReplace()

	// If PVCs have lost their annotations, only a pod can read their cluster ID. The plugin's recovery then cannot name it. That
	// is safe, because a person has just confirmed it, and it is never applied again.
	isUnnamedReturn := request.FromSurvivor && request.FromPlugin && request.ReplacesClusterID == 0
	hasReturned := isUnnamedReturn && slices.Contains(o.Record.RolledBack, request.UID)
	named := request.ReplacesClusterID
	if hasReturned {
		named = current
	}

	switch {
	case o.Record.Restore != nil && o.Record.Restore.UID == request.UID:
		return RestoreAllowed
	case current == 0 && isUnnamedReturn && !hasReturned && len(o.OlderPVCs()) > 0:
		return RestoreAllowed
	case current == 0:
		return RestoreUndecided
	case named == 0:
		return RestoreWithoutClusterID
	case named != current && o.Record.ClusterID == 0:
		return RestoreUndecided
	case named != current:
		return RestoreOfOtherTimeline
	default:
		return o.judgeNeed(request)
	}
}

// judgeNeed is JudgeRestore for an EtcdRestore that names the cluster's timeline.
func (o *Observation) judgeNeed(request *RestoreRequest) RestoreVerdict {
	switch {
	case request.FromSurvivor && o.HasQuorum() && o.Finding() == nil:
		return RestoreUnneeded
	case request.FromSurvivor && o.wasUnneeded(request):
		return RestoreUnneededBefore
	case !request.FromSurvivor && o.hasRunBefore(request):
		return RestoreRepeated
	case request.Expired:
		return RestoreExpired
	default:
		return RestoreAllowed
	}
}

// HasRestoreBegun reports whether the cluster's record or the EtcdRestore's own status shows its start.
func (o *Observation) HasRestoreBegun(request *RestoreRequest) bool {
	return request.HasBegun || o.Record.Restore != nil && o.Record.Restore.UID == request.UID
}

// TimelineToReplace returns the timeline that an EtcdRestore must name, or zero if the cluster has none. Until a
// restore has formed the cluster again, that is the timeline of the old volumes.
func (o *Observation) TimelineToReplace() etcd.ClusterID {
	if old := o.SupersededPVCsWithData(); o.Record.ClusterID == 0 && len(old) > 0 {
		return old[0].ClusterID
	}
	return o.Record.ClusterID
}

// KnownTimeline returns the record of a formed cluster's timeline, or nil if neither the status nor an agent has it.
func (o *Observation) KnownTimeline() *timeline.Record {
	for _, t := range []timeline.Record{o.Record.Timeline, o.ReportedTimeline(o.Record.ClusterID)} {
		if t.ID != 0 && t.ID == o.Record.ClusterID {
			return &t
		}
	}
	return nil
}
