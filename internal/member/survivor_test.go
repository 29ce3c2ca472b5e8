package member

import (
	"errors"
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/tier"
)

func (p *pod) haltRequest(grant string) memberapi.HaltRequest {
	v := p.report().Volume
	return memberapi.HaltRequest{VolumeID: v.ID, ClusterID: v.Authorization.ClusterID, MemberID: v.Authorization.MemberID, Grant: grant}
}

func (p *pod) halt(grant string) error {
	_, err := p.control().Halt(p.t.Context(), p.haltRequest(grant))
	return err
}

func (p *pod) forceNewClusterRequest(grant string) memberapi.ForceNewClusterRequest {
	r := p.report()
	return memberapi.ForceNewClusterRequest{
		VolumeID: r.Volume.ID, ClusterID: r.Volume.Authorization.ClusterID, MemberID: r.Volume.Authorization.MemberID, Grant: grant, Log: *r.Log,
		Origin: timeline.Origin{MinRevision: minRevision},
	}
}

func (p *pod) forceNewCluster(grant string) {
	p.t.Helper()
	_, err := p.control().ForceNewCluster(p.t.Context(), p.forceNewClusterRequest(grant))
	must(p.t, err)
	waitFor(p.t, "readiness alone", p.isReady)
	if r := p.report(); r.Volume.Survived != grant || r.Volume.Halted != "" || r.Log != nil || r.Etcd.Voters != 1 {
		p.t.Errorf("after surviving: %+v", r)
	}
}

// newCrashedCluster returns three members whose processes were killed together while clients wrote through the first one.
func newCrashedCluster(t *testing.T) ([]*pod, *writerGroup) {
	t.Helper()
	cas := newClusterCAs(t)
	pods, processes := make([]*pod, 3), make([]*process, 3)
	for i := range pods {
		// A forced start uses the database's applied index if it is higher than the WAL's commit index. These settings
		// delay the database's commits, so that it never is.
		pods[i] = newPod(t, cas, fmt.Sprintf("demo-%d", i), withSettings("backend-batch-interval=10m", "backend-batch-limit=10000000"))
		processes[i] = pods[i].spawnUntil(memberapi.StateWaiting)
	}
	formCluster(t, pods)
	clients := make([]*clientv3.Client, 20)
	for i := range clients {
		clients[i] = pods[0].etcd()
	}
	load, minWrites := startWriters(t, time.Minute, clients...), 200+rand.IntN(400)
	waitFor(t, "writes", func() bool { return load.ackCount() >= minWrites })
	for _, p := range processes {
		must(t, p.Process.Kill())
	}
	for _, p := range processes {
		_ = p.Wait() // a killed process always returns an error
	}
	load.stop()
	for _, p := range pods {
		must(t, volume.RemoveDurable(p.layout().CrashesFile())) // other tests cover the crash limit
	}
	return pods, load
}

// TestSurvive verifies that a survivor keeps every write that it acknowledged, regardless of when its cluster crashed.
func TestSurvive(t *testing.T) {
	t.Parallel()
	for range 6 {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			pods, load := newCrashedCluster(t)
			p := pods[0]
			identity := p.authorization()
			p.start()
			waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
			must(t, p.halt("lost"))
			p.forceNewCluster("lost")
			load.requireNoLostWrites(t, p)
			if r := p.report(); r.Etcd.ClusterID == identity.ClusterID || r.Etcd.MemberID == identity.MemberID {
				t.Errorf("the IDs have not changed: %+v", r.Etcd)
			}
		})
	}
}

// authorization reads the authorization from the volume, so it also works for a stopped pod.
func (p *pod) authorization() memberapi.Authorization {
	p.t.Helper()
	record, err := volume.ReadRecord(p.layout())
	must(p.t, err)
	return *record.Authorization
}

