package importer

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/realetcd"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/tier"
)

const undoStatefulSet = "kubectl quorate import old --into demo --undo"

// TestMoveStatefulSet moves a Bitnami release with a password.
func TestMoveStatefulSet(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a", "b", "c")
	f.enableAuth()
	f.must(f.run(importStatefulSet + " --dry-run"))
	f.requireOutput("kind: EtcdCluster", "plaintext: WithPassword", "size: 4Gi", "Service old will select", "Nothing was done")
	f.requireRestored()

	f.must(f.run(importStatefulSet + " --prepare"))
	f.requireOutput(fmt.Sprintf("Expected pause of writes: %s", estimatePause(0, 3000)), "APISIX", "To go back: "+undoStatefulSet)
	f.requireWritable(true)
	secret, job := get[corev1.Secret](f, "demo-import"), get[v1alpha1.EtcdCluster](f, "demo").Spec.Bootstrap.Job
	if !strings.HasSuffix(string(secret.Data["endpoints"]), ",http://old-2.old-headless.prod.svc:2379") || string(secret.Data["username"]) != "root" ||
		len(secret.OwnerReferences) != 1 || job.Metadata.Labels["old-client"] != "true" {
		t.Errorf("the Job has the Secret %+v and the settings %+v", secret, job)
	}
	f.stdin = "no\n"
	plugintest.RequireExitCode(t, f.run("old --into demo"), exit.NotConfirmed, "To continue: kubectl quorate import old --into demo")
	f.requireWritable(true)

	f.whenFenced(func(*v1alpha1.EtcdCluster) {
		if s := get[corev1.Service](f, "old").Spec; s.Selector["app"] != "" && !s.PublishNotReadyAddresses {
			t.Error("the Service drops the old pods once their probes fail")
		}
	})
	f.must(f.run(importStatefulSet))
	f.requireOutput("Writes paused for ", "old has moved to demo, which accepts writes", "old --into demo --print-old-names | kubectl apply -f -")
	if out := fmt.Sprint(f.sess.Out); strings.Contains(out, "ALL clients") {
		t.Errorf("the output is:\n%s", out)
	}
	f.requireOpen()
	f.requireRedirected()

	for _, args := range []string{importStatefulSet, "old --yes"} {
		plugintest.RequireExitCode(t, f.run(args+" --undo"), exit.Stalled, "cannot be undone")
	}
	f.must(f.api.Delete(t.Context(), get[v1alpha1.EtcdCluster](f, "demo")))
	plugintest.RequireExitCode(t, f.run(importStatefulSet+" --undo"), exit.Stalled, "cannot be undone")
	plugintest.RequireExitCode(t, f.run("old --into other --yes"), exit.Stalled, "was moved to EtcdCluster demo")
	f.requireWritable(false)

	set := get[appsv1.StatefulSet](f, "old") // The guide describes this way back to the old data.
	set.Annotations[v1alpha1.AnnotationMovedTo] = strings.Replace(set.Annotations[v1alpha1.AnnotationMovedTo], `,"open":true`, "", 1)
	f.must(f.api.Update(t.Context(), set))
	f.must(f.run(importStatefulSet + " --undo"))
	if f.requireWritable(true); get[corev1.Service](f, "old").Spec.Selector["app"] == "" {
		t.Error("the Service is not restored")
	}
	get[corev1.PersistentVolumeClaim](f, "data-demo-0")
}

// TestEditAfterPrepare verifies that a prepared cluster is not used for a file that has changed since.
func TestEditAfterPrepare(t *testing.T) {
	t.Parallel()
	const args = "old -f - --yes"
	f := newFixture(t, "a")
	f.must(f.run(args + " --prepare"))
	prepared := get[v1alpha1.EtcdCluster](f, "demo").UID
	if f.must(f.run(args + " --prepare")); get[v1alpha1.EtcdCluster](f, "demo").UID != prepared {
		t.Error("the same file was rehearsed again")
	}
	f.stdin = strings.Replace(f.stdin, "8Gi", "9Gi", 1)
	f.must(f.run(args))
	if size := f.requireOpen().Spec.Storage.Size; size.String() != "9Gi" {
		t.Errorf("the volumes have %s", &size)
	}
}

