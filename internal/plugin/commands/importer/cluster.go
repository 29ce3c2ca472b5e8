package importer

import (
	"cmp"
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// maxQuotaBytes is the maximum of spec.etcd.quotaBackend.
const maxQuotaBytes = 128 << 30

func (s *statefulSetSource) planCluster(ctx context.Context, sess *session.Session) (*v1alpha1.EtcdCluster, error) {
	target, err := s.buildCluster(s.options.into)
	if err != nil {
		return nil, err
	}
	s.options.applyTo(target)
	if err = checkCreatable(ctx, sess, target, s.buildCopyPVC(target)); err == nil && s.options.confirmation.DryRun {
		err = printManifest(sess, target)
	}
	return target, err
}

// buildCluster returns an EtcdCluster that resembles the source and bootstraps from the copied snapshot.
func (s *statefulSetSource) buildCluster(name string) (*v1alpha1.EtcdCluster, error) {
	major, rest, _ := strings.Cut(s.version, ".")
	minor, _, _ := strings.Cut(rest, ".")
	release, ok := etcd.DefaultRelease(major + "." + minor) // An import never changes the minor version.
	if !ok {
		return nil, exit.Errorf(exit.Stalled, "%s runs etcd %s, but Quorate supports only %s. Upgrade it first, one minor version at a time, or upgrade Quorate",
			s.statefulSet.Name, s.version, strings.Join(etcd.SupportedLines(), ", "))
	}
	storage := v1alpha1.Storage{Size: resource.MustParse("8Gi")}
	if s.pvc != nil {
		storage.Size, storage.StorageClassName = s.pvc.Spec.Resources.Requests[corev1.ResourceStorage], s.pvc.Spec.StorageClassName
	}
	// The backend quota is slightly less than half of the volume, and the database should fill at most half of the quota.
	if minSize := roundUpToGiB(4*s.dbSizeBytes + 1<<29); storage.Size.Cmp(minSize) < 0 {
		storage.Size = minSize
	}
	replicas, settings := ptr.Deref(s.statefulSet.Spec.Replicas, 1), s.podSettings()
	c := &v1alpha1.EtcdCluster{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.statefulSet.Namespace, Name: name},
		Spec: v1alpha1.EtcdClusterSpec{
			Replicas: min(9, replicas|1), Version: release.Line(), Storage: storage, // Round up to an odd size: an even size adds no fault tolerance.
			Bootstrap: &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{
				ClaimName: copyPVCName(name),
				File:      snapshotFileName,
				Job:       &v1alpha1.JobTemplate{Resources: settings.Resources},
			}},
			PodTemplate: settings,
		},
	}
	if 2*s.dbSizeBytes > etcdsettings.AdvisedQuotaBytes { // The default quota does not grow that far.
		c.Spec.Etcd.QuotaBackend = new(roundUpToGiB(min(2*s.dbSizeBytes, maxQuotaBytes)))
	}
	return c, nil
}

// printManifest prints the EtcdCluster as it will be after the import, when the user can commit it to Git.
func printManifest(sess *session.Session, c *v1alpha1.EtcdCluster) error {
	c = c.DeepCopy()
	c.Spec.Bootstrap = nil
	text, err := yaml.Marshal(map[string]any{
		"apiVersion": v1alpha1.GroupVersion.String(), "kind": v1alpha1.KindEtcdCluster, "metadata": map[string]string{"name": c.Name}, "spec": c.Spec,
	})
	if err == nil {
		_, err = fmt.Fprintf(sess.Out, "%s\n", text)
	}
	return err
}

func (s *statefulSetSource) describeImport(target *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf(`%[1]s will get the data and users of %[2]s (etcd %[3]s, %[4]s): replicas: %[5]d, etcd %[6]s, volumes of %[7]s.
%[10]s
A test copy is taken first, while applications can still write. Then the old etcd refuses writes, and the final copy is taken.
Applications can write again once they use %[1]s. To roll back before that: %[8]s
Do not restart the old pods during the import.%[9]s`,
		target.Name, s.statefulSet.Name, s.version, output.FormatBytes(s.dbSizeBytes), target.Spec.Replicas, target.Spec.Version, &target.Spec.Storage.Size,
		s.undoCommand, s.disasterRecoveryWarning(), s.describeUncopiedSettings())
}

// disasterRecoveryWarning returns a warning if the Bitnami chart has disasterRecovery.enabled, and "" otherwise. With
// that setting, the chart's scripts mistake an alarm for a lost cluster.
func (s *statefulSetSource) disasterRecoveryWarning() string {
	for _, c := range s.pod.Spec.Containers {
		for _, e := range c.Env {
			if e.Name == "ETCD_DISASTER_RECOVERY" && e.Value == "yes" {
				return "\nWith disasterRecovery.enabled, an old pod that restarts while writes are refused deletes its data. " +
					"Stop the old etcd soon after the import, or roll back."
			}
		}
	}
	return ""
}

func (s *statefulSetSource) finish(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster) string {
	replaceBootstrap(ctx, sess, target, nil)
	return fmt.Sprintf(`
%[1]s now has all data of %[2]s. The old etcd refuses writes.
1. Point applications to https://%[1]s-client:%[3]d, with the certificate in the Secret %[1]s-client-tls. Users and passwords are unchanged.%[6]s
   If an application uses etcd for locks or leader election, stop all its instances before you start one on the new cluster.
   Locks in the old etcd do not expire.
2. When all applications have moved, stop the old etcd: kubectl scale statefulset %[2]s --replicas=0
3. When %[1]s has a backup, delete the unencrypted copy, which takes up to a day: kubectl delete pvc %[5]s --wait=false
To roll back instead, before applications write to %[1]s: %[4]s`,
		target.Name, s.statefulSet.Name, names.PortClient, s.undoCommand, copyPVCName(target.Name), s.advisePlaintext(target))
}

// advisePlaintext returns more lines for the step that moves the applications, or "" if the source uses TLS. An import never sets
// spec.tls.plaintext itself.
func (s *oldEtcd) advisePlaintext(target *v1alpha1.EtcdCluster) string {
	if !strings.HasPrefix(s.endpoint, "http://") {
		return ""
	}
	advice := fmt.Sprintf("\n   Applications without TLS can keep their other settings, and use http://%s:%d.", names.ClientHost(target), names.PortClient)
	if cmp.Or(target.Spec.TLS.Plaintext, v1alpha1.PlaintextNever) == v1alpha1.PlaintextNever {
		advice += "\n   For that, set spec.tls.plaintext to WithPassword, or to Anonymous if etcd's authentication is off. Their traffic is not encrypted."
	}
	return advice
}
