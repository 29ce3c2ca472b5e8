package observe

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// defaultServiceAccount is the ServiceAccount of pods that do not name one.
const defaultServiceAccount = "default"

// GetStore returns the named EtcdBackupStore, or else a problem whose message has no final period.
func (o *Observer) GetStore(ctx context.Context, namespace, name string) (*v1alpha1.EtcdBackupStore, *state.Problem, error) {
	if name == "" {
		return nil, &state.Problem{Reason: reason.StoreNotFound, Message: "No EtcdBackupStore is named: set spec.storeName of the EtcdCluster"}, nil
	}
	store := &v1alpha1.EtcdBackupStore{}
	if found, err := GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdBackupStore, namespace, name, store); !found || store.Spec.URL == "" { // A stub has no spec.
		return nil, &state.Problem{Reason: reason.StoreNotFound, Message: fmt.Sprintf("There is no EtcdBackupStore %q in this namespace. Create it", name)}, err
	}
	return store, nil, nil
}

// GetStoreOfBackup is GetStore for a backup. Once that has started, the result never has another URL. c may be nil.
func (o *Observer) GetStoreOfBackup(ctx context.Context, b *v1alpha1.EtcdBackup, c *v1alpha1.EtcdCluster) (*v1alpha1.EtcdBackupStore, *state.Problem, error) {
	store, problem, err := o.GetStore(ctx, b.Namespace, storeref.OfBackup(b, c))
	if err != nil || b.Status.StoreURL == "" || b.Status.StoreURL == storeref.URL(store) {
		return store, problem, err
	}
	if RecordedOutcome(b) != "" { // An unfinished backup must not continue with the keys of another store.
		list := &v1alpha1.EtcdBackupStoreList{}
		if err := o.Cached.List(ctx, list, client.InNamespace(b.Namespace), client.UnsafeDisableDeepCopy); err != nil {
			return nil, nil, fmt.Errorf("list EtcdBackupStores: %w", err)
		}
		if store = storeref.Holding(b, list.Items); store != nil {
			return store.DeepCopy(), nil, nil
		}
	}
	return nil, &state.Problem{Reason: reason.StoreNotFound, Message: fmt.Sprintf(
		"EtcdBackupStore %q was deleted, or has another URL now: create an EtcdBackupStore with the URL %s", b.Status.StoreName, b.Status.StoreURL)}, nil
}

// CheckWritable returns why the backups of a cluster may not be written to or deleted from a store, or nil. c may be nil.
func (o *Observer) CheckWritable(ctx context.Context, store *v1alpha1.EtcdBackupStore, c *v1alpha1.EtcdCluster) (*state.Problem, error) {
	if store.Spec.ReadOnly {
		return &state.Problem{Reason: reason.StoreReadOnly, Message: fmt.Sprintf(
			"EtcdBackupStore %q has spec.readOnly. Set it to false, or name another store in the EtcdCluster, the schedule or a new EtcdBackup", store.Name)}, nil
	}
	if storeref.OfBootstrap(c) == "" || !c.Spec.Bootstrap.Copy {
		return nil, nil
	}
	original, _, err := o.GetStore(ctx, c.Namespace, storeref.OfBootstrap(c))
	if s := backuppod.SelectForBootstrap(c); storeref.URL(original) != storeref.URL(store) || s.Namespace != c.Namespace || s.Cluster != c.Name || s.File != "" {
		return nil, err
	}
	return &state.Problem{Reason: reason.StoreReadOnly, Message: fmt.Sprintf("EtcdCluster %q is a copy, and EtcdBackupStore %q has the backups of "+
		"its original under the same name: give the copy a store with another URL", c.Name, store.Name)}, nil
}

