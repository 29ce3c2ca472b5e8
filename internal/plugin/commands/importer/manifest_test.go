package importer

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestNewPodsRunWhereOldOnesDo verifies that all new pods inherit the pull secrets, resources and scheduling
// constraints of the source.
func TestNewPodsRunWhereOldOnesDo(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.editSet(func(s *appsv1.StatefulSetSpec) {
		pod := &s.Template.Spec
		pod.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "registry"}, {Name: "registry"}}
		pod.NodeSelector, pod.Tolerations = map[string]string{"pool": "storage"}, []corev1.Toleration{{Key: "dedicated"}}
		pod.Containers[0].Resources.Limits = corev1.ResourceList{"memory": resource.MustParse("3Gi")}
		pod.Containers = []corev1.Container{{Name: "proxy"}, pod.Containers[0]}
	})
	f.must(f.run(importStatefulSet + " --prepare --labels team=a --run-as-user 7"))

	spec := get[v1alpha1.EtcdCluster](f, "demo").Spec
	job := []any{podsettings.JobDefaults(spec), spec.Bootstrap.Job}
	for role, pod := range map[string]any{"Job": job, "member": podsettings.ForMembers(spec)} {
		text, err := yaml.Marshal(pod)
		for _, want := range []string{"name: registry", "pool: storage", "key: dedicated", "memory: 3Gi", "team: a", "runAsUser: 7"} {
			if n := strings.Count(string(text), want); n != 1 || err != nil {
				t.Errorf("the pod of the %s has %q %d times (%v)", role, want, n, err)
			}
		}
	}
}

// TestExportedManifest verifies that the annotations of an earlier move neither open the target nor mark it as moved away.
func TestExportedManifest(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "a")
	f.stdin = strings.Replace(f.stdin, "{name: demo}", `{name: demo, annotations: {etcd.quorate.dev/moved-to: "{}", etcd.quorate.dev/source-stopped: a/1}}`, 1)
	f.must(f.run("old -f - --yes"))
	f.requireOpen()
	f.requireRedirected()
}

// TestCheckQuotas verifies that the quota check includes the Job that copies the data.
func TestCheckQuotas(t *testing.T) {
	target := &v1alpha1.EtcdCluster{Namespace: "prod", Spec: v1alpha1.EtcdClusterSpec{Replicas: 1}}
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
			quota := &corev1.ResourceQuota{Name: "team"}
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