// TestNetworkIsolation verifies that a move neither opens a source that a NetworkPolicy protects, nor cuts off its clients.
func TestNetworkIsolation(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	admit := func(name string, pods map[string]string, from ...networkingv1.NetworkPolicyPeer) *networkingv1.NetworkPolicy {
		policy := &networkingv1.NetworkPolicy{ObjectMeta: named(name), Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: pods}, PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress: []networkingv1.NetworkPolicyIngressRule{{From: from, Ports: []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromInt32(2379))}}}},
		}}
		f.create(policy)
		return policy
	}
	oldPods, clients := map[string]string{"app": "etcd"}, networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{}}
	admit("clients", oldPods, clients)
	admit("monitoring", nil, clients)
	everyone := admit("everyone", oldPods)
	if f.must(f.run(importStatefulSet + " --dry-run")); strings.Contains(fmt.Sprint(f.sess.Out), "Restricted") {
		t.Error("the new cluster is restricted, although everyone reaches the old one")
	}
	f.must(f.api.Delete(t.Context(), everyone))
	plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Stalled, "no NetworkPolicy admits its clients")
	f.requireRestored()

	admit("new", map[string]string{v1alpha1.LabelCluster: "demo"}, clients)
	if f.must(f.run(importStatefulSet)); f.requireOpen().Spec.NetworkPolicy.Ingress != v1alpha1.IngressRestricted {
		t.Error("every pod reaches the new cluster")
	}
}

func sweepStride() int {
	if testing.Short() {
		return 7
	}
	return 1
}

// killAtEachWrite kills a command before and after each of its writes, and calls check with the state that it has left.
func killAtEachWrite(f *fixture, args string, prepare, check func()) {
	for last := 0; !f.Failed(); last += sweepStride() {
		f.disarm()
		f.resetKubernetes()
		prepare()
		count := -1
		if err := f.runUntil(args, func(client.Object) bool { count++; return count == last }); !errors.Is(err, errKilled) {
			if f.must(err); last < 20 {
				f.Errorf("the command has only %d writes", last/2)
			}
			return
		}
		f.Logf("killed at step %d", last)
		check()
	}
}

// TestKillAndRepeat verifies that a killed command continues, unless it was killed just before it raised the fence.
func TestKillAndRepeat(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	killAtEachWrite(f, importStatefulSet, func() {}, func() {
		target := &v1alpha1.EtcdCluster{}
		if f.find("demo", target) && decodeRecord(target).IsFenced && len(f.listFences()) == 0 {
			plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Failed, "The move is canceled")
			f.requireRestored()
		}
		f.must(f.run(importStatefulSet))
		f.requireOutput("--print-old-names")
		f.requireOpen()
		f.requireRedirected()
		f.requireWritable(false)
	})
}

// TestKillUndo verifies that --undo can be repeated, and that an import can follow half of it.
func TestKillUndo(t *testing.T) {
	tier.Declare(t, 6*tier.Seconds)
	t.Parallel()
	for _, next := range []string{" --undo", ""} {
		t.Run("then"+next, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, "a")
			killAtEachWrite(f, importStatefulSet+" --undo", func() {
				f.create(&corev1.Secret{ObjectMeta: named("demo-client-ca")})
				f.runUntilStopped(importStatefulSet)
			}, func() {
				if f.must(f.run(importStatefulSet + next)); next == "" {
					f.requireOpen()
					f.requireRedirected()
					return
				}
				f.requireRestored()
				get[corev1.Secret](f, "demo-client-ca")
			})
		})
	}
}

// TestUndoWaitsForTarget verifies that the source stays fenced while a member of the target may serve a redirected client.
func TestUndoWaitsForTarget(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	pod := get[corev1.Pod](f, "demo-0")
	pod.Finalizers = []string{"example.com/slow"}
	f.must(f.api.Update(t.Context(), pod))
	plugintest.RequireExitCode(t, f.run(importStatefulSet+" --undo --timeout 1s"), exit.Stalled, "The way back is not complete", undoStatefulSet)
	f.requireOutput("Waiting for the pods of demo to stop")
	f.requireWritable(false)
	pod = get[corev1.Pod](f, "demo-0")
	pod.Finalizers = nil
	f.must(f.api.Update(t.Context(), pod))
	f.must(f.run(importStatefulSet + " --undo"))
	f.requireRestored()
}

