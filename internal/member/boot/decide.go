package boot

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Boot is what a member does when it comes up.
type Boot struct {
	Action  Action
	Reason  memberapi.Reason // of a refusal
	Message string           // cause and next step; empty for StartExisting
	// Loss is why the data seems lost for good; empty where it does not.
	Loss memberapi.Reason
}

// Action is one of a closed set.
type Action int

const (
	// Wait to be authorized.
	Wait Action = iota
	// StartExisting starts etcd on the data that is there.
	StartExisting
	// StayRemoved: the cluster removed this member; never start again.
	StayRemoved
	// Refuse to start, and say why.
	Refuse
	// StayHalted: the operator has stopped etcd on this member.
	StayHalted
	// BecomeSurvivor: become a cluster of its own before starting.
	BecomeSurvivor
)

// What several places decide.
var (
	EmptyVolume = Boot{Action: Wait, Message: "The volume is empty, so etcd has not started."}
	Removed     = Boot{Action: StayRemoved, Message: "The cluster has removed this member and its ID never comes back. Delete the pod and its volume."}
	Halted      = Boot{Action: StayHalted, Message: "etcd was stopped to recover the cluster from a surviving member, and waits for the operator's decision."}
	Survivor    = Boot{Action: BecomeSurvivor, Message: "The member is becoming a cluster of its own."}
)

// RetryCrashed is how long a member that has crashed too often stays up to report
// that before it tries again.
const RetryCrashed = 5 * time.Minute

// logTooShort is how raft ends a member that has lost what it had acknowledged.
const logTooShort = "Was the raft log corrupted, truncated, or lost?"

// Decide is the only place where it is decided whether etcd may start. A data
// directory starts by itself only under the identity that was authorized for its
// volume; what cannot be understood is refused, never repaired by guessing. And the
// only one that says that data is lost, which two starts of the pod have to find.
func Decide(d volume.Disk) Boot {
	decided := judge(d)
	switch {
	case decided.Loss == "":
	case d.Found == nil || d.Found.Start == d.Start:
		decided.Reason = memberapi.ReasonSuspectedDataLoss
		decided.Message += " This counts once another start of the pod finds the same."
	case d.Authorized.Formed:
		decided.Message += " A new member replaces this one once the others are a quorum."
	default:
		decided.Message += " The member cannot continue this bootstrap."
	}
	return decided
}

func judge(d volume.Disk) Boot {
	authorized := d.Authorized
	switch {
	case d.Unusable != "":
		return Unusable(d.Unusable)
	case d.Damaged != "":
		return Refusal(memberapi.ReasonVolumeUnusable,
			"The volume's identity cannot be read: %s. Repair the volume.", d.Damaged)
	case d.IsCopy():
		return Refusal(memberapi.ReasonCopiedVolume,
			"This volume is a copy of the volume of another pod, %s. etcd would join the cluster of that pod, so it does not start. "+
				"To use the data, make a new cluster of it (docs/restore.md, \"From a copied volume\").", d.Owner())
	case d.Removed:
		return Removed
	}
	switch contents := d.Contents(); {
	case contents == memberapi.ContentsData && authorized == nil:
		return Refusal(memberapi.ReasonNotAuthorized,
			"The volume holds etcd data%s that was never authorized for it. "+
				"To use it, make a new cluster of it under another name (docs/restore.md, \"From a copied volume\"). "+
				"Only if nobody needs it, delete the PVC and the pod: the member gets a new volume.", ofMember(d.WAL))
	case contents == memberapi.ContentsData:
		return decideOnData(d, *authorized)
	case authorized == nil && d.Others != "":
		return Refusal(memberapi.ReasonNotAuthorized,
			"The volume has data of something else, in the folder %s. It would be deleted with this member one day, so no member starts here. "+
				"Give the EtcdCluster another name. Or, only if nobody needs that data, delete the PVC and the pod: the member gets a new volume.", d.Others)
	case authorized == nil:
		return EmptyVolume
	case volume.Joins(*authorized) && !d.HadData:
		return Boot{Action: Wait, Message: fmt.Sprintf("Authorized as learner %s of cluster %s and not started yet; "+
			"waiting for the same authorization again.", authorized.MemberID, authorized.ClusterID)}
	case authorized.Formed:
		return lost(memberapi.ReasonDataLost, "This volume was member %s of the formed cluster %s and its data is gone.",
			authorized.MemberID, authorized.ClusterID)
	case d.HadData:
		return lost(memberapi.ReasonDataLost, "This volume was member %s in the bootstrap of cluster %s and its data is gone.",
			authorized.MemberID, authorized.ClusterID)
	default:
		return Boot{Action: Wait, Message: fmt.Sprintf(
			"Authorized for cluster %s and not started yet; waiting for the same authorization again.", authorized.ClusterID)}
	}
}

