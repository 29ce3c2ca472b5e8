//go:build envtest

package controllers

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status/invariant"
)

const (
	mainStore = "main"
	bucketURL = "s3://bucket/prefix"
)

var badCredentials = backupformat.Result{Reason: backupformat.BadCredentials, Message: "the store refuses the credentials"}

func setStore(c *v1alpha1.EtcdCluster) { c.Spec.StoreName = mainStore }

// newClusterWithStore creates a Ready cluster and its store, but not the store's Secret.
func newClusterWithStore(t *testing.T, replicas int) *clusterFixture {
	t.Helper()
	f := newClusterFixture(t, replicas, setStore)
	f.createStore(mainStore, bucketURL)
	return f
}

// createStore creates an EtcdBackupStore. A bucket is unencrypted, and uses the Secret of createStoreSecret.
func (f *clusterFixture) createStore(name, url string) *v1alpha1.EtcdBackupStore {
	f.t.Helper()
	store := &v1alpha1.EtcdBackupStore{Namespace: f.cluster.Namespace, Name: name}
	if store.Spec.URL = url; strings.HasPrefix(url, "s3://") {
		store.Spec.SecretName = "s3"
	}
	store.Spec.Unencrypted = store.Spec.NeedsEncryptionChoice()
	create(f.t, store)
	return store
}

func (f *clusterFixture) getStore() *v1alpha1.EtcdBackupStore {
	f.t.Helper()
	return getAs[v1alpha1.EtcdBackupStore](f.t, keyIn(f.cluster, mainStore))
}

func (f *clusterFixture) updateStore(change func(*v1alpha1.EtcdBackupStoreSpec)) {
	f.t.Helper()
	store := f.getStore()
	change(&store.Spec)
	update(f.t, store)
}

// recreateStore replaces the main store by one with another URL and the same keys.
func (f *clusterFixture) recreateStore(url string) {
	f.t.Helper()
	old := f.getStore()
	remove(f.t, old)
	f.createStore(mainStore, url)
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.Encryption, s.Signing = old.Spec.Encryption, old.Spec.Signing })
}

// setSecretKey changes a Secret, and lets the operator's cached copy expire.
func (f *clusterFixture) setSecretKey(name, key, value string) {
	f.t.Helper()
	secret := getAs[corev1.Secret](f.t, keyIn(f.cluster, name))
	secret.StringData = map[string]string{key: value}
	update(f.t, secret)
	f.Observer.Secrets.Forget(client.ObjectKeyFromObject(secret))
}

func newAgeIdentity(t *testing.T) *age.X25519Identity {
	t.Helper()
	identity, err := age.GenerateX25519Identity()
	if err != nil {
		t.Fatal(err)
	}
	return identity
}

// rotateRecipient encrypts the main store for a new key, whose identity is kept offline.
func (f *clusterFixture) rotateRecipient() {
	f.t.Helper()
	f.setSecretKey("s3", backupformat.KeyRecipients, newAgeIdentity(f.t).Recipient().String())
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) {
		s.Encryption = &v1alpha1.BackupEncryption{SecretName: "s3", OfflineIdentities: true}
	})
}

// wantStoreReady settles the main store, and checks its Ready condition and that another reconcile writes nothing.
func (f *clusterFixture) wantStoreReady(status metav1.ConditionStatus, reason string, substrings ...string) {
	f.t.Helper()
	controller, store := &EtcdBackupStoreReconciler{f.Operator}, f.getStore()
	for range 3 {
		reconcileOnce(f.t, controller, store)
	}
	conditionType := v1alpha1.ConditionReady
	if reason == "NotUsed" {
		conditionType = v1alpha1.ConditionStoreChecked
	}
	wantCondition(f.t, f.getStore().Status.Conditions, conditionType, status, reason, substrings...)
	if err := invariant.CheckStore(&f.getStore().Status); err != nil {
		f.t.Error(err)
	}
	f.wantWrites(f.t, 0, "a store in the steady state", func() { reconcileOnce(f.t, controller, store) })
}

func (f *clusterFixture) probeJobKey() client.ObjectKey {
	return keyIn(f.cluster, resource.StoreProbeJobName(mainStore))
}

// listWithStoreIndex lists from the API server, and emulates objectcache.NamingStore and FailedOnStore, which only the cache supports.
func listWithStoreIndex(ctx context.Context, reader client.Reader, list client.ObjectList, options []client.ListOption) error {
	applied := (&client.ListOptions{}).ApplyOptions(options)
	selector := cmp.Or(applied.FieldSelector, fields.Everything())
	var matches func(client.Object) bool
	if name, isSelected := selector.RequiresExactMatch("storeName"); isSelected {
		matches = func(o client.Object) bool { return slices.Contains(objectcache.StoreNames(o), name) }
	} else if name, isSelected := selector.RequiresExactMatch("failedStore"); isSelected {
		matches = func(o client.Object) bool { return objectcache.FailedStoreName(o.(*v1alpha1.EtcdBackup)) == name }
	} else {
		return reader.List(ctx, list, options...)
	}

	if err := reader.List(ctx, list, client.InNamespace(applied.Namespace)); err != nil {
		return err
	}
	items, err := meta.ExtractList(list)
	if err != nil {
		return err
	}
	return meta.SetList(list, slices.DeleteFunc(items, func(o runtime.Object) bool { return !matches(o.(client.Object)) }))
}
