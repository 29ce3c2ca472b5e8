package member

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

func (p *pod) archiveClient() *memberclient.Client {
	c := memberclient.New(p.host, p.host, p.cas.control.clientTLS(memberapi.ArchiveCommonName), 30*time.Second)
	p.t.Cleanup(c.Close)
	return c
}

func mustCall(t *testing.T) func(any, error) {
	return func(_ any, err error) { t.Helper(); must(t, err) }
}

func TestRecords(t *testing.T) {
	t.Parallel()
	p, ok := newSingleMember(t), mustCall(t)
	c, agent, id := p.etcd(), p.archiveClient(), p.authorization().ClusterID
	type request = memberapi.RecordsRequest
	read := func(req request, last int64, hasAuth bool) records.Batch {
		t.Helper()
		req.ClusterID = id
		b, err := agent.Records(t.Context(), req)
		if err != nil || b.Last != last || b.HasAuth() != hasAuth {
			t.Fatalf("%+v: got revision %d, auth %t and %v, want %d and %t", req, b.Last, b.HasAuth(), err, last, hasAuth)
		}
		return b
	}
	for range 5 { // revisions 2 to 6
		value := strings.Repeat("v", 450<<10)
		ok(c.Txn(t.Context()).Then(clientv3.OpPut("a", value), clientv3.OpPut("b", value)).Commit())
	}
	first := read(request{After: 1}, 4, false)
	if size := len(first.Records) >> 10; size != 6*450 {
		t.Errorf("three whole revisions have %d KiB", size)
	}
	read(request{After: 4, Checksum: first.LastChecksum()}, 6, true)
	read(request{After: 4, MaxBytes: 1 << 20}, 5, false)
	before := time.Now().UnixMilli()
	if m := read(request{After: 1, MarkOnly: true}, 1, false).Mark; m.Revision != 6 || m.UnixMilli < before || m.UnixMilli > time.Now().UnixMilli() {
		t.Errorf("the mark is %+v", m)
	}

	auth := records.AuthChecksum(read(request{}, 6, true).Auth[0])
	changesAuth := func(_ any, err error) {
		t.Helper()
		must(t, err)
		auth = records.AuthChecksum(read(request{Auth: auth}, 6, true).Auth[0])
		read(request{Auth: auth}, 6, false)
	}
	changesAuth(c.UserAdd(t.Context(), "root", "secret"))
	changesAuth(c.UserGrantRole(t.Context(), "root", "root"))
	changesAuth(c.AuthEnable(t.Context()))
	changesAuth(c.AuthDisable(t.Context()))

	ok(c.Compact(t.Context(), 4))
	read(request{After: 4}, 6, true)
	for req, want := range map[request]memberapi.Reason{
		{ClusterID: id, After: 3}:                                 memberapi.RecordsGap,
		{ClusterID: id, After: 3, MarkOnly: true}:                 memberapi.RecordsGap,
		{ClusterID: id, After: 4, MaxBytes: 1000}:                 memberapi.RecordsGap,
		{ClusterID: id, After: 7}:                                 memberapi.RecordsDiverged,
		{ClusterID: id, After: 5, Checksum: first.LastChecksum()}: memberapi.RecordsDiverged,
		{ClusterID: id + 1}:                                       memberapi.RecordsOfOtherCluster,
	} {
		_, err := agent.Records(t.Context(), req)
		if refusal, isRefusal := errors.AsType[*memberapi.Refusal](err); !isRefusal || refusal.Reason != want {
			t.Errorf("%+v: got %v, want %s", req, err, want)
		}
	}
}

// TestNoRecordsDuringFinding verifies that a member which serves on after a late finding gives the archiver nothing until that ends.
func TestNoRecordsDuringFinding(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	id := p.authorization().ClusterID
	read := func(provenance memberapi.Provenance) (records.Batch, error) {
		t.Helper()
		mustCall(t)(p.control().RecordProvenance(t.Context(), memberapi.ProvenanceRequest{VolumeID: p.report().Volume.ID, ClusterID: id, Provenance: provenance}))
		mustCall(t)(p.etcd().Put(t.Context(), "k", "v"))
		return p.archiveClient().Records(t.Context(), memberapi.RecordsRequest{ClusterID: id, After: 1})
	}

	late := &memberapi.Finding{Kind: memberapi.FindingSuperseded, Witness: memberapi.WitnessStore, Late: true}
	_, err := read(memberapi.Provenance{Version: 1, Finding: late})
	if refusal, ok := errors.AsType[*memberapi.Refusal](err); !ok || refusal.Reason != "" { // With a reason, the archiver would give up the member.
		t.Fatalf("during the finding, the error is %v", err)
	}

	if b, err := read(memberapi.Provenance{Version: 2}); err != nil || b.Last != 3 {
		t.Errorf("after the finding, got revision %d and the error %v", b.Last, err)
	}
}

// TestRecordsNeedAQuorum verifies that a member which may lack writes gives no mark, but still reports the archiver's status.
func TestRecordsNeedAQuorum(t *testing.T) {
	t.Parallel()
	pods := newFormedCluster(t, 1)
	requireNoMark := func(p *pod, state string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		agent := p.archiveClient()
		if b, err := agent.Records(ctx, memberapi.RecordsRequest{ClusterID: p.authorization().ClusterID, MarkOnly: true}); err == nil {
			t.Errorf("%s: got %+v", state, b.Mark)
		}
		mustCall(t)(agent.SendArchiveStatus(t.Context(), memberapi.ArchiveStatus{Archiver: state, Revision: 7, AgeMillis: -1}))
		for _, hostile := range []memberapi.ArchiveStatus{{Archiver: strings.Repeat("a", 65)}, {Archiver: "\x1b"}, {Reason: "a,b"}, {Revision: -1}} {
			if _, err := agent.SendArchiveStatus(t.Context(), hostile); err == nil {
				t.Errorf("%+v was accepted", hostile)
			}
		}
		waitFor(t, "the status to age", func() bool { s := p.report().Archive; return s.Archiver == state && s.Revision == 7 && s.AgeMillis > 0 })
	}
	p := newMember(t, pods)
	p.start()
	p.joinAndRun(addLearner(t, pods, p))
	requireNoMark(p, "learner")
	promote(t, pods, p.authorization().MemberID)
	awaitReady(p)
	pods[0].member.View().Server.Server.PauseSending()
	requireNoMark(p, "cut off")
	must(t, pods[0].stop())
	p.restartHalted("lost")
	requireNoMark(p, "halted")
}
