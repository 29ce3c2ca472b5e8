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

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/test/promise"
)

// TestCopiedVolumes: a namespace is restored under another name from snapshots of its
// volumes, with Secrets and all, while the original serves. No copy starts, the original
// loses neither a member nor a write, and the way that the condition names makes a cluster
// of its own of the data.
func TestCopiedVolumes(t *testing.T) {
	t.Parallel()
	folder := t.TempDir() // goes last
	original, staging := newSpace(t), newSpace(t)
	c := original.readyEtcd("demo", 3)
	before := c.identities()
	l := c.load(relaxed)
	l.phase("a copy comes")
	acked := time.Now()
	c.sameEverywhere() // so each member has what was acknowledged, and its disk soon after
	l.progress(50)
	c.copyTo(folder)(staging)
	copied := staging.etcd("demo", 3)
	copied.waitStalled(string(plan.ReasonVolumesCopied), "This volume is a copy", "demo-0.demo-peers."+original.name+".svc", "make a new cluster of it")
	l.progress(100)

	copied.delete()
	where := v1alpha1.BackupStore{URL: "volume://data-demo-0"}
	own := staging.etcd("own", 3, beginningWith(v1alpha1.RestoreSource{Store: &where, File: "data/member/snap/db"}))
	own.waitReady()
	got, err := own.client().Get(bounded(t), "", clientv3.WithPrefix())
	must(t, err)
	if id := own.object().Status.ClusterID; id == c.object().Status.ClusterID {
		promise.Broken(t, "two clusters have the ID %s", id)
	}
	if own.userTLS().RootCAs.Equal(c.userTLS().RootCAs) {
		t.Error("the new cluster has the certificate authority of the original")
	}
	l.finish()
	l.foundIn(got.Kvs, acked)
	c.same(before)
	c.settled(c.waitReady())
}

// TestRestoredUnderItsName: a namespace comes back from such snapshots under its own name, as in another
// Kubernetes: each object is new, and the volumes are on any node. The same members start, with their data.
func TestRestoredUnderItsName(t *testing.T) {
	t.Parallel()
	folder := t.TempDir() // goes last
	s := newSpace(t)
	c := s.readyEtcd("demo", 3)
	keys, before := c.write("before", 20), c.identities().ids
	c.sameEverywhere()
	restore := c.copyTo(folder)
	c.delete()
	kubectl(t, "-n", s.name, "delete", "pvc,secrets", "--all")

	restore(s)
	c = s.etcd("demo", 3)
	if now := memberIDs(c.waitReady()); !maps.Equal(now, before) {
		promise.Broken(t, "the members were %v, and are %v", before, now)
	}
	keys.verify()
}

// foundIn checks that a copy has every write that was acknowledged by some time, or a later one of the same key.
func (l *load) foundIn(copied []*mvccpb.KeyValue, acked time.Time) {
	l.c.t.Helper()
	written, has := map[string]event{}, map[string]int64{}
	for _, e := range l.events {
		written[e.Value] = e
	}
	for _, kv := range copied {
		has[string(kv.Key)] = written[string(kv.Value)].Revision
	}
	checked := 0
	for _, a := range l.attempts {
		if a.Kind != "put" || a.Error != "" || a.Return > acked.UnixNano() {
			continue
		}
		checked++
		if e := written[a.Value]; has[e.Key] < e.Revision {
			promise.Broken(l.c.t, "%s=%s was acknowledged before the copy at revision %d, and the copy has that of %d", e.Key, e.Value, e.Revision, has[e.Key])
		}
	}
	if checked < 20 {
		l.c.t.Errorf("only %d writes were acknowledged before the copy", checked)
	}
}

// copyTo copies the cluster's Secrets and volumes as they are at this moment. What it returns
// brings them into a namespace, under their names.
func (c *cluster) copyTo(folder string) (restore func(*space)) {
	c.t.Helper()
	var secrets []client.Object
	for _, kind := range []pki.Kind{pki.PeerCA, pki.ClientCA, pki.ControlCA} {
		secret := &corev1.Secret{}
		c.read(kind.SecretName(c.name), secret)
		secret.ObjectMeta = metav1.ObjectMeta{Name: secret.Name, Labels: secret.Labels, Annotations: secret.Annotations}
		secrets = append(secrets, secret)
	}
	claims, members := c.claims(), c.members()
	for i, name := range members {
		resume := c.freeze(name)
		to := filepath.Join(folder, name)
		out, err := exec.Command("cp", "-a", c.disk(i), to).CombinedOutput() // owners and all
		resume()
		if err != nil {
			c.t.Fatalf("copy the volume of %s: %v: %s", name, err, out)
		}
	}
	return func(s *space) {
		c.t.Helper()
		s.create(secrets...)
		for i, name := range members {
			s.bind(filepath.Join(folder, name), claims[c.claim(i)])
		}
	}
}

// bind makes a claim like another one's, on a volume that is a folder on this machine.
func (s *space) bind(folder string, like corev1.PersistentVolumeClaim) {
	s.t.Helper()
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: s.name + "-" + like.Name}}
	volume.Spec.Capacity, volume.Spec.AccessModes, volume.Spec.StorageClassName = like.Status.Capacity, like.Spec.AccessModes, *like.Spec.StorageClassName
	volume.Spec.Local = &corev1.LocalVolumeSource{Path: folder}
	volume.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{
		{MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpExists}}}, // all nodes are this machine
	}}}
	volume.Spec.ClaimRef = &corev1.ObjectReference{Namespace: s.name, Name: like.Name}
	volume.Spec.PersistentVolumeReclaimPolicy = corev1.PersistentVolumeReclaimRetain
	if err := world.Create(bounded(s.t), volume); err != nil {
		s.t.Fatalf("create volume: %v", err)
	}
	removeAtEnd(s.t, volume)
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: like.Name, Labels: like.Labels, Annotations: like.Annotations}, Spec: like.Spec}
	maps.DeleteFunc(claim.Annotations, func(key, _ string) bool { return !strings.HasPrefix(key, v1alpha1.GroupName) }) // Kubernetes' own say that it is bound
	claim.Spec.VolumeName = volume.Name
	s.create(claim)
}
