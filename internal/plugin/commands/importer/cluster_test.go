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
	"github.com/quorate/quorate/internal/lib/podsettings"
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
			m := newMove(t, corev1.PodSpec{Containers: []corev1.Container{{}}}, test.volume)
			m.old.version, m.old.dbSizeBytes, m.workload.set.Spec.Replicas = test.version, test.size, new(test.replicas)
			target, err := m.buildCluster(t.Context())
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

func newMove(t *testing.T, pod corev1.PodSpec, volume string) *move {
	pvc, set := &corev1.PersistentVolumeClaim{ObjectMeta: named("data")}, &appsv1.StatefulSet{ObjectMeta: named("old")}
	pvc.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(volume)}
	pod.Volumes = []corev1.Volume{{VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "data"}}}}
	set.Spec.Template.Spec = pod
	sess := plugintest.NewSession(t, nil, pvc)
	return &move{
		sess: sess, options: importOptions{into: "new"}, old: oldEtcd{version: "3.7.3"}, workload: &workload{sess: sess, set: set, pod: newPod(named("old-0"), pod)},
	}
}

// TestNewPodsRunWhereOldOnesDo verifies that all new pods inherit the pull secrets, resources and scheduling
// constraints of the source.
func TestNewPodsRunWhereOldOnesDo(t *testing.T) {
	m := newMove(t, corev1.PodSpec{
		ImagePullSecrets: []corev1.LocalObjectReference{{Name: "registry"}, {Name: "registry"}},
		NodeSelector:     map[string]string{"pool": "storage"}, Tolerations: []corev1.Toleration{{Key: "dedicated"}},
		Containers: []corev1.Container{{Name: "proxy"}, {
			Name:      "etcd",
			Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": resource.MustParse("3Gi")}},
		}},
	}, "8Gi")
	m.options.metadata.Labels, m.options.userID = map[string]string{"team": "a"}, 7
	var err error
	m.manifest, err = m.buildCluster(t.Context())
	plugintest.Must(t, err)
	target, err := m.addMove(t.Context(), m.manifest)
	plugintest.Must(t, err)
	job := []any{podsettings.JobDefaults(target.Spec), target.Spec.Bootstrap.Job}
	for role, pod := range map[string]any{"Job": job, "member": podsettings.ForMembers(target.Spec)} {
		text, err := yaml.Marshal(pod)
		for _, want := range []string{"name: registry", "pool: storage", "key: dedicated", "memory: 3Gi", "team: a", "runAsUser: 7"} {
			if n := strings.Count(string(text), want); n != 1 || err != nil {
				t.Errorf("the pod of the %s has %q %d times (%v)", role, want, n, err)
			}
		}
	}
}

func TestAssignedUserStaysWithThePlatform(t *testing.T) {
	template := corev1.PodSpec{Containers: []corev1.Container{{Name: "etcd"}}}
	pod := template
	pod.SecurityContext = &corev1.PodSecurityContext{RunAsUser: new(int64(1000700000))}
	if got := podSettings(template, pod).SecurityContext; got == nil || got.RunAsUser != nil {
		t.Errorf("the new pods run with %v", got)
	}
}

// TestCheckQuotas verifies that the quota check includes the Job that copies the data.
func TestCheckQuotas(t *testing.T) {
	target := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod"}, Spec: v1alpha1.EtcdClusterSpec{Replicas: 1}}
	target.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{"cpu": resource.MustParse("500m")}
	target.Spec.Bootstrap = &v1alpha1.Bootstrap{Job: &v1alpha1.JobTemplate{Resources: target.Spec.PodTemplate.Resources}}
	target.Spec.Storage = v1alpha1.Storage{Size: resource.MustParse("8Gi"), StorageClassName: new("fast")}
	for name, test := range map[corev1.ResourceName]struct{ used, low, enough string }{
		"limits.cpu":       {"500m", "1", "1500m"},
		"count/pods":       {"1", "2", "3"},
		"services":         {"1", "2", "3"},
		"requests.storage": {"8Gi", "15Gi", "16Gi"},
		"fast.storageclass.storage.k8s.io/persistentvolumeclaims": {"1", "1", "2"},
	} {
		checkWithLimit := func(hard string) error {
			quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "team"}}
			quota.Spec.Hard = corev1.ResourceList{name: resource.MustParse(hard)}
			quota.Status.Used = corev1.ResourceList{name: resource.MustParse(test.used)}
			return checkQuotas(t.Context(), plugintest.NewSession(t, nil, quota), target)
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
	m := newMove(t, corev1.PodSpec{Containers: []corev1.Container{{}}}, "8Gi")
	m.old.dbSizeBytes = 10 << 30
	target, err := m.buildCluster(t.Context())
	plugintest.Must(t, err)
	if got := target.Spec.Etcd.QuotaBackend.String(); got != "20Gi" {
		t.Errorf("got a quota of %s", got)
	}
}

func TestImportFlags(t *testing.T) {
	for args, message := range map[string]string{
		"--into a":                            "specify either the StatefulSet",
		"old --external old -f -":             "specify either the StatefulSet",
		"--external old":                      "with -f FILE",
		"--from a/b --into a":                 "with -f FILE",
		"old --into a --undo --prepare":       "only one of",
		"--external old -f - --tls-secret a":  "--tls-secret does not apply",
		"old -f - --labels a=b":               "--labels does not apply",
		"old --into a --endpoints https://a1": "--endpoints does not apply",
		"--from a --undo":                     "NAMESPACE/NAME",
	} {
		cmd, options := newCommand()
		plugintest.Must(t, cmd.ParseFlags(strings.Fields(args)))
		plugintest.RequireExitCode(t, runImport(t.Context(), plugintest.NewSession(t, nil), cmd, options, cmd.Flags().Args()), exit.Usage, message)
	}
}
