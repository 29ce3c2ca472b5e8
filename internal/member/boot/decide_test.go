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

func founder(formed bool) *memberapi.Authorization {
	return &memberapi.Authorization{Token: "t", ClusterID: ourCluster, MemberID: ourMember, Formed: formed}
}

// learner is the authorization of a learner to a formed cluster.
func learner() *memberapi.Authorization {
	return &memberapi.Authorization{ClusterID: ourCluster, MemberID: ourMember, Formed: true}
}

var granted = &volume.SurvivorGrant{Grant: "g"}

// healthy is the volume of a formed member after a clean stop.
func healthy(change func(*volume.Disk)) volume.Disk {
	d := volume.Disk{
		Record: volume.Record{Authorized: founder(true), HadData: true}, Binary: etcd.Version{Major: 3, Minor: 7, Patch: 3},
		WAL:      volume.WAL{Condition: volume.Readable, ClusterID: ourCluster, MemberID: ourMember, HardState: true, Commit: 20, Last: 21},
		Database: volume.Database{Condition: volume.Readable, Applied: 20, Storage: &etcd.Version{Major: 3, Minor: 7}, Cluster: &etcd.Version{Major: 3, Minor: 7}},
	}
	change(&d)
	return d
}

// empty is a volume that nobody has used.
func empty(change func(*volume.Disk)) volume.Disk {
	d := volume.Disk{Binary: etcd.Version{Major: 3, Minor: 7, Patch: 3}}
	change(&d)
	return d
}

func asIs(*volume.Disk) {}

func voters(ids ...etcd.MemberID) (list etcd.Members) {
	for _, id := range ids {
		list = append(list, etcd.Member{ID: id})
	}
	return list
}

// unstarted leaves what a kill between making the log and its first save leaves.
func unstarted(d *volume.Disk) {
	d.WAL = volume.WAL{Condition: volume.Readable, ClusterID: ourCluster, MemberID: ourMember}
	d.Database = volume.Database{Condition: volume.Readable}
}