// TestUndoLosesRace verifies that a target is not deleted if another command lets it open at the same moment.
func TestUndoLosesRace(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	f.onWrite = func(client.Object) error {
		f.onWrite = nil
		c := get[v1alpha1.EtcdCluster](f, "demo")
		c.Annotations[v1alpha1.AnnotationSourceStopped] = "any"
		return f.api.Update(t.Context(), c)
	}
	plugintest.RequireExitCode(t, f.run(importStatefulSet+" --undo"), exit.Stalled, "cannot be undone")
	get[v1alpha1.EtcdCluster](f, "demo")
	f.requireWritable(false)
}

// TestUndoWithoutTarget verifies that the source has all that --undo needs, and that volumes without a record stay.
func TestUndoWithoutTarget(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	plugintest.RequireExitCode(t, f.run("old --into other --yes --undo"), exit.Stalled, "being moved to EtcdCluster demo")
	f.must(f.api.Delete(t.Context(), get[v1alpha1.EtcdCluster](f, "demo")))
	f.must(f.run("old --undo --yes"))
	f.requireWritable(true)
	if set := get[appsv1.StatefulSet](f, "old"); *set.Spec.Replicas != 1 || get[corev1.Service](f, "old").Spec.Selector["app"] == "" {
		t.Error("the source is not restored")
	}
	get[corev1.PersistentVolumeClaim](f, "data-demo-0")
}

// TestUndoKeepsLaterVolumes verifies that the record of a canceled move does not delete the data of a later cluster with that name.
func TestUndoKeepsLaterVolumes(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.must(f.run(importStatefulSet + " --prepare"))
	_ = f.runUntil(importStatefulSet+" --undo", func(o client.Object) bool { return o.GetName() == "data-demo-0" })
	pvc := get[corev1.PersistentVolumeClaim](f, "data-demo-0")
	f.must(f.api.Delete(t.Context(), pvc))
	pvc.ResourceVersion = ""
	f.create(pvc)
	f.must(f.run(importStatefulSet + " --undo"))
	get[corev1.PersistentVolumeClaim](f, "data-demo-0")
}

// TestSourceThatCannotRestart verifies that the preview warns of it, and that --undo then keeps the only usable copy.
func TestSourceThatCannotRestart(t *testing.T) {
	t.Parallel()
	type spec = *appsv1.StatefulSetSpec
	f := newFixture(t, "a", "b")
	for cause, edit := range map[string]func(spec, *corev1.Container){
		"no persistent volume": func(s spec, _ *corev1.Container) { s.VolumeClaimTemplates, s.Template.Spec.Volumes = nil, nil },
		"deletes its data": func(_ spec, c *corev1.Container) {
			c.Env = []corev1.EnvVar{{Name: "ETCD_DISASTER_RECOVERY", Value: "yes"}}
		},
		"preStop": func(_ spec, c *corev1.Container) {
			c.Lifecycle = &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{Exec: &corev1.ExecAction{}}}
		},
		"one at a time": func(s spec, c *corev1.Container) { s.PodManagementPolicy, c.ReadinessProbe = "", &corev1.Probe{} },
	} {
		f.disarm()
		f.resetKubernetes()
		f.editSet(func(s spec) { edit(s, &s.Template.Spec.Containers[0]) })
		f.runUntilStopped(importStatefulSet)
		f.requireOutput("--undo works only until the old pods stop", cause)
		plugintest.RequireExitCode(t, f.run(importStatefulSet+" --undo"), exit.Stalled, cause, "To finish the move")
		f.must(f.run(importStatefulSet))
	}
}

// TestDeletedSource verifies that a move can be finished after `helm uninstall`.
func TestDeletedSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.runUntilStopped(importStatefulSet)
	f.must(f.api.Delete(t.Context(), get[appsv1.StatefulSet](f, "old")))
	for _, flag := range []string{"", " --undo"} {
		plugintest.RequireExitCode(t, f.run(importStatefulSet+flag), exit.Failed, "add --source-stopped")
	}
	f.must(f.run(importStatefulSet + " --source-stopped"))
	f.requireOpen()
}

