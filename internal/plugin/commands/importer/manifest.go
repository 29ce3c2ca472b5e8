package importer

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/commands/importer/source"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// readCluster returns the only EtcdCluster in a file, and ignores other objects. The file - is stdin.
func readCluster(sess *session.Session, file string) (*v1alpha1.EtcdCluster, error) {
	text, err := usertext.ReadFileOrStdin(file, sess.In)
	if err != nil {
		return nil, err
	}

	var clusters []json.RawMessage
	for decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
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
		return nil, usertext.ExplainJSONError(err)
	case c.Namespace != "" && c.Namespace != sess.Namespace:
		return nil, fmt.Errorf("its EtcdCluster is in the namespace %s, not in %s. Add -n %[1]s", c.Namespace, sess.Namespace)
	case c.Spec.Paused || c.Spec.Hibernated:
		return nil, errors.New("its EtcdCluster would not start. Remove spec.paused and spec.hibernated")
	}

	// A cluster that was exported for its way back has the annotations of the earlier move.
	for _, key := range []string{
		annotationRecord, v1alpha1.AnnotationMovedTo, v1alpha1.AnnotationMoveCommand, v1alpha1.AnnotationSourceStopped, v1alpha1.AnnotationTargetStopped,
	} {
		delete(c.Annotations, key)
	}
	c.ObjectMeta = metav1.ObjectMeta{Namespace: sess.Namespace, Name: c.Name, Labels: c.Labels, Annotations: c.Annotations}
	return c, nil
}

// planTarget builds the new cluster as it is created, or returns an error if the move could not succeed.
func (m *move) planTarget(ctx context.Context) error {
	if err := m.source.Check(ctx); err != nil {
		return err
	}
	manifest, err := m.buildManifest(ctx)
	if err != nil {
		return err
	}
	m.target.Manifest = manifest

	if err := m.sess.CheckNameAvailable(ctx, manifest); err != nil {
		return err
	}
	if err := m.checkSource(ctx); err != nil {
		return err
	}
	if problem := m.source.Etcd().FindMismatch(manifest.Spec); problem != "" {
		return exit.UsageErrorf("%s Nothing was done", problem)
	}

	if err := m.source.AdaptManifest(ctx, m.options.confirmation.DryRun); err != nil {
		return err
	}
	if m.planned, err = m.addMove(ctx, manifest.DeepCopy()); err != nil {
		return err
	}

	defaulted := m.planned.DeepCopy()
	for _, c := range []*v1alpha1.EtcdCluster{manifest.DeepCopy(), defaulted} {
		if err := m.sess.Create(ctx, c, client.DryRunAll); err != nil {
			return fmt.Errorf("%w. Nothing was done", exit.InvalidAsUsage(err))
		}
	}
	return cmp.Or(checkQuotas(ctx, m.sess, defaulted), checkStorageClass(ctx, m.sess, manifest.Spec.Storage))
}

// checkSource looks in the source for objects of its own Kubernetes, and of the target's.
func (m *move) checkSource(ctx context.Context) error {
	objects := m.source.KubernetesObjects(ctx)
	secret, err := m.target.getSecret(ctx)
	if err != nil {
		return err
	}

	if secret.ResourceVersion != "" {
		objects["secrets"] = secret
	}
	return m.source.Etcd().Check(ctx, objects)
}

// addMove makes a cluster the target of this move.
func (m *move) addMove(ctx context.Context, c *v1alpha1.EtcdCluster) (*v1alpha1.EtcdCluster, error) {
	r := record{Source: m.sourceName(), ClusterID: m.source.Etcd().ClusterID(), WhenDeleted: c.Spec.Storage.WhenDeleted, FileHash: m.target.fileHash}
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

	c.Spec.Bootstrap = &v1alpha1.Bootstrap{From: &v1alpha1.BootstrapSource{SecretName: m.target.secretName()}, Job: source.JobTemplate(c.Spec)}
	if m.options.into != "" {
		c.Spec.Bootstrap.Job.Resources = c.Spec.PodTemplate.Resources // A ResourceQuota may require them.
	}
	m.source.AdaptBootstrap(c.Spec.Bootstrap)
	c.Spec.Storage.WhenDeleted = "" // With Delete, canceling would also delete a CA that the user has created.

	annotation.Write(c, annotationRecord, r)
	c.Annotations[v1alpha1.AnnotationMoveCommand] = m.annotatedCommand()
	return c, nil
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
