package boot

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// Decision is the action that a member takes at startup, with its explanation.
type Decision struct {
	Action  Action
	Reason  memberapi.Reason // set if Action is Refuse
	Message string           // the cause; empty for StartExisting
	// Advice names the next step, or is empty if there is none for a user. See memberapi.Report.
	Advice string
	// Loss is the reason why the data appears to be permanently lost, or empty if it does not.
	Loss memberapi.Reason
}

// Action enumerates the ways in which a member can start.
type Action int

const (
	// Wait waits for an authorization.
	Wait Action = iota
	// StartExisting starts etcd on the existing data.
	StartExisting
	// StayRemoved never starts etcd again, because the cluster removed this member.
	StayRemoved
	// Refuse does not start etcd, and reports the reason.
	Refuse
	// StayHalted does not start etcd, because the operator has halted it.
	StayHalted
	// BecomeSurvivor forks the data into a single-member cluster and then starts etcd.
	BecomeSurvivor
	// StayHeld does not start etcd, because the data may not be the newest.
	StayHeld
	// StartWhenAllowed starts etcd once it is known that a copy of the volume could not decide an election.
	StartWhenAllowed
)

// Decisions that the handlers of control requests use too.
var (
	EmptyVolume = Decision{Action: Wait, Message: "The volume is empty, so etcd has not started."}
	Removed     = Decision{Action: StayRemoved, Message: "The cluster has removed this member and its ID never comes back."}
	Halted      = Decision{Action: StayHalted, Message: "etcd was stopped to recover the cluster from a surviving member, and waits for the operator's decision."}
	Held        = Decision{Action: StayHeld, Message: "etcd does not run, because this volume may not have the cluster's newest data."}
	Survivor    = Decision{Action: BecomeSurvivor, Message: "The member is becoming a cluster of its own."}
)

// CrashRetryInterval is how long a member reports repeated crashes before it starts etcd again.
const CrashRetryInterval = 5 * time.Minute

// Decide is the only function that decides whether etcd may start. etcd starts only under the identity that was
// authorized for the volume. Data that cannot be interpreted is refused and never repaired by guessing. Decide is also
// the only function that reports data as lost, and it does so only after two pod starts have found a loss.
func Decide(d volume.Disk) Decision {
	decision := evaluateDisk(d)
	switch {
	case decision.Loss == "":
	case d.SuspectedLoss == nil || d.SuspectedLoss.StartID == d.StartID:
		decision.Reason = memberapi.ReasonSuspectedDataLoss
		decision.Message += " This counts once another start of the pod finds the same."
	case d.Authorization.Formed:
		decision.Message += " A new member replaces this one if other members have a quorum."
	default:
		decision.Message += " The member cannot continue this bootstrap."
	}
	return decision
}

func evaluateDisk(d volume.Disk) Decision {
	authorization := d.Authorization
	switch {
	case d.FormatError != "":
		return RefuseUnknownFormat(d.FormatError)
	case d.AccessError != "":
		return RefuseUnusable(d.AccessError)
	case d.RecordError != "":
		return Refusal(memberapi.ReasonVolumeUnusable, advice.CheckDisk, "The volume's identity cannot be read: %s.", d.RecordError)
	case d.IsCopy():
		return Refusal(memberapi.ReasonCopiedVolume, advice.UseCopy,
			"This volume is a copy of the volume of another pod, %s. etcd would join the cluster of that pod, so it does not start.", d.Owner)
	case d.Removed:
		return Removed
	}
	switch contents := d.Contents(); {
	case contents == memberapi.ContentsData && authorization == nil:
		return Refusal(memberapi.ReasonNotAuthorized, advice.DiscardVolume, "The volume holds etcd data%s that was never authorized for it.", describeOwner(d.WAL))
	case contents == memberapi.ContentsData:
		return decideOnData(d, *authorization)
	case authorization == nil && d.ForeignDir != "":
		return Refusal(memberapi.ReasonNotAuthorized, advice.RenameCluster,
			"The volume has data of something else, in the folder %s. It would be deleted with this member one day, so no member starts here.", d.ForeignDir)
	case authorization == nil:
		return EmptyVolume
	case volume.IsJoin(*authorization) && !d.HadData:
		return Decision{Action: Wait, Message: fmt.Sprintf("Authorized as learner %s of cluster %s and not started yet; "+
			"waiting for the same authorization again.", authorization.MemberID, authorization.ClusterID)}
	case authorization.Formed:
		return refuseAsLost(memberapi.ReasonDataLost, "This volume was member %s of the formed cluster %s and its data is gone.",
			authorization.MemberID, authorization.ClusterID)
	case d.HadData:
		return refuseAsLost(memberapi.ReasonDataLost, "This volume was member %s in the bootstrap of cluster %s and its data is gone.",
			authorization.MemberID, authorization.ClusterID)
	default:
		return Decision{Action: Wait, Message: fmt.Sprintf(
			"Authorized for cluster %s and not started yet; waiting for the same authorization again.", authorization.ClusterID)}
	}
}

