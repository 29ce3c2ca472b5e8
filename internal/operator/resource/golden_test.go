package resource_test

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

var update = flag.Bool("update", false, "rewrite testdata/*.yaml")

// goldenCases returns the inputs of the golden files in testdata, by file name.
func goldenCases() map[string]resource.Inputs {
	single := defaultInputs()
	single.Replicas, single.Voters, single.Cluster.Spec.Replicas = 1, 1, 1

	hibernated := defaultInputs()
	hibernated.Replicas, hibernated.Cluster.Spec.Hibernated = 0, true

	return map[string]resource.Inputs{
		"default": defaultInputs(), "single": single, "hibernated": hibernated, "everything": fullInputs(),
	}
}

func defaultInputs() resource.Inputs {
	return resource.Inputs{
		Cluster: &v1alpha1.EtcdCluster{
			Name: "demo", Namespace: "prod", UID: "0a1b2c3d-0000-4000-8000-000000000001",
			Spec: v1alpha1.EtcdClusterSpec{
				Replicas: 3, Version: "3.7.3",
				Storage: v1alpha1.Storage{Size: *quantity("8Gi"), WhenDeleted: v1alpha1.RetentionRetain},
			},
		},
		Replicas: 3, Voters: 3, MemberImage: "ghcr.io/quorate/member:v0.1.0-etcd3.7.3", OperatorNamespace: "quorate-system",
	}
}

// fullInputs returns inputs with all optional settings that affect the built objects.
func fullInputs() resource.Inputs {
	in := defaultInputs()
	in.Replicas, in.Voters = 4, 5 // The cluster is scaling from 5 to 3 members.
	spec := &in.Cluster.Spec
	spec.TLS.Plaintext = v1alpha1.PlaintextWithPassword
	spec.NetworkPolicy.Ingress = v1alpha1.IngressRestricted
	spec.Storage.StorageClassName = new("fast")
	spec.Storage.WhenDeleted = v1alpha1.RetentionDelete
	spec.Etcd = v1alpha1.EtcdConfiguration{
		QuotaBackend:      quantity("2Gi"),
		AutoCompaction:    &v1alpha1.AutoCompaction{Mode: v1alpha1.CompactionRevision, Retention: "10000"},
		SnapshotCount:     new(int64(50000)),
		HeartbeatInterval: &metav1.Duration{Duration: 250 * time.Millisecond},
		ElectionTimeout:   &metav1.Duration{Duration: 2500 * time.Millisecond},
		MaxRequestBytes:   quantity("3Mi"),
		ExtraConfig:       map[string]string{"max-txn-ops": "256", "log-outputs": "$(POD_NAME)"},
	}
	spec.PodTemplate = v1alpha1.PodTemplate{
		Metadata: v1alpha1.Metadata{
			Labels:      map[string]string{"team": "storage", v1alpha1.LabelCluster: "mine"},
			Annotations: map[string]string{"prometheus.io/scrape": "true"},
		},
		NodeSelector: map[string]string{"disk": "nvme"},
		Tolerations:  []corev1.Toleration{{Key: "etcd", Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}},
		Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
				TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"team": "storage"}},
			}},
		}},
		TopologySpreadConstraints: []corev1.TopologySpreadConstraint{
			{TopologyKey: "rack", MaxSkew: 1, WhenUnsatisfiable: corev1.DoNotSchedule},
		},
		Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: kresource.MustParse("0.5"), corev1.ResourceMemory: kresource.MustParse("1024Mi")},
			Limits:   corev1.ResourceList{corev1.ResourceMemory: kresource.MustParse("2Gi")},
		},
		PriorityClassName: "system-cluster-critical", SchedulerName: "own", ServiceAccountName: "etcd",
		ImagePullSecrets: []corev1.LocalObjectReference{{Name: "registry"}},
		ImagePullPolicy:  corev1.PullAlways,
		Env: []corev1.EnvVar{
			{Name: "GODEBUG", Value: "madvdontneed=1"}, {Name: "POD_NAME", Value: "not-mine-to-set"},
			{Name: "ZONE", ValueFrom: &corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.labels['zone']"}}},
		},
		SecurityContext:               &corev1.PodSecurityContext{RunAsUser: new(int64(1000)), SupplementalGroups: []int64{7}},
		TerminationGracePeriodSeconds: new(int64(60)),
		RuntimeClassName:              new("gvisor"),
	}
	return in
}

func quantity(s string) *kresource.Quantity { return new(kresource.MustParse(s)) }

func TestGolden(t *testing.T) {
	for name, in := range goldenCases() {
		t.Run(name, func(t *testing.T) { checkGolden(t, name, resource.BuildObjects(in)) })
	}
}

func TestGoldenSecrets(t *testing.T) {
	buildSecrets := func(in resource.Inputs) []client.Object {
		var objects []client.Object
		for _, kind := range resource.PKIPlan(in.Cluster, nil).Kinds() {
			objects = append(objects, resource.Secret(in.Cluster, kind, pki.Content{"key": []byte("value")}))
		}
		return objects
	}
	checkGolden(t, "secrets-default", buildSecrets(defaultInputs()))
	checkGolden(t, "secrets-everything", buildSecrets(fullInputs()))
}

// marshalYAML encodes the objects as a multi-document YAML stream.
func marshalYAML(t *testing.T, objects []client.Object) []byte {
	t.Helper()
	var stream []byte
	for _, obj := range objects {
		text, err := yaml.Marshal(obj)
		must(t, err)
		stream = slices.Concat(stream, []byte("---\n"), text)
	}
	return stream
}

// checkGolden compares the objects with testdata/<name>.yaml.
func checkGolden(t *testing.T, name string, objects []client.Object) {
	t.Helper()
	checkGoldenText(t, name, marshalYAML(t, objects))
}

func checkGoldenText(t *testing.T, name string, got []byte) {
	t.Helper()
	path := filepath.Join("testdata", name+".yaml")
	if *update {
		must(t, os.WriteFile(path, got, 0o644))
	}
	want, err := os.ReadFile(path)
	must(t, err)
	if diff := cmp.Diff(string(want), string(got)); diff != "" {
		t.Errorf("%s differs (-golden +built); go test -update rewrites it:\n%s", path, diff)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
