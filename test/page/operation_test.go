//go:build page

package page

import (
	"context"
	"errors"
	"net"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/clusterstatus"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

var fortyPercent = &v1alpha1.Progress{Percent: 40, CopiedBytes: 819 << 20, TotalBytes: 2 << 30, RemainingSeconds: 35}

const fortyPercentText = "Copied 819 MiB of 2.0 GiB (40%), about 35s left."

// operatedCluster is a real etcd and a page, with an EtcdCluster whose status the test writes.
type operatedCluster struct {
	*fixture
	kube    client.Client
	cluster *v1alpha1.EtcdCluster
}

// browseOperatedCluster starts three members. Its explorer also gets the silentEndpoints, which refuse connections.
func browseOperatedCluster(t *testing.T, silentEndpoints ...string) (*operatedCluster, *browser) {
	members := realetcd.StartCluster(t, "demo-0", "demo-1", "demo-2")
	c := &operatedCluster{fixture: &fixture{TB: t, Client: newEtcdClient(t, members), members: members}}
	c.kube, c.cluster = newOverviewObjects(t)
	dial := func(ctx context.Context, address string) (net.Conn, error) {
		if !strings.HasPrefix(address, "127.") {
			return nil, errors.New("connection refused")
		}
		return (&net.Dialer{}).DialContext(ctx, "tcp", address)
	}
	return c, browseTargets(t, explorer.ResolvedTarget{
		Target: explorer.Target{ID: "demo", Title: "demo (default)"},
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: append(c.Endpoints(), silentEndpoints...), Dial: dial})
		},
		ReadClusterStatus: func(ctx context.Context) clusterstatus.Status {
			return clusterstatus.Read(ctx, c.kube, client.ObjectKeyFromObject(c.cluster))
		},
	})
}

// report writes a status with the conditions of a decision. activeType is Progressing or Stalled.
func (c *operatedCluster) report(
	status v1alpha1.EtcdClusterStatus, activeType, reason, message string, quorum metav1.ConditionStatus, given ...advice.Advice,
) {
	status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: reason, Message: message},
		{Type: v1alpha1.ConditionQuorumAvailable, Status: quorum, Reason: reason, Message: "See condition Ready."},
		{Type: activeType, Status: metav1.ConditionTrue, Reason: reason, Message: message},
	}
	status.Diagnoses = plugintest.Advise(status.Conditions, map[string][]advice.Advice{v1alpha1.ConditionReady: given, activeType: given})
	updated := c.cluster.DeepCopy()
	if err := c.kube.Get(c.Context(), client.ObjectKeyFromObject(updated), updated); err != nil {
		c.Fatal(err)
	}
	updated.Status = status
	if err := c.kube.Update(c.Context(), updated); err != nil {
		c.Fatal(err)
	}
}

// waitForOnlyBanner waits until the page has one notice, with this text, and no headline or failed member beside it.
func (b *browser) waitForOnlyBanner(text string) {
	b.Helper()
	b.WaitUntil("the only notice is "+text, `(notices => notices.length === 1 && notices[0].innerText.includes(`+chromium.Quote(text)+`))(
		[...document.querySelectorAll('.note, .problem, .headline, .member.failed, .records .bad, .loading')].filter(e => e.checkVisibility()))`)
}

// TestProgressOfCopies shows a backup and a new member, which leave the cluster healthy.
func TestProgressOfCopies(t *testing.T) {
	c, b := browseOperatedCluster(t, "http://demo-3.demo.default.svc:2379")
	backup := &v1alpha1.EtcdBackup{ObjectMeta: newObjectMeta("before-upgrade", "default"), Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo"}}
	backup.Status.StartTime, backup.Status.Progress = new(metav1.Now()), fortyPercent
	backup.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReconciling, Reason: "Running",
		Message: `A Job backs up EtcdCluster "demo" to s3://backups/demo/before-upgrade.`}}
	plugintest.Must(t, c.kube.Create(t.Context(), backup))
	b.WaitUntil("the backup has a bar", `document.querySelector('.records progress')?.value === 40`)
	b.WaitForText(fortyPercentText, "3 of 3 voters")
	chromium.Evaluate[bool](b.Tab, `!document.querySelector('.records progress').scrollIntoView({block: 'center'})`)
	b.checkScreen("progress-backup")
	plugintest.Must(t, c.kube.Delete(t.Context(), backup))

	var id string
	// etcd refuses a new member during the first seconds after its start.
	plugintest.Must(t, wait.PollUntilContextTimeout(t.Context(), 200*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		added, err := c.MemberAddAsLearner(ctx, []string{"http://127.0.0.1:2"})
		if err == nil {
			id = etcd.MemberID(added.Member.ID).String()
		}
		return err == nil, nil
	}))
	c.report(v1alpha1.EtcdClusterStatus{Progress: fortyPercent, Members: []v1alpha1.MemberStatus{{Name: "demo-3", ID: id, Role: v1alpha1.RoleJoining}}},
		v1alpha1.ConditionProgressing, "ScalingOut", "Learner demo-3 is catching up with the leader.", metav1.ConditionTrue)
	b.Navigate("demo?screen=overview")
	b.WaitForText("In progress: ScalingOut", fortyPercentText, "Healthy")
	b.WaitUntil("the learner has one card", `(cards => cards.length === 4 && cards.some(e => /demo-3\s+joining\s+Learner/.test(e.innerText)))(
		[...document.querySelectorAll('.member')])`)
	b.checkScreen("progress-learner")
}

