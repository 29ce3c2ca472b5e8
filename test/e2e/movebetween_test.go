//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/tier"
)

// TestMoveBetweenKubernetes moves a cluster to the same name in a second Kubernetes. Both back up and archive to one store.
// A move that is undone leaves no rival of the source there. After a complete move, the source is no rival of the target.
//
// The test is not parallel, because it points testEnv at one Kubernetes or the other.
func TestMoveBetweenKubernetes(t *testing.T) {
	tier.Declare(t, 97*tier.Seconds, tier.Loopback, tier.S3Server)
	s := newSite(t)
	manifests := []string{s.storeManifest("main", protectedByKeys), scheduleManifest(archiveEverySecond), clusterManifest("storeName: main", continueFromStore)}
	s.apply(manifests...)
	second := s.startSecondKubernetes()
	second.run(func() { s.apply(manifests[:2]...) })
	s.waitForReady()
	s.waitForArchiveBase()
	first := s.writeKeys("first", 10)

	command := s.moveCommand(manifests[2])
	source := s.client()
	second.run(func() {
		s.killPluginWhen("the source is fenced", checkHasAlarm(source), command...)
		s.waitForMovePhase(v1alpha1.MoveFenced)
		s.assertFenced("the target", s.client())
		s.assertNoBackupOrArchiver()
	})
	movedAway := s.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.MovedAway))
	followed := cure.Follow(t, advice.UndoMove).Reached(readMessage(movedAway, v1alpha1.ConditionReady))
	second.run(func() { s.runPlugin(append(command, "--undo")...) })
	followed.Cured(readyCondition(s.waitForReady()).Reason)
	sourceID := s.object().Status.ClusterID
	undone := s.writeKeys("undone", 10)
	revision := s.revision()
	s.waitForSegmentWithin(longTimeout, revision)
	s.recoverFromDisaster(sourceID, revision, manifests)
	s.waitForArchiveBase()

	command, revision = s.moveCommand(manifests[2]), s.revision()
	var targetID string
	var moved *keySet
	second.run(func() {
		t.Log(s.runPlugin(command...))
		targetID = s.waitForReady().Status.ClusterID
		if now := s.revision(); now != revision {
			t.Errorf("the target is at revision %d, and the source was at %d", now, revision)
		}
		s.waitForArchiveBase()
		s.waitForHealthy()
		moved = s.writeKeys("moved", 10)
		revision = s.revision()
	})
	s.waitForHibernated()
	s.waitForSegment(revision)
	second.run(func() {
		s.recoverFromDisaster(targetID, revision, manifests)
		for _, keys := range []*keySet{first, undone, moved} {
			keys.verify()
		}
	})
}

// TestMoveBack moves a cluster to another namespace, and back under its old name with the commands that its status and the plugin print.
// Its clients keep their CA, although the old cluster would delete that with its volumes.
func TestMoveBack(t *testing.T) {
	tier.Declare(t, 44*tier.Seconds)
	t.Parallel()
	home, away := &cluster{newNamespace(t), "demo"}, &cluster{newNamespace(t), "demo"}
	home.create(newEtcdCluster(home.name, 1, func(o *v1alpha1.EtcdCluster) { o.Spec.Storage.WhenDeleted = v1alpha1.RetentionDelete }))
	home.waitForReady()
	before, ca := home.writeKeys("before", 10), home.clientSecret()["ca.crt"]

	file := home.writeClusterFile(newEtcdCluster(home.name, 1))
	t.Log(away.runPlugin("import", "--from", home.namespace.name+"/demo", "-f", file, "--yes"))
	away.waitForReady()
	moved := away.writeKeys("moved", 10)

	target := away.namespace.name + "/demo"
	stopped := home.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, string(reason.Hibernated), "EtcdCluster "+target, "To move back")
	said := readMessage(stopped, v1alpha1.ConditionReady)
	if slices.ContainsFunc(said.Advice, func(a advice.Advice) bool { return a.Name == advice.Wake.Name }) {
		t.Errorf("the status advises waking: %s", said)
	}
	status, _ := home.pluginCommand(longContext(t), "status", home.name).CombinedOutput()
	assertContains(t, string(status), "--from "+target)

	followed := cure.Follow(t, advice.MoveBack).Reached(said)
	command := strings.Replace(followed.Command(), "cluster.yaml", file, 1)
	for _, step := range []string{" patch ", " delete "} {
		refusal := strings.TrimSpace(home.runPrinted(fmt.Sprintf("%s 2>&1 && exit 1 || test $? = %d", command, exit.Usage)))
		lastLine := refusal[strings.LastIndex(refusal, "\n")+1:]
		assertContains(t, lastLine, step)
		if step == " delete " { // A person is slower than the operator. A script would get the refusal of the admission policy.
			home.waitFor("has released its CAs", checkVolumesReleased)
		}
		home.runPrinted(lastLine)
	}
	home.runPrinted(command)
	followed.Cured(readyCondition(home.waitForReady()).Reason)

	before.verifyWith(home.client())
	moved.verifyWith(home.client())
	if !bytes.Equal(ca, home.clientSecret()["ca.crt"]) {
		t.Error("the cluster has come back with another CA")
	}
}