// TestSurviveOnce verifies that neither a repeated request nor a restart forces a new cluster again, which would
// remove the members that joined later.
func TestSurviveOnce(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	p := pods[0]
	must(t, stopPods(pods[1:]...))
	waitFor(t, "the end of the quorum", func() bool { return p.report().Etcd.Leader == 0 })
	must(t, p.halt("lost"))
	req := p.forceNewClusterRequest("lost")
	p.forceNewCluster("lost")
	joined := newMember(t, []*pod{p})
	joined.config.Name = "demo-9"
	joined.start()
	learner := addLearner(t, []*pod{p}, joined)
	must(t, joined.join(learner))
	promote(t, []*pod{p}, learner.MemberID)
	waitFor(t, "readiness of the new member", joined.isReady)
	_, err := p.control().ForceNewCluster(t.Context(), req)
	must(t, err)
	p.restart()
	list, err := p.etcd().MemberList(t.Context())
	must(t, err)
	if len(list.Members) != 2 || p.report().Volume.Survived != "lost" {
		t.Errorf("members %v", list.Members)
	}
	if got, want := joined.report().Volume.Authorization.Timeline, p.authorization().Timeline; !reflect.DeepEqual(got, want) {
		t.Errorf("the new member has the timeline %+v, want %+v", got, want)
	}
	putKey(t, p.etcd(), "k", "v")
	requireSameKeys(t, []*pod{p, joined})
}

// TestHalt verifies that a member can be halted only without a quorum, and stays halted until the operator ends the halt.
func TestHalt(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	p := pods[0]
	requireRefusal(t, p.halt("lost"), "has a quorum")
	must(t, stopPods(pods[1:]...))
	waitFor(t, "the end of the quorum", func() bool { return p.report().Etcd.Leader == 0 })
	requireLocalMembers(t, p, pods)
	r, err := p.control().Halt(t.Context(), p.haltRequest("lost"))
	must(t, err)
	requireLocalMembers(t, p, pods)
	if r.State != memberapi.StateHalted || r.Etcd != nil || r.Log == nil || r.Log.Index < 4 || r.Log.Term < 2 || r.Volume.Halted != "lost" {
		t.Fatalf("got %+v, log %+v", r, r.Log)
	}
	log := *r.Log
	must(t, p.stop())
	p.start()
	if r := p.report(); r.State != memberapi.StateHalted || r.Log == nil || *r.Log != log {
		t.Fatalf("after a restart: %+v, log %+v", r, r.Log)
	}
	requireLocalMembers(t, p, pods)
	if status, _ := p.probe("/livez"); status != 200 || p.isReady() {
		t.Error("a halted member is alive and not ready")
	}
	must(t, p.halt("lost"))
	requireRefusal(t, p.halt("another"), "another occasion")
	valid := p.forceNewClusterRequest("lost")
	for wantMessage, change := range map[string]func(*memberapi.ForceNewClusterRequest){
		"This volume is":    func(r *memberapi.ForceNewClusterRequest) { r.VolumeID = "other" },
		"This is member":    func(r *memberapi.ForceNewClusterRequest) { r.MemberID++ },
		"Halt it first":     func(r *memberapi.ForceNewClusterRequest) { r.Grant = "another" },
		"no minimum":        func(r *memberapi.ForceNewClusterRequest) { r.Origin.MinRevision = 0 },
		"cannot be used":    func(r *memberapi.ForceNewClusterRequest) { r.Origin.MinRevision = math.MaxInt64 },
		"ends elsewhere":    func(r *memberapi.ForceNewClusterRequest) { r.Log.Index-- },
		" is not halted on": func(r *memberapi.ForceNewClusterRequest) { r.Grant = "" },
	} {
		invalid := valid
		change(&invalid)
		_, err = p.control().ForceNewCluster(t.Context(), invalid)
		requireRefusal(t, err, wantMessage)
	}
	must(t, p.halt(""))
	for _, other := range pods[1:] {
		other.start()
	}
	awaitReady(p)
	if r := p.report(); r.Volume.Halted != "" || r.Log != nil || r.LocalMembers != nil || r.Etcd.Voters != 3 {
		t.Errorf("after the halt: %+v", r)
	}
}