// TestOneBanner verifies that a lost quorum, a restore and a move each have one notice, in every view.
func TestOneBanner(t *testing.T) {
	c, b := browseOperatedCluster(t)
	c.put("shop/leader", "shop-7d4b9c-x2x7p")
	b.WaitForText("3 of 3 voters healthy")
	c.members[1].Close()
	c.members[2].Close()
	c.report(v1alpha1.EtcdClusterStatus{}, v1alpha1.ConditionStalled, "QuorumLost",
		"Quorum is lost and does not come back by itself: 2 of 3 members have no data.", metav1.ConditionFalse, advice.Resume, advice.Advice{
			Name: "Recover", Text: "Recover from the survivor. This deletes the writes that it lacks.", DeletesData: true,
			Command: "kubectl quorate -n prod restore demo --survivor", Link: output.DocsURL("lost-quorum.md"),
		})
	b.WaitForText("Action required: QuorumLost", "No quorum")
	b.WaitUntil("each command appears once, with a button, and the second has the mark", `(all => all.length === 2 &&
		all.every((e, i) => e.querySelector('button') && !!e.querySelector('.deletes') === (i === 1)) &&
		all[1].querySelector('code').innerText === 'kubectl quorate -n prod restore demo --survivor' &&
		document.body.innerText.split('--survivor').length === 2)([...document.querySelectorAll('.advice > div')])`)
	b.checkScreen("lost-quorum")
	b.Click("Keys")
	b.WaitForText("Not live", "may be out of date")
	b.waitForOnlyBanner("Action required: QuorumLost")
	b.checkScreen("lost-quorum-keys")

	restoring := v1alpha1.EtcdClusterStatus{Record: v1alpha1.ClusterRecord{Restore: &v1alpha1.RestoreRecord{Name: "back", Source: v1alpha1.RestoreSourceBackup}}}
	c.report(restoring, v1alpha1.ConditionProgressing, "StoppingForRestore", "Stopping all members to replace their data.", metav1.ConditionTrue)
	b.Click("Overview")
	b.waitForOnlyBanner("Stopping all members")
	c.members[0].Close()
	restoring.Progress = fortyPercent
	c.report(restoring, v1alpha1.ConditionProgressing, "Restoring",
		"A Job reads the backup s3://backups/demo/nightly-7, and copies it to the members.", metav1.ConditionFalse)
	b.WaitForText("Restore in progress")
	b.waitForOnlyBanner(fortyPercentText)
	b.WaitUntil("the banner has a bar", `document.querySelector('.operation progress').value === 40`)
	b.checkScreen("restore")
	b.Click("Keys")
	b.WaitForText("The keys cannot be read")
	b.waitForOnlyBanner(fortyPercentText)
	b.checkScreen("restore-keys")
	b.Click("Leases")
	b.WaitForText("This view needs members")
	b.waitForOnlyBanner(fortyPercentText)

	c.report(v1alpha1.EtcdClusterStatus{Progress: fortyPercent, Move: &v1alpha1.MoveStatus{Phase: v1alpha1.MoveCopying}},
		v1alpha1.ConditionProgressing, "Moving", "Copying the old etcd to the members.", metav1.ConditionFalse)
	b.Navigate("demo?screen=overview")
	b.waitForOnlyBanner("Move in progress")
	b.checkScreen("progress-move")

	// Without an operation that explains it, the failure is an error again.
	c.report(v1alpha1.EtcdClusterStatus{}, v1alpha1.ConditionProgressing, "MembersUnreachable", "The operator cannot reach a member.", metav1.ConditionUnknown)
	b.WaitForText("No answer")
	for _, message := range b.TakeConsoleErrors() {
		t.Error("console error: " + message)
	}
}
