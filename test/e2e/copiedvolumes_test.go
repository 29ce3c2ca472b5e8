//go:build e2e

package e2e

import (
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestCopiedVolumes verifies that a copy of a cluster's volumes and Secrets in another namespace does not harm the
// running original. No copied member starts, and the original loses no member or write. The procedure that the
// condition recommends creates a separate cluster from the copied data.
func TestCopiedVolumes(t *testing.T) {
	tier.Declare(t, 75*tier.Seconds)
	t.Parallel()
	dir := t.TempDir() // created first, so that it is removed last
	original, staging := newNamespace(t), newNamespace(t)
	c := original.createReadyCluster("demo", 3)
	before := c.identities()
	l := c.startLoad(lightLoad)
	l.startPhase("copying the volumes")
	ackedBefore := time.Now()
	c.assertHashesEqual() // every member now has the acknowledged writes, and flushes them to disk soon after
	l.waitForWrites(50)
	c.copyTo(dir)(staging)
	copiedCluster := staging.createCluster("demo", 3)
	copiedCluster.waitForStalled(string(reason.VolumesCopied), "This volume is a copy", "demo-0.demo-peers."+original.name+".svc", "make a new cluster of it")
	followed := cure.Follow(t, advice.UseCopy).Reached(readMessage(copiedCluster.object(), v1alpha1.ConditionStalled))
	l.waitForWrites(100)

	copiedCluster.delete()
	newCluster := staging.createCluster("own", 3, withBootstrapFrom(v1alpha1.BackupSelector{ClaimName: "data-demo-0", File: "data/member/snap/db"}))
	newCluster.waitForReady()
	newCluster.waitForCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, string(reason.Steady))
	followed.Cured(reason.Steady)
	got, err := newCluster.client().Get(callContext(t), "", clientv3.WithPrefix())
	must(t, err)
	if id := newCluster.object().Status.ClusterID; id == c.object().Status.ClusterID {
		promise.Broken(t, "two clusters have the ID %s", id)
	}
	if newCluster.clientTLS().RootCAs.Equal(c.clientTLS().RootCAs) {
		t.Error("the new cluster has the certificate authority of the original")
	}
	l.stopAndVerify()
	l.assertWritesCopied(got.Kvs, ackedBefore)
	c.assertUnchanged(before)
	c.assertConverged(c.waitForReady())
}

// assertWritesCopied checks that the copy contains every write acknowledged before the given time, or a later write of
// the same key.
func (l *load) assertWritesCopied(copiedKVs []*mvccpb.KeyValue, ackedBefore time.Time) {
	l.c.t.Helper()
	eventByValue, copiedRevisions := map[string]event{}, map[string]int64{}
	for _, e := range l.events {
		eventByValue[e.Value] = e
	}
	for _, kv := range copiedKVs {
		copiedRevisions[string(kv.Key)] = eventByValue[string(kv.Value)].Revision
	}
	checked := 0
	for _, a := range l.attempts {
		if a.Kind != "put" || a.Error != "" || a.Return > ackedBefore.UnixNano() {
			continue
		}
		checked++
		if e := eventByValue[a.Value]; copiedRevisions[e.Key] < e.Revision {
			promise.Broken(l.c.t, "%s=%s was acknowledged before the copy at revision %d, and the copy has that of %d",
				e.Key, e.Value, e.Revision, copiedRevisions[e.Key])
		}
	}
	if checked < 20 {
		l.c.t.Errorf("only %d writes were acknowledged before the copy", checked)
	}
}

// copyTo takes a copy of the cluster's CA Secrets and volumes. The returned function restores them into a namespace
// under their original names.
func (c *cluster) copyTo(dir string) (restore func(*namespace)) {
	c.t.Helper()
	var secrets []client.Object
	for _, kind := range []pki.Kind{pki.PeerCA, pki.ClientCA, pki.ControlCA} {
		secret := &corev1.Secret{}
		c.read(kind.SecretName(c.name), secret)
		secret.ObjectMeta = metav1.ObjectMeta{Name: secret.Name, Labels: secret.Labels, Annotations: secret.Annotations}
		secrets = append(secrets, secret)
	}
	pvcs, members := c.pvcs(), c.memberNames()
	for i, name := range members {
		resume := c.freezeMember(name)
		destination := filepath.Join(dir, name)
		out, err := exec.Command("cp", "-a", c.volumeDir(i), destination).CombinedOutput() // -a preserves the file owners
		resume()
		if err != nil {
			c.t.Fatalf("copy the volume of %s: %v: %s", name, err, out)
		}
	}
	return func(ns *namespace) {
		c.t.Helper()
		ns.create(secrets...)
		for i, name := range members {
			ns.createLocalPVC(filepath.Join(dir, name), pvcs[c.pvcName(i)])
		}
	}
}

// createLocalPVC creates a PVC from the template, bound to a new PersistentVolume that is backed by a local directory.
// All nodes run on this machine, so any of them can use the volume, unless onlyOn names some.
func (ns *namespace) createLocalPVC(dir string, template corev1.PersistentVolumeClaim, onlyOn ...string) {
	ns.t.Helper()
	nodes := corev1.NodeSelectorRequirement{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpExists}
	if len(onlyOn) > 0 {
		nodes.Operator, nodes.Values = corev1.NodeSelectorOpIn, onlyOn
	}

	volume := &corev1.PersistentVolume{GenerateName: ns.name + "-" + template.Name + "-"}
	volume.Spec.Capacity, volume.Spec.AccessModes = template.Status.Capacity, template.Spec.AccessModes
	volume.Spec.StorageClassName = *template.Spec.StorageClassName
	volume.Spec.Local = &corev1.LocalVolumeSource{Path: dir}
	volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{
		{MatchExpressions: []corev1.NodeSelectorRequirement{nodes}},
	}}}
	volume.Spec.ClaimRef = &corev1.ObjectReference{Namespace: ns.name, Name: template.Name}
	volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	if err := testEnv.Create(callContext(ns.t), volume); err != nil {
		ns.t.Fatalf("create volume: %v", err)
	}
	deleteOnCleanup(ns.t, volume)
	pvc := &corev1.PersistentVolumeClaim{
		Name: template.Name, Labels: template.Labels, Annotations: template.Annotations,
		Spec: template.Spec,
	}
	// Drop the Kubernetes annotations, which mark the PVC as already bound.
	maps.DeleteFunc(pvc.Annotations, func(key, _ string) bool { return !strings.HasPrefix(key, v1alpha1.GroupName) })
	pvc.Spec.VolumeName = volume.Name
	ns.create(pvc)
}
