package member

import (
	"bytes"
	"context"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/member/crosscheck"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const goodBalance, damagedBalance = "balance=1000000001", "balance=9000000001"

// replaceInDatabase overwrites each occurrence of a text in place, as a bad disk would. etcd must not write meanwhile.
func (p *pod) replaceInDatabase(old, replacement string) {
	p.t.Helper()
	var content []byte
	waitFor(p.t, "the commit of "+old, func() bool {
		content, _ = os.ReadFile(p.layout().Database())
		return bytes.Contains(content, []byte(old))
	})

	file, err := os.OpenFile(p.layout().Database(), os.O_WRONLY, 0)
	must(p.t, err)
	defer func() { must(p.t, file.Close()) }()
	for at := bytes.Index(content, []byte(old)); at >= 0; at = bytes.Index(content, []byte(old)) {
		copy(content[at:], replacement)
		p.succeed(file.WriteAt([]byte(replacement), int64(at)))
	}
}

// compareAsOperator has the pods hash their keys, and waits for that.
func compareAsOperator(t *testing.T, pods ...*pod) {
	t.Helper()
	request := memberapi.CompareRequest{Revision: pods[0].report().Etcd.Revision}
	for _, p := range pods {
		waitFor(t, "an idle member", func() bool { e := p.report().Etcd; return !e.Comparing.Running && e.Revision >= request.Revision })
		request.Round = max(request.Round, p.report().Etcd.Comparing.Round+2) // A member may be starting the next one.
	}

	hasRound := func(h memberapi.KeysHash) bool { return h.Round == request.Round }
	for _, p := range pods {
		request.ClusterID, request.MemberID = p.report().Etcd.ClusterID, p.report().Etcd.MemberID
		waitFor(t, "a hash", func() bool {
			p.succeed(p.control().Compare(t.Context(), request))
			return slices.ContainsFunc(p.report().Etcd.Hashes, hasRound)
		})
	}
}

// readBalance returns what a member serves, or its error.
func (p *pod) readBalance(c *clientv3.Client) string {
	ctx, cancel := context.WithTimeout(p.t.Context(), 200*time.Millisecond)
	defer cancel()
	response, err := c.Get(ctx, "account", clientv3.WithSerializable())
	if err != nil {
		return err.Error()
	}
	return string(response.Kvs[0].Value)
}

// awaitOutvoted fails if the member serves the damaged value in the meantime.
func (p *pod) awaitOutvoted() {
	p.t.Helper()
	c := p.etcd()
	waitFor(p.t, "the verdict", func() bool {
		if got := p.readBalance(c); strings.HasPrefix(got, "balance") {
			p.t.Fatalf("the member serves %s", got)
		}
		e := p.report().Etcd
		return e != nil && e.Withheld == memberapi.WithheldOutvoted
	})

	if got := p.readBalance(c); p.isReady() || strings.HasPrefix(got, "balance") {
		p.t.Fatalf("the outvoted member is ready, or serves %s", got)
	}
}

func newClusterWithBalance(t *testing.T) (victim *pod, others []*pod) {
	leader, followers := waitForLeader(t, newFormedCluster(t, 3))
	putKey(t, leader.etcd(), "account", goodBalance)
	return followers[0], []*pod{leader, followers[1]}
}

// crashAndDamage kills the member's process, damages the balance, and starts it again.
func (p *pod) crashAndDamage() {
	must(p.t, p.stop())
	process := p.spawnUntil(memberapi.StateRunning)
	awaitReady(p)
	process.kill(p.t)

	p.replaceInDatabase(goodBalance, damagedBalance)
	p.start()
}

func TestDamageIsNotServed(t *testing.T) {
	t.Parallel()
	victim, others := newClusterWithBalance(t)
	compareAsOperator(t, others[0], others[1], victim)
	victim.crashAndDamage()
	victim.awaitOutvoted()

	t.Log("A restart does not put it back into service.")
	must(t, victim.stop())
	victim.start()
	victim.awaitOutvoted()

	t.Log("It keeps voting.")
	must(t, others[1].stop())
	waitFor(t, "a write", func() bool { _, err := others[0].etcd().Put(t.Context(), "other", "v"); return err == nil })
	victim.awaitOutvoted()
	others[1].start()
	awaitReady(others...)

	t.Log("A comparison in which it agrees ends that.")
	must(t, victim.stop()) // Otherwise the commit of the last write may copy the damaged value to another page.
	victim.replaceInDatabase(damagedBalance, goodBalance)
	victim.start()
	victim.awaitOutvoted()
	compareAsOperator(t, others[0], others[1], victim)
	awaitReady(victim)
	if got := victim.readBalance(victim.etcd()); got != goodBalance {
		t.Errorf("the member serves %s", got)
	}
}

// TestAgreementOutlastsDefragmentation has the database copied into a new file between the comparison and the damage.
func TestAgreementOutlastsDefragmentation(t *testing.T) {
	t.Parallel()
	for name, defragment := range map[string]func(*pod){
		"by a client": func(p *pod) { p.succeed(p.etcd().Defragment(p.t.Context(), p.etcd().Endpoints()[0])) },
		"by the agent": func(p *pod) {
			e := p.report().Etcd
			p.succeed(p.control().Defragment(p.t.Context(), memberapi.DefragmentRequest{ClusterID: e.ClusterID, MemberID: e.MemberID}))
			waitFor(p.t, "the defragmentation", func() bool { return p.report().Etcd.Defragmented != nil })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			victim, others := newClusterWithBalance(t)
			compareAsOperator(t, others[0], others[1], victim)
			defragment(victim)
			victim.crashAndDamage()
			victim.awaitOutvoted()
		})
	}
}