// TestPodThatDoesNotStop verifies that the target waits for the last pod, and that the source is watched until then.
func TestPodThatDoesNotStop(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.keepPods = true
	plugintest.RequireExitCode(t, f.run(importStatefulSet+" --timeout 1s"), exit.Stalled, "Pods of old still exist", "To continue", undoStatefulSet)
	f.must(f.run(importStatefulSet + " --undo"))
	f.whenFenced(func(*v1alpha1.EtcdCluster) {
		if *get[appsv1.StatefulSet](f, "old").Spec.Replicas == 0 {
			f.disarm()
		}
	})
	plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Failed, "are not blocked", "delete EtcdCluster demo, and repeat --undo")
	f.must(f.api.Delete(t.Context(), get[v1alpha1.EtcdCluster](f, "demo")))
	f.must(f.run(importStatefulSet + " --undo"))
	f.requireWritable(true)
	get[corev1.PersistentVolumeClaim](f, "data-demo-0")
}

func stall(c *v1alpha1.EtcdCluster) {
	c.Status.Move = &v1alpha1.MoveStatus{Phase: v1alpha1.MovePreparing}
	c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, string(reason.MoveFailed), "No route.")}
}

// TestRepeatAfterFailedRehearsal follows the advice of MoveFailed.
func TestRepeatAfterFailedRehearsal(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.must(f.run(importStatefulSet + " --prepare"))
	failed := get[v1alpha1.EtcdCluster](f, "demo").UID
	f.onStatus = func(c *v1alpha1.EtcdCluster) {
		if c.UID == failed {
			stall(c)
		}
	}
	f.must(f.run(importStatefulSet))
	f.requireOpen()
}

// TestUnusableCAStopsMove verifies that a CA that the operator cannot use stops a rehearsed move before the fence, and keeps the target.
func TestUnusableCAStopsMove(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.must(f.run(importStatefulSet + " --prepare"))
	prepared := get[v1alpha1.EtcdCluster](f, "demo").UID

	f.onStatus = func(c *v1alpha1.EtcdCluster) {
		if c.Status.Move != nil && c.Status.Move.Phase != v1alpha1.MoveRehearsed {
			t.Errorf("the move has come to the phase %s", c.Status.Move.Phase)
		}
		c.Status.Conditions = []metav1.Condition{{
			Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue, Reason: "CertificateAuthorityUnusable", Message: "The key ca.crt is missing.",
		}}
	}
	plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Stalled, "ca.crt is missing")
	if get[v1alpha1.EtcdCluster](f, "demo").UID != prepared {
		t.Error("the prepared cluster was replaced")
	}

	f.onStatus = func(c *v1alpha1.EtcdCluster) {
		meta.RemoveStatusCondition(&c.Status.Conditions, v1alpha1.ConditionStalled)
	}
	f.must(f.run(importStatefulSet))
	f.requireOpen()
}

