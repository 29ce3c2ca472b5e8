package source

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestBuildCluster verifies that the new cluster has the size, version and storage of the source, within Quorate's limits.
func TestBuildCluster(t *testing.T) {
	for _, test := range []struct {
		name                string
		replicas            int32
		version             string
		size                int64
		volume              string
		wantReplicas        int32
		wantRelease         string
		wantVolume, wantErr string
	}{
		{"unchanged", 3, "3.6.4", 20 << 20, "8Gi", 3, "3.6", "8Gi", ""},
		{"even number of replicas", 2, "3.5.1", 0, "8Gi", 3, "3.5", "8Gi", ""},
		{"too many replicas", 11, "3.7.0", 0, "8Gi", 9, "3.7", "8Gi", ""},
		{"database would exceed the quota", 1, "3.7.3", 3 << 30, "4Gi", 1, "3.7", "13Gi", ""},
		{"3.4", 1, "3.4.27", 0, "8Gi", 1, "3.5", "8Gi", ""},
		{"too old", 1, "3.3.27", 0, "8Gi", 0, "", "", "Upgrade it first"},
		{"unknown", 1, "", 0, "8Gi", 0, "", "", "Upgrade it first"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := newConnectedStatefulSet(t, test.volume)
			s.etcd.Version, s.etcd.SizeBytes, s.object.Spec.Replicas = test.version, test.size, new(test.replicas)
			target, err := s.BuildCluster(t.Context(), ClusterOptions{Name: "new"})
			if test.wantErr != "" {
				plugintest.RequireExitCode(t, err, exit.Stalled, test.wantErr)
				return
			}
			plugintest.Must(t, err)
			if got := target.Spec; got.Replicas != test.wantReplicas || got.Version != test.wantRelease || got.Storage.Size.String() != test.wantVolume {
				t.Errorf("got %d members of etcd %s on %s", got.Replicas, got.Version, &got.Storage.Size)
			}
		})
	}
}

// newConnectedStatefulSet returns a source with etcd 3.7, whose pod has a volume of this size.
func newConnectedStatefulSet(t *testing.T, volume string) *StatefulSet {
	pvc := &corev1.PersistentVolumeClaim{Namespace: "prod", Name: "data"}
	pvc.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(volume)}

	set := &appsv1.StatefulSet{Namespace: "prod", Name: "old"}
	set.Spec.Template.Spec = corev1.PodSpec{
		Containers: []corev1.Container{{}},
		Volumes:    []corev1.Volume{{VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}}},
	}

	s, err := LoadStatefulSet(t.Context(), &Destination{Session: plugintest.NewSession(t, nil, pvc, set)}, "old", Options{})
	plugintest.Must(t, err)
	s.etcd.Version, s.pod = "3.7.3", &corev1.Pod{ObjectMeta: set.ObjectMeta, Spec: set.Spec.Template.Spec}
	return s
}

func TestAssignedUserStaysWithThePlatform(t *testing.T) {
	template := corev1.PodSpec{Containers: []corev1.Container{{Name: "etcd"}}}
	pod := template
	pod.SecurityContext = &corev1.PodSecurityContext{RunAsUser: new(int64(1000700000))}
	if got := podSettings(template, pod).SecurityContext; got == nil || got.RunAsUser != nil {
		t.Errorf("the new pods run with %v", got)
	}
}

// TestUncopiedSettings verifies the warnings about settings that are not copied. For example, without auto-compaction
// the database fills up weeks after the import.
func TestUncopiedSettings(t *testing.T) {
	warnings := describeUncopiedSettings(corev1.PodSpec{Containers: []corev1.Container{{
		Env: []corev1.EnvVar{{Name: "ETCD_AUTO_COMPACTION_RETENTION"}}, Command: []string{"sh", "-c", "exec etcd --max-txn-ops 1000"},
		EnvFrom: []corev1.EnvFromSource{{}},
	}}, Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}}})
	for flag, want := range map[string]bool{
		"auto-compaction-retention": true,
		"max-txn-ops":               true,
		"max-request-bytes":         false,
		"envFrom":                   true,
		"nodeAffinity":              true,
	} {
		if strings.Contains(warnings, flag) != want {
			t.Errorf("wrong warning about %s: %s", flag, warnings)
		}
	}
}

// TestImportFitsQuota verifies that a large database gets a quota of twice its size.
func TestImportFitsQuota(t *testing.T) {
	s := newConnectedStatefulSet(t, "8Gi")
	s.etcd.SizeBytes = 10 << 30
	target, err := s.BuildCluster(t.Context(), ClusterOptions{Name: "new"})
	plugintest.Must(t, err)
	if got := target.Spec.Etcd.QuotaBackend.String(); got != "20Gi" {
		t.Errorf("got a quota of %s", got)
	}
}
