package importer

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// readCluster returns the only EtcdCluster in a file, and ignores other objects. The file - is stdin.
func readCluster(sess *session.Session, file string) (*v1alpha1.EtcdCluster, error) {
	in := sess.In
	if file != "-" {
		text, err := os.ReadFile(file)
		if err != nil {
			return nil, err
		}
		in = bytes.NewReader(text)
	}
	var clusters []json.RawMessage
	for decoder := yaml.NewYAMLToJSONDecoder(in); ; {
		var document json.RawMessage
		if err := decoder.Decode(&document); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, err
		}
		if header := (metav1.TypeMeta{}); json.Unmarshal(document, &header) == nil && header.Kind == v1alpha1.KindEtcdCluster {
			clusters = append(clusters, document)
		}
	}
	if len(clusters) != 1 {
		return nil, fmt.Errorf("it has %d EtcdClusters, and must have one", len(clusters))
	}
	c, strict := &v1alpha1.EtcdCluster{}, json.NewDecoder(bytes.NewReader(clusters[0]))
	strict.DisallowUnknownFields()
	switch err := strict.Decode(c); {
	case err != nil:
		return nil, err
	case c.Namespace != "" && c.Namespace != sess.Namespace:
		return nil, fmt.Errorf("its EtcdCluster is in the namespace %s, not in %s. Add -n %[1]s", c.Namespace, sess.Namespace)
	case c.Spec.Paused || c.Spec.Hibernated:
		return nil, errors.New("its EtcdCluster would not start. Remove spec.paused and spec.hibernated")
	}
	c.ObjectMeta = metav1.ObjectMeta{Namespace: sess.Namespace, Name: c.Name, Labels: c.Labels, Annotations: c.Annotations}
	return c, nil
}

func (s *externalSource) planCluster(ctx context.Context, sess *session.Session) (*v1alpha1.EtcdCluster, error) {
	if err := s.checkMayFence(ctx, sess); err != nil {
		return nil, err
	}
	if err := s.checkEndpointsOutliveFence(ctx, sess); err != nil {
		return nil, err
	}
	target := s.manifest.DeepCopy()
	target.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{BackupName: "not-taken-yet", Job: s.job.DeepCopy()}}
	if err := checkCreatable(ctx, sess, target, nil); err != nil {
		return nil, err
	}
	_, err := s.readAuthVersion(ctx)
	if err == nil {
		_, err = s.readRevision(ctx) // This must not be denied after the fence.
	}
	if err != nil {
		return nil, s.explainDenial(err)
	}
	if problem := s.findMismatch(target.Spec); problem != "" {
		return nil, exit.UsageErrorf("%s Nothing was done", problem)
	}
	return target, checkStorageClass(ctx, sess, target.Spec.Storage)
}

// findMismatch returns why a cluster with this spec cannot serve the data of the source, or "".
func (s *oldEtcd) findMismatch(spec v1alpha1.EtcdClusterSpec) string {
	quota := etcdsettings.DefaultQuotaBytes(spec.Storage.Size.Value())
	if spec.Etcd.QuotaBackend != nil {
		quota = spec.Etcd.QuotaBackend.Value()
	}
	switch version, _ := etcd.ParseVersion(s.version); {
	case !slices.Contains(version.ReaderLines(), etcd.LineOf(spec.Version)):
		return fmt.Sprintf("%s runs etcd %s, whose data etcd %s cannot read. %s", s.name, s.version, spec.Version, version.RestoreAdvice())
	case s.dbSizeBytes > quota/10*9: // The database grows until the fence.
		needed := roundUpToGiB(min(2*s.dbSizeBytes, maxQuotaBytes))
		return fmt.Sprintf("the database of %s has %s, and the new cluster would refuse writes above %s. "+
			"Set spec.etcd.quotaBackend to %s, and spec.storage.size to at least %s.", s.name, output.FormatBytes(s.dbSizeBytes), output.FormatBytes(quota),
			&needed, new(roundUpToGiB(etcdsettings.VolumeBytesForQuota(needed.Value()))))
	}
	return ""
}

// checkStorageClass returns an error if the user can see that the class does not exist.
func checkStorageClass(ctx context.Context, sess *session.Session, storage v1alpha1.Storage) error {
	name := ptr.Deref(storage.StorageClassName, "")
	if name == "" {
		return nil
	}
	if _, err := sess.Clientset.StorageV1().StorageClasses().Get(ctx, name, metav1.GetOptions{}); apierrors.IsNotFound(err) {
		return exit.UsageErrorf("there is no StorageClass %s, so nothing was done. Create it, or correct spec.storage.storageClassName", name)
	}
	return nil
}

func (s *externalSource) describeImport(target *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf(`%[1]s will get the data and users of %[2]s (etcd %[3]s, %[4]s, cluster ID %[5]s), through EtcdBackupStore %[6]s.
A test copy is taken first, while applications can still write. Then the old etcd refuses writes, and the final copy is taken.
Pause the operator of the old etcd first, if it has one. Writes are blocked with the alarm CORRUPT, which it may try to repair.
Health checks report that alarm too. The endpoints must stay reachable while the members are not ready.
Applications can write again once they use %[1]s. To roll back before that: %[7]s`,
		target.Name, s.name, s.version, output.FormatBytes(s.dbSizeBytes), s.identity.ClusterID, s.store.Name, s.undoCommand)
}

func (s *externalSource) finish(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster) string {
	replaceBootstrap(ctx, sess, target, s.manifest.Spec.Bootstrap)
	address := fmt.Sprintf("https://%s:%d, with the certificate in the Secret %s-client-tls", names.ClientHost(target), names.PortClient, target.Name)
	return fmt.Sprintf(`
%[1]s now has all data of %[2]s, up to its last revision %[3]d. The old etcd refuses writes.
1. Stop the old etcd before applications switch. It still renews leases, so a lock or a leader could exist in both clusters.
2. Point applications to %[4]s. Users and passwords are unchanged.%[6]s
3. Apply your file, or commit it to Git. Only its EtcdCluster was created.
To roll back instead, before applications write to %[1]s: %[5]s`,
		target.Name, s.name, s.fencedRevision, address, s.undoCommand, s.advisePlaintext(target))
}
