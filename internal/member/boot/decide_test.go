package boot

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

const (
	ourCluster = etcd.ClusterID(0xc1)
	ourMember  = etcd.MemberID(0xa1)
)

func bootstrapAuthorization(formed bool) *memberapi.Authorization {
	return &memberapi.Authorization{Token: "t", ClusterID: ourCluster, MemberID: ourMember, Formed: formed}
}

func learnerAuthorization() *memberapi.Authorization {
	return &memberapi.Authorization{ClusterID: ourCluster, MemberID: ourMember, Formed: true}
}

var survivorGrant = &volume.SurvivorGrant{Grant: "g"}

// healthyDisk returns the volume of a member of a formed cluster after a clean stop, modified by change.
func healthyDisk(change func(*volume.Disk)) volume.Disk {
	d := volume.Disk{
		Record: volume.Record{Authorization: bootstrapAuthorization(true), HadData: true}, Binary: etcd.Version{Major: 3, Minor: 7, Patch: 3},
		WAL:      volume.WAL{Condition: volume.Readable, ClusterID: ourCluster, MemberID: ourMember, HardState: true, Commit: 20, Last: 21},
		Database: volume.Database{Condition: volume.Readable, Applied: 20, Storage: &etcd.Version{Major: 3, Minor: 7}, Cluster: &etcd.Version{Major: 3, Minor: 7}},
	}
	change(&d)
	return d
}

// emptyDisk returns an unused volume, modified by change.
func emptyDisk(change func(*volume.Disk)) volume.Disk {
	d := volume.Disk{Binary: etcd.Version{Major: 3, Minor: 7, Patch: 3}}
	change(&d)
	return d
}

func noChange(*volume.Disk) {}

func voters(ids ...etcd.MemberID) (list etcd.Members) {
	for _, id := range ids {
		list = append(list, etcd.Member{ID: id})
	}
	return list
}

// interruptFirstStart simulates a kill between the creation of the WAL and its first save.
func interruptFirstStart(d *volume.Disk) {
	d.WAL = volume.WAL{Condition: volume.Readable, ClusterID: ourCluster, MemberID: ourMember}
	d.Database = volume.Database{Condition: volume.Readable}
}

