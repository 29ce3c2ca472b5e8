package member

import (
	"net/http"
	"testing"
	"time"

	"google.golang.org/grpc/codes"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// never is a wait that no test outlasts.
const never = time.Hour

func withColdStart(config server.ColdStartConfig) func(*server.Config) {
	return func(c *server.Config) { c.ColdStart = config }
}

var withClosedGate = withColdStart(server.ColdStartConfig{OrdinaryWait: never})

// coldStart restarts all members together, and waits until each has confirmed its revision.
func coldStart(t *testing.T, pods ...*pod) {
	t.Helper()
	must(t, stopPods(pods...))
	for _, p := range pods {
		p.start()
	}
	for _, p := range pods {
		p.awaitConfirmedRevision()
	}
}

func (p *pod) awaitConfirmedRevision() {
	p.t.Helper()
	waitFor(p.t, "the first linearizable read of "+string(p.config.Name), func() bool {
		status := p.report().Etcd
		return status != nil && status.ColdStart != nil && status.ColdStart.Revision > 0
	})
}

func (p *pod) admit(startID string, isChecked bool) error {
	request := memberapi.AdmitRequest{ClusterID: p.authorization().ClusterID, StartID: startID, Checked: isChecked}
	_, err := p.control().Admit(p.t.Context(), request)
	return err
}

func (p *pod) provenanceRequest(change func(*memberapi.Provenance)) memberapi.ProvenanceRequest {
	v := p.report().Volume
	request := memberapi.ProvenanceRequest{VolumeID: v.ID, ClusterID: v.Authorization.ClusterID, Provenance: *v.Provenance}
	request.Provenance.Version++
	change(&request.Provenance)
	return request
}

func (p *pod) changeProvenance(change func(*memberapi.Provenance)) {
	p.t.Helper()
	_, err := p.control().RecordProvenance(p.t.Context(), p.provenanceRequest(change))
	must(p.t, err)
}

func (p *pod) recordFinding(finding *memberapi.Finding) {
	p.t.Helper()
	p.changeProvenance(func(provenance *memberapi.Provenance) { provenance.Finding = finding })
}

// requireNoClientServed also lets the gate make several rounds, because each refused request waits for it first.
func (p *pod) requireNoClientServed() {
	p.t.Helper()
	p.requireCode("root", codes.Unavailable)
	if p.isReady() {
		p.t.Fatalf("%s is ready while it refuses clients", p.config.Name)
	}
}

// TestColdStartKeepsClientsOut verifies that nobody reads the data before the check.
func TestColdStartKeepsClientsOut(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withClosedGate)
	revision := putKey(t, p.etcd(), "k", "v")
	coldStart(t, p)
	earlierStart := p.report().Etcd.ColdStart.ID
	coldStart(t, p)

	p.requireNoClientServed()
	if code, _, text, err := p.httpClients()["HTTP/1.1"].fetch("/v3/kv/range", `{"key": "aw=="}`); code != http.StatusServiceUnavailable {
		t.Errorf("a JSON client gets %d, %s, %v", code, text, err)
	}
	start := p.report().Etcd.ColdStart
	if start.Revision != revision || start.Admitted {
		t.Errorf("the cold start at revision %d is reported as %+v", revision, start)
	}
	if p.admit(earlierStart, true) == nil {
		t.Error("the check of an earlier start has admitted clients")
	}

	must(t, p.admit(start.ID, false))
	p.requireCode("root", codes.OK)
	putKey(t, p.etcd(), "k", "later")
	if stop := p.report().Volume.LastStop; stop.Revision != revision {
		t.Errorf("the stop at revision %d is reported as %+v", revision, stop)
	}
	if start := p.report().Etcd.ColdStart; start == nil || !start.Admitted {
		t.Errorf("before the store has answered, the cold start is reported as %+v", start)
	}
	must(t, p.admit(start.ID, true))
	if start := p.report().Etcd.ColdStart; start != nil {
		t.Errorf("after the check, the cold start is reported as %+v", start)
	}
}

// TestLeasesOutlastColdStart verifies that a lease does not expire while its owner is kept out.
func TestLeasesOutlastColdStart(t *testing.T) {
	t.Parallel()
	const ttlSeconds = 4
	p := newSingleMember(t, withColdStart(server.ColdStartConfig{OrdinaryWait: 2 * ttlSeconds * time.Second}))
	client := p.etcd()
	lease, err := client.Grant(t.Context(), ttlSeconds)
	must(t, err)
	must(t, p.stop())

	startReady(p)
	left, err := client.TimeToLive(t.Context(), lease.ID)
	if err != nil || left.TTL < 0 {
		t.Errorf("after the wait, the lease is %+v, %v", left, err)
	}
}

// TestRestartBesideServingPeers verifies that a member needs no operator unless the start is cold, and that the members of a
// cold start follow their leader.
func TestRestartBesideServingPeers(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3, withClosedGate)
	for _, p := range pods {
		p.restart()
		if start := p.report().Etcd.ColdStart; start != nil && !start.Admitted {
			t.Errorf("%s reports %+v beside serving peers", p.config.Name, start)
		}
	}

	coldStart(t, pods...)
	pods[0].requireNoClientServed()
	for _, p := range pods[1:] {
		must(t, p.admit(p.report().Etcd.ColdStart.ID, true))
	}
	awaitReady(pods...)
}