// decideOnData judges data under an authorization. Identity comes first: nothing
// else about another cluster's data matters. A newer release's files may look
// corrupt to this one, so that comes before corruption.
func decideOnData(d volume.Disk, authorized memberapi.Authorization) Boot {
	wal, db := d.WAL, d.Database
	known := wal.ClusterID != 0 || wal.MemberID != 0
	switch {
	case known && (wal.ClusterID != authorized.ClusterID || wal.MemberID != authorized.MemberID):
		return Refusal(memberapi.ReasonForeignData,
			"The volume holds the data%s, and was authorized as member %s of cluster %s. "+
				"Give the pod its own volume back.", ofMember(wal), authorized.MemberID, authorized.ClusterID)
	case otherRelease(d) != nil:
		return *otherRelease(d)
	case wal.Condition == volume.Absent:
		return lost(memberapi.ReasonCorruptWAL, "The write-ahead log is gone and the database is still there.")
	case wal.Condition == volume.Corrupt:
		return lost(memberapi.ReasonCorruptWAL, "The write-ahead log cannot be read: %s.", wal.Problem)
	case wal.Commit > wal.Last: // etcd would panic
		return lost(memberapi.ReasonCorruptWAL, "The write-ahead log ends at index %d and says that %d was committed.", wal.Last, wal.Commit)
	case db.Condition == volume.Absent:
		return lost(memberapi.ReasonCorruptDatabase, "The database file is gone.")
	case db.Condition == volume.Corrupt:
		return lost(memberapi.ReasonCorruptDatabase, "The database cannot be read: %s.", db.Problem)
	case db.Applied > wal.Last && !othersHaveMore(d):
		return lost(memberapi.ReasonCorruptWAL, "The write-ahead log ends at index %d, before index %d that the database holds, and nobody has what is missing.",
			wal.Last, db.Applied)
	case db.Applied < wal.Snapshot && !slices.Contains(db.Received, wal.Snapshot):
		return lost(memberapi.ReasonCorruptDatabase, "The database ends at index %d, before the log begins at %d.", db.Applied, wal.Snapshot)
	default:
		return decideOnGoodData(d)
	}
}

// othersHaveMore reports whether a database may be ahead of its log. A follower applies
// what is committed while it still writes that to its log; killed then, it has promised
// nothing of it, and the leader, which others elect, sends it again. etcd skips by index
// what the database has. Where there is no other voter, the next writes would get those
// indexes and be skipped in their turn. And without a hard state the member has
// forgotten whom it voted for.
func othersHaveMore(d volume.Disk) bool {
	return d.WAL.HardState && slices.ContainsFunc(d.Database.Members.Voters(), func(m etcd.Member) bool { return m.ID != d.WAL.MemberID })
}

// decideOnGoodData: etcd could start, if it shall.
func decideOnGoodData(d volume.Disk) Boot {
	switch {
	case d.Halted != "" && d.Survivor == nil:
		return Halted
	case d.Crashes >= volume.MaxCrashes && strings.Contains(d.LastError, logTooShort):
		return lost(memberapi.ReasonCorruptWAL, "The write-ahead log ends at index %d, and the leader knows that this member had more: etcd ended %d times in a row because of that.",
			d.WAL.Last, d.Crashes)
	case d.Crashes >= volume.MaxCrashes:
		return Refusal(memberapi.ReasonCrashed,
			"etcd crashed %d times in a row while starting; last: %s. It is started again every %s. Once the cause is fixed, delete the pod to start it at once.",
			d.Crashes, crashCause(d.LastError), RetryCrashed)
	case d.Survivor != nil:
		return Survivor
	default:
		return Boot{Action: StartExisting}
	}
}

// otherRelease refuses data of a release that this one does not read; nil when it
// does.
func otherRelease(d volume.Disk) *Boot {
	wal, db := d.WAL, d.Database
	var refused Boot
	switch {
	case db.TooNew(d.Binary):
		refused = Refusal(memberapi.ReasonNewerData,
			"The data was written by etcd %s and this pod runs %s. Set spec.version to that release line or newer.",
			db.WrittenBy(), d.Binary)
	case db.TooOld(d.Binary):
		refused = Refusal(memberapi.ReasonOlderData,
			"The data was written by etcd %s, which etcd %s does not read. Set spec.version to a release of %s first, and continue when every member runs it.",
			db.Cluster.Line(), d.Binary, volume.LineBefore(d.Binary))
	case d.Binary.Compare(withoutV2) >= 0 && wal.LastV2 > wal.Snapshot:
		refused = Refusal(memberapi.ReasonOlderData,
			"The log holds entries of etcd's v2 API, up to index %d, that are in no snapshot on the disk (the last is of index %d); etcd %s cannot read them. "+
				"Set spec.version back to the release before; Quorate prepares the upgrade itself.", wal.LastV2, wal.Snapshot, d.Binary)
	default:
		return nil
	}
	return &refused
}

// withoutV2 is the first release that knows nothing of the v2 API.
var withoutV2 = etcd.Version{Major: 3, Minor: 7}

// Unusable refuses a volume that cannot be read or written, and says what to do about it.
func Unusable(why string) Boot {
	if strings.HasSuffix(why, syscall.ENOSPC.Error()) {
		return Refusal(memberapi.ReasonVolumeUnusable, "The volume is full: %s. Raise spec.storage.size.", why)
	}
	if strings.HasSuffix(why, syscall.EACCES.Error()) {
		return Refusal(memberapi.ReasonVolumeUnusable, "User %d cannot use the volume: %s. Kubernetes does not apply the pod's fsGroup to hostPath "+
			"and NFS volumes. Use another StorageClass, such as local-path on minikube with several nodes. The steps are in docs/volumes.md#permission-denied.",
			syscall.Geteuid(), why)
	}
	return Refusal(memberapi.ReasonVolumeUnusable, "The volume cannot be used: %s. Repair the volume.", why)
}

// Refusal is the decision not to start, with its cause and the next step.
func Refusal(reason memberapi.Reason, format string, args ...any) Boot {
	return Boot{Action: Refuse, Reason: reason, Message: fmt.Sprintf(format, args...)}
}

// lost is a refusal of data that seems to be lost for good.
func lost(reason memberapi.Reason, format string, args ...any) Boot {
	refused := Refusal(reason, format, args...)
	refused.Loss = reason
	return refused
}

func crashCause(words string) string {
	if words == "" {
		return "it logged no cause (killed from outside, or out of memory)"
	}
	return words
}

func ofMember(wal volume.WAL) string {
	if wal.ClusterID == 0 {
		return ""
	}
	return fmt.Sprintf(" of member %s of cluster %s", wal.MemberID, wal.ClusterID)
}
