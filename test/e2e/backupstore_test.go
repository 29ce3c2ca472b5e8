//go:build e2e

package e2e

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// These constants describe the EtcdBackupStore on the PVC that newBackupPVC returns.
const (
	pvcStore    = "local"
	pvcStoreURL = "volume://backups/etcd"
)

type backupStoreOption func(*v1alpha1.EtcdBackupStoreSpec)

func withURL(url string) backupStoreOption {
	return func(s *v1alpha1.EtcdBackupStoreSpec) { s.URL = url }
}

func withCredentials(secret string) backupStoreOption {
	return func(s *v1alpha1.EtcdBackupStoreSpec) { s.SecretName = secret }
}

func (st *store) withWrongCredentials() backupStoreOption {
	return withCredentials(st.createModifiedSecret("wrong", func(d map[string][]byte) { d[secretAccessKey] = []byte("wrong") }))
}

func withEncryption(secret string) backupStoreOption {
	return func(s *v1alpha1.EtcdBackupStoreSpec) { s.Encryption = &v1alpha1.BackupEncryption{SecretName: secret} }
}

func newBackupStore(name, url string, options ...backupStoreOption) *v1alpha1.EtcdBackupStore {
	s := &v1alpha1.EtcdBackupStore{Name: name, Spec: v1alpha1.EtcdBackupStoreSpec{URL: url}}
	for _, option := range options {
		option(&s.Spec)
	}
	s.Spec.Unencrypted = s.Spec.NeedsEncryptionChoice()
	return s
}

func newPVCStore(options ...backupStoreOption) *v1alpha1.EtcdBackupStore {
	return newBackupStore(pvcStore, pvcStoreURL, options...)
}

// newBackupStore returns an EtcdBackupStore for the prefix etcd on this S3 server.
func (st *store) newBackupStore(name string, options ...backupStoreOption) *v1alpha1.EtcdBackupStore {
	return newBackupStore(name, st.url("etcd"), append([]backupStoreOption{withCredentials(st.secretName())}, options...)...)
}

// createBackupStore creates the result of newBackupStore in the server's namespace, and returns its name.
func (st *store) createBackupStore(name string, options ...backupStoreOption) string {
	st.t.Helper()
	st.create(st.newBackupStore(name, options...))
	return name
}

// waitForStoreCheck waits until the Ready condition of an EtcdBackupStore has the reason. After a successful check, it also waits
// until the pod is gone, which would count in quotas and comparisons.
func (ns *namespace) waitForStoreCheck(name string, want reason.Reason) *v1alpha1.EtcdBackupStore {
	ns.t.Helper()
	s := &v1alpha1.EtcdBackupStore{}
	eventually(ns.t, 2*longTimeout, fmt.Sprintf("EtcdBackupStore %s says %s", name, want), func(ctx context.Context) error {
		ns.read(name, s)
		ready := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionReady)
		if ready == nil || ready.Reason != string(want) || ready.ObservedGeneration != s.Generation {
			return fmt.Errorf("%s", formatConditions(s.Status.Conditions))
		}
		pods := &corev1.PodList{}
		err := testEnv.List(ctx, pods, client.InNamespace(ns.name), client.MatchingLabels{v1alpha1.LabelStore: name})
		if ready.Status == metav1.ConditionTrue && len(pods.Items) > 0 {
			return fmt.Errorf("pod %s still exists", pods.Items[0].Name)
		}
		return err
	})
	return s
}

// copySecret returns the name and the data of a Secret, as an object that can be created elsewhere.
func (ns *namespace) copySecret(name string) *corev1.Secret {
	ns.t.Helper()
	secret := &corev1.Secret{}
	ns.read(name, secret)
	return &corev1.Secret{Name: name, Data: secret.Data}
}

// waitForBackupAfter waits until the last backup of a schedule is complete, and is not the one named previous, which may be empty.
func (ns *namespace) waitForBackupAfter(schedule, previous string) *backup {
	ns.t.Helper()
	s := &v1alpha1.EtcdBackupSchedule{}
	eventually(ns.t, 3*longTimeout, schedule+" makes a backup", func(context.Context) error { // A changed Secret is noticed within minutes.
		if ns.read(schedule, s); s.Status.LastBackup == "" || s.Status.LastBackup == previous {
			return fmt.Errorf("%s", formatConditions(s.Status.Conditions))
		}
		return nil
	})
	b := &backup{ns, s.Status.LastBackup}
	b.waitFor(v1alpha1.ConditionComplete)
	return b
}