// TestWaitDependsOnOutage verifies that a member waits long only if it has a store and was down for long.
func TestWaitDependsOnOutage(t *testing.T) {
	t.Parallel()
	for name, tc := range map[string]struct {
		hasStore, waitsLong bool
		failoverOutage      time.Duration
	}{
		"long outage with a store":    {hasStore: true, failoverOutage: 20 * time.Millisecond, waitsLong: true},
		"short outage with a store":   {hasStore: true, failoverOutage: never},
		"long outage without a store": {failoverOutage: 20 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newSingleMember(t)
			p.changeProvenance(func(provenance *memberapi.Provenance) { provenance.HasStore = tc.hasStore })
			waitFor(t, "the mark of service", func() bool { return !p.member.Layout.LastServed().IsZero() })
			must(t, p.stop())
			waitFor(t, "the outage", func() bool { return time.Since(volume.Layout(p.config.Dir).LastServed()) > 50*time.Millisecond })

			p.config.ColdStart = server.ColdStartConfig{OrdinaryWait: time.Nanosecond, FailoverWait: never, FailoverOutage: tc.failoverOutage}
			p.start()
			p.awaitConfirmedRevision()
			if tc.waitsLong {
				p.requireNoClientServed()
			} else {
				awaitReady(p)
			}
		})
	}
}

// TestGateClosesWithoutLeader verifies that a member which outlives a long loss of quorum is checked like one that starts.
func TestGateClosesWithoutLeader(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 2, withColdStart(server.ColdStartConfig{OrdinaryWait: never, FailoverWait: never, FailoverOutage: 2 * time.Second}))
	pods[0].changeProvenance(func(provenance *memberapi.Provenance) { provenance.HasStore = true })
	must(t, pods[1].stop())
	waitFor(t, "the gate to close", func() bool { return pods[0].report().Etcd.ColdStart != nil })

	pods[1].start()
	pods[0].awaitConfirmedRevision()
	pods[1].requireNoClientServed()
}

// TestFindingHoldsEtcd verifies that a finding stops etcd until it is removed, also across restarts, and that a late one stops nothing.
func TestFindingHoldsEtcd(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	revision, atBoot := putKey(t, p.etcd(), "k", "v"), p.report().Volume.LastStop.Revision
	delayed := p.provenanceRequest(func(provenance *memberapi.Provenance) { provenance.HasStore = true })

	p.recordFinding(&memberapi.Finding{Kind: memberapi.FindingBehind, Late: true})
	p.requireCode("root", codes.OK)

	p.recordFinding(&memberapi.Finding{Kind: memberapi.FindingBehind})
	if got := p.report().Volume.LastStop.Revision; got != atBoot {
		t.Errorf("after the finding, the volume seems to have had revision %d, and not %d", got, atBoot)
	}
	must(t, p.stop())
	p.start()
	if r := p.report(); r.State != memberapi.StateHeld || r.Etcd != nil || r.Log == nil || r.Database.Revision != revision {
		t.Fatalf("after a restart with a finding at revision %d: %+v", revision, r)
	}
	if _, err := p.control().RecordProvenance(t.Context(), delayed); err == nil {
		t.Fatal("a delayed request has removed the finding")
	}

	p.recordFinding(nil)
	awaitReady(p)
}

// TestFindingOfPeerKeepsGateClosed verifies that members which a finding has not reached do not serve by themselves.
func TestFindingOfPeerKeepsGateClosed(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3)
	pods[0].recordFinding(&memberapi.Finding{Kind: memberapi.FindingBehind})

	coldStart(t, pods[1:]...)
	pods[1].requireNoClientServed()

	pods[0].recordFinding(nil)
	awaitReady(pods...)
}

// TestFindingAfterGateHasOpened verifies that no member accepts a finding that was judged before one of them began to serve.
func TestFindingAfterGateHasOpened(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 3, withClosedGate)
	var all []etcd.MemberID
	for _, p := range pods {
		all = append(all, p.authorization().MemberID)
	}
	sendFinding := func(p *pod) error {
		request := p.provenanceRequest(func(next *memberapi.Provenance) { next.Finding = &memberapi.Finding{Kind: memberapi.FindingBehind} })
		request.ClosedGates = all
		_, err := p.control().RecordProvenance(t.Context(), request)
		return err
	}

	coldStart(t, pods...)
	_, followers := waitForLeader(t, pods) // The others would follow the leader at once.
	must(t, followers[0].admit(followers[0].report().Etcd.ColdStart.ID, false))
	awaitReady(followers[0])
	for _, p := range pods {
		if sendFinding(p) == nil {
			t.Fatalf("%s has stopped, although %s serves", p.config.Name, followers[0].config.Name)
		}
	}

	coldStart(t, pods...)
	deadline, err := time.Parse(time.RFC3339, pods[0].report().Etcd.ColdStart.Deadline)
	must(t, err)
	if time.Until(deadline) < never/2 {
		t.Errorf("a wait of %s is reported to end at %s", never, deadline)
	}
	for _, p := range pods {
		must(t, sendFinding(p))
		p.awaitState(memberapi.StateHeld)
	}
}

// TestLastWriteIsReported verifies that a volume shows when it had its last write, and that a leader alone does not change that.
func TestLastWriteIsReported(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t, withColdStart(server.ColdStartConfig{OrdinaryWait: time.Nanosecond, FailoverOutage: 100 * time.Millisecond}))
	layout := p.member.Layout
	awaitMarksOfService := func() {
		for range 3 {
			last := layout.LastServed()
			waitFor(t, "a mark of service", func() bool { return layout.LastServed().After(last) })
		}
	}

	awaitMarksOfService()
	if at := layout.LastWritten(); !at.IsZero() {
		t.Fatalf("a cluster without clients was written at %s", at)
	}

	before := time.Now()
	putKey(t, p.etcd(), "k", "v")
	awaitMarksOfService()
	p.restart()
	if stop := p.report().Volume.LastStop; stop.WrittenUnix < before.Unix() {
		t.Errorf("a write at %d is reported as %+v", before.Unix(), stop)
	}
}
