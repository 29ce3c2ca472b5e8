package plugin

import (
	"os"
	"regexp"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/test/realetcd"
)

// TestReleases: an import makes clusters of releases whose images are built.
func TestReleases(t *testing.T) {
	server := regexp.MustCompile(`go\.etcd\.io/etcd/server/v3 v(\S+)`)
	for line, file := range map[string]string{"3.5": "../../hack/etcd/3.5/go.mod", "3.6": "../../hack/etcd/3.6/go.mod", "3.7": "../../go.mod"} {
		text, err := os.ReadFile(file)
		must(t, err)
		if built := server.FindSubmatch(text); built == nil || string(built[1]) != releases[line] {
			t.Errorf("for etcd %s an import takes %s, and %s has %s", line, releases[line], file, built)
		}
	}
}

// TestSuccessor: the new cluster is like the old one, as far as Quorate runs such clusters.
func TestSuccessor(t *testing.T) {
	for _, c := range []struct {
		name             string
		replicas         int32
		version          string
		size             int64
		volume           string
		wantReplicas     int32
		wantRelease      string
		wantVolume, fail string
	}{
		{"as it is", 3, "3.6.4", 20 << 20, "8Gi", 3, "3.6.16", "8Gi", ""},
		{"an even number", 2, "3.5.1", 0, "8Gi", 3, "3.5.35", "8Gi", ""},
		{"more than there may be", 11, "3.7.0", 0, "8Gi", 9, "3.7.3", "8Gi", ""},
		{"a database that its quota would stop at once", 1, "3.7.3", 3 << 30, "4Gi", 1, "3.7.3", "13Gi", ""},
		{"too old", 1, "3.4.27", 0, "8Gi", 0, "", "", "Upgrade it first"},
		{"unknown", 1, "", 0, "8Gi", 0, "", "", "Upgrade it first"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := oldEtcd(corev1.PodSpec{Containers: []corev1.Container{{}}})
			s.version, s.size, s.set.Spec.Replicas = c.version, c.size, new(c.replicas)
			s.claim = &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse(c.volume)}}}}
			made, err := s.successor("new")
			if c.fail != "" {
				wantError(t, err, exitStalled, c.fail)
				return
			}
			must(t, err)
			if got := made.Spec; got.Replicas != c.wantReplicas || got.Version != c.wantRelease || got.Storage.Size.String() != c.wantVolume {
				t.Errorf("it gets %d members of etcd %s on %s", got.Replicas, got.Version, got.Storage.Size)
			}
		})
	}
}

func oldEtcd(pod corev1.PodSpec) *source {
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "old"}}
	set.Spec.Template.Spec = pod
	return &source{version: "3.7.3", login: &login{}, set: set, pod: &corev1.Pod{Spec: pod}}
}

// TestNewPodsRunWhereOldOnesDo: behind a private registry, under a quota, on nodes of their own.
func TestNewPodsRunWhereOldOnesDo(t *testing.T) {
	s := oldEtcd(corev1.PodSpec{
		ImagePullSecrets: []corev1.LocalObjectReference{{Name: "registry"}, {Name: "registry"}},
		NodeSelector:     map[string]string{"pool": "storage"}, Tolerations: []corev1.Toleration{{Key: "dedicated"}},
		Containers: []corev1.Container{{Name: "proxy"}, {Name: "etcd", Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": resource.MustParse("3Gi")}}}},
	})
	made, err := s.successor("new")
	must(t, err)
	for who, pod := range map[string]any{"copy": s.copyPod("claim", ""), "restore": made.Spec.Bootstrap.Restore.Job, "member": made.Spec.PodTemplate} {
		text, err := yaml.Marshal(pod)
		for _, want := range []string{"name: registry", "pool: storage", "key: dedicated", "memory: 3Gi"} {
			if n := strings.Count(string(text), want); n != 1 || err != nil {
				t.Errorf("the pod of the %s has %q %d times (%v)", who, want, n, err)
			}
		}
	}
}

// TestFitsQuotas: room for the old member and the new one is not enough. The Job would wait while writes are refused.
func TestFitsQuotas(t *testing.T) {
	made := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod"}, Spec: v1alpha1.EtcdClusterSpec{Replicas: 1}}
	made.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{"cpu": resource.MustParse("500m")}
	made.Spec.Storage = v1alpha1.Storage{Size: new(resource.MustParse("8Gi")), StorageClassName: new("fast")}
	for name, c := range map[corev1.ResourceName]struct{ used, low, enough string }{
		"limits.cpu":       {"500m", "1", "1500m"},
		"count/pods":       {"1", "2", "3"},
		"services":         {"1", "2", "3"},
		"requests.storage": {"8Gi", "16Gi", "17Gi"},
		"fast.storageclass.storage.k8s.io/persistentvolumeclaims": {"1", "2", "3"},
	} {
		within := func(hard string) error {
			quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "team"}}
			quota.Spec.Hard = corev1.ResourceList{name: resource.MustParse(hard)}
			quota.Status.Used = corev1.ResourceList{name: resource.MustParse(c.used)}
			return fakeKube(t, nil, quota).fitsQuotas(t.Context(), made, (&source{}).copyClaim(made))
		}
		wantError(t, within(c.low), exitStalled, "ResourceQuota team", string(name)+" from "+c.low+" to "+c.enough)
		if err := within(c.enough); err != nil {
			t.Error(err)
		}
	}
}

