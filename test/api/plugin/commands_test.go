//go:build envtest

package plugin

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestPluginApprove verifies that approve fails if no restart is pending, and that --all approves each pending restart
// in turn.
func TestPluginApprove(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	user := c.newUserFor("approve")
	assertContains(t, user.run(1, "", "approve", "demo"), "is not waiting for approval")
	requestApproval := func(o *v1alpha1.EtcdCluster, member string) {
		setCondition(o, v1alpha1.ConditionReady, metav1.ConditionFalse, "AwaitingApproval", member+" must restart")
		setCondition(o, v1alpha1.ConditionStalled, metav1.ConditionTrue, "AwaitingApproval", member+" must restart")
		o.Status.PendingApproval = &v1alpha1.PendingApproval{Member: member, Change: "0a1b", Value: member + "@0a1b"}
		o.Status.Diagnoses = plugintest.Advise(o.Status.Conditions, map[string][]advice.Advice{
			v1alpha1.ConditionStalled: {{Name: "Approve", Text: "Approve it.", Command: "kubectl quorate -n " + o.Namespace + " approve demo"}},
		})
	}
	c.updateStatus(func(o *v1alpha1.EtcdCluster) { requestApproval(o, "demo-2") })
	assertContains(t, user.run(3, "", "status"), "AwaitingApproval (stalled)", user.suggestedCommand("approve demo"))
	assertContains(t, user.run(0, "", "approve", "--dry-run"), "demo-2 must restart", "Nothing was approved")
	if got := c.getObject().Annotations[v1alpha1.AnnotationApprove]; got != "" {
		t.Errorf("--dry-run has approved %s", got)
	}
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		switch o.Annotations[v1alpha1.AnnotationApprove] {
		case "demo-2@0a1b":
			requestApproval(o, "demo-0")
		case "demo-0@0a1b":
			setReadyStatus(o)
		default:
			return false
		}
		return true
	})
	assertContains(t, user.run(0, "", "approve", "demo", "--all"), "Approved: demo-2@0a1b", "Approved: demo-0@0a1b", "All voters serve")
}

// TestPluginReplace verifies that replace describes the data loss, asks for confirmation and waits for the new member
// ID. It must reject a replacement that would lose quorum.
func TestPluginReplace(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	user := c.newUserFor("replace")
	assertContains(t, user.run(4, "n\n", "replace", "demo", "demo-1"), "c0101", "permanently deleted", "nothing was done")
	if got := c.getObject().Annotations[v1alpha1.AnnotationReplace]; got != "" {
		t.Fatalf("without confirmation %s is replaced", got)
	}
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		if o.Annotations[v1alpha1.AnnotationReplace] != "c0101" || o.Status.Members[1].ID != "c0101" {
			return false
		}
		o.Status.Members[1].ID = "c0181"
		return true
	})
	user.run(0, "y\n", "replace", "demo", "demo-1")
	c.updateStatus(func(o *v1alpha1.EtcdCluster) { o.Status.Members[0].Ready = false })
	assertContains(t, user.run(3, "", "replace", "demo", "demo-2", "--yes"), "no quorum")
}

// TestPluginHibernate verifies that hibernate requires confirmation, and that wake reverts it.
func TestPluginHibernate(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		if o.Status.ObservedGeneration == o.Generation {
			return false
		}
		setReadyStatus(o)
		if o.Spec.Hibernated {
			setCondition(o, v1alpha1.ConditionReady, metav1.ConditionFalse, "Hibernated", "It rests.")
		}
		return true
	})
	hibernateUser := c.newUserFor("hibernate")
	assertContains(t, hibernateUser.run(4, "", "hibernate", "demo"), "will be unavailable")
	assertContains(t, hibernateUser.run(0, "", "hibernate", "demo", "--yes"), "Hibernated: It rests.")
	assertContains(t, c.newUserFor("wake").run(0, "", "wake", "demo"), "All voters serve")
	if c.getObject().Spec.Hibernated {
		t.Error("the cluster is still hibernated")
	}
}