func TestDecide(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		disk   volume.Disk
		want   Action
		reason memberapi.Reason
		says   string
	}{
		"empty": {disk: empty(asIs), want: Wait, says: "The volume is empty"},
		"empty, authorized, killed before anything was written": {
			disk: empty(func(d *volume.Disk) { d.Authorized = founder(false) }), want: Wait, says: "same authorization"},
		"unstarted, authorized": {
			disk: empty(func(d *volume.Disk) { unstarted(d); d.Authorized = founder(false) }), want: Wait, says: "same authorization"},
		"empty but for another etcd's data": {
			disk: empty(func(d *volume.Disk) { d.Others = "default.etcd" }), want: Refuse, reason: memberapi.ReasonNotAuthorized, says: "default.etcd"},
		"unstarted, never authorized": {disk: empty(unstarted), want: Wait, says: "empty"},
		"database made, log not yet": {
			disk: empty(func(d *volume.Disk) { d.Authorized = founder(false); d.Database.Condition = volume.Readable }), want: Wait},
		"database torn, log not yet": {
			disk: empty(func(d *volume.Disk) { d.Authorized = founder(false); d.Database.Condition = volume.Corrupt }), want: Wait},
		"bootstrapped, then emptied": {
			disk: empty(func(d *volume.Disk) { d.Authorized = founder(false); d.HadData = true }),
			want: Refuse, reason: memberapi.ReasonDataLost, says: "cannot continue this bootstrap"},
		"formed, then emptied": {
			disk: empty(func(d *volume.Disk) { d.Authorized = founder(true) }),
			want: Refuse, reason: memberapi.ReasonDataLost, says: "A new member replaces this one"},
		"formed, then unstarted": {
			disk: empty(func(d *volume.Disk) { unstarted(d); d.Authorized = founder(true) }),
			want: Refuse, reason: memberapi.ReasonDataLost},

		"written two release lines ago": {
			disk: healthy(func(d *volume.Disk) { d.Database.Storage, d.Database.Cluster = nil, &etcd.Version{Major: 3, Minor: 5} }),
			want: Refuse, reason: memberapi.ReasonOlderData, says: "Set spec.version to a release of 3.6 first"},
		"written one release line ago": {
			disk: healthy(func(d *volume.Disk) { d.Database.Cluster = &etcd.Version{Major: 3, Minor: 6} }), want: StartExisting},
		"entries of the second API behind the snapshot": {
			disk: healthy(func(d *volume.Disk) { d.WAL.Snapshot, d.WAL.LastV2 = 5, 6 }),
			want: Refuse, reason: memberapi.ReasonOlderData, says: "Set spec.version back"},
		"entries of the second API up to the snapshot": {
			disk: healthy(func(d *volume.Disk) { d.WAL.Snapshot, d.WAL.LastV2 = 5, 5 }), want: StartExisting},
		"entries of the second API, and a release that reads them": {
			disk: healthy(func(d *volume.Disk) {
				d.Binary, d.Database = etcd.Version{Major: 3, Minor: 6, Patch: 16}, volume.Database{Condition: volume.Readable, Applied: 20}
				d.WAL.Snapshot, d.WAL.LastV2 = 5, 6
			}), want: StartExisting},

		"learner, killed before anything was laid": {
			disk: empty(func(d *volume.Disk) { d.Authorized = learner() }), want: Wait, says: "learner a1 of cluster c1 and not started yet"},
		"learner, unstarted": {
			disk: empty(func(d *volume.Disk) { unstarted(d); d.Authorized = learner() }), want: Wait, says: "same authorization"},
		"learner, laid": {
			disk: healthy(func(d *volume.Disk) {
				d.Authorized, d.HadData = learner(), false
				d.WAL.Commit, d.WAL.Last, d.Database = 0, 0, volume.Database{Condition: volume.Readable}
			}), want: StartExisting},
		"learner, grown": {disk: healthy(func(d *volume.Disk) { d.Authorized = learner() }), want: StartExisting},
		"learner, emptied": {
			disk: empty(func(d *volume.Disk) { d.Authorized, d.HadData = learner(), true }),
			want: Refuse, reason: memberapi.ReasonDataLost, says: "A new member replaces this one"},
		"learner, emptied but for its log's first record": {
			disk: empty(func(d *volume.Disk) { unstarted(d); d.Authorized, d.HadData = learner(), true }),
			want: Refuse, reason: memberapi.ReasonDataLost},
		"learner, on another member's data": {
			disk: healthy(func(d *volume.Disk) { d.Authorized = learner(); d.WAL.MemberID = 0xff }),
			want: Refuse, reason: memberapi.ReasonForeignData},

		"formed": {disk: healthy(asIs), want: StartExisting},
		"bootstrapped and not formed": {
			disk: healthy(func(d *volume.Disk) { d.Authorized = founder(false) }), want: StartExisting},
		"bootstrapped, killed before it was recorded": {
			disk: healthy(func(d *volume.Disk) { d.Authorized, d.HadData = founder(false), false }), want: StartExisting},
		"removed": {disk: healthy(func(d *volume.Disk) { d.Removed = true }), want: StayRemoved, says: "removed"},
		"removed and emptied": {
			disk: empty(func(d *volume.Disk) { d.Removed = true; d.Authorized = founder(true) }), want: StayRemoved},

		"data, never authorized": {
			disk: healthy(func(d *volume.Disk) { d.Authorized = nil }), want: Refuse, reason: memberapi.ReasonNotAuthorized, says: "member a1"},
		"corrupt data, never authorized": {
			disk: healthy(func(d *volume.Disk) { d.Authorized = nil; d.WAL = volume.WAL{Condition: volume.Corrupt} }),
			want: Refuse, reason: memberapi.ReasonNotAuthorized},
		"another cluster": {
			disk: healthy(func(d *volume.Disk) { d.WAL.ClusterID = 0xff }),
			want: Refuse, reason: memberapi.ReasonForeignData, says: "cluster ff"},
		"another member": {
			disk: healthy(func(d *volume.Disk) { d.WAL.MemberID = 0xff }), want: Refuse, reason: memberapi.ReasonForeignData},
		"another cluster and corrupt": {
			disk: healthy(func(d *volume.Disk) { d.WAL.ClusterID, d.WAL.Condition = 0xff, volume.Corrupt }),
			want: Refuse, reason: memberapi.ReasonForeignData},

		"newer storage": {
			disk: healthy(func(d *volume.Disk) { d.Database.Storage = &etcd.Version{Major: 3, Minor: 8} }),
			want: Refuse, reason: memberapi.ReasonNewerData, says: "etcd 3.8"},
		"newer cluster": {
			disk: healthy(func(d *volume.Disk) { d.Database.Cluster = &etcd.Version{Major: 4} }),
			want: Refuse, reason: memberapi.ReasonNewerData, says: "etcd 4.0"},
		"newer and therefore unreadable": {
			disk: healthy(func(d *volume.Disk) {
				d.Database.Storage, d.WAL.Condition = &etcd.Version{Major: 3, Minor: 8}, volume.Corrupt
			}), want: Refuse, reason: memberapi.ReasonNewerData},
		"newer patch": {
			disk: healthy(func(d *volume.Disk) { d.Database.Cluster = &etcd.Version{Major: 3, Minor: 7, Patch: 9} }), want: StartExisting},
		"older": {
			disk: healthy(func(d *volume.Disk) { d.Database.Storage = &etcd.Version{Major: 3, Minor: 6} }), want: StartExisting},
		"versions not recorded yet": {
			disk: healthy(func(d *volume.Disk) { d.Database.Storage, d.Database.Cluster = nil, nil }), want: StartExisting},

		"corrupt log": {
			disk: healthy(func(d *volume.Disk) { d.WAL.Condition, d.WAL.Problem = volume.Corrupt, "crc mismatch" }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, says: "crc mismatch"},
		"log gone": {
			disk: healthy(func(d *volume.Disk) { d.WAL = volume.WAL{} }), want: Refuse, reason: memberapi.ReasonCorruptWAL, says: "gone"},
		"log emptied of all but its metadata": {
			disk: healthy(func(d *volume.Disk) { d.WAL.HardState, d.WAL.Commit, d.WAL.Last = false, 0, 0 }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, says: "before index 20"},
		"log ends before its commit": {
			disk: healthy(func(d *volume.Disk) { d.WAL.Last = 19 }), want: Refuse, reason: memberapi.ReasonCorruptWAL},
		"log ends before the database, and others have the rest": {
			disk: healthy(func(d *volume.Disk) { d.Database.Applied, d.Database.Members = 22, voters(ourMember, 0xa2, 0xa3) }), want: StartExisting},
		"log ends before the database of a learner": {
			disk: healthy(func(d *volume.Disk) { d.Database.Applied, d.Database.Members = 22, voters(0xa2) }), want: StartExisting},
		"log ends before the database, and there is no other voter": {
			disk: healthy(func(d *volume.Disk) { d.Database.Applied, d.Database.Members = 22, voters(ourMember) }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, says: "nobody has what is missing"},
		"log ends before its commit and the database": {
			disk: healthy(func(d *volume.Disk) { d.WAL.Last, d.Database.Members = 19, voters(ourMember, 0xa2, 0xa3) }),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, says: "20 was committed"},
		"log forgotten, and others have all": {
			disk: healthy(func(d *volume.Disk) {
				d.WAL.HardState, d.WAL.Commit, d.WAL.Last = false, 0, 0
				d.Database.Members = voters(ourMember, 0xa2, 0xa3)
			}), want: Refuse, reason: memberapi.ReasonCorruptWAL},

		"database gone": {
			disk: healthy(func(d *volume.Disk) { d.Database = volume.Database{} }), want: Refuse, reason: memberapi.ReasonCorruptDatabase, says: "gone"},
		"corrupt database": {
			disk: healthy(func(d *volume.Disk) { d.Database.Condition, d.Database.Problem = volume.Corrupt, "bad page" }),
			want: Refuse, reason: memberapi.ReasonCorruptDatabase, says: "bad page"},
		"database before the log's snapshot": {
			disk: healthy(func(d *volume.Disk) { d.WAL.Snapshot, d.Database.Applied = 15, 10 }),
			want: Refuse, reason: memberapi.ReasonCorruptDatabase, says: "begins at 15"},
		"database before the snapshot that a leader sent": {
			disk: healthy(func(d *volume.Disk) { d.WAL.Snapshot, d.Database.Applied, d.Database.Received = 15, 10, []uint64{15} }),
			want: StartExisting},

		"died twice": {disk: healthy(func(d *volume.Disk) { d.Crashes = 2 }), want: StartExisting},
		"died three times": {
			disk: healthy(func(d *volume.Disk) { d.Crashes, d.LastError = 3, "panic: no space" }),
			want: Refuse, reason: memberapi.ReasonCrashed, says: "panic: no space"},
		"died three times, for the leader knows that it had more": {
			disk: healthy(func(d *volume.Disk) {
				d.Crashes, d.LastError = 3, "tocommit(12) is out of range [lastIndex(9)]. Was the raft log corrupted, truncated, or lost?"
			}),
			want: Refuse, reason: memberapi.ReasonCorruptWAL, says: "had more"},
		"died three times in silence": {
			disk: healthy(func(d *volume.Disk) { d.Crashes = 3 }), want: Refuse, reason: memberapi.ReasonCrashed, says: "out of memory"},

		"halted":                     {disk: healthy(func(d *volume.Disk) { d.Halted = "g" }), want: StayHalted, says: "waits for the operator"},
		"halted, having died before": {disk: healthy(func(d *volume.Disk) { d.Halted, d.Crashes = "g", 3 }), want: StayHalted},
		"halted and corrupt": {
			disk: healthy(func(d *volume.Disk) { d.Halted, d.WAL.Condition = "g", volume.Corrupt }), want: Refuse, reason: memberapi.ReasonCorruptWAL},
		"halted and emptied": {
			disk: empty(func(d *volume.Disk) { d.Authorized, d.Halted = founder(true), "g" }), want: Refuse, reason: memberapi.ReasonDataLost},
		"to survive": {disk: healthy(func(d *volume.Disk) { d.Halted, d.Survivor = "g", granted }), want: BecomeSurvivor, says: "cluster of its own"},
		"to survive, and dying of it": {
			disk: healthy(func(d *volume.Disk) { d.Halted, d.Survivor, d.Crashes = "g", granted, 3 }), want: Refuse, reason: memberapi.ReasonCrashed},
		"to survive, on another's data": {
			disk: healthy(func(d *volume.Disk) { d.Halted, d.Survivor, d.WAL.MemberID = "g", granted, 0xff }), want: Refuse, reason: memberapi.ReasonForeignData},

		"unusable": {
			disk: volume.Disk{Unusable: "read-only file system"}, want: Refuse, reason: memberapi.ReasonVolumeUnusable, says: "read-only"},
		"full": {
			disk: volume.Disk{Unusable: "create .writable: no space left on device"}, want: Refuse, reason: memberapi.ReasonVolumeUnusable, says: "Raise spec.storage.size"},
		"owned by another user": {
			disk: volume.Disk{Unusable: "open agent.lock: permission denied"}, want: Refuse, reason: memberapi.ReasonVolumeUnusable, says: "fsGroup"},
		"identity damaged": {
			disk: volume.Disk{Damaged: "unexpected end"}, want: Refuse, reason: memberapi.ReasonVolumeUnusable, says: "unexpected end"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := Decide(c.disk)
			if evidence(c.reason) {
				got = foundAgain(t, c.disk, got)
			}
			if got.Action != c.want || got.Reason != c.reason {
				t.Errorf("got %+v, want action %d and reason %q", got, c.want, c.reason)
			}
			if !strings.Contains(got.Message, c.says) {
				t.Errorf("message %q does not say %q", got.Message, c.says)
			}
			if got.Action != StartExisting && !strings.HasSuffix(got.Message, ".") {
				t.Errorf("message %q is no sentence", got.Message)
			}
		})
	}
}

// evidence tells the reasons for which a member may be given up.
func evidence(r memberapi.Reason) bool {
	return r == memberapi.ReasonCorruptWAL || r == memberapi.ReasonCorruptDatabase || r == memberapi.ReasonDataLost
}

// foundAgain holds the first start that finds a loss to saying that it proves nothing,
// and returns what the next one says.
func foundAgain(t *testing.T, d volume.Disk, first Boot) Boot {
	t.Helper()
	for _, found := range []*volume.SuspectedLoss{nil, {Reason: first.Loss, Start: "this"}, {Reason: "Another", Start: "this"}} {
		d.Start, d.Found = "this", found
		if got := Decide(d); got.Action != Refuse || got.Reason != memberapi.ReasonSuspectedDataLoss || !evidence(got.Loss) || strings.Contains(got.Message, "Replace") {
			t.Errorf("with %+v: %+v", found, got)
		}
	}
	d.Found = &volume.SuspectedLoss{Reason: "Another", Start: "before"} // damage may show in another way each time
	return Decide(d)
}

// An empty disk never acts by itself: whatever else is wrong with a volume,
// without data it is never started.
func TestDecideNeverStartsWithoutAHardState(t *testing.T) {
	t.Parallel()
	for _, authorization := range []*memberapi.Authorization{nil, founder(false), founder(true), learner()} {
		for _, bootstrapped := range []bool{false, true} {
			for _, failures := range []int{0, volume.MaxCrashes} {
				for _, contents := range []func(*volume.Disk){asIs, unstarted} {
					for _, survives := range []*volume.SurvivorGrant{nil, granted} {
						d := empty(func(d *volume.Disk) {
							contents(d)
							d.Authorized, d.HadData, d.Crashes, d.Survivor = authorization, bootstrapped, failures, survives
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