// decideOnData evaluates the data on an authorized volume. It checks the identity first, because the state of another
// cluster's data is irrelevant. It checks the version before corruption, because the files of a newer etcd may look
// corrupt.
func decideOnData(d volume.Disk, authorization memberapi.Authorization) Decision {
	wal, db := d.WAL, d.Database
	hasIdentity := wal.ClusterID != 0 || wal.MemberID != 0
	switch {
	case hasIdentity && (wal.ClusterID != authorization.ClusterID || wal.MemberID != authorization.MemberID):
		return Refusal(memberapi.ReasonForeignData, advice.ReturnVolume,
			"The volume holds the data%s, and was authorized as member %s of cluster %s.", describeOwner(wal), authorization.MemberID, authorization.ClusterID)
	case checkDataVersion(d) != nil:
		return *checkDataVersion(d)
	case wal.Condition == volume.Absent:
		return refuseAsLost(memberapi.ReasonCorruptWAL, "The write-ahead log is gone and the database is still there.")
	case wal.Condition == volume.Corrupt:
		return refuseAsLost(memberapi.ReasonCorruptWAL, "The write-ahead log cannot be read: %s.", wal.Problem)
	case wal.Commit > wal.Last: // etcd would panic
		return refuseAsLost(memberapi.ReasonCorruptWAL, "The write-ahead log ends at index %d and says that %d was committed.", wal.Last, wal.Commit)
	case db.Condition == volume.Absent:
		return refuseAsLost(memberapi.ReasonCorruptDatabase, "The database file is gone.")
	case db.Condition == volume.Corrupt:
		return refuseAsLost(memberapi.ReasonCorruptDatabase, "The database cannot be read: %s.", db.Problem)
	case d.Survivor != nil && d.Survivor.InPlace != nil: // the database may already have the index of the new log
		return decideOnIntactData(d)
	case db.Applied > wal.Last && !canRefetchLog(d):
		return refuseAsLost(memberapi.ReasonCorruptWAL,
			"The write-ahead log ends at index %d, before index %d that the database holds, and nobody has what is missing.",
			wal.Last, db.Applied)
	case db.Applied < wal.Snapshot && !slices.Contains(db.Received, wal.Snapshot):
		return refuseAsLost(memberapi.ReasonCorruptDatabase, "The database ends at index %d, before the log begins at %d.", db.Applied, wal.Snapshot)
	default:
		return decideOnIntactData(d)
	}
}

// canRefetchLog reports whether it is safe for the database to be ahead of the WAL. A follower applies committed
// entries while it is still writing them to its WAL. If it is killed then, it has not acknowledged them: the leader
// that the other voters elect resends them, and etcd skips the indexes that the database already has. Without another
// voter, new writes would get those indexes and be skipped. Without a hard state, the member has lost its vote.
func canRefetchLog(d volume.Disk) bool {
	return d.WAL.HardState && slices.ContainsFunc(d.Database.Members.Voters(), func(m etcd.Member) bool { return m.ID != d.WAL.MemberID })
}

// decideOnIntactData decides whether etcd should start on data that passed all checks.
func decideOnIntactData(d volume.Disk) Decision {
	switch {
	case d.Halted != "" && d.Survivor == nil:
		return Halted
	case d.Provenance.Holds() && d.Survivor == nil:
		return Held
	case d.Crashes >= volume.MaxCrashes && strings.Contains(d.LastError, etcd.TruncatedLogPanic):
		return refuseAsLost(memberapi.ReasonCorruptWAL,
			"The write-ahead log ends at index %d, and the leader knows that this member had more: etcd ended %d times in a row because of that.",
			d.WAL.Last, d.Crashes)
	case d.Crashes >= volume.MaxCrashes-1 && d.Space.IsFull(): // saves the last attempt until there is space
		return refuseFull("etcd crashed, last: " + crashCause(d.LastError))
	case d.ApplyCrashes >= volume.MaxCrashes: // not retried, because a restore may be reading the database
		return Refusal(memberapi.ReasonApplyCrashed, advice.RestartPod,
			"etcd crashed %d times in a row while applying its log after index %d; last: %s. It is not started again in this pod.",
			d.ApplyCrashes, d.Database.Applied, d.ApplyPanic)
	case d.Crashes >= volume.MaxCrashes && d.ApplyCrashes == 0:
		return Refusal(memberapi.ReasonCrashed, advice.RestartPod,
			"etcd crashed %d times in a row; last: %s. A check of its database found no damage. It is started again every %s.",
			d.Crashes, crashCause(d.LastError), CrashRetryInterval)
	case d.Survivor != nil && d.ForkShortfall > 0:
		return RefuseFork(d.ForkShortfall)
	case d.Survivor != nil:
		return Survivor
	case couldVoteAsCopy(d):
		return Decision{Action: StartWhenAllowed, Message: "etcd starts once the operator has checked that the volume is no copy."}
	default:
		return Decision{Action: StartExisting}
	}
}