func TestDecide(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		disk        volume.Disk
		want        Action
		reason      memberapi.Reason
		wantMessage string
	}{
		"empty": {disk: emptyDisk(noChange), want: Wait, wantMessage: "The volume is empty"},
		"empty, authorized, killed before anything was written": {
			disk: emptyDisk(func(d *volume.Disk) { d.Authorization = bootstrapAuthorization(false) }), want: Wait, wantMessage: "same authorization"},
		"unstarted, authorized": {
			disk: emptyDisk(func(d *volume.Disk) { interruptFirstStart(d); d.Authorization = bootstrapAuthorization(false) }),
			want: Wait, wantMessage: "same authorization"},
		"empty but for another etcd's data": {
			disk: emptyDisk(func(d *volume.Disk) { d.ForeignDir = "default.etcd" }), want: Refuse, reason: memberapi.ReasonNotAuthorized, wantMessage: "default.etcd"},
		"unstarted, never authorized": {disk: emptyDisk(interruptFirstStart), want: Wait, wantMessage: "empty"},
		"database made, log not yet": {
			disk: emptyDisk(func(d *volume.Disk) {
				d.Authorization = bootstrapAuthorization(false)
				d.Database.Condition = volume.Readable
			}), want: Wait},
		"database torn, log not yet": {
			disk: emptyDisk(func(d *volume.Disk) {
				d.Authorization = bootstrapAuthorization(false)
				d.Database.Condition = volume.Corrupt
			}), want: Wait},
		"bootstrapped, then emptied": {
			disk: emptyDisk(func(d *volume.Disk) { d.Authorization = bootstrapAuthorization(false); d.HadData = true }),
			want: Refuse, reason: memberapi.ReasonDataLost, wantMessage: "cannot continue this bootstrap"},
		"formed, then emptied": {
			disk: emptyDisk(func(d *volume.Disk) { d.Authorization = bootstrapAuthorization(true) }),
			want: Refuse, reason: memberapi.ReasonDataLost, wantMessage: "A new member replaces this one"},
		"formed, then unstarted": {
			disk: emptyDisk(func(d *volume.Disk) { interruptFirstStart(d); d.Authorization = bootstrapAuthorization(true) }),
			want: Refuse, reason: memberapi.ReasonDataLost},

		"written two release lines ago": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Storage, d.Database.Cluster = nil, &etcd.Version{Major: 3, Minor: 5} }),
			want: Refuse, reason: memberapi.ReasonOlderData, wantMessage: "must run etcd 3.6 first"},
		"written one release line ago": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Cluster = &etcd.Version{Major: 3, Minor: 6} }), want: StartExisting},

		"learner, killed before anything was written": {
			disk: emptyDisk(func(d *volume.Disk) { d.Authorization = learnerAuthorization() }), want: Wait, wantMessage: "learner a1 of cluster c1 and not started yet"},
		"learner, unstarted": {
			disk: emptyDisk(func(d *volume.Disk) { interruptFirstStart(d); d.Authorization = learnerAuthorization() }), want: Wait, wantMessage: "same authorization"},
		"learner, initial data written": {
			disk: healthyDisk(func(d *volume.Disk) {
				d.Authorization, d.HadData = learnerAuthorization(), false
				d.WAL.Commit, d.WAL.Last, d.Database = 0, 0, volume.Database{Condition: volume.Readable}
			}), want: StartExisting},
		"learner, caught up": {disk: healthyDisk(func(d *volume.Disk) { d.Authorization = learnerAuthorization() }), want: StartExisting},
		"learner, emptied": {
			disk: emptyDisk(func(d *volume.Disk) { d.Authorization, d.HadData = learnerAuthorization(), true }),
			want: Refuse, reason: memberapi.ReasonDataLost, wantMessage: "A new member replaces this one"},
		"learner, emptied but for its log's first record": {
			disk: emptyDisk(func(d *volume.Disk) {
				interruptFirstStart(d)
				d.Authorization, d.HadData = learnerAuthorization(), true
			}),
			want: Refuse, reason: memberapi.ReasonDataLost},
		"learner, on another member's data": {
			disk: healthyDisk(func(d *volume.Disk) { d.Authorization = learnerAuthorization(); d.WAL.MemberID = 0xff }),
			want: Refuse, reason: memberapi.ReasonForeignData},

		"formed": {disk: healthyDisk(noChange), want: StartExisting},
		"bootstrapped and not formed": {
			disk: healthyDisk(func(d *volume.Disk) { d.Authorization = bootstrapAuthorization(false) }), want: StartExisting},
		"bootstrapped, killed before it was recorded": {
			disk: healthyDisk(func(d *volume.Disk) { d.Authorization, d.HadData = bootstrapAuthorization(false), false }), want: StartExisting},
		"removed": {disk: healthyDisk(func(d *volume.Disk) { d.Removed = true }), want: StayRemoved, wantMessage: "removed"},
		"removed and emptied": {
			disk: emptyDisk(func(d *volume.Disk) { d.Removed = true; d.Authorization = bootstrapAuthorization(true) }), want: StayRemoved},

		"data, never authorized": {
			disk: healthyDisk(func(d *volume.Disk) { d.Authorization = nil }), want: Refuse, reason: memberapi.ReasonNotAuthorized, wantMessage: "member a1"},
		"corrupt data, never authorized": {
			disk: healthyDisk(func(d *volume.Disk) { d.Authorization = nil; d.WAL = volume.WAL{Condition: volume.Corrupt} }),
			want: Refuse, reason: memberapi.ReasonNotAuthorized},
		"another cluster": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.ClusterID = 0xff }),
			want: Refuse, reason: memberapi.ReasonForeignData, wantMessage: "cluster ff"},
		"another member": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.MemberID = 0xff }), want: Refuse, reason: memberapi.ReasonForeignData},
		"another cluster and corrupt": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.ClusterID, d.WAL.Condition = 0xff, volume.Corrupt }),
			want: Refuse, reason: memberapi.ReasonForeignData},

		"newer storage": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Storage = &etcd.Version{Major: 3, Minor: 8} }),
			want: Refuse, reason: memberapi.ReasonNewerData, wantMessage: "etcd 3.8"},
		"newer cluster": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Cluster = &etcd.Version{Major: 4} }),
			want: Refuse, reason: memberapi.ReasonNewerData, wantMessage: "etcd 4.0"},
		"newer and therefore unreadable": {
			disk: healthyDisk(func(d *volume.Disk) {
				d.Database.Storage, d.WAL.Condition = &etcd.Version{Major: 3, Minor: 8}, volume.Corrupt
			}), want: Refuse, reason: memberapi.ReasonNewerData},
		"newer patch": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Cluster = &etcd.Version{Major: 3, Minor: 7, Patch: 9} }), want: StartExisting},
		"older": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Storage = &etcd.Version{Major: 3, Minor: 6} }), want: StartExisting},
		"versions not recorded yet": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Storage, d.Database.Cluster = nil, nil }), want: StartExisting},

		"corrupt log": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.Condition, d.WAL.Problem = volume.Corrupt, "crc mismatch" }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, wantMessage: "crc mismatch"},
		"log gone": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL = volume.WAL{} }), want: Refuse, reason: memberapi.ReasonCorruptWAL, wantMessage: "gone"},
		"log emptied of all but its metadata": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.HardState, d.WAL.Commit, d.WAL.Last = false, 0, 0 }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, wantMessage: "before index 20"},
		"log ends before its commit": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.Last = 19 }), want: Refuse, reason: memberapi.ReasonCorruptWAL},
		"log ends before the database, and others have the rest": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Applied, d.Database.Members = 22, voters(ourMember, 0xa2, 0xa3) }), want: StartExisting},
		"log ends before the database of a learner": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Applied, d.Database.Members = 22, voters(0xa2) }), want: StartExisting},
		"log ends before the database, and there is no other voter": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Applied, d.Database.Members = 22, voters(ourMember) }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, wantMessage: "nobody has what is missing"},
		"log ends before its commit and the database": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.Last, d.Database.Members = 19, voters(ourMember, 0xa2, 0xa3) }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, wantMessage: "20 was committed"},
		"hard state lost, with other voters": {
			disk: healthyDisk(func(d *volume.Disk) {
				d.WAL.HardState, d.WAL.Commit, d.WAL.Last = false, 0, 0
				d.Database.Members = voters(ourMember, 0xa2, 0xa3)
			}), want: Refuse, reason: memberapi.ReasonCorruptWAL},

		"database gone": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database = volume.Database{} }), want: Refuse, reason: memberapi.ReasonCorruptDatabase, wantMessage: "gone"},
		"corrupt database": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Condition, d.Database.Problem = volume.Corrupt, "bad page" }),
			want: Refuse, reason: memberapi.ReasonCorruptDatabase, wantMessage: "bad page"},
		"database before the log's snapshot": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.Snapshot, d.Database.Applied = 15, 10 }),
			want: Refuse, reason: memberapi.ReasonCorruptDatabase, wantMessage: "begins at 15"},
		"database before the snapshot that a leader sent": {
			disk: healthyDisk(func(d *volume.Disk) { d.WAL.Snapshot, d.Database.Applied, d.Database.Received = 15, 10, []uint64{15} }),
			want: StartExisting},

		"panics on its log": {
			disk: healthyDisk(func(d *volume.Disk) { d.Crashes, d.ApplyCrashes, d.ApplyPanic = 3, 3, "panic: index" }),
			want: Refuse, reason: memberapi.ReasonApplyCrashed, wantMessage: "panic: index"},
		"killed, then panicked twice on its log": {disk: healthyDisk(func(d *volume.Disk) { d.Crashes, d.ApplyCrashes = 3, 2 }), want: StartExisting},
		"died twice":                             {disk: healthyDisk(func(d *volume.Disk) { d.Crashes = 2 }), want: StartExisting},
		"died three times": {
			disk: healthyDisk(func(d *volume.Disk) { d.Crashes, d.LastError = 3, "panic: no space" }),
			want: Refuse, reason: memberapi.ReasonCrashed, wantMessage: "panic: no space"},
		"died three times because acknowledged entries are missing": {
			disk: healthyDisk(func(d *volume.Disk) {
				d.Crashes, d.LastError = 3, "tocommit(12) is out of range [lastIndex(9)]. Was the raft log corrupted, truncated, or lost?"
			}),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, wantMessage: "had more"},
		"died twice on a full volume": {
			disk: healthyDisk(func(d *volume.Disk) {
				d.Crashes, d.LastError, d.Space = 2, "failed to read WAL, cannot be repaired", volume.Space{Size: 1 << 30, Available: 30 << 20}
			}),
			want: Refuse, reason: memberapi.ReasonVolumeUnusable, wantMessage: "The volume is full"},
		"died three times without an error": {
			disk: healthyDisk(func(d *volume.Disk) { d.Crashes = 3 }), want: Refuse, reason: memberapi.ReasonCrashed, wantMessage: "out of memory"},

		"halted": {disk: healthyDisk(func(d *volume.Disk) { d.Halted = "g" }), want: StayHalted, wantMessage: "waits for the operator"},
		"could be a copy, and has peers": {
			disk: healthyDisk(func(d *volume.Disk) { d.Provenance.Identity.Name, d.Database.Members = "pv", voters(ourMember, 0xa2) }),
			want: StartWhenAllowed, wantMessage: "no copy"},
		"could be a copy, and has no peer": {
			disk: healthyDisk(func(d *volume.Disk) { d.Provenance.Identity.Name, d.Database.Members = "pv", voters(ourMember) }), want: StartExisting},
		"has peers, and no identity to compare": {
			disk: healthyDisk(func(d *volume.Disk) { d.Database.Members = voters(ourMember, 0xa2) }), want: StartExisting},
		"halted, having died before": {disk: healthyDisk(func(d *volume.Disk) { d.Halted, d.Crashes = "g", 3 }), want: StayHalted},
		"halted and corrupt": {
			disk: healthyDisk(func(d *volume.Disk) { d.Halted, d.WAL.Condition = "g", volume.Corrupt }), want: Refuse, reason: memberapi.ReasonCorruptWAL},
		"halted and emptied": {
			disk: emptyDisk(func(d *volume.Disk) { d.Authorization, d.Halted = bootstrapAuthorization(true), "g" }), want: Refuse, reason: memberapi.ReasonDataLost},
		"survivor": {disk: healthyDisk(func(d *volume.Disk) { d.Halted, d.Survivor = "g", survivorGrant }), want: BecomeSurvivor, wantMessage: "cluster of its own"},
		"survivor whose database was converted in place": {
			disk: healthyDisk(func(d *volume.Disk) {
				d.Halted, d.Survivor = "g", &volume.SurvivorGrant{Grant: "g", InPlace: &memberapi.Authorization{}}
				d.Database.Applied, d.WAL.Snapshot = 1, 2
			}),
			want: BecomeSurvivor, wantMessage: "cluster of its own"},
		"survivor without room": {
			disk: healthyDisk(func(d *volume.Disk) { d.Halted, d.Survivor, d.ForkShortfall = "g", survivorGrant, 1 }),
			want: Refuse, reason: memberapi.ReasonVolumeUnusable, wantMessage: "1 MiB more"},
		"survivor that crashes": {
			disk: healthyDisk(func(d *volume.Disk) { d.Halted, d.Survivor, d.Crashes = "g", survivorGrant, 3 }), want: Refuse, reason: memberapi.ReasonCrashed},
		"survivor on another member's data": {
			disk: healthyDisk(func(d *volume.Disk) { d.Halted, d.Survivor, d.WAL.MemberID = "g", survivorGrant, 0xff }),
			want: Refuse, reason: memberapi.ReasonForeignData},

		"unusable": {
			disk: volume.Disk{AccessError: "read-only file system"}, want: Refuse, reason: memberapi.ReasonVolumeUnusable, wantMessage: "read-only"},
		"full": {
			disk: volume.Disk{AccessError: "create .writable: no space left on device"},
			want: Refuse, reason: memberapi.ReasonVolumeUnusable, wantMessage: "The volume is full"},
		"owned by another user": {
			disk: volume.Disk{AccessError: "open agent.lock: permission denied"}, want: Refuse, reason: memberapi.ReasonVolumeUnusable, wantMessage: "fsGroup"},
		"identity damaged": {
			disk: volume.Disk{RecordError: "unexpected end"}, want: Refuse, reason: memberapi.ReasonVolumeUnusable, wantMessage: "unexpected end"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := Decide(c.disk)
			if isDataLoss(c.reason) {
				got = decideOnSecondStart(t, c.disk, got)
			}
			if got.Action != c.want || got.Reason != c.reason {
				t.Errorf("got %+v, want action %d and reason %q", got, c.want, c.reason)
			}
			if !strings.Contains(got.Message, c.wantMessage) {
				t.Errorf("message %q does not say %q", got.Message, c.wantMessage)
			}
			if got.Action != StartExisting && !strings.HasSuffix(got.Message, ".") {
				t.Errorf("message %q is no sentence", got.Message)
			}
		})
	}
}

