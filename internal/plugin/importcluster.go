package plugin

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// releases are what a new cluster runs, for each line of the old etcd: a move is no upgrade.
var releases = map[string]string{"3.5": "3.5.35", "3.6": "3.6.16", "3.7": "3.7.3"}

// successor is a cluster like the old one, which begins with the copy.
func (s *source) successor(name string) (*v1alpha1.EtcdCluster, error) {
	major, rest, _ := strings.Cut(s.version, ".")
	minor, _, _ := strings.Cut(rest, ".")
	release, ok := releases[major+"."+minor]
	if !ok {
		return nil, endWith(exitStalled, "%s runs etcd %s, but Quorate supports 3.5 to 3.7. Upgrade it first, one minor version at a time", s.set.Name, s.version)
	}
	storage := v1alpha1.Storage{Size: new(resource.MustParse("8Gi"))}
	if s.claim != nil {
		storage.Size, storage.StorageClassName = new(s.claim.Spec.Resources.Requests[corev1.ResourceStorage]), s.claim.Spec.StorageClassName
	}
	// etcd's quota is a little less than half of the volume, and the database is to fill half of that at most.
	if least := gibibytes(4*s.size + 1<<29); storage.Size.Cmp(least) < 0 {
		storage.Size = &least
	}
	replicas, like := ptr.Deref(s.set.Spec.Replicas, 1), s.podSettings()
	return &v1alpha1.EtcdCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.set.Namespace, Name: name},
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: min(9, replicas|1), Version: release, Storage: storage, // an even number survives no more than one less
			Bootstrap:   &v1alpha1.Bootstrap{Restore: &v1alpha1.RestoreSource{Store: &v1alpha1.BackupStore{URL: "volume://" + copyClaim(name)}, File: copyFile, Job: &like}},
			PodTemplate: v1alpha1.PodTemplate{NodeSelector: like.NodeSelector, Tolerations: like.Tolerations, Resources: like.Resources, ImagePullSecrets: like.ImagePullSecrets},
		},
	}, nil
}

// printManifest shows what a person may keep in Git.
func (k *kube) printManifest(c *v1alpha1.EtcdCluster) error {
	text, err := yaml.Marshal(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": v1alpha1.KindEtcdCluster, "metadata": map[string]string{"name": c.Name}, "spec": c.Spec,
	})
	if err == nil {
		_, err = fmt.Fprintf(k.Out, "%s\n", text)
	}
	return err
}

// plan says what is about to happen.
func (s *source) plan(made *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf(`%[1]s will get the data and users of %[2]s (etcd %[3]s, %[4]s): replicas: %[5]d, etcd %[6]s, volumes of %[7]s.
%[10]s
A test copy is taken first, while applications can still write. Then the old etcd refuses writes, and the final copy is taken.
Applications can write again once they use %[1]s. To roll back before that: %[8]s
Do not restart the old pods during the import.%[9]s`,
		made.Name, s.set.Name, s.version, amount(s.size), made.Spec.Replicas, made.Spec.Version, made.Spec.Storage.Size, s.wayBack(), s.danger(), s.settingsLeft())
}

// danger is what Bitnami's scripts do with disasterRecovery.enabled: they take an alarm for a lost cluster.
func (s *source) danger() string {
	for _, c := range s.pod.Spec.Containers {
		for _, e := range c.Env {
			if e.Name == "ETCD_DISASTER_RECOVERY" && e.Value == "yes" {
				return "\nWith disasterRecovery.enabled, an old pod that restarts while writes are refused deletes its data. Stop the old etcd soon after the import, or roll back."
			}
		}
	}
	return ""
}

// whatNext is for the person who has waited.
func (s *source) whatNext(made *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf(`
%[1]s now has all data of %[2]s. The old etcd refuses writes.
1. Point applications to https://%[1]s-client:%[3]d, with the certificate in the Secret %[1]s-client-tls. Users and passwords are unchanged.
   If an application uses etcd for locks or leader election, stop all its instances before you start one on the new cluster. Locks in the old etcd do not expire.
2. When all applications have moved, stop the old etcd: kubectl scale statefulset %[2]s --replicas=0
To roll back instead, before applications write to %[1]s: %[4]s`, made.Name, s.set.Name, clientPort, s.wayBack())
}