// TestPluginRestartWhileStalled verifies that restart shows why the rollout is on hold, and that the request stays.
func TestPluginRestartWhileStalled(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startFakeOperator(func(o *v1alpha1.EtcdCluster) bool {
		if o.Status.ObservedGeneration == o.Generation {
			return false
		}
		o.Status.ObservedGeneration = o.Generation
		setCondition(o, v1alpha1.ConditionStalled, metav1.ConditionTrue, "Unschedulable", "Lower the requests.")
		return true
	})
	user := c.newUserFor("restart")
	user.run(2, "", "restart", "demo", "demo-0")
	assertContains(t, user.run(3, "", "restart", "demo"), "Unschedulable", "Lower the requests.", "The request stays")
}

// TestPluginWakeWithoutQuorum verifies that wake distinguishes a cluster that has lost quorum from one that is still
// waking up, and that history does not wait for such a cluster.
func TestPluginWakeWithoutQuorum(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	user := c.newUserFor("wake")
	setNotReady := func(reason string) {
		c.updateStatus(func(o *v1alpha1.EtcdCluster) {
			setCondition(o, v1alpha1.ConditionReady, metav1.ConditionFalse, reason, "No member runs.")
			setCondition(o, v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, reason, "No member runs.")
		})
	}
	setNotReady("QuorumLost")
	assertContains(t, user.run(3, "", "wake", "demo", "--wait=false"), "is not hibernated", "no quorum", user.suggestedCommand("status demo"))
	c.updateStatus(func(o *v1alpha1.EtcdCluster) {
		setCondition(o, v1alpha1.ConditionStalled, metav1.ConditionTrue, "QuorumLost", "No member runs.")
	})
	assertContains(t, user.run(3, "", "history", "demo"), "no quorum, so its keys cannot be read", user.suggestedCommand("status demo"))
	c.updateStatus(func(o *v1alpha1.EtcdCluster) { o.Status.Conditions = nil })
	setNotReady("Waking")
	assertContains(t, user.run(0, "", "wake", "demo", "--wait=false"), "not ready yet")
}

// TestPluginBackup verifies that the first backup requires --store, that later backups reuse that store, and that the
// command waits for the result and reports failures.
func TestPluginBackup(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	user := c.newUserFor("backup")
	assertContains(t, user.run(2, "", "backup", "demo"), "kind: EtcdBackupStore")
	createStore(t, c.namespace)
	prototype := &v1alpha1.EtcdBackup{Namespace: c.namespace}
	startFakeController(t, prototype, &v1alpha1.EtcdBackupList{}, func(b *v1alpha1.EtcdBackup) bool {
		if len(b.Status.Conditions) > 0 {
			return false
		}
		b.Status.ObservedGeneration = b.Generation
		conditionType, message := v1alpha1.ConditionComplete, "It was read back."
		status, conditionReason := metav1.ConditionTrue, "Done"
		switch b.Name {
		case "bad":
			conditionType, message = v1alpha1.ConditionFailed, "The store refuses the key."
		case "refused":
			status, conditionReason, message = metav1.ConditionFalse, string(reason.SecretInvalid), "There is no Secret nope."
		}
		b.Status.Conditions = withCondition(b.Status.Conditions, conditionType, status, conditionReason, message, b.Generation)
		return true
	})
	assertContains(t, user.run(0, "", "backup", "demo", "--name", "first"), "read back", "--backup first")
	assertContains(t, user.run(0, "", "backup", "demo"), "main (s3://main), settings from EtcdBackup first")
	assertContains(t, user.run(1, "", "backup", "demo", "--name", "bad"), "The store refuses the key.")
	assertContains(t, user.run(3, "", "backup", "demo", "--name", "refused", "--store", "main"),
		"There is no Secret nope", "EtcdBackup refused was deleted")
}