// TestDamageWithoutEarlierAgreement verifies that the member serves, because the others may be the damaged ones.
func TestDamageWithoutEarlierAgreement(t *testing.T) {
	t.Parallel()
	victim, others := newClusterWithBalance(t)
	must(t, victim.stop())
	victim.start()
	waitFor(t, "the balance", func() bool { return victim.isReady() && victim.readBalance(victim.etcd()) == goodBalance })
	must(t, victim.stop())

	victim.replaceInDatabase(goodBalance, damagedBalance)
	must(t, os.Remove(victim.layout().ComparisonsFile()))
	victim.start()
	awaitReady(victim)

	own, other := victim.report().Etcd.Hashes, others[0].report().Etcd.Hashes
	if len(own) == 0 || own[len(own)-1].Hash == other[len(other)-1].Hash {
		t.Errorf("the operator cannot see the difference between %v and %v", own, other)
	}
}

// TestNeededMemberServesAfterCrash verifies that a comparison never delays the member that completes a serving quorum.
func TestNeededMemberServesAfterCrash(t *testing.T) {
	t.Parallel()
	victim, others := newClusterWithBalance(t)
	must(t, stopPods(victim, others[1]))
	must(t, os.Remove(victim.layout().ComparisonsFile())) // That counts as a crash.
	victim.config.ColdStart.OrdinaryWait = time.Millisecond
	victim.start()

	awaitReady(victim)
	if !strings.Contains(victim.logs.String(), "serving before the keys are compared") {
		t.Error("the member has not noticed that it is needed")
	}
}

// TestMembersCompareByThemselves needs no request of an operator, neither for the first agreement nor after a clean restart.
func TestMembersCompareByThemselves(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for two rounds")
	}
	victim, others := newClusterWithBalance(t)
	others[0].succeed(others[0].etcd().RoleAdd(t.Context(), "accountant"))
	others[0].succeed(others[0].etcd().RoleGrantPermission(t.Context(), "accountant", "/ledger/a", "", clientv3.PermissionType(clientv3.PermRead)))
	for _, p := range append(others, victim) {
		waitFor(t, "the first round", func() bool { return len(p.report().Etcd.Hashes) > 0 })
	}

	must(t, victim.stop())
	victim.replaceInDatabase(goodBalance, damagedBalance)
	victim.replaceInDatabase("/ledger/a", "/ledger/b")
	victim.start()
	waitFor(t, "the verdict", func() bool {
		e := victim.report().Etcd
		return e != nil && e.Withheld == memberapi.WithheldOutvoted && slices.Equal(e.Differences, []string{"roles"})
	})

	for _, p := range others {
		if e := p.report().Etcd; !e.Ready || len(e.Differences) > 0 {
			t.Errorf("a healthy member reports %+v", e)
		}
	}
}

func TestStrangerCannotAskForHashes(t *testing.T) {
	t.Parallel()
	p := newSingleMember(t)
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, "http://"+p.host+":2381"+crosscheck.Path+"?round=9&revision=1", nil)
	must(t, err)
	response, err := new(http.Transport).RoundTrip(request)
	must(t, err)
	defer func() { _ = response.Body.Close() }()

	if round := p.report().Etcd.Comparing.Round; response.StatusCode != http.StatusForbidden || round != 0 {
		t.Errorf("got %s, and the round is %d", response.Status, round)
	}
}
