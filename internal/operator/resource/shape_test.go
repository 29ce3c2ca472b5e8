package resource_test

import (
	"maps"
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

// buildAllJobs builds one Job of each kind, for an operator that has a proxy.
func buildAllJobs(c *v1alpha1.EtcdCluster, job v1alpha1.JobTemplate) []*batchv1.Job {
	operatorEnv := map[string]string{"https_proxy": "http://operator", "NO_PROXY": "of-operator"}
	in := resource.JobInputs{Defaults: resource.JobDefaults(c), ProxyEnv: resource.ProxyEnv(func(name string) string { return operatorEnv[name] })}
	b, s := &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdBackupSchedule{}
	b.Spec.Job, in.Store = job, v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", SecretName: "s3"}
	s.Spec.Template.BackupTemplate = b.Spec.BackupTemplate
	from := resource.RestoreFromBackup(b, in.Store, v1alpha1.BackupSelector{}, nil)
	return []*batchv1.Job{
		resource.SaveJob(b, c, in), resource.EraseJob(b, in), resource.StoreCheckJob(s, resource.StoreCheckRequest{}, in),
		resource.VerificationJob(&v1alpha1.EtcdRestore{}, from, in), resource.SendJob(c, c, from, nil, in),
		resource.StoreProbeJob(&v1alpha1.EtcdBackupStore{Spec: in.Store}, nil, job, "", in),
	}
}

// TestAllObjectsMeetANamespacesRules covers a namespace that requires metadata and assigns user IDs, and in which
// Argo CD prunes by label.
func TestAllObjectsMeetANamespacesRules(t *testing.T) {
	in := defaultInputs()
	c := in.Cluster
	c.Spec.CommonMetadata = v1alpha1.Metadata{Labels: map[string]string{"a.example/team": "a"}, Annotations: map[string]string{"a.example/owner": "b"}}
	c.Spec.PodTemplate.SecurityContext, c.Spec.TLS.IssuerRef = &corev1.PodSecurityContext{}, &v1alpha1.IssuerReference{Name: "issuer"}
	sts, certificates := resource.StatefulSet(in), resource.PKIPlan(c, nil)
	validator := resource.Validator(c, sts)
	drill := resource.DrillCluster(&v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{Drill: &v1alpha1.BackupDrill{}}}, c, "drill", "b", "")
	drillPod := resource.StatefulSet(resource.Inputs{Cluster: drill}).Spec.Template
	pods := []corev1.PodSpec{sts.Spec.Template.Spec, validator.Spec, drillPod.Spec}
	objects := []metav1.Object{
		&sts.Spec.Template, &sts.Spec.VolumeClaimTemplates[0], validator, drill, &drillPod, resource.SurvivorRestore(c),
		resource.IssuedCertificate(c, certificates), resource.BudgetForRemoval(resource.BuildObjects(in), 2),
	}
	for _, o := range resource.BuildObjects(in) {
		objects = append(objects, o)
	}
	for _, kind := range certificates.Kinds() {
		objects = append(objects, resource.Secret(c, kind, pki.Content{}))
	}
	for _, job := range buildAllJobs(c, v1alpha1.JobTemplate{}) {
		job.Spec.Template.OwnerReferences = []metav1.OwnerReference{{Kind: "Job"}}
		objects, pods = append(objects, job, &job.Spec.Template), append(pods, job.Spec.Template.Spec)
	}
	for _, o := range objects {
		if o.GetLabels()["a.example/team"] != "a" || o.GetAnnotations()["a.example/owner"] != "b" {
			t.Errorf("%T %s has %v and %v", o, o.GetName(), o.GetLabels(), slices.Collect(maps.Keys(o.GetAnnotations())))
		}
		if len(o.GetOwnerReferences()) == 0 && o.GetLabels()["app.kubernetes.io/instance"] != "" {
			t.Errorf("Argo CD would prune %T %s", o, o.GetName())
		}
	}
	for _, pod := range pods {
		if s := pod.SecurityContext; s.RunAsUser != nil || s.RunAsGroup != nil || s.FSGroup != nil || !*s.RunAsNonRoot {
			t.Errorf("%s runs with %v", pod.Containers[0].Name, s)
		}
		if slices.ContainsFunc(pod.Volumes, func(v corev1.Volume) bool { return v.Secret != nil && *v.Secret.DefaultMode&0o004 == 0 }) {
			t.Errorf("%s cannot read its Secrets without an fsGroup", pod.Containers[0].Name)
		}
	}
}

func TestJobsInherit(t *testing.T) {
	c := fullInputs().Cluster // The members' anti-affinity selects the label team.
	c.Spec.PodTemplate.Metadata.Labels["cost"], c.Spec.PodTemplate.Metadata.Labels["aadpodidbinding"] = "shared", "members"
	c.Spec.PodTemplate.Tolerations = append(c.Spec.PodTemplate.Tolerations, corev1.Toleration{Key: corev1.TaintNodeUnreachable})
	c.Spec.Jobs = v1alpha1.ClusterJobs{
		Metadata:           v1alpha1.Metadata{Labels: map[string]string{"azure.workload.identity/use": "true"}},
		ServiceAccountName: "backups", Env: []corev1.EnvVar{{Name: "no_proxy", Value: "of-cluster"}},
	}
	for _, test := range []struct {
		job            string
		want, unwanted []string
	}{
		{"{}", []string{
			"cost: shared", "never-ready", "disk: nvme", "key: etcd", "runAsUser: 1000", "gvisor", "schedulerName: own", "name: registry",
			"azure.workload.identity/use", "serviceAccountName: backups", "http://operator", "of-cluster",
		}, []string{"team", "aadpodidbinding", "prometheus.io", "unreachable", "priorityClassName", "GODEBUG", "of-operator", "topology"}},
		{"{metadata: {labels: {cost: own}}, priorityClassName: high}", []string{"cost: own", "priorityClassName: high"}, nil},
		{"{affinity: {}, tolerations: [{key: spot}]}", []string{"key: spot", "key: etcd"}, []string{"nvme"}},
		{"{securityContext: {runAsUser: 9}}", []string{"runAsUser: 9", "fsGroup: 9", "supplementalGroups"}, nil},
		{"{securityContext: {}}", []string{"runAsNonRoot: true"}, []string{"runAsUser", "fsGroup:"}},
	} {
		var template v1alpha1.JobTemplate
		if err := yaml.UnmarshalStrict([]byte(test.job), &template); err != nil {
			t.Fatal(err)
		}
		for _, job := range buildAllJobs(c, template) {
			pod, _ := yaml.Marshal(job.Spec.Template)
			for _, text := range slices.Concat(test.want, test.unwanted) {
				if got := strings.Contains(string(pod), text); got != slices.Contains(test.want, text) {
					t.Errorf("with job %s, the pod of %s has %q: %t", test.job, job.Name, text, got)
				}
			}
		}
	}
}

func TestProxyEnvOmitsCredentials(t *testing.T) {
	for value, want := range map[string]string{
		"http://proxy:3128":                "http://proxy:3128",
		"https://user:secret@proxy:3128":   "https://proxy:3128",
		"user:secret@proxy:3128":           "proxy:3128",
		"socks5://user:s@e/c#t@proxy:1080": "socks5://proxy:1080",
	} {
		if got := resource.ProxyEnv(func(string) string { return value })[0].Value; got != want {
			t.Errorf("%s becomes %s, want %s", value, got, want)
		}
	}
}
