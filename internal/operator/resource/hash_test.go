package resource_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestRestartHashIsStable verifies that the hash of existing specs does not change. If it fails, an operator upgrade
// would restart every member of every cluster. Keep the hash, or announce the restart in the release notes.
func TestRestartHashIsStable(t *testing.T) {
	if got, want := resource.RestartHash(defaultInputs().Cluster.Spec), "d6237237055fc973d0b2bd31597a569e"; got != want {
		t.Errorf("default: %s, want %s", got, want)
	}
	if got, want := resource.RestartHash(fullInputs().Cluster.Spec), "1dba2984fb332c193e68b7b69f6a5de6"; got != want {
		t.Errorf("everything: %s, want %s", got, want)
	}
}

func TestRestartHash(t *testing.T) {
	for _, tc := range []struct {
		name        string
		change      func(*v1alpha1.EtcdClusterSpec)
		wantRestart bool
	}{
		{"version", func(s *v1alpha1.EtcdClusterSpec) { s.Version = "3.7.4" }, true},
		{"snapshot count", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.SnapshotCount = new(int64(5000)) }, true},
		{"extra config", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.ExtraConfig = map[string]string{"max-txn-ops": "9"} }, true},
		{"upstream reads", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.UpstreamReads = true }, true},
		{"quota", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.QuotaBackend = quantity("1Gi") }, true},
		{"quota equal to the default", func(s *v1alpha1.EtcdClusterSpec) { s.Etcd.QuotaBackend = quantity("3840Mi") }, false},
		{"size, and with it the quota", func(s *v1alpha1.EtcdClusterSpec) { s.Storage.Size = *quantity("9Gi") }, true},
		{"same size in another unit", func(s *v1alpha1.EtcdClusterSpec) { s.Storage.Size = *quantity("8192Mi") }, false},
		{"node selector", func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate.NodeSelector = map[string]string{"a": "b"} }, true},
		{"tolerations", func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate.Tolerations = []corev1.Toleration{{Key: "a"}} }, true},
		{"affinity", func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}}
		}, true},
		{"resources", func(s *v1alpha1.EtcdClusterSpec) {
			s.PodTemplate.Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: kresource.MustParse("1")}
		}, false},
		{"env", func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate.Env = []corev1.EnvVar{{Name: "A", Value: "b"}} }, true},
		{"pod annotation", func(s *v1alpha1.EtcdClusterSpec) { s.PodTemplate.Metadata.Annotations = map[string]string{"a": "b"} }, false},
		{"plaintext", func(s *v1alpha1.EtcdClusterSpec) { s.TLS.Plaintext = v1alpha1.PlaintextAnonymous }, true},
		{"replicas", func(s *v1alpha1.EtcdClusterSpec) { s.Replicas = 5 }, false},
		{"paused, hibernated", func(s *v1alpha1.EtcdClusterSpec) { s.Paused, s.Hibernated = true, true }, false},
		{"update mode", func(s *v1alpha1.EtcdClusterSpec) { s.Update.Mode = v1alpha1.UpdateSupervised }, false},
		{"certificate validity", func(s *v1alpha1.EtcdClusterSpec) { s.TLS.Validity = &v1alpha1.Duration{Duration: time.Hour} }, false},
		{"volume retention", func(s *v1alpha1.EtcdClusterSpec) { s.Storage.WhenDeleted = v1alpha1.RetentionDelete }, false},
	} {
		spec := defaultInputs().Cluster.Spec
		before := resource.RestartHash(spec)
		tc.change(&spec)
		if got := resource.RestartHash(spec) != before; got != tc.wantRestart {
			t.Errorf("%s: restarts %t, want %t", tc.name, got, tc.wantRestart)
		}
	}
}

func TestRestartHashOfEqualSpecs(t *testing.T) {
	hashWithMode := func(mode v1alpha1.CompactionMode) string {
		spec := defaultInputs().Cluster.Spec
		spec.Etcd.AutoCompaction = &v1alpha1.AutoCompaction{Mode: mode, Retention: "1h"}
		return resource.RestartHash(spec)
	}
	if hashWithMode("") != hashWithMode(v1alpha1.CompactionPeriodic) {
		t.Error("the default compaction mode spelled out restarts the members")
	}
	hashWithQuota := func(quota string) string {
		spec := defaultInputs().Cluster.Spec
		spec.Etcd.QuotaBackend = quantity(quota)
		return resource.RestartHash(spec)
	}
	if hashWithQuota("1Gi") != hashWithQuota("1073741824") {
		t.Error("an equal quantity in another format restarts the members")
	}
}

// TestImageRepositoryRestartsNothing verifies that another image repository or operator version changes the template,
// but not the pods' restart hash.
func TestImageRepositoryRestartsNothing(t *testing.T) {
	original, mirrorInputs := resource.StatefulSet(defaultInputs()), defaultInputs()
	mirrorInputs.MemberImage = "registry.example/member:v0.2.0-etcd3.7.3"
	mirrored := resource.StatefulSet(mirrorInputs)
	if original.Annotations[v1alpha1.AnnotationAppliedHash] == mirrored.Annotations[v1alpha1.AnnotationAppliedHash] {
		t.Error("the applied hash did not change with the image")
	}
	hash := func(a map[string]string) string { return a[resource.AnnotationConfigHash] }
	if got := hash(mirrored.Spec.Template.Annotations); got == "" || got != hash(original.Spec.Template.Annotations) {
		t.Errorf("the pods' hash became %q", got)
	}
}

func TestContentHash(t *testing.T) {
	sts := resource.StatefulSet(defaultInputs())
	if got := resource.ContentHash(sts); got != sts.Annotations[v1alpha1.AnnotationAppliedHash] {
		t.Error("the applied-hash annotation is part of the hash")
	}
	before := resource.ContentHash(sts)
	sts.ResourceVersion, sts.UID, sts.Status.Replicas = "7", "x", 3
	if resource.ContentHash(sts) != before {
		t.Error("fields that the API server sets are part of the hash")
	}
	sts.Spec.VolumeClaimTemplates[0].Status.Phase = corev1.ClaimPending
	if resource.ContentHash(sts) != before {
		t.Error("claim templates are part of the hash, though no apply changes them")
	}
	sts.Spec.Template.Spec.NodeSelector = map[string]string{"a": "b"}
	if resource.ContentHash(sts) == before {
		t.Error("a node selector is not part of the hash")
	}
}

// TestContentHashOfSecret verifies that the hash covers a Secret's keys but not its values, so that no hash of a
// private key is exposed.
func TestContentHashOfSecret(t *testing.T) {
	hash := func(content pki.Content) string {
		return resource.ContentHash(resource.Secret(defaultInputs().Cluster, pki.MemberTLS, content))
	}
	if hash(pki.Content{"peer.key": []byte("a")}) != hash(pki.Content{"peer.key": []byte("b")}) {
		t.Error("the hash depends on the values")
	}
	if hash(pki.Content{"peer.key": []byte("a")}) == hash(pki.Content{"server.key": []byte("a")}) {
		t.Error("the hash does not depend on the keys")
	}
}