func checkVolumesReleased(o *v1alpha1.EtcdCluster) error {
	if o.Status.Record.VolumesOwned {
		return errors.New("status.record.volumesOwned is true")
	}
	return nil
}

// moveCommand returns the command that moves the cluster. Both Kubernetes reach the address of its client Service.
func (s *site) moveCommand(manifest string) []string {
	s.t.Helper()
	address := s.serviceAddress()
	return []string{"import", "--from", "first/" + s.namespace.name + "/demo", "-f", s.writeManifests(manifest), "--endpoints", "https://" + address, "--yes"}
}

func (s *site) assertNoBackupOrArchiver() {
	s.t.Helper()
	if made := s.runKubectl("get", "etcdbackups,jobs", "-o", "name"); strings.Contains(made, "etcdbackup.") || strings.Contains(made, "/rare-") {
		promise.Broken(s.t, "a target that is not open has %s", made)
	}
}

// recoverFromDisaster loses the namespace, and checks that the manifests alone continue the timeline at the revision.
func (s *site) recoverFromDisaster(timeline string, revision int64, manifests []string) {
	s.t.Helper()
	s.loseNamespace()
	s.apply(manifests...)
	if got := s.waitForReady().Status.Timeline; len(got.Ancestors) == 0 || got.Ancestors[0] != timeline || got.ForkRevision != revision {
		promise.Broken(s.t, "the recovery has the timeline %+v, want one that continues revision %d of %s", got, revision, timeline)
	}
}

// run points testEnv at this Kubernetes for the duration of the function.
func (e *environment) run(f func()) {
	defer func(previous *environment) { testEnv = previous }(testEnv)
	testEnv = e
	f()
}

// startSecondKubernetes starts an embedded Kubernetes with Quorate, and with the site's namespace and Secrets. The name of the S3 server
// leads to a relay there. Its kubeconfig also has the context first, for the suite's Kubernetes.
func (s *site) startSecondKubernetes() *environment {
	t := s.t
	state, tool := testEnv.repoPath("dist", "cluster-second"), testEnv.toolPath("quorate-cluster")
	must(t, os.MkdirAll(state, 0o700))
	runCommand(t, "ln", "-sfn", testEnv.repoPath(".embedded", "bin"), filepath.Join(state, "bin"))
	t.Cleanup(func() { runCommand(t, tool, "--state", state, "down") })
	runCommand(t, tool, "--state", state, "up", "--embedded")
	t.Setenv("E2E_KUBECONFIG", addFirstContext(t, filepath.Join(state, "kubeconfig")))
	second, err := newEnvironment()
	must(t, err)
	t.Cleanup(func() {
		if t.Failed() {
			second.run(func() { dumpNamespace(t, s.namespace.name) })
		}
	})

	server, service := s.server, &corev1.Service{}
	server.read(server.name, service)
	relay := relayContainer(storeserver.Port, fmt.Sprintf("%s:%d", service.Spec.ClusterIP, storeserver.Port), 1<<30)
	relay.Ports = []corev1.ContainerPort{{Name: storePort, ContainerPort: storeserver.Port}}
	credentials, keys := s.copySecret(server.secretName()), s.copySecret("backup-keys")
	second.run(func() {
		kubectl(t, "apply", "--server-side", "-k", testEnv.repoPath("config", "default"))
		for _, name := range []string{server.namespace.name, s.namespace.name} {
			must(t, createNamespace(callContext(t), name))
		}
		s.create(credentials, keys)
		eventually(t, longTimeout, "the second operator runs", func(context.Context) error { return checkPrerequisites(second) })
		server.create(server.service(), &corev1.Pod{
			Name: "relay", Labels: service.Spec.Selector, Spec: corev1.PodSpec{Containers: []corev1.Container{relay}},
		})
		server.waitForPod("relay", "is ready", checkPodReady)
	})
	return second
}

// addFirstContext writes a copy of a kubeconfig beside it, with the suite's Kubernetes as the context first, and returns its path.
func addFirstContext(t *testing.T, path string) string {
	t.Helper()
	config, err := clientcmd.LoadFromFile(path)
	must(t, err)
	suite, err := clientcmd.LoadFromFile(testEnv.kubeconfig)
	must(t, err)
	first := suite.Contexts[suite.CurrentContext]
	config.Clusters["first"], config.AuthInfos["first"], config.Contexts["first"] = suite.Clusters[first.Cluster], suite.AuthInfos[first.AuthInfo], first
	first.Cluster, first.AuthInfo = "first", "first"
	must(t, clientcmd.WriteToFile(*config, path+"-both"))
	return path + "-both"
}