// TestFailures verifies that each refusal and each failure leaves the source as it was, and no target.
func TestFailures(t *testing.T) {
	tier.Declare(t, 12*tier.Seconds)
	t.Parallel()
	type cluster = *v1alpha1.EtcdCluster
	const withFile = "old -f - --yes"
	edit := func(from, to string) func(*fixture) {
		return func(f *fixture) { f.stdin = strings.Replace(f.stdin, from, to, 1) }
	}
	setKey := func(key, value string) func(*fixture) { return func(f *fixture) { f.secret.Data[key] = []byte(value) } }
	withAuth := func(next func(*fixture)) func(*fixture) { return func(f *fixture) { f.enableAuth(); next(f) } }
	fenced := func(hook func(*fixture, cluster)) func(*fixture) {
		return func(f *fixture) { f.whenFenced(func(c cluster) { hook(f, c) }) }
	}
	storeRelay := func(prefix string) func(*fixture) {
		return func(f *fixture) { f.onRelay = func(p *corev1.Pod) { f.storePod(p, prefix+"/pods/prod/"+p.Name) } }
	}
	put := func(key string) func(*fixture) { return func(f *fixture) { _, _ = f.etcd.Put(f.Context(), key, "") } }
	ignore := func(c cluster) { c.Status.Move = nil }
	hang := func(c cluster) { c.Status.Move = &v1alpha1.MoveStatus{Phase: v1alpha1.MoveStarting} }
	for name, test := range map[string]struct {
		args    string
		prepare func(*fixture)
		code    int
		message string
	}{
		"unknown field":       {withFile, edit("storeName", "store"), exit.Usage, `unknown field "store"`},
		"two clusters":        {withFile, edit("EtcdBackupSchedule", "EtcdCluster"), exit.Usage, "2 EtcdClusters"},
		"other namespace":     {withFile, edit("name: demo", "name: demo, namespace: b"), exit.Usage, "Add -n b"},
		"paused":              {withFile, edit("spec:", "spec:\n  paused: true"), exit.Usage, "would not start"},
		"older version":       {withFile, edit("3.7", "3.6"), exit.Usage, "Set spec.version to a release of 3.7"},
		"small volume":        {importExternal, edit("8Gi", "4Ki"), exit.Usage, "quotaBackend to 1Gi, and spec.storage.size to at least 3Gi"},
		"no StorageClass":     {withFile, edit("8Gi", "8Gi, storageClassName: fast"), exit.Usage, "no StorageClass fast"},
		"name in use":         {withFile, edit("name: demo", "name: old"), exit.Usage, "StatefulSet old already exists"},
		"no endpoints":        {importExternal, setKey("endpoints", ""), exit.Usage, "must list the URL"},
		"unreachable":         {importExternal, setKey("endpoints", "http://127.0.0.1:1"), exit.Failed, "connection refused"},
		"wrong password":      {importExternal, withAuth(setKey("password", "wrong")), exit.Failed, "role root"},
		"not root":            {importExternal, withAuth(setKey("username", "reader")), exit.Failed, "role root"},
		"no password":         {importStatefulSet, withAuth(setKey(source.BitnamiPasswordKey, "")), exit.Failed, "--etcd-password-secret"},
		"this Kubernetes":     {importExternal, storeRelay("/registry"), exit.Usage, "the etcd of this Kubernetes"},
		"another prefix":      {importExternal, storeRelay("/kubernetes.io"), exit.Usage, "the etcd of this Kubernetes"},
		"only the Events":     {importExternal, put("/registry/events/prod/created"), exit.Usage, "of this Kubernetes"},
		"its own Kubernetes":  {importStatefulSet, put("/registry/pods/prod/old-0"), exit.Usage, "of this Kubernetes"},
		"target's Kubernetes": {importStatefulSet, put("/registry/secrets/prod/demo-import"), exit.Usage, "of this Kubernetes"},
		"early confirmation":  {importExternal + " --source-stopped", func(*fixture) {}, exit.Usage, "Remove --source-stopped"},
		"undo gives up":       {importStatefulSet + " --undo --discard-source-writes", func(*fixture) {}, exit.Usage, "does not apply"},
		"declined":            {"old --into demo", func(f *fixture) { f.stdin = "no\n" }, exit.NotConfirmed, "demo is deleted"},
		"ResourceQuota": {importExternal, func(f *fixture) {
			f.create(&corev1.ResourceQuota{ObjectMeta: named("team"), Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{"services": resource.MustParse("1")}}})
		}, exit.Stalled, "ResourceQuota team"},
		"Service for applications": {importExternal, func(f *fixture) {
			f.create(newService("localhost", false))
			f.secret.Data["endpoints"] = []byte(strings.Replace(f.members[0].ClientURL, "127.0.0.1", "localhost", 1))
		}, exit.Usage, "Service prod/localhost, which may drop the members"},
		"scaling deletes volumes": {importStatefulSet, func(f *fixture) {
			f.editSet(func(s *appsv1.StatefulSetSpec) {
				s.PersistentVolumeClaimRetentionPolicy = &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{WhenScaled: "Delete"}
			})
		}, exit.Stalled, "whenScaled to Retain"},
		"no operator":     {importStatefulSet + " --timeout 1s", func(f *fixture) { f.onStatus = ignore }, exit.Failed, "No operator"},
		"rehearsal fails": {importStatefulSet, func(f *fixture) { f.onStatus = stall }, exit.Stalled, "No route"},
		"pause limit":     {importStatefulSet + " --pause-limit 1s", func(f *fixture) { f.whenFenced(hang) }, exit.Failed, "--pause-limit is 1s"},
		"Ctrl-C":          {importExternal, fenced(func(f *fixture, c cluster) { hang(c); f.interrupt() }), exit.Interrupted, "external.old accepts writes"},
		"fence lifted":    {importStatefulSet, fenced(func(f *fixture, c cluster) { hang(c); f.disarm() }), exit.Failed, "are not blocked"},
		"copy lags":       {importStatefulSet, fenced(func(_ *fixture, c cluster) { c.Status.Move.Revision = 1 }), exit.Failed, "it has revision 1"},
		"users changed":   {importExternal, fenced(func(f *fixture, _ cluster) { _, _ = f.etcd.RoleAdd(f.Context(), "new") }), exit.Failed, "roles of external.old"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t, "a")
			f.whenFenced(func(cluster) { t.Error("the source was fenced") })
			test.prepare(f)
			plugintest.RequireExitCode(t, f.run(test.args), test.code, test.message)
			f.requireRestored()
		})
	}
}

