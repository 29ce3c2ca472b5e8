package importer

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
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
		{"too old", 1, "3.4.27", 0, "8Gi", 0, "", "", "Upgrade it first"},
		{"unknown", 1, "", 0, "8Gi", 0, "", "", "Upgrade it first"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := newSource(corev1.PodSpec{Containers: []corev1.Container{{}}})
			s.version, s.dbSizeBytes, s.statefulSet.Spec.Replicas = test.version, test.size, new(test.replicas)
			s.pvc = &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{
				Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(test.volume)}},
			}}
			target, err := s.buildCluster("new")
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

func newSource(pod corev1.PodSpec) *statefulSetSource {
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "old"}}
	set.Spec.Template.Spec = pod
	return &statefulSetSource{oldEtcd: oldEtcd{version: "3.7.3"}, credentials: &credentials{}, statefulSet: set, pod: &corev1.Pod{Spec: pod}}
}

// TestNewPodsRunWhereOldOnesDo verifies that all new pods inherit the pull secrets, resources and scheduling
// constraints of the source.
func TestNewPodsRunWhereOldOnesDo(t *testing.T) {
	s := newSource(corev1.PodSpec{
		ImagePullSecrets: []corev1.LocalObjectReference{{Name: "registry"}, {Name: "registry"}},
		NodeSelector:     map[string]string{"pool": "storage"}, Tolerations: []corev1.Toleration{{Key: "dedicated"}},
		Containers: []corev1.Container{{Name: "proxy"}, {
			Name:      "etcd",
			Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": resource.MustParse("3Gi")}},
		}},
	})
	target, err := s.buildCluster("new")
	plugintest.Must(t, err)
	importOptions{metadata: v1alpha1.Metadata{Labels: map[string]string{"team": "a"}}, userID: 7}.applyTo(target)
	if labels := s.buildCopyPVC(target).Labels; labels["team"] != "a" {
		t.Errorf("the PVC has the labels %v", labels)
	}
	restore := []any{podsettings.JobDefaults(target.Spec), target.Spec.Bootstrap.Restore.Job}
	for role, pod := range map[string]any{"copy": s.buildCopyPod(target, ""), "restore": restore, "member": podsettings.ForMembers(target.Spec)} {
		text, err := yaml.Marshal(pod)
		for _, want := range []string{"name: registry", "pool: storage", "key: dedicated", "memory: 3Gi", "team: a", "runAsUser: 7"} {
			if n := strings.Count(string(text), want); n != 1 || err != nil {
				t.Errorf("the pod of the %s has %q %d times (%v)", role, want, n, err)
			}
		}
	}
}

func TestAssignedUserStaysWithThePlatform(t *testing.T) {
	s := newSource(corev1.PodSpec{Containers: []corev1.Container{{Name: "etcd"}}})
	s.pod.Spec.SecurityContext = &corev1.PodSecurityContext{RunAsUser: new(int64(1000700000))}
	target, err := s.buildCluster("new")
	plugintest.Must(t, err)
	if got := s.buildCopyPod(target, "").Spec.SecurityContext; got.RunAsUser != nil || got.FSGroup != nil {
		t.Errorf("the copy runs with %v", got)
	}
}

// TestCheckQuotas verifies that the quota check includes the restore Job and the copy PVC. Otherwise the Job could
// stay pending while writes are blocked.
func TestCheckQuotas(t *testing.T) {
	target := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod"}, Spec: v1alpha1.EtcdClusterSpec{Replicas: 1}}
	target.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{"cpu": resource.MustParse("500m")}
	target.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{Job: &v1alpha1.JobTemplate{Resources: target.Spec.PodTemplate.Resources}}}
	target.Spec.Storage = v1alpha1.Storage{Size: resource.MustParse("8Gi"), StorageClassName: new("fast")}
	for name, test := range map[corev1.ResourceName]struct{ used, low, enough string }{
		"limits.cpu":       {"500m", "1", "1500m"},
		"count/pods":       {"1", "2", "3"},
		"services":         {"1", "2", "3"},
		"requests.storage": {"8Gi", "16Gi", "17Gi"},
		"fast.storageclass.storage.k8s.io/persistentvolumeclaims": {"1", "2", "3"},
	} {
		checkWithLimit := func(hard string) error {
			quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "team"}}
			quota.Spec.Hard = corev1.ResourceList{name: resource.MustParse(hard)}
			quota.Status.Used = corev1.ResourceList{name: resource.MustParse(test.used)}
			return checkQuotas(t.Context(), plugintest.NewSession(t, nil, quota), target, (&statefulSetSource{}).buildCopyPVC(target))
		}
		plugintest.RequireExitCode(t, checkWithLimit(test.low), exit.Stalled, "ResourceQuota team", string(name)+" from "+test.low+" to "+test.enough)
		if err := checkWithLimit(test.enough); err != nil {
			t.Error(err)
		}
	}
}