// couldVoteAsCopy reports whether the operator can tell this volume from a copy, and the member has peers to vote for. A copy has
// forgotten the writes that it acknowledged after it was made, and would vote for a member that lacks them. That includes the
// copy of a learner, which may have been promoted since. A sole member elects itself, and a leader grants no vote.
func couldVoteAsCopy(d volume.Disk) bool {
	return d.Provenance.Identity.Name != "" && len(d.Database.Members) > 1
}

// checkDataVersion returns a refusal if the embedded etcd cannot read the data's version, and nil otherwise.
func checkDataVersion(d volume.Disk) *Decision {
	db := d.Database
	var refusal Decision
	switch {
	case db.IsTooNew(d.Binary):
		refusal = Refusal(memberapi.ReasonNewerData, advice.ChangeVersion,
			"The data was written by etcd %s and this pod runs %s, which is too old to read it.",
			db.WrittenBy().Line(), d.Binary)
	case db.IsTooOld(d.Binary):
		refusal = Refusal(memberapi.ReasonOlderData, advice.ChangeVersion,
			"The data was written by etcd %s, which etcd %s does not read. Every member must run etcd %s first.",
			db.Cluster.Line(), d.Binary, etcd.Version{Major: db.Cluster.Major, Minor: db.Cluster.Minor + 1}.Line())
	default:
		return nil
	}
	return &refusal
}

// RefuseUnknownFormat returns the refusal for a volume in a format that this build does not know.
func RefuseUnknownFormat(cause string) Decision {
	return Refusal(memberapi.ReasonUnknownVolumeFormat, advice.ReinstallQuorate,
		"Another version of Quorate wrote this volume: %s. The volume is left unchanged.", cause)
}

// RefuseUnusable returns the refusal for a volume that cannot be read or written, with advice that fits the cause.
func RefuseUnusable(cause string) Decision {
	if strings.HasSuffix(cause, syscall.ENOSPC.Error()) {
		return refuseFull(cause)
	}
	if strings.HasSuffix(cause, syscall.EACCES.Error()) {
		return Refusal(memberapi.ReasonVolumeUnusable, advice.FixVolumePermission,
			"User %d cannot use the volume: %s. Kubernetes does not apply the pod's fsGroup to hostPath and NFS volumes.", syscall.Geteuid(), cause)
	}
	return Refusal(memberapi.ReasonVolumeUnusable, advice.CheckDisk, "The volume cannot be used: %s.", cause)
}

// RefuseFork returns the refusal for a survivor whose volume lacks this many bytes for a new log.
func RefuseFork(shortfall int64) Decision {
	return Refusal(memberapi.ReasonVolumeUnusable, advice.ExpandVolumes,
		"The volume needs %d MiB more free space, because the recovery writes a new log.", shortfall>>20+1)
}

func refuseFull(cause string) Decision {
	return Refusal(memberapi.ReasonVolumeUnusable, advice.ExpandVolumes, "The volume is full: %s. The member starts by itself once there is space.", cause)
}

// Refusal returns a decision not to start. The message gives the cause, and next is what a user can do.
func Refusal(reason memberapi.Reason, next advice.Advice, format string, args ...any) Decision {
	return Decision{Action: Refuse, Reason: reason, Advice: next.Name, Message: fmt.Sprintf(format, args...)}
}

// refuseAsLost returns a refusal for data that appears to be permanently lost.
func refuseAsLost(reason memberapi.Reason, format string, args ...any) Decision {
	refusal := Refusal(reason, advice.Advice{}, format, args...)
	refusal.Loss = reason
	return refusal
}

func crashCause(lastError string) string {
	if lastError == "" {
		return "it logged no cause (killed from outside, or out of memory while it loaded its keys and its raft log)"
	}
	return lastError
}

func describeOwner(wal volume.WAL) string {
	if wal.ClusterID == 0 {
		return ""
	}
	return fmt.Sprintf(" of member %s of cluster %s", wal.MemberID, wal.ClusterID)
}