// TestPluginRestore verifies that restore prints the operator's preview before the prompt, and leaves no EtcdRestore
// behind if the user declines.
func TestPluginRestore(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.updateStatus(func(o *v1alpha1.EtcdCluster) { o.Status.ClusterID = "c01" })
	user := c.newUserFor("restore")
	prototype := &v1alpha1.EtcdRestore{Namespace: c.namespace}
	startFakeController(t, prototype, &v1alpha1.EtcdRestoreList{}, func(r *v1alpha1.EtcdRestore) bool {
		if r.Status.ObservedGeneration == r.Generation {
			return false
		}
		r.Status.ObservedGeneration = r.Generation
		status, reason, message := metav1.ConditionTrue, "Restored", "The cluster has the backup's data."
		if r.Spec.DryRun {
			status, reason, message = metav1.ConditionFalse, "DryRun", "What was written since 02:30 would be lost."
		}
		r.Status.Conditions = withCondition(r.Status.Conditions, v1alpha1.ConditionComplete, status, reason, message, r.Generation)
		return true
	})
	countRestores := func() int {
		list := &v1alpha1.EtcdRestoreList{}
		if err := server.List(t.Context(), list, client.InNamespace(c.namespace)); err != nil {
			t.Fatal(err)
		}
		return len(list.Items)
	}
	assertContains(t, user.run(2, "", "restore", "demo"), "no EtcdBackup")
	assertContains(t, user.run(2, "", "restore", "demo", "--backup", "first", "--dry-run"), "no EtcdBackup first")
	backup := &v1alpha1.EtcdBackup{
		Namespace: c.namespace, Name: "first",
		Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo", StoreName: "main"},
	}
	createObjects(t, backup)
	createStore(t, c.namespace)
	backup.Status.StoreURL, backup.Status.Location = "s3://main", "s3://main/"+c.namespace+"/demo/first.u1"
	backup.Status.Conditions = withCondition(nil, v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "It was read back.", backup.Generation)
	if err := server.Status().Update(t.Context(), backup); err != nil {
		t.Fatal(err)
	}
	assertContains(t, user.run(0, "", "restore", "demo", "--backup", "first", "--dry-run"), "would be lost")
	assertContains(t, user.run(4, "no\n", "restore", "demo", "--backup", "first"), "would be lost", "Continue?")
	if n := countRestores(); n != 0 {
		t.Errorf("%d EtcdRestores remain without confirmation", n)
	}
	assertContains(t, user.run(0, "yes\n", "restore", "demo", "--backup", "first"), "timeline c01", "[4/4]", "The cluster has the backup's data.")
	if n := countRestores(); n != 1 {
		t.Errorf("there are %d EtcdRestores", n)
	}
}

// TestPluginRefused verifies that a Forbidden error names the missing permission and links to the documentation.
func TestPluginRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	assertContains(t, c.newUserFor("logs").run(1, "", "hibernate", "demo", "--yes"), "cannot patch resource", "/blob/main/docs/kubectl-quorate.md")
	if c.getObject().Spec.Hibernated {
		t.Error("the cluster was hibernated without permission")
	}
}

// TestPluginCompletes verifies shell completion of commands, clusters, members and backups.
func TestPluginCompletes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	createObjects(t, &v1alpha1.EtcdBackup{
		Namespace: c.namespace, Name: "nightly",
		Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo", StoreName: "main"},
	})
	user := c.newUserFor("restore")
	createStore(t, c.namespace)
	for input, want := range map[string]string{
		"stat": "status", "status d": "demo", "replace demo demo-": "demo-0\ndemo-1\ndemo-2\n", "restore demo --backup n": "nightly",
		"restore demo --store m": "main", "download x --from d": "demo",
	} {
		assertContains(t, user.run(0, "", append([]string{"__complete"}, strings.Fields(input)...)...), want)
	}
}
