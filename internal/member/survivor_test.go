package member

import (
	"fmt"
	"math/rand/v2"
	"os"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

func (p *pod) haltRequest(grant string) memberapi.HaltRequest {
	v := p.report().Volume
	return memberapi.HaltRequest{VolumeID: v.ID, ClusterID: v.Authorization.ClusterID, MemberID: v.Authorization.MemberID, Grant: grant}
}

func (p *pod) halt(grant string) error {
	_, err := p.control().Halt(p.t.Context(), p.haltRequest(grant))
	return err
}

func (p *pod) survival(grant string) memberapi.SurviveRequest {
	r := p.report()
	return memberapi.SurviveRequest{
		VolumeID: r.Volume.ID, ClusterID: r.Volume.Authorization.ClusterID, MemberID: r.Volume.Authorization.MemberID, Grant: grant, Log: *r.Log,
	}
}

func (p *pod) survive(grant string) {
	p.t.Helper()
	_, err := p.control().ForceNewCluster(p.t.Context(), p.survival(grant))
	must(p.t, err)
	waitFor(p.t, "readiness alone", p.ready)
	if r := p.report(); r.Volume.Survived != grant || r.Volume.Halted != "" || r.Log != nil || r.Etcd.Voters != 1 {
		p.t.Errorf("after surviving: %+v", r)
	}
}

// crashed is a cluster of three whose processes were killed at once, while clients
// wrote through the first one.
func crashed(t *testing.T) ([]*pod, *writers) {
	t.Helper()
	as := newAuthorities(t)
	pods, processes := make([]*pod, 3), make([]*process, 3)
	for i := range pods {
		// etcd starts alone from what the database has applied, if that is more than what
		// the log says is committed: here it never is.
		pods[i] = newPod(t, as, fmt.Sprintf("demo-%d", i), plain, setting("backend-batch-interval=10m", "backend-batch-limit=10000000"))
		processes[i] = pods[i].spawnUntil(memberapi.StateWaiting)
	}
	form(t, pods)
	clients := make([]*clientv3.Client, 20)
	for i := range clients {
		clients[i] = pods[0].etcd()
	}
	written, enough := startWriters(t, time.Minute, clients...), 200+rand.IntN(400)
	waitFor(t, "writes", func() bool { return written.acknowledged() >= enough })
	for _, p := range processes {
		must(t, p.Process.Kill())
	}
	for _, p := range processes {
		_ = p.Wait() // it was killed
	}
	written.stop()
	for _, p := range pods {
		must(t, volume.RemoveDurable(p.layout().CrashesFile())) // patience has its own tests
	}
	return pods, written
}

// Whatever the survivor has acknowledged is there, however its cluster ended.
func TestSurvive(t *testing.T) {
	t.Parallel()
	for range 6 {
		t.Run("", func(t *testing.T) {
			t.Parallel()
			pods, written := crashed(t)
			p := pods[0]
			cluster := p.authorization()
			p.start()
			waitFor(t, "etcd", func() bool { return p.report().Etcd != nil })
			must(t, p.halt("lost"))
			p.survive("lost")
			written.wantAllAt(t, p)
			if r := p.report(); r.Etcd.ClusterID != cluster.ClusterID || r.Etcd.MemberID != cluster.MemberID {
				t.Errorf("it is another: %+v", r.Etcd)
			}
		})
	}
}

// authorization is what lies on the volume of a pod that does not run.
func (p *pod) authorization() memberapi.Authorization {
	p.t.Helper()
	record, err := volume.ReadRecord(p.layout())
	must(p.t, err)
	return *record.Authorized
}

// Once it is done it is not done again: members that come later stay, through any
// restart, and the same grant again changes nothing.
func TestSurviveOnce(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	p := pods[0]
	must(t, stop(pods[1:]...))
	waitFor(t, "the end of the quorum", func() bool { return p.report().Etcd.Leader == 0 })
	must(t, p.halt("lost"))
	req := p.survival("lost")
	p.survive("lost")
	joined := newMember(t, []*pod{p}, plain)
	joined.config.Name = "demo-9"
	joined.start()
	learner := addLearner(t, []*pod{p}, joined)
	must(t, joined.join(learner))
	promote(t, []*pod{p}, learner.MemberID)
	waitFor(t, "readiness of the new member", joined.ready)
	_, err := p.control().ForceNewCluster(t.Context(), req)
	must(t, err)
	p.restart()
	list, err := p.etcd().MemberList(t.Context())
	must(t, err)
	if len(list.Members) != 2 || p.report().Volume.Survived != "lost" {
		t.Errorf("members %v", list.Members)
	}
	putKey(t, p.etcd(), "k", "v")
	sameKeys(t, []*pod{p, joined})
}

// Halted is for as long as the operator wants, and only without a quorum.
func TestHalt(t *testing.T) {
	t.Parallel()
	pods := formedCluster(t, 3, plain)
	p := pods[0]
	refusedWith(t, p.halt("lost"), "has a quorum")
	must(t, stop(pods[1:]...))
	waitFor(t, "the end of the quorum", func() bool { return p.report().Etcd.Leader == 0 })
	lists(t, p, pods)
	r, err := p.control().Halt(t.Context(), p.haltRequest("lost"))
	must(t, err)
	lists(t, p, pods)
	if r.State != memberapi.StateHalted || r.Etcd != nil || r.Log == nil || r.Log.Index < 4 || r.Log.Term < 2 || r.Volume.Halted != "lost" {
		t.Fatalf("got %+v, log %+v", r, r.Log)
	}
	log := *r.Log
	must(t, p.stop())
	p.start()
	if r := p.report(); r.State != memberapi.StateHalted || r.Log == nil || *r.Log != log {
		t.Fatalf("after a restart: %+v, log %+v", r, r.Log)
	}
	lists(t, p, pods)
	if status, _ := p.probe("/livez"); status != 200 || p.ready() {
		t.Error("a halted member is alive and not ready")
	}
	must(t, p.halt("lost"))
	refusedWith(t, p.halt("another"), "another occasion")
	good := p.survival("lost")
	for says, change := range map[string]func(*memberapi.SurviveRequest){
		"This volume is":    func(r *memberapi.SurviveRequest) { r.VolumeID = "other" },
		"This is member":    func(r *memberapi.SurviveRequest) { r.MemberID++ },
		"Halt it first":     func(r *memberapi.SurviveRequest) { r.Grant = "another" },
		"ends elsewhere":    func(r *memberapi.SurviveRequest) { r.Log.Index-- },
		" is not halted on": func(r *memberapi.SurviveRequest) { r.Grant = "" },
	} {
		bad := good
		change(&bad)
		_, err = p.control().ForceNewCluster(t.Context(), bad)
		refusedWith(t, err, says)
	}
	must(t, p.halt(""))
	for _, other := range pods[1:] {
		other.start()
	}
	awaitReady(p)
	if r := p.report(); r.Volume.Halted != "" || r.Log != nil || r.Listed != nil || r.Etcd.Voters != 3 {
		t.Errorf("after the halt: %+v", r)
	}
}

// lists checks that a member without a quorum tells who is in its cluster.
func lists(t *testing.T, p *pod, pods []*pod) {
	t.Helper()
	got := p.report().Listed
	for _, of := range pods {
		a := of.authorization()
		if m, ok := got.ByID(a.MemberID); !ok || m.Name != of.config.Name || len(m.PeerURLs) != 1 || m.PeerURLs[0] != of.config.PeerURL || m.IsLearner {
			t.Errorf("%s is told as %+v in %+v", of.config.Name, m, got)
		}
	}
	if len(got) != len(pods) {
		t.Errorf("%d members are told: %+v", len(got), got)
	}
}

// A learner may lack what was acknowledged, and etcd panics over one.
func TestLearnerSurvivesNothing(t *testing.T) {
	t.Parallel()
	voter, p, req := learner(t, plain)
	p.start()
	must(t, p.join(req))
	waitFor(t, "the learner to be listed", func() bool { r := p.report(); return r.Etcd != nil && r.Etcd.Voters == 1 && r.Etcd.Leader != 0 })
	must(t, voter.stop())
	must(t, p.halt("lost"))
	_, err := p.control().ForceNewCluster(t.Context(), p.survival("lost"))
	refusedWith(t, err, "is a learner")
	if self, ok := p.report().Listed.ByID(req.MemberID); !ok || !self.IsLearner {
		t.Errorf("it is told as %+v", self)
	}
	if r := p.report(); r.State != memberapi.StateHalted {
		t.Errorf("got %+v", r)
	}
}

// Killed before each change of a file, once more at another, and then left alone,
// the survivor finishes what was granted, and loses nothing.
func TestSurviveKilledAtEachChange(t *testing.T) {
	t.Parallel()
	pods, written := crashed(t)
	dead := &crashedMember{pods[0], pods[0].authorization(), volume.ScanWAL(pods[0].layout().WALDir()), written}
	sweep(t, 12, func(t *testing.T, n int) bool { return dead.survivesKill(t, traced{At: n}, 1+n%23) })
	byName(t, []string{
		"create starts.json.tmp", "write data/member/wal", "sync data/member/wal", "write data/member/snap/db",
		"create volume.json.tmp", "rename volume.json.tmp", "remove starts.json",
	}, func(t *testing.T, i int, step string) {
		if !dead.survivesKill(t, traced{Named: step}, 1+i) {
			t.Errorf("it was not killed at: %s", step)
		}
	})
}

// crashedMember is the survivor's volume as its processes' deaths have left it.
type crashedMember struct {
	*pod
	authorization memberapi.Authorization
	log           volume.WAL
	written       *writers
}

// survivesKill grants survival to a copy of the volume, kills what comes of it twice,
// and finishes it. It returns false once the first kill comes too late.
func (c *crashedMember) survivesKill(t *testing.T, first traced, second int) bool {
	t.Helper()
	p := newPod(t, c.as, string(c.config.Name), plain, setting(c.config.Options...))
	must(t, os.CopyFS(p.config.Dir, os.DirFS(c.config.Dir)))
	record := volume.Record{ID: "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11", Owner: volume.HostOf(p.config.PeerURL), Authorized: &c.authorization, HadData: true, Halted: "lost",
		Survivor: &volume.SurvivorGrant{Grant: "lost", Log: memberapi.LogPosition{Term: c.log.LastTerm, Index: c.log.Last}}}
	must(t, record.Write(p.layout()))
	variable := encode(t, restoreVariable, restoring{Config: p.config})
	at := p.kill(variable, first)
	done, err := volume.ReadRecord(p.layout())
	must(t, err)
	if at == "" || done.Survived == "lost" && strings.Contains(at, " data/") {
		return false
	}
	must(t, volume.RemoveDurable(p.layout().CrashesFile())) // patience has its own tests
	if again := p.kill(variable, traced{At: second}); again != "" {
		at += ", then " + again
	}
	must(t, volume.RemoveDurable(p.layout().CrashesFile()))
	p.start()
	waitFor(t, "readiness after a kill at "+at, p.ready)
	c.written.wantAllAt(t, p)
	if r := p.report(); r.Volume.Survived != "lost" || r.Volume.Halted != "" || r.Etcd.Voters != 1 {
		t.Errorf("killed at %s: %+v", at, r)
	}
	must(t, p.stop())
	return true
}