// isDataLoss reports whether the reason allows the operator to replace the member.
func isDataLoss(r memberapi.Reason) bool {
	return r == memberapi.ReasonCorruptWAL || r == memberapi.ReasonCorruptDatabase || r == memberapi.ReasonDataLost
}

// decideOnSecondStart checks that the first start reports a loss only as suspected, and returns the decision of the
// next start.
func decideOnSecondStart(t *testing.T, d volume.Disk, first Decision) Decision {
	t.Helper()
	for _, suspected := range []*volume.SuspectedLoss{nil, {Reason: first.Loss, StartID: "this"}, {Reason: "Another", StartID: "this"}} {
		d.StartID, d.SuspectedLoss = "this", suspected
		if got := Decide(d); got.Action != Refuse || got.Reason != memberapi.ReasonSuspectedDataLoss ||
			!isDataLoss(got.Loss) || strings.Contains(got.Message, "Replace") {
			t.Errorf("with %+v: %+v", suspected, got)
		}
	}
	d.SuspectedLoss = &volume.SuspectedLoss{Reason: "Another", StartID: "before"} // the same damage may have a different reason at each start
	return Decide(d)
}

// TestDecideNeverStartsWithoutAHardState verifies that etcd never starts on a volume without data, regardless of the
// volume's record.
func TestDecideNeverStartsWithoutAHardState(t *testing.T) {
	t.Parallel()
	for _, authorization := range []*memberapi.Authorization{nil, bootstrapAuthorization(false), bootstrapAuthorization(true), learnerAuthorization()} {
		for _, bootstrapped := range []bool{false, true} {
			for _, failures := range []int{0, volume.MaxCrashes} {
				for _, contents := range []func(*volume.Disk){noChange, interruptFirstStart} {
					for _, grant := range []*volume.SurvivorGrant{nil, survivorGrant} {
						d := emptyDisk(func(d *volume.Disk) {
							contents(d)
							d.Authorization, d.HadData, d.Crashes, d.Survivor = authorization, bootstrapped, failures, grant
						})
						if got := Decide(d); got.Action == StartExisting || got.Action == BecomeSurvivor {
							t.Errorf("%+v is started", d)
						}
					}
				}
			}
		}
	}
}