// CheckStoreInputs checks the objects that a Job needs to use a store: its PVC, its Secrets and the ServiceAccount in job, which
// may be nil. The problem's message has no final period. An error means that Kubernetes could not be read.
func (o *Observer) CheckStoreInputs(ctx context.Context, store *v1alpha1.EtcdBackupStore, job *v1alpha1.PodTemplate) (StoreSecrets, *state.Problem, error) {
	switch missing, owner, err := o.CheckStoreVolume(ctx, store.Namespace, store.Spec); {
	case err != nil:
		return StoreSecrets{}, nil, err
	case missing != "":
		return StoreSecrets{}, &state.Problem{Reason: reason.StoreVolumeMissing, Message: missing}, nil
	case owner != "":
		return StoreSecrets{}, &state.Problem{
			Reason: reason.MembersVolume, Message: fmt.Sprintf("%s is on a volume of EtcdCluster %q, and would be lost together with it. "+
				"Use an EtcdBackupStore on another PVC", store.Spec.URL, owner),
		}, nil
	}
	needs := KeyNeeds{Write: !store.Spec.ReadOnly, Verify: true, Decrypt: !HasOfflineIdentities(store.Spec)}
	secrets, missing, err := o.CheckJobPrerequisites(ctx, store.Namespace, store.Spec, job, needs)
	if missing == "" {
		return secrets, nil, err
	}
	return secrets, &state.Problem{Reason: reason.SecretInvalid, Message: missing}, nil
}

// CheckJobPrerequisites returns a message if a Job that accesses the store lacks a Secret or may not use its
// ServiceAccount, and "" otherwise. If job is nil, only the Secrets are checked.
func (o *Observer) CheckJobPrerequisites(
	ctx context.Context, namespace string, store v1alpha1.EtcdBackupStoreSpec, job *v1alpha1.PodTemplate, needs KeyNeeds,
) (secrets StoreSecrets, missing string, err error) {
	if secrets, missing, err = o.checkStoreSecrets(ctx, namespace, store, needs); missing == "" && err == nil && job != nil {
		missing, err = o.checkServiceAccount(ctx, namespace, store, *job)
	}
	return secrets, missing, err
}

// checkServiceAccount returns why a Job may not use its ServiceAccount, or "" if it may.
func (o *Observer) checkServiceAccount(ctx context.Context, namespace string, store v1alpha1.EtcdBackupStoreSpec, job v1alpha1.PodTemplate) (string, error) {
	name, detail := job.ServiceAccountName, ""
	if name == "" {
		if needsIdentity, err := o.usesWorkloadIdentity(ctx, namespace, store); !needsIdentity || err != nil {
			return "", err
		}
		name, detail = defaultServiceAccount, ", and the store has no credentials in a Secret"
	}
	account := &corev1.ServiceAccount{}
	switch found, err := GetIfExists(ctx, o.Live, "ServiceAccount", namespace, name, account); {
	case err != nil:
		return "", err
	case !found:
		return fmt.Sprintf("There is no ServiceAccount %q in this namespace%s", name, detail), nil
	case account.Annotations[v1alpha1.AnnotationBackups] != "true":
		return fmt.Sprintf("ServiceAccount %q does not allow backups to use it%s. Allow it: kubectl -n %s annotate serviceaccount %s %s=true",
			name, detail, namespace, name, v1alpha1.AnnotationBackups), nil
	}
	return "", nil
}

// usesWorkloadIdentity reports whether a Job authenticates to the store with the cloud identity of its ServiceAccount.
func (o *Observer) usesWorkloadIdentity(ctx context.Context, namespace string, store v1alpha1.EtcdBackupStoreSpec) (bool, error) {
	if store.SecretName == "" {
		return resource.StorePVCName(store) == "", nil // A store on a PVC needs no identity.
	}
	secret, err := o.Secrets.Get(ctx, types.NamespacedName{Namespace: namespace, Name: store.SecretName})
	return secret != nil && hasOnlyLocation(secret.Data), err
}

// CheckStoreVolume reads the PVC of a volume store. missing is a message if no new pod can mount the PVC. owner is the
// cluster that uses it as the volume of a member. Both are empty for a usable PVC, and for other stores.
func (o *Observer) CheckStoreVolume(ctx context.Context, namespace string, store v1alpha1.EtcdBackupStoreSpec) (missing, owner string, _ error) {
	name := resource.StorePVCName(store)
	if name == "" {
		return "", "", nil
	}
	pvc := &corev1.PersistentVolumeClaim{}
	switch found, err := GetIfExists(ctx, o.Live, "PVC", namespace, name, pvc); { // The cache has only PVCs with the operator's labels.
	case err != nil:
		return "", "", err
	case !found:
		return fmt.Sprintf("There is no PVC %q in this namespace. Create it", name), "", nil
	case pvc.DeletionTimestamp != nil:
		return fmt.Sprintf("PVC %q is being deleted", name), "", nil
	case pvc.Labels[resource.ManagedByLabel] != resource.ManagedByValue:
		return "", "", nil
	}
	return "", pvc.Labels[v1alpha1.LabelCluster], nil
}