// TestOtherAlarmsStay verifies that neither a move nor --undo lifts an alarm of etcd itself, and that a canceled move lifts only its own fence.
func TestOtherAlarmsStay(t *testing.T) {
	t.Parallel()
	f, otherFence := newFixture(t, "a"), etcd.FenceOf("other")
	for _, alarm := range []etcdserverpb.AlarmType{etcdserverpb.AlarmType_NOSPACE, etcdserverpb.AlarmType_CORRUPT} {
		f.disarm()
		f.onStatus = func(*v1alpha1.EtcdCluster) { f.setAlarm(etcdserverpb.AlarmRequest_ACTIVATE, alarm, 7) }
		for range 2 { // The first run meets the alarm after its rehearsal.
			plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Stalled, "alarm "+alarm.String())
			f.must(f.run(importStatefulSet + " --undo"))
		}
	}
	f.disarm()
	f.onStatus, f.onWrite = nil, func(o client.Object) error {
		if decodeRecord(o).IsFenced {
			f.setAlarm(etcdserverpb.AlarmRequest_ACTIVATE, etcdserverpb.AlarmType_CORRUPT, uint64(otherFence))
		}
		return nil
	}
	plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Stalled, "another import", "another alarm still blocks writes")
	if f.onWrite = nil; !slices.Equal(f.listFences(), []etcd.Fence{otherFence}) {
		t.Errorf("the fences are %v", f.listFences())
	}
	f.must(f.run("old --undo --yes"))
	f.requireRestored()
}

// TestTLSClients verifies that the Services are redirected only if the old clients and the new cluster accept each other.
func TestTLSClients(t *testing.T) {
	t.Parallel()
	const args = importStatefulSet + " --tls-secret certs"
	f, old := newTLSFixture(t)
	oldMembers, newMembers := old.Secrets[pki.MemberTLS], f.newCertificates
	issue := func(serverNames ...string) pki.Content {
		plan := pki.Plan{Cluster: "demo", Namespace: "prod", PeersService: "a", ClientService: "b", ServerNames: serverNames}
		cas := map[pki.Kind]pki.Content{pki.PeerCA: old.Secrets[pki.PeerCA], pki.ClientCA: old.Secrets[pki.ClientCA], pki.ControlCA: old.Secrets[pki.ControlCA]}
		content, err := pki.Issue(plan, pki.MemberTLS, cas, time.Now())
		f.must(err)
		return content
	}
	for obstacle, certificates := range map[string]pki.Content{
		"they do not trust the CA":                      newMembers,
		"the new cluster does not trust their CA":       {"server.crt": oldMembers["server.crt"], "client-ca.crt": newMembers["client-ca.crt"]},
		"the new certificate has none of the old names": issue(),
	} {
		f.newCertificates = certificates
		f.runUntilStopped(args)
		f.requireOutput("ALL clients, because "+obstacle, "Service old keeps pods that are not ready, and is not redirected")
		if name := string(get[corev1.Secret](f, "demo-import").Data["serverName"]); name != "old-0.demo-peers.prod.svc" {
			t.Errorf("the Job expects a certificate for %q", name)
		}
		if get[corev1.Service](f, "old").Spec.Selector["app"] == "" {
			t.Error("the Service is redirected")
		}
		f.must(f.run(args + " --undo"))
		f.requireRestored()
		f.must(f.api.Delete(t.Context(), get[corev1.Secret](f, "demo-member-tls")))
	}
	f.newCertificates = issue("demo-client.prod")
	f.must(f.run(args))
	f.requireOutput("which the new certificate lacks: old-0.demo-peers.prod.svc, demo-client.prod.svc, demo-client.")
	if f.requireRedirected(); f.requireOpen().Spec.TLS.Plaintext != "" {
		t.Error("the target serves plaintext")
	}
}