// TestUncopiedSettings verifies the warnings about settings that are not copied. For example, without auto-compaction
// the database fills up weeks after the import.
func TestUncopiedSettings(t *testing.T) {
	warnings := newSource(corev1.PodSpec{Containers: []corev1.Container{{
		Env: []corev1.EnvVar{{Name: "ETCD_AUTO_COMPACTION_RETENTION"}}, Command: []string{"sh", "-c", "exec etcd --max-txn-ops 1000"},
		EnvFrom: []corev1.EnvFromSource{{}},
	}}, Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}}}).describeUncopiedSettings()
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

// TestDisasterRecoveryWarning verifies that the warning appears only if the chart's disaster recovery is enabled.
func TestDisasterRecoveryWarning(t *testing.T) {
	sourceWithRecovery := func(value string) *statefulSetSource {
		return newSource(corev1.PodSpec{Containers: []corev1.Container{{Env: []corev1.EnvVar{{Name: "ETCD_DISASTER_RECOVERY", Value: value}}}}})
	}
	if warning := sourceWithRecovery("yes").disasterRecoveryWarning(); !strings.Contains(warning, "deletes its data") {
		t.Errorf("enabled: got warning %q", warning)
	}
	if warning := sourceWithRecovery("no").disasterRecoveryWarning(); warning != "" {
		t.Errorf("disabled: got warning %q", warning)
	}
}

// TestCheckPodNotReplaced verifies that the copy fails if the source pod is deleted or recreated.
func TestCheckPodNotReplaced(t *testing.T) {
	sourcePod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "etcd-0", UID: "first"}}
	sess := plugintest.NewSession(t, nil, sourcePod)
	if err := checkPodNotReplaced(t.Context(), sess, sourcePod); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"etcd-0", "etcd-1"} {
		replacedPod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name, UID: "other"}}
		plugintest.RequireExitCode(t, checkPodNotReplaced(t.Context(), sess, replacedPod), exit.Failed, "was replaced")
	}
}

// TestStillFenced verifies that an import detects that another client has removed its fence.
func TestStillFenced(t *testing.T) {
	etcd, err := keyspace.Open(t.Context(), keyspace.Target{Endpoints: []string{realetcd.StartCluster(t, "etcd-0")[0].ClientURL}})
	plugintest.Must(t, err)
	t.Cleanup(etcd.Close)
	s := &oldEtcd{name: "etcd", etcd: etcd}
	plugintest.Must(t, s.stopWrites(t.Context()))
	if err := s.checkStillFenced(t.Context()); err != nil {
		t.Error(err)
	}
	plugintest.Must(t, s.removeAllFences(t.Context())) // as --undo does
	plugintest.RequireExitCode(t, s.checkStillFenced(t.Context()), exit.Failed, "were unblocked during the import")
}

func TestUserIsNotExpanded(t *testing.T) {
	pod := &corev1.PodSpec{Containers: []corev1.Container{{}}}
	(&credentials{user: "a$$b", passwordRef: &corev1.SecretKeySelector{}}).addToPod(pod)
	if got := pod.Containers[0].Env[0].Value; got != "a$$$$b" {
		t.Errorf("the user is %q", got)
	}
}

// TestImportFitsQuota verifies that a large database gets a quota of twice its size.
func TestImportFitsQuota(t *testing.T) {
	s := newSource(corev1.PodSpec{Containers: []corev1.Container{{}}})
	s.version, s.dbSizeBytes = "3.7.3", 10<<30
	target, err := s.buildCluster("new")
	plugintest.Must(t, err)
	if got := target.Spec.Etcd.QuotaBackend.String(); got != "20Gi" {
		t.Errorf("got a quota of %s", got)
	}
}

// TestPlaintextAdvice verifies that the import of a source without TLS advises spec.tls.plaintext, and does not set it.
func TestPlaintextAdvice(t *testing.T) {
	for endpoint, wantAdvice := range map[string]bool{"http://etcd-0:2379": true, "https://etcd-0:2379": false} {
		s := newSource(corev1.PodSpec{Containers: []corev1.Container{{}}})
		s.version, s.endpoint = "3.7.3", endpoint
		target, err := s.buildCluster("new")
		plugintest.Must(t, err)
		if got := s.advisePlaintext(target); strings.Contains(got, "spec.tls.plaintext") != wantAdvice || target.Spec.TLS.Plaintext != "" {
			t.Errorf("%s: got the advice %q, and spec.tls.plaintext %q", endpoint, got, target.Spec.TLS.Plaintext)
		}
	}
}
