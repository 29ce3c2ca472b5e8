//go:build page

package page

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/clusterstatus"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

const shownLeaderJS = `document.querySelector('.member.leader h3')?.innerText`

// chartValueJS returns an expression for the number in the caption of a chart.
func chartValueJS(title string) string {
	return fmt.Sprintf(`parseFloat([...document.querySelectorAll('figcaption')].find(e => e.innerText.startsWith(%q))?.lastChild.lastChild.data)`, title)
}

// TestOverview kills the leader while the page is open, and later all other members.
func TestOverview(t *testing.T) {
	members := realetcd.StartProcesses(t, "quota-backend-bytes: 268435456", "demo-0", "demo-1", "demo-2")
	endpoints := []string{members[0].ClientURL, members[1].ClientURL, members[2].ClientURL}
	etcd := newEtcdClient(t, []*realetcd.Member{{ClientURL: endpoints[0]}, {ClientURL: endpoints[1]}, {ClientURL: endpoints[2]}})
	kube, cluster := newOverviewObjects(t)
	setConditions := func(conditions ...metav1.Condition) {
		cluster.Status.Conditions = conditions
		if err := kube.Update(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
	}
	// askLeader asks etcd directly, without the explorer. A new leader reports the former term until it has applied an entry of its own.
	askLeader := func(candidates []*realetcd.Process, formerTerm uint64) (leader *realetcd.Process, term uint64) {
		err := wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
			for _, m := range candidates {
				if s, err := etcd.Status(ctx, m.ClientURL); err == nil && s.Leader == s.Header.MemberId && s.RaftTerm > formerTerm {
					leader, term = m, s.RaftTerm
				}
			}
			return leader != nil, nil
		})
		if err != nil {
			t.Fatal(err)
		}
		return leader, term
	}
	askLeader(members, 0)
	writerCtx, stopWriter := context.WithCancel(t.Context())
	defer stopWriter()
	go wait.UntilWithContext(writerCtx, func(ctx context.Context) {
		ctx, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
		defer cancel()
		_, _ = etcd.Put(ctx, "load", strings.Repeat("x", 16<<10))
	}, 15*time.Millisecond)
	b := launchOverview(t, endpoints, func(ctx context.Context) clusterstatus.Status {
		return clusterstatus.Read(ctx, kube, client.ObjectKeyFromObject(cluster))
	})

	b.WaitForText("Healthy", "3 of 3 voters healthy. 1 may fail", "worker-2", "Lag", "Term", "3.7.", "of 256 MiB quota", "Steady", "latest 5 of 7", "nightly-7")
	b.WaitUntil("only this cluster's latest backups are listed", `!/nightly-[28]/.test(document.body.innerText)`)
	for _, title := range []string{"Writes per second", "Mean fsync time", "Mean commit time", "Database size"} {
		b.WaitUntil(title+" has a value", chartValueJS(title)+" > 0")
	}
	b.checkScreen("overview")

	killed, formerTerm := askLeader(members, 0)
	b.WaitUntil("the leader is marked", shownLeaderJS+" === "+chromium.Quote(killed.Name))
	changes := chromium.Evaluate[int](b.Tab, chartValueJS("Leader changes"))
	killed.Kill()
	leader, term := askLeader(slices.DeleteFunc(slices.Clone(members), func(m *realetcd.Process) bool { return m == killed }), formerTerm)
	b.WaitForText(killed.Name+" does not answer", fmt.Sprintf("%s was elected leader in term %d", leader.Name, term))
	b.WaitForText("Degraded", "2 of 3 voters healthy. None may")
	b.WaitUntil("the new leader is marked", shownLeaderJS+" === "+chromium.Quote(leader.Name))
	b.WaitUntil("the election is counted", fmt.Sprint(chartValueJS("Leader changes"), " > ", changes))
	b.checkScreen("overview-election")

	b.Click("Keys")
	killed.Start(t)
	b.WaitForText("load")
	b.Click("Overview")
	b.WaitForText(killed.Name+" is healthy", "1 may fail", "was elected leader") // The history survives a visit to another view.
	b.EmulateDisplay("light", 1100, 630)
	const revisionJS = `Number(document.body.innerText.match(/Revision\s+(\d+)/)[1])`
	b.WaitUntil("writes continue", fmt.Sprint(revisionJS, " > ", chromium.Evaluate[int](b.Tab, revisionJS)+100))
	b.saveDocsScreenshot("explorer-overview")
	stopWriter()

	status, err := etcd.Status(t.Context(), endpoints[0])
	if err == nil {
		_, err = pb.NewMaintenanceClient(etcd.ActiveConnection()).Alarm(t.Context(),
			&pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, Alarm: pb.AlarmType_NOSPACE, MemberID: status.Header.MemberId})
	}
	if err != nil {
		t.Fatal(err)
	}
	setConditions(metav1.Condition{Type: "Ready", Status: "False", Reason: "Defragmenting", Message: "Defragmenting demo-0."},
		metav1.Condition{Type: "Progressing", Status: "True", Reason: "Defragmenting"})
	b.WaitForText("Writes are rejected", "Alarm NOSPACE on demo-0 was raised", "In progress: Defragmenting")

	// With one endpoint, as for a control plane, that member's metrics tell the state of its peers.
	single := launchOverview(t, endpoints[:1], nil)
	single.WaitForText("3 of 3 voters healthy", "no endpoint for this member")
	single.WaitUntil("unknown values are left out", `!/Node|Conditions|Backups/.test(document.body.innerText)`)
	members[1].Kill()
	members[2].Kill()
	single.WaitForText("demo-1 is disconnected", "No quorum", "1 of 3 voters reachable. An election needs 2.", "Alarm NOSPACE on demo-0")
	single.checkScreen("overview-no-quorum")

	b.WaitForText("No quorum")
	members[0].Kill()
	setConditions(metav1.Condition{Type: "Stalled", Status: "True", Reason: "QuorumLost", Message: "No member is running."})
	b.WaitForText("connection refused", "Action required: QuorumLost")
	b.WaitUntil("no stale member is shown", `!document.querySelector('.member')`)
	b.checkScreen("overview-down")
	for _, m := range members {
		m.Start(t)
	}
	b.WaitForText("3 of 3 voters healthy")
	for _, message := range append(b.TakeConsoleErrors(), single.TakeConsoleErrors()...) {
		t.Error("console error: " + message)
	}
}

