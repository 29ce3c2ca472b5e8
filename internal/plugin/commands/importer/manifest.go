package importer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/exit"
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

// planTarget returns the new cluster as it is created, or an error if the move could not succeed.
func (m *move) planTarget(ctx context.Context) (_ *v1alpha1.EtcdCluster, err error) {
	if m.workload != nil {
		err = m.checkWorkload()
	} else {
		err = m.checkExternal(ctx)
	}
	if err == nil && m.options.into != "" {
		m.manifest, err = m.buildCluster(ctx)
	}
	if err != nil {
		return nil, err
	}
	if err := m.sess.CheckNameAvailable(ctx, m.manifest); err != nil {
		return nil, err
	}
	if err := m.checkSource(ctx); err != nil {
		return nil, err
	}
	if problem := m.old.findMismatch(m.manifest.Spec); problem != "" {
		return nil, exit.UsageErrorf("%s Nothing was done", problem)
	}
	m.admitOldClients(&m.manifest.Spec.TLS)
	if err := m.keepNetworkIsolation(ctx); err != nil {
		return nil, err
	}
	target, err := m.addMove(ctx, m.manifest.DeepCopy())
	if err != nil {
		return nil, err
	}
	defaulted := target.DeepCopy()
	for _, c := range []*v1alpha1.EtcdCluster{m.manifest.DeepCopy(), defaulted} {
		if err := m.sess.Create(ctx, c, client.DryRunAll); err != nil {
			return nil, fmt.Errorf("%w. Nothing was done", exit.InvalidAsUsage(err))
		}
	}
	return target, cmp.Or(checkQuotas(ctx, m.sess, defaulted), checkStorageClass(ctx, m.sess, target.Spec.Storage))
}

// admitOldClients lets the source's kinds of clients connect, unless the manifest decides otherwise.
func (m *move) admitOldClients(settings *v1alpha1.TLS) {
	var needed v1alpha1.TLS
	switch source := m.sourceCluster(); {
	case source != nil:
		needed = source.Spec.TLS
	case !m.old.usesTLS() && m.old.hasAuth:
		needed.Plaintext = v1alpha1.PlaintextWithPassword
	case !m.old.usesTLS():
		needed.Plaintext = v1alpha1.PlaintextAnonymous
	case m.old.hasAuth && len(m.secret[pki.KeyCert]) == 0:
		needed.ClientCertificates = v1alpha1.ClientCertificatesOptional
	}
	settings.Plaintext = cmp.Or(settings.Plaintext, needed.Plaintext)
	settings.ClientCertificates = cmp.Or(settings.ClientCertificates, needed.ClientCertificates)
}

// addMove makes a cluster the target of this move.
func (m *move) addMove(ctx context.Context, c *v1alpha1.EtcdCluster) (*v1alpha1.EtcdCluster, error) {
	r := record{Source: m.old.name, ClusterID: m.old.identity.ClusterID, WhenDeleted: c.Spec.Storage.WhenDeleted, FileHash: m.fileHash}
	if b := c.Spec.Bootstrap; b != nil && b.From == nil {
		r.Bootstrap = b
	}
	for _, ca := range []pki.Kind{pki.PeerCA, pki.ClientCA, pki.ControlCA} {
		if err := m.sess.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: ca.SecretName(c.Name)}, &corev1.Secret{}); apierrors.IsNotFound(err) {
			r.NewCAs = append(r.NewCAs, ca.SecretName(c.Name))
		} else if err != nil {
			return nil, err
		}
	}
	from, job := &v1alpha1.BootstrapSource{SecretName: cmp.Or(m.options.secret, m.secretName())}, jobTemplate(c.Spec)
	if m.options.into != "" {
		job.Resources = c.Spec.PodTemplate.Resources // A ResourceQuota may require them.
	}
	if label := m.options.statefulSet + "-client"; m.options.statefulSet != "" { // The NetworkPolicy of Bitnami's chart may require it.
		job.Metadata = podsettings.MergeMetadata(job.Metadata, v1alpha1.Metadata{Labels: map[string]string{label: "true"}})
	}
	if source := m.sourceCluster(); source != nil && source.Status.Timeline != nil {
		const maxReplaces = 32
		t := source.Status.Timeline
		ancestors := slices.DeleteFunc(slices.Clone(t.Ancestors), func(id string) bool { return slices.Contains(t.Replaced, id) })
		ids := slices.Concat([]string{t.ID}, t.Replaced, ancestors)
		from.Replaces = ids[:min(len(ids), maxReplaces)]
	}
	c.Spec.Bootstrap = &v1alpha1.Bootstrap{From: from, Job: job}
	c.Spec.Storage.WhenDeleted = "" // With Delete, canceling would also delete a CA that the user has created.
	writeAnnotation(c, annotationRecord, r)
	c.Annotations[v1alpha1.AnnotationMoveCommand] = m.annotatedCommand()
	return c, nil
}

// jobTemplate returns a copy of the settings that a manifest has for the Job of its bootstrap.
func jobTemplate(spec v1alpha1.EtcdClusterSpec) *v1alpha1.JobTemplate {
	if b := spec.Bootstrap; b != nil && b.Job != nil {
		return b.Job.DeepCopy()
	}
	return &v1alpha1.JobTemplate{}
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
			"Set spec.etcd.quotaBackend to %s, and spec.storage.size to at least %s.", s.name, units.FormatBytes(s.dbSizeBytes), units.FormatBytes(quota),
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