// requireLocalMembers checks that p, which has no quorum, reports pods as its member list.
func requireLocalMembers(t *testing.T, p *pod, pods []*pod) {
	t.Helper()
	got := p.report().LocalMembers
	for _, peer := range pods {
		a := peer.authorization()
		if m, ok := got.ByID(a.MemberID); !ok || m.Name != peer.config.Name || len(m.PeerURLs) != 1 || m.PeerURLs[0] != peer.config.PeerURL || m.IsLearner {
			t.Errorf("%s is reported as %+v in %+v", peer.config.Name, m, got)
		}
	}
	if len(got) != len(pods) {
		t.Errorf("%d members are reported: %+v", len(got), got)
	}
}

// TestLearnerCannotBeSurvivor verifies that a learner rejects a forced new cluster. It may lack acknowledged writes,
// and etcd would panic.
func TestLearnerCannotBeSurvivor(t *testing.T) {
	t.Parallel()
	voter, p, req := newClusterWithLearner(t)
	p.start()
	must(t, p.join(req))
	waitFor(t, "the learner to be listed", func() bool { r := p.report(); return r.Etcd != nil && r.Etcd.Voters == 1 && r.Etcd.Leader != 0 })
	must(t, voter.stop())
	must(t, p.halt("lost"))
	_, err := p.control().ForceNewCluster(t.Context(), p.forceNewClusterRequest("lost"))
	requireRefusal(t, err, "is a learner")
	if self, ok := p.report().LocalMembers.ByID(req.MemberID); !ok || !self.IsLearner {
		t.Errorf("it is reported as %+v", self)
	}
	if r := p.report(); r.State != memberapi.StateHalted {
		t.Errorf("got %+v", r)
	}
}

// TestSurviveKilledAtEachChange kills a fork before each of its file changes, and kills the retry at another
// change. The next start must complete the recovery without losing a write.
func TestSurviveKilledAtEachChange(t *testing.T) {
	tier.Declare(t, 8*tier.Seconds)
	t.Parallel()
	survivor := newCrashedMember(t, true)
	sweepByNumber(t, 24, func(t *testing.T, n int) bool { return survivor.killAndResume(t, killSpec{ChangeNumber: n}, 1+n%23) })
	sweepByName(t, []string{
		"create starts.json.tmp", "write bootstrap/replay/data/member/snap/db", "write bootstrap/replay/data/member/wal", "link bootstrap/data/member/snap/db",
		"rename bootstrap/data", "rename data",
		"create volume.json.tmp", "rename volume.json.tmp", "remove starts.json",
	}, func(t *testing.T, i int, step string) {
		if !survivor.killAndResume(t, killSpec{ChangePrefix: step}, 1+i) {
			t.Errorf("it was not killed at: %s", step)
		}
	})
}

// TestSurviveInPlaceKilledAtEachChange is TestSurviveKilledAtEachChange on a volume without room for a copy.
func TestSurviveInPlaceKilledAtEachChange(t *testing.T) {
	tier.Declare(t, 11*tier.Seconds)
	t.Parallel()
	survivor := newCrashedMember(t, false)
	sweepByNumber(t, 24, func(t *testing.T, n int) bool { return survivor.killAndResume(t, killSpec{ChangeNumber: n}, 1+n%23) })
	sweepByName(t, []string{
		"rename bootstrap/data", "write data/member/snap/db", "rename volume.json.tmp", "link bootstrap/replay/data/member/snap/db",
		"sync bootstrap/replay/data/member/snap/db", "remove bootstrap/stub.db", "link bootstrap/data/member/snap/db",
	}, func(t *testing.T, i int, step string) {
		if !survivor.killAndResume(t, killSpec{ChangePrefix: step}, 1+i) {
			t.Errorf("it was not killed at: %s", step)
		}
	})
}

// crashedMember is the survivor's state after its cluster was killed.
type crashedMember struct {
	*pod
	authorization memberapi.Authorization
	log           volume.WAL
	load          *writerGroup
	checksums     map[string]string // of the data, which must not change; nil leaves no room for a copy
}

