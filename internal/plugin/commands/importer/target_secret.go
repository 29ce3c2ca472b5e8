package importer

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/commands/importer/annotation"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// The move's Secret gives the operator's Job access to the source. For a canceled move, it has the record instead, and outlives the target.

func (t *target) secretName() string { return t.Manifest.Name + "-import" }

// getSecret returns the move's Secret. Its resourceVersion is empty if it does not exist.
func (t *target) getSecret(ctx context.Context) (*corev1.Secret, error) {
	secret := &corev1.Secret{Namespace: t.Session.Namespace, Name: t.secretName(), Labels: maps.Clone(session.CreatedByLabels)}
	if t.Manifest.Name == "" {
		return secret, nil
	}

	existing := &corev1.Secret{}
	switch err := t.Session.Get(ctx, client.ObjectKeyFromObject(secret), existing); {
	case err != nil:
		return secret, client.IgnoreNotFound(err)
	case existing.Labels[v1alpha1.LabelCreatedBy] != v1alpha1.CreatedByPlugin:
		return secret, exit.UsageErrorf("the import needs the name %s, but another Secret has it. Rename that Secret, or the new cluster", secret.Name)
	}
	return existing, nil
}

func (t *target) writeSecret(ctx context.Context, change func(*corev1.Secret)) error {
	secret, err := t.getSecret(ctx)
	if err != nil {
		return err
	}

	podsettings.AddMetadata(secret, t.Manifest.Spec.CommonMetadata)
	change(secret)
	if secret.ResourceVersion == "" {
		return t.Session.Create(ctx, secret, annotation.FieldOwner)
	}
	return t.Session.Update(ctx, secret, annotation.FieldOwner)
}

// shareCredentials does nothing without credentials. owner is nil before the target exists.
func (t *target) shareCredentials(ctx context.Context, credentials external.Secret, owner *v1alpha1.EtcdCluster) error {
	if credentials == nil {
		return nil
	}

	return t.writeSecret(ctx, func(secret *corev1.Secret) {
		secret.Data, secret.OwnerReferences = credentials, nil
		if owner != nil {
			secret.OwnerReferences = []metav1.OwnerReference{
				{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.KindEtcdCluster, Name: owner.Name, UID: owner.UID},
			}
		}
	})
}

func (t *target) saveRecord(ctx context.Context) error {
	return t.writeSecret(ctx, func(secret *corev1.Secret) {
		secret.Data, secret.OwnerReferences = nil, nil
		annotation.Write(secret, annotationRecord, t.record)
	})
}

// readSavedRecord returns the zero value unless the Secret has the record of a move from this source.
func (t *target) readSavedRecord(ctx context.Context) (record, error) {
	secret, err := t.getSecret(ctx)
	if r := decodeRecord(secret); r.Source == t.sourceName {
		return r, nil
	}
	return record{}, err
}

func (t *target) deleteSecret(ctx context.Context) error {
	secret, err := t.getSecret(ctx)
	if err != nil || secret.ResourceVersion == "" {
		return err
	}
	return t.Session.DeleteByUID(ctx, secret)
}
