package importer

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/podsettings/plainkey"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// buildJobTemplate returns the settings that Jobs would inherit from the cluster if it existed, as far as an EtcdBackup may have them.
func buildJobTemplate(spec v1alpha1.EtcdClusterSpec, store v1alpha1.EtcdBackupStoreSpec) (job v1alpha1.JobTemplate) {
	if spec.Bootstrap != nil && spec.Bootstrap.Restore != nil {
		job = ptr.Deref(spec.Bootstrap.Restore.Job, job)
	}
	pod := backuppod.Settings{Defaults: podsettings.JobDefaults(spec), Job: job}.Pod(store)
	job.Metadata, job.ImagePullSecrets = pod.Metadata, pod.ImagePullSecrets
	job.NodeSelector, job.Affinity, job.Tolerations, job.SchedulerName = pod.NodeSelector, pod.Affinity, pod.Tolerations, pod.SchedulerName
	for _, entries := range []map[string]string{job.Metadata.Labels, job.Metadata.Annotations} {
		maps.DeleteFunc(entries, func(key, value string) bool { return !plainkey.Is(key, value) })
	}
	if s := pod.SecurityContext; s != nil {
		job.SecurityContext = &corev1.PodSecurityContext{RunAsUser: s.RunAsUser, RunAsGroup: s.RunAsGroup, FSGroup: s.FSGroup}
	}
	return job
}

func (s *externalSource) buildBackup(namespace string) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{}
	b.Namespace, b.Labels = namespace, session.CreatedByLabels
	b.Spec.External = &v1alpha1.ExternalEtcd{Endpoints: s.target.Endpoints, SecretName: s.secretName}
	b.Spec.StoreName, b.Spec.Job = s.store.Name, s.job
	podsettings.AddMetadata(b, s.manifest.Spec.CommonMetadata)
	return b.DeepCopy()
}

// takeTestCopy verifies the backup by a restore, which also tests the store's keys and the member image of the new cluster.
func (s *externalSource) takeTestCopy(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster) error {
	fmt.Fprintf(sess.Out, "Copying %s to EtcdBackupStore %s. Applications can still write.\n", s.name, s.store.Name)
	b := s.buildBackup(sess.Namespace)
	b.Spec.Verification, b.Spec.External.VerifyWith = v1alpha1.VerificationRestore, etcd.LineOf(target.Spec.Version)
	const minBytesPerSecond = 1 << 20
	return s.runBackup(ctx, sess, b, "import-test-", podStartTimeout+time.Duration(s.dbSizeBytes/minBytesPerSecond)*time.Second)
}

// takeFinalCopy accepts only a backup with the revision of the fence. The Job prefers a follower, which may lag, so a second
// backup reads the member that has reported that revision. The first does not, because a single member cannot confirm its keys.
func (s *externalSource) takeFinalCopy(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster, timeout time.Duration) error {
	var b *v1alpha1.EtcdBackup
	for _, endpoints := range [][]string{s.target.Endpoints, {s.endpoint}} {
		b = s.buildBackup(sess.Namespace)
		b.Spec.External.Endpoints, b.Spec.MaxBytesPerSecond = endpoints, new(resource.MustParse("1Ti")) // No write is left to protect.
		if err := s.runBackup(ctx, sess, b, "import-", timeout); err != nil {
			return err
		}
		if b.Status.Revision == s.fencedRevision {
			target.Spec.Bootstrap.Restore.BackupName = b.Name
			return nil
		}
		if err := s.checkStillFenced(ctx); err != nil {
			return err
		}
		fmt.Fprintf(sess.Out, "EtcdBackup %s is not used, because it has read a member that lags.\n", b.Name)
	}
	return fmt.Errorf("EtcdBackup %s has revision %d, but the last write has revision %d. List each member in Secret %s, not a load balancer",
		b.Name, b.Status.Revision, s.fencedRevision, s.secretName)
}

// runBackup creates the backup and waits until it is complete. Otherwise it deletes the backup, so that it does not start later.
func (s *externalSource) runBackup(ctx context.Context, sess *session.Session, b *v1alpha1.EtcdBackup, namePrefix string, timeout time.Duration) error {
	if err := sess.CreateTimestamped(ctx, b, namePrefix+s.secretName); err != nil {
		return err
	}
	wait := session.WaitOptions{Wait: true, Timeout: timeout}
	err := sess.WaitForObject(ctx, b, wait, "The copy did not finish", func(context.Context) (string, bool, error) {
		return etcdcluster.FormatCondition(b.Status.Conditions, v1alpha1.ConditionComplete), storejob.IsComplete(b), checkBackupViable(b)
	})
	if err != nil {
		_ = sess.DeleteByUID(ctx, b)
		return err
	}
	if b.Status.ClusterID != s.identity.ClusterID.String() {
		return fmt.Errorf("EtcdBackup %s is of etcd cluster %.16q, but %s belongs to cluster %s. List only the members of one cluster in Secret %s",
			b.Name, b.Status.ClusterID, s.endpoint, s.identity.ClusterID, s.secretName)
	}
	return nil
}

// checkBackupViable returns an error if the backup has failed, or cannot start.
func checkBackupViable(b *v1alpha1.EtcdBackup) (err error) {
	if failed := etcdcluster.FindTrueCondition(b.Status.Conditions, v1alpha1.ConditionFailed); failed != nil {
		err = exit.Errorf(exit.Failed, "the copy failed (%s): %s", failed.Reason, strings.TrimSuffix(failed.Message, "."))
	}
	return cmp.Or(err, storejob.CheckCanStart(b))
}