func newCrashedMember(t *testing.T, hasRoomForCopy bool) *crashedMember {
	t.Helper()
	pods, load := newCrashedCluster(t)
	c := &crashedMember{pod: pods[0], authorization: pods[0].authorization(), log: volume.ScanWAL(pods[0].layout().WALDir()), load: load}
	if hasRoomForCopy {
		c.checksums = hashData(t, c.layout().EtcdDir())
	}
	return c
}

// checkOldData checks that the data of the old cluster is unchanged on the volume of p, unless it is converted in place.
func (c *crashedMember) checkOldData(t *testing.T, p *pod, killedAt string) {
	t.Helper()
	oldData := p.layout().OldDataDir(c.authorization.ClusterID)
	if _, err := os.Stat(oldData); err != nil {
		oldData = p.layout().EtcdDir()
	}
	if c.checksums != nil && !maps.Equal(hashData(t, oldData), c.checksums) {
		t.Errorf("killed at %s: the old data has changed before the new cluster serves", killedAt)
	}
}

// killAndResume forces a new cluster on a copy of the volume, kills that twice, and then completes it. It returns
// false if the recovery was complete before the first kill.
func (c *crashedMember) killAndResume(t *testing.T, first killSpec, second int) bool {
	t.Helper()
	p := newPod(t, c.cas, string(c.config.Name), withSettings(c.config.Options...), first.configure)
	must(t, os.CopyFS(p.config.Dir, os.DirFS(c.config.Dir)))
	record := volume.Record{ID: testVolumeID, Owner: volume.HostOf(p.config.PeerURL),
		Authorization: &c.authorization, HadData: true, Halted: "lost",
		Survivor: &volume.SurvivorGrant{Grant: "lost", Log: *c.log.LastPosition(), Origin: timeline.Origin{MinRevision: minRevision}}}
	must(t, record.Write(p.layout()))
	if c.checksums == nil {
		space, err := volume.ReadSpace(p.config.Dir)
		sparse := filepath.Join(p.layout().SnapDir(), "sparse.snap.broken")
		must(t, errors.Join(err, os.WriteFile(sparse, nil, 0o600), os.Truncate(sparse, space.Size)))
	}
	variable := encodeEnv(t, restoreEnv, restoreSpec{Config: p.config})
	killedAt := p.runAndKill(variable, first)
	afterKill, err := volume.ReadRecord(p.layout())
	must(t, err)
	isWriteOfServer := strings.Contains(killedAt, " data") || strings.Contains(killedAt, " comparisons.json")
	interrupted, isCommitted := killedAt != "", afterKill.Survived == "lost"
	if !first.PowerCut && (!interrupted || isCommitted && isWriteOfServer) { // a power cut can also damage a complete recovery
		return false
	}
	if !first.PowerCut || !isCommitted {
		c.checkOldData(t, p, killedAt)
	}
	must(t, volume.RemoveDurable(p.layout().CrashesFile())) // other tests cover the crash limit
	if secondKill := p.runAndKill(variable, first.atChange(second)); secondKill != "" {
		killedAt += ", then " + secondKill
	}
	must(t, volume.RemoveDurable(p.layout().CrashesFile()))
	p.start()
	waitFor(t, "readiness after a kill at "+killedAt, p.isReady)
	c.load.requireNoLostWrites(t, p)
	if r := p.report(); r.Volume.Survived != "lost" || r.Volume.Halted != "" || r.Etcd.Voters != 1 {
		t.Errorf("killed at %s: %+v", killedAt, r)
	}
	if got := p.authorization().Timeline; len(got.Ancestors) != 1 || got.FirstRevision != minRevision || p.report().Etcd.Revision != minRevision {
		t.Errorf("killed at %s: the timeline is %+v", killedAt, got)
	}
	// Each key was written once, so a log that was applied twice shows in the revision.
	if got, keys := p.authorization().Timeline.ForkRevision, len(getAllKeys(t, p)); got != int64(keys)+1 {
		t.Errorf("killed at %s: %d keys were forked at revision %d", killedAt, keys, got)
	}
	p.awaitNoLeftovers()
	must(t, p.stop())
	return interrupted
}
