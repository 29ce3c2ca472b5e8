//go:build envtest

package plugin

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// TestPluginApprove: the very restart that is asked for is approved, with --all one after the other; where nothing is asked
// for it says so.
func TestPluginApprove(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	p := c.personFor("approve")
	wants(t, p.types(1, "", "approve", "demo"), "is not waiting for approval")
	ask := func(o *v1alpha1.EtcdCluster, member string) {
		says(o, v1alpha1.ConditionReady, metav1.ConditionFalse, "AwaitingApproval", member+" must restart")
		says(o, v1alpha1.ConditionStalled, metav1.ConditionTrue, "AwaitingApproval", member+" must restart (x), and spec.update.mode is Supervised. To approve, annotate the EtcdCluster with etcd.quorate.dev/approve="+member+"@0a1b.")
	}
	c.status(func(o *v1alpha1.EtcdCluster) { ask(o, "demo-2") })
	wants(t, p.types(3, "", "status"), "AwaitingApproval (stalled)", p.suggestion("approve demo"))
	wants(t, p.types(0, "", "approve", "--dry-run"), "demo-2 must restart", "Nothing was approved")
	if got := c.object().Annotations[v1alpha1.AnnotationApprove]; got != "" {
		t.Errorf("--dry-run has approved %s", got)
	}
	c.operated(func(o *v1alpha1.EtcdCluster) bool {
		switch o.Annotations[v1alpha1.AnnotationApprove] {
		case "demo-2@0a1b":
			ask(o, "demo-0")
		case "demo-0@0a1b":
			serving(o)
		default:
			return false
		}
		return true
	})
	wants(t, p.types(0, "", "approve", "demo", "--all"), "Approved: demo-2@0a1b", "Approved: demo-0@0a1b", "All voters serve")
}

// TestPluginReplace: it says what is lost, asks, and waits until the member is another one. What would cost the quorum is
// refused.
func TestPluginReplace(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	p := c.personFor("replace")
	wants(t, p.types(4, "n\n", "replace", "demo", "demo-1"), "c0101", "permanently deleted", "nothing was done")
	if got := c.object().Annotations[v1alpha1.AnnotationReplace]; got != "" {
		t.Fatalf("without consent %s is replaced", got)
	}
	c.operated(func(o *v1alpha1.EtcdCluster) bool {
		if o.Annotations[v1alpha1.AnnotationReplace] != "c0101" || o.Status.Members[1].ID != "c0101" {
			return false
		}
		o.Status.Members[1].ID = "c0181"
		return true
	})
	p.types(0, "y\n", "replace", "demo", "demo-1")
	c.status(func(o *v1alpha1.EtcdCluster) { o.Status.Members[0].Ready = false })
	wants(t, p.types(3, "", "replace", "demo", "demo-2", "--yes"), "no quorum")
}

// TestPluginHibernate: it sleeps once it is agreed, and wakes.
func TestPluginHibernate(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.operated(func(o *v1alpha1.EtcdCluster) bool {
		if o.Status.ObservedGeneration == o.Generation {
			return false
		}
		serving(o)
		if o.Spec.Hibernated {
			says(o, v1alpha1.ConditionReady, metav1.ConditionFalse, "Hibernated", "It rests.")
		}
		return true
	})
	asleep := c.personFor("hibernate")
	wants(t, asleep.types(4, "", "hibernate", "demo"), "will be unavailable")
	wants(t, asleep.types(0, "", "hibernate", "demo", "--yes"), "Hibernated: It rests.")
	wants(t, c.personFor("wake").types(0, "", "wake", "demo"), "All voters serve")
	if c.object().Spec.Hibernated {
		t.Error("it sleeps still")
	}
}

// TestPluginRestart: the pods are evicted one at a time, the leader's last, each once all others serve.
func TestPluginRestart(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan struct{})
	var order []string
	go func() { // what a kubelet and the StatefulSet do
		defer close(ended)
		for ctx.Err() == nil {
			pods := &corev1.PodList{}
			_ = server.List(ctx, pods, client.InNamespace(c.namespace))
			for _, p := range pods.Items {
				if p.DeletionTimestamp != nil && server.Delete(ctx, &p, &client.DeleteOptions{GracePeriodSeconds: ptr.To[int64](0)}) == nil {
					order = append(order, p.Name)
					c.pod(p.Name)
				}
			}
		}
	}()
	p := c.personFor("restart")
	wants(t, p.types(2, "", "restart", "demo", "demo-7"), "no member demo-7")
	wants(t, p.types(0, "", "restart", "demo"), "demo-2, demo-1, demo-0", "demo-0 is ready again", "Warning: cannot check")
	stop()
	<-ended
	if got := strings.Join(order, " "); got != "demo-2 demo-1 demo-0" {
		t.Errorf("they restarted as %s", got)
	}
}

// TestPluginRestartRefused: while a new pod would not start, restart refuses, also in a dry run.
func TestPluginRestartRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.status(func(o *v1alpha1.EtcdCluster) {
		says(o, v1alpha1.ConditionStalled, metav1.ConditionTrue, "Unschedulable", "Lower the requests.")
	})
	p := c.personFor("restart")
	for _, flag := range []string{"--dry-run", "--timeout=1s"} {
		wants(t, p.types(3, "", "restart", "demo", flag), "Unschedulable", "Lower the requests.", "Not restarted: demo-0.")
	}
}