// TestSettingsLeft: an etcd that is no longer compacted fills its database weeks after the move.
func TestSettingsLeft(t *testing.T) {
	said := oldEtcd(corev1.PodSpec{Containers: []corev1.Container{{
		Env: []corev1.EnvVar{{Name: "ETCD_AUTO_COMPACTION_RETENTION"}}, Command: []string{"sh", "-c", "exec etcd --max-txn-ops 1000"},
		EnvFrom: []corev1.EnvFromSource{{}},
	}}, Affinity: &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{}}}).settingsLeft()
	for flag, want := range map[string]bool{"auto-compaction-retention": true, "max-txn-ops": true, "max-request-bytes": false, "envFrom": true, "nodeAffinity": true} {
		if strings.Contains(said, flag) != want {
			t.Errorf("of %s it says: %s", flag, said)
		}
	}
}

// TestNameFree: volumes of an earlier cluster would win over the copy, and what others have under a name that the new cluster
// needs would stop it while the old etcd refuses writes. So nothing begins.
func TestNameFree(t *testing.T) {
	named := func(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }
	former := &corev1.PersistentVolumeClaim{ObjectMeta: named("data-demo-0")}
	former.Labels = map[string]string{v1alpha1.LabelCluster: "demo"}
	k := fakeKube(t, nil, former, &appsv1.StatefulSet{ObjectMeta: named("etcd")}, &corev1.Service{ObjectMeta: named("old-client")},
		&corev1.PersistentVolumeClaim{ObjectMeta: named("data-left-0")})
	free := func(name string) error {
		return k.nameFree(t.Context(), &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name}})
	}
	wantError(t, free("demo"), exitUsage, "kubectl delete pvc -l etcd.quorate.dev/cluster=demo")
	wantError(t, free("etcd"), exitUsage, "StatefulSet etcd already exists")
	wantError(t, free("old"), exitUsage, "Service old-client already exists")
	wantError(t, free("left"), exitUsage, "PVC data-left-0")
	if err := free("other"); err != nil {
		t.Error(err)
	}
}

// TestDanger: who has the chart's disaster recovery on is told what a restart would do.
func TestDanger(t *testing.T) {
	pod := func(value string) *source {
		return &source{pod: &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Env: []corev1.EnvVar{{Name: "ETCD_DISASTER_RECOVERY", Value: value}}}}}}}
	}
	if said := pod("yes").danger(); !strings.Contains(said, "deletes its data") {
		t.Errorf("it says %q", said)
	}
	if said := pod("no").danger(); said != "" {
		t.Errorf("without it, it says %q", said)
	}
}

// TestSameAddress: nobody waits for a copy of a pod that is gone.
func TestSameAddress(t *testing.T) {
	copied := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: "etcd-0", UID: "first"}}
	k := fakeKube(t, nil, copied)
	if err := k.sameAddress(t.Context(), copied); err != nil {
		t.Error(err)
	}
	for _, name := range []string{"etcd-0", "etcd-1"} {
		former := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name, UID: "other"}}
		wantError(t, k.sameAddress(t.Context(), former), exitFailed, "was replaced")
	}
}

// TestStillFenced: an import finds out that somebody has let the old etcd accept writes again, also behind its back.
func TestStillFenced(t *testing.T) {
	etcd, err := keyspace.Open(t.Context(), keyspace.Target{Endpoints: []string{realetcd.Cluster(t, "etcd-0")[0].Client}})
	must(t, err)
	t.Cleanup(etcd.Close)
	s := &source{set: &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "etcd"}}, etcd: etcd, fence: keyspace.NewFence(), login: &login{}}
	must(t, s.stopWrites(t.Context()))
	if err := s.stillFenced(t.Context()); err != nil {
		t.Error(err)
	}
	must(t, s.unfence(t.Context())) // as --undo does
	wantError(t, s.stillFenced(t.Context()), exitFailed, "were unblocked during the import")
}

func TestUserIsNotExpanded(t *testing.T) {
	pod := &corev1.PodSpec{Containers: []corev1.Container{{}}}
	(&login{user: "a$$b", passwordFrom: &corev1.SecretKeySelector{}}).give(pod)
	if got := pod.Containers[0].Env[0].Value; got != "a$$$$b" {
		t.Errorf("the user is %q", got)
	}
}