// TestTLSWithPasswords verifies that the certificate in a chart's Secret is not taken for that of its clients.
func TestTLSWithPasswords(t *testing.T) {
	t.Parallel()
	certificates := realetcd.IssueCertificates(t, "prod")
	config, err := pki.UserTLS(certificates.Secrets[pki.ClientTLS])
	plugintest.Must(t, err)
	member := realetcd.New(t, "a")
	member.ClientURL = strings.Replace(member.ClientURL, "http", "https", 1)
	member.TLS.CertFile, member.TLS.KeyFile = filepath.Join(certificates.Dir, "server.crt"), filepath.Join(certificates.Dir, "server.key")
	member.Start(t, t.TempDir(), embed.ClusterStateFlagNew, "a="+member.PeerURL)
	f := newFixtureFor(t, clientv3.Config{Endpoints: []string{member.ClientURL}, TLS: config, Logger: zap.NewNop()})
	f.create(&corev1.Secret{ObjectMeta: named("certs"), Data: certificates.Secrets[pki.ClientTLS]})
	realetcd.EnableAuthWithReader(t, f.etcd, "reader", "/")
	f.secret.Data[source.BitnamiPasswordKey] = []byte(realetcd.Password)
	f.must(f.run(importStatefulSet + " --tls-secret certs --dry-run"))
	f.requireOutput("clientCertificates: Optional")
}

// TestMoveCluster moves a cluster that Quorate runs, whose archiver stops late.
func TestMoveCluster(t *testing.T) {
	t.Parallel()
	f, certificates := newTLSFixture(t)
	f.addSourceCluster(certificates)
	archiver := newPod(metav1.ObjectMeta{Namespace: "staging", Name: "archiver", Labels: map[string]string{v1alpha1.LabelArchives: "old"}}, corev1.PodSpec{})
	f.create(archiver)
	f.stdin += "  auth: {mode: Enabled}\n"
	plugintest.RequireExitCode(t, f.run(importCluster+" --timeout 1s --endpoints https://a:1,https://b:1"), exit.Stalled, "Pods of staging/old still exist")
	f.requireOutput("ALL clients", "Clients of the old EtcdUsers")
	source, from := get[v1alpha1.EtcdCluster](f, "staging/old"), get[v1alpha1.EtcdCluster](f, "demo").Spec.Bootstrap.From
	const command = "kubectl quorate -n prod import --endpoints https://a:1,https://b:1 -f - --from staging/old"
	if !source.Spec.Hibernated || source.Annotations[v1alpha1.AnnotationMoveCommand] != command || !slices.Equal(from.Replaces, []string{"c", "b", "a"}) {
		t.Errorf("the source is %+v, and the target replaces %v", source, from.Replaces)
	}
	if s := get[corev1.Secret](f, "demo-import").Data; string(s["endpoints"]) != "https://a:1,https://b:1" || string(s["serverName"]) != "old-client.staging.svc" {
		t.Errorf("the Job connects to %s as %s", s["endpoints"], s["serverName"])
	}
	f.must(f.run(importCluster + " --undo"))
	if f.requireRestored(); get[v1alpha1.EtcdCluster](f, "staging/old").Spec.Hibernated {
		t.Error("the source is still hibernated")
	}

	f.must(f.api.Delete(t.Context(), archiver))
	f.must(f.run(importCluster))
	if spec := f.requireOpen().Spec; spec.TLS.Plaintext != v1alpha1.PlaintextWithPassword || spec.Bootstrap.IfNoBackup != v1alpha1.NoBackupStartEmpty {
		t.Errorf("the target has the spec %+v", spec)
	}
	f.requireWritable(false)
}