// TestHeadlineCoversBackups verifies that a cluster is not called healthy while BackupHealthy is false.
func TestHeadlineCoversBackups(t *testing.T) {
	member := realetcd.StartProcesses(t, "", "demo-0")[0]
	kube, cluster := newOverviewObjects(t)
	b := launchOverview(t, []string{member.ClientURL}, func(ctx context.Context) clusterstatus.Status {
		return clusterstatus.Read(ctx, kube, client.ObjectKeyFromObject(cluster))
	})
	check := func(status metav1.ConditionStatus, cause, headline string) {
		cluster.Status.Conditions = []metav1.Condition{{Type: "BackupHealthy", Status: status, Reason: cause, Message: "The bootstrap reads another store."}}
		if err := kube.Update(t.Context(), cluster); err != nil {
			t.Fatal(err)
		}
		b.WaitForText(cause)
		b.WaitUntil("the headline is "+headline, `document.querySelector('.headline')?.innerText === `+chromium.Quote(headline))
	}
	check(metav1.ConditionUnknown, "CheckingRecovery", "Healthy")
	check(metav1.ConditionFalse, "RecoveryBroken", "Backups are broken")
	b.checkScreen("overview-backups-broken")
}

// TestOnlyDocumentationIsLinked shows a condition that quotes a hostile address.
func TestOnlyDocumentationIsLinked(t *testing.T) {
	runbook := output.DocsURL("lost-quorum.md#a-log-entry-crashes-etcd")
	message := "etcd says: visit https://example.com/docs/fix.md or " + output.DocsURL("../../../../../other/fix.md") + ". See " + runbook + "."
	b := launchOverview(t, []string{realetcd.StartCluster(t, "demo-0")[0].ClientURL}, func(context.Context) clusterstatus.Status {
		return clusterstatus.Status{
			Conditions: []metav1.Condition{{Type: "Stalled", Status: "True", Reason: "QuorumLost", Message: message}},
			Operation:  &clusterstatus.Operation{Reason: "QuorumLost", Message: message, Stalled: true},
			Backups:    []clusterstatus.Backup{{Name: "first", Time: metav1.Now(), Stalled: true, Message: message}},
		}
	})
	b.WaitForText(message, "1 of 1 voter healthy")
	b.WaitUntil("each message has one link", `(links => links.length === 3 && links.every(a => a.href === `+chromium.Quote(runbook)+`))(
		[...document.links].filter(a => a.origin !== location.origin))`)
	b.checkScreen("overview-links")
}

// launchOverview opens an explorer with one target, which starts on its overview.
func launchOverview(t *testing.T, endpoints []string, readStatus func(context.Context) clusterstatus.Status) *browser {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	server := &explorer.LocalServer{Listener: listener, Targets: []explorer.ResolvedTarget{{
		Target: explorer.Target{ID: "demo", Title: "demo (default)"}, ReadClusterStatus: readStatus,
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: endpoints})
		},
	}}}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(t.Context()) })
	t.Cleanup(serving.Wait)
	b := &browser{chromium.Launch(t, server.URL())}
	b.EmulateDisplay("light", viewportWidth, viewportHeight)
	return b
}

// newOverviewObjects returns a fake Kubernetes with an EtcdCluster, its pods, seven backups, and one of another cluster.
func newOverviewObjects(t *testing.T) (client.Client, *v1alpha1.EtcdCluster) {
	scheme := runtime.NewScheme()
	if err := errors.Join(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	cluster := &v1alpha1.EtcdCluster{ObjectMeta: newObjectMeta("demo", "default")}
	cluster.Status.Conditions = []metav1.Condition{
		{Type: "Ready", Status: "True", Reason: "Steady", Message: "All voters are healthy."},
		{Type: "Stalled", Status: "False", Reason: "Steady", Message: "No action required."},
	}
	builder := fake.NewClientBuilder().WithScheme(scheme).WithObjects(cluster)
	for i := range 3 {
		pod := newPod(fmt.Sprint("demo-", i), "member")
		pod.Labels, pod.Spec.NodeName = map[string]string{v1alpha1.LabelCluster: "demo", "app.kubernetes.io/component": "member"}, fmt.Sprint("worker-", i+1)
		builder.WithObjects(pod)
	}
	for i, clusterName := range append(slices.Repeat([]string{"demo"}, 7), "other") {
		backup := &v1alpha1.EtcdBackup{ObjectMeta: newObjectMeta(fmt.Sprint("nightly-", i+1), "default")}
		backup.Spec.ClusterName, backup.Status.DisplaySize = clusterName, "21MiB"
		backup.Status.StartTime = new(metav1.Date(2026, 12, i+1, 2, 30, 0, 0, time.UTC))
		backup.Status.Conditions = []metav1.Condition{{Type: "Complete", Status: "True", Reason: "Complete"}}
		builder.WithObjects(backup)
	}
	return builder.Build(), cluster
}