// TestPluginWakeWithoutQuorum: a cluster that is not hibernated and has lost quorum is not waking up. One that is waking
// up has no quorum either.
func TestPluginWakeWithoutQuorum(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	p := c.personFor("wake")
	notReady := func(reason string) {
		c.status(func(o *v1alpha1.EtcdCluster) {
			says(o, v1alpha1.ConditionReady, metav1.ConditionFalse, reason, "No member runs.")
			says(o, v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, reason, "No member runs.")
		})
	}
	notReady("QuorumLost")
	wants(t, p.types(3, "", "wake", "demo", "--wait=false"), "is not hibernated", "no quorum", p.suggestion("status demo"))
	notReady("Waking")
	wants(t, p.types(0, "", "wake", "demo", "--wait=false"), "not ready yet")
}

// TestPluginBackup: without a place it asks for one; then it waits until the backup is verified, and goes to the same place the
// next time. One that fails says why.
func TestPluginBackup(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	p := c.personFor("backup")
	wants(t, p.types(2, "", "backup", "demo"), "--store")
	operator(t, &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace}}, &v1alpha1.EtcdBackupList{}, func(b *v1alpha1.EtcdBackup) bool {
		if len(b.Status.Conditions) > 0 {
			return false
		}
		b.Status.ObservedGeneration = b.Generation
		kind, message := v1alpha1.ConditionComplete, "It was read back."
		is, reasonCode := metav1.ConditionTrue, "Done"
		switch b.Name {
		case "bad":
			kind, message = v1alpha1.ConditionFailed, "The store refuses the key."
		case "refused":
			is, reasonCode, message = metav1.ConditionFalse, string(reason.SecretInvalid), "There is no Secret nope."
		}
		b.Status.Conditions = withCondition(b.Status.Conditions, kind, is, reasonCode, message, b.Generation)
		return true
	})
	wants(t, p.types(0, "", "backup", "demo", "--store", "s3://bucket/etcd", "--secret", "keys", "--name", "first"), "read back", "--backup first")
	wants(t, p.types(0, "", "backup", "demo"), "s3://bucket/etcd (from EtcdBackup first)")
	wants(t, p.types(1, "", "backup", "demo", "--name", "bad"), "The store refuses the key.")
	wants(t, p.types(3, "", "backup", "demo", "--name", "refused", "--store", "s3://b", "--secret", "nope"), "There is no Secret nope", "EtcdBackup refused was deleted")
}

// TestPluginRestore: the operator says what would be lost, then the person is asked. Who does not agree leaves nothing
// behind.
func TestPluginRestore(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	p := c.personFor("restore")
	operator(t, &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace}}, &v1alpha1.EtcdRestoreList{}, func(r *v1alpha1.EtcdRestore) bool {
		if r.Status.ObservedGeneration == r.Generation {
			return false
		}
		r.Status.ObservedGeneration = r.Generation
		is, reason, message := metav1.ConditionTrue, "Restored", "The cluster has the backup's data."
		if r.Spec.DryRun {
			is, reason, message = metav1.ConditionFalse, "DryRun", "What was written since 02:30 would be lost."
		}
		r.Status.Conditions = withCondition(r.Status.Conditions, v1alpha1.ConditionComplete, is, reason, message, r.Generation)
		return true
	})
	restores := func() int {
		list := &v1alpha1.EtcdRestoreList{}
		if err := server.List(t.Context(), list, client.InNamespace(c.namespace)); err != nil {
			t.Fatal(err)
		}
		return len(list.Items)
	}
	wants(t, p.types(2, "", "restore", "demo"), "no EtcdBackup")
	wants(t, p.types(2, "", "restore", "demo", "--backup", "first", "--dry-run"), "no EtcdBackup first")
	first := &v1alpha1.EtcdBackup{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "first"},
		Spec:       v1alpha1.EtcdBackupSpec{ClusterName: "demo", BackupTemplate: v1alpha1.BackupTemplate{Store: v1alpha1.BackupStore{URL: "s3://bucket"}}},
	}
	create(t, first)
	first.Status.Conditions = withCondition(nil, v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "It was read back.", first.Generation)
	if err := server.Status().Update(t.Context(), first); err != nil {
		t.Fatal(err)
	}
	wants(t, p.types(0, "", "restore", "demo", "--backup", "first", "--dry-run"), "would be lost")
	wants(t, p.types(4, "no\n", "restore", "demo", "--backup", "first"), "would be lost", "Continue?")
	if n := restores(); n != 0 {
		t.Errorf("%d EtcdRestores stay, and nobody agreed", n)
	}
	wants(t, p.types(0, "yes\n", "restore", "demo", "--backup", "first"), "The cluster has the backup's data.")
	if n := restores(); n != 1 {
		t.Errorf("there are %d EtcdRestores", n)
	}
}

// TestPluginRefused: who lacks a right learns which one, and where to find the Role.
func TestPluginRefused(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	wants(t, c.personFor("logs").types(1, "", "hibernate", "demo", "--yes"), "cannot patch resource", "docs/kubectl-quorate.md")
	if c.object().Spec.Hibernated {
		t.Error("it sleeps")
	}
}

// TestPluginCompletes: kubectl learns what may follow: clusters, members and backups.
func TestPluginCompletes(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	create(t, &v1alpha1.EtcdBackup{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "nightly"},
		Spec:       v1alpha1.EtcdBackupSpec{ClusterName: "demo", BackupTemplate: v1alpha1.BackupTemplate{Store: v1alpha1.BackupStore{URL: "volume://backups"}}},
	})
	p := c.personFor("restore")
	for typed, want := range map[string]string{
		"stat": "status", "status d": "demo", "restart demo demo-": "demo-0\ndemo-1\ndemo-2\n", "restore demo --backup n": "nightly",
	} {
		wants(t, p.types(0, "", append([]string{"__complete"}, strings.Fields(typed)...)...), want)
	}
}
