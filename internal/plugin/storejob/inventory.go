package storejob

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Inventory holds the stores of a namespace, and the objects that use them. In its methods, a source is the name of an
// EtcdCluster, which need not exist, or external.SECRETNAME.
type Inventory struct {
	Namespace string
	Stores    []v1alpha1.EtcdBackupStore
	Clusters  []v1alpha1.EtcdCluster
	Schedules []v1alpha1.EtcdBackupSchedule
	// Backups is sorted newest first.
	Backups []v1alpha1.EtcdBackup
}

// LoadInventory reads the objects in the session's namespace.
func LoadInventory(ctx context.Context, sess *session.Session) (*Inventory, error) {
	stores, clusters := &v1alpha1.EtcdBackupStoreList{}, &v1alpha1.EtcdClusterList{}
	schedules, backups := &v1alpha1.EtcdBackupScheduleList{}, &v1alpha1.EtcdBackupList{}
	for _, list := range []client.ObjectList{stores, clusters, schedules, backups} {
		if err := sess.List(ctx, list, client.InNamespace(sess.Namespace)); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(backups.Items, func(a, b v1alpha1.EtcdBackup) int {
		return cmp.Or(EntryOf(&b).CreatedAt.Compare(EntryOf(&a).CreatedAt), cmp.Compare(b.Name, a.Name))
	})
	return &Inventory{sess.Namespace, stores.Items, clusters.Items, schedules.Items, backups.Items}, nil
}

// ReadInventory reads the objects in manifests, as if they were applied to the session's namespace. The file - is stdin.
func ReadInventory(ctx context.Context, sess *session.Session, files []string) (*Inventory, error) {
	inv := &Inventory{Namespace: sess.Namespace}
	for _, file := range files {
		if err := inv.addFile(sess.In, file); err != nil {
			return nil, exit.UsageErrorf("read %s: %w", file, err)
		}
	}
	for i := range inv.Clusters {
		inv.Clusters[i].Namespace = sess.Namespace
	}
	applied := &v1alpha1.EtcdBackupStoreList{}
	_ = sess.List(ctx, applied, client.InNamespace(sess.Namespace)) // Quorate may not be installed yet.
	for _, s := range applied.Items {
		if _, err := inv.Store(s.Name); err != nil {
			inv.Stores = append(inv.Stores, s)
		}
	}
	return inv, nil
}

// Cluster returns the named EtcdCluster, or nil.
func (inv *Inventory) Cluster(name string) *v1alpha1.EtcdCluster {
	return findFirst(inv.Clusters, func(c v1alpha1.EtcdCluster) bool { return c.Name == name })
}

// Backup returns the named EtcdBackup, or nil.
func (inv *Inventory) Backup(name string) *v1alpha1.EtcdBackup {
	return findFirst(inv.Backups, func(b v1alpha1.EtcdBackup) bool { return b.Name == name })
}

// LastBackup returns the newest complete EtcdBackup of a source, or nil. A rejected or failed one may have unusable settings.
func (inv *Inventory) LastBackup(source string) *v1alpha1.EtcdBackup {
	return findFirst(inv.Backups, func(b v1alpha1.EtcdBackup) bool { return b.Spec.SourceName() == source && IsComplete(&b) })
}

// Schedule returns a schedule of a source, or nil. It prefers one that writes to the named store.
func (inv *Inventory) Schedule(source, store string) (found *v1alpha1.EtcdBackupSchedule) {
	for i := range inv.Schedules {
		if s := &inv.Schedules[i]; s.Spec.SourceName() == source {
			if storeref.Name(s.Spec.StoreName, inv.Cluster(source)) == store {
				return s
			}
			found = cmp.Or(found, s)
		}
	}
	return found
}

// BackupNames lists the EtcdBackups that can be downloaded, for shell completion.
func BackupNames(ctx context.Context, sess *session.Session) (names []string, err error) {
	list := &v1alpha1.EtcdBackupList{}
	err = sess.List(ctx, list, client.InNamespace(sess.Namespace))
	for _, b := range list.Items {
		if IsComplete(&b) {
			names = append(names, b.Name)
		}
	}
	return names, err
}

// IsComplete reports whether a backup was stored.
func IsComplete(b *v1alpha1.EtcdBackup) bool {
	return meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionComplete)
}

// CheckCanStart returns an error if a backup cannot start until the user corrects its store or Secret. The caller deletes such a backup.
func CheckCanStart(b *v1alpha1.EtcdBackup) error {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	rejections := []reason.Reason{reason.MembersVolume, reason.StoreVolumeMissing, reason.SecretInvalid, reason.StoreNotFound, reason.StoreReadOnly}
	if c == nil || c.Status == metav1.ConditionTrue || !slices.Contains(rejections, reason.Reason(c.Reason)) {
		return nil
	}
	d := output.WithoutCommandsOn("etcdbackup."+v1alpha1.GroupVersion.Group+" "+b.Name, diagnosis.ForDisplay(b.Status.Conditions, b.Status.Diagnoses, c.Type))
	return exit.Errorf(exit.Stalled, "the backup cannot start (%s): %s", c.Reason, output.FormatDiagnosis(d))
}

// IsDeleting reports whether a backup or its data is being deleted.
func IsDeleting(b *v1alpha1.EtcdBackup) bool {
	return b.DeletionTimestamp != nil || b.Annotations[v1alpha1.AnnotationDeleteData] == "true"
}

// EntryOf returns the facts that an EtcdBackup has recorded about its data, which may be older than the object. They
// include neither size nor protection.
func EntryOf(b *v1alpha1.EtcdBackup) backupformat.CatalogEntry {
	return backupformat.CatalogEntry{
		Name: backupformat.Name(strings.TrimPrefix(b.Status.Location, b.Status.StoreURL+"/")), CreatedAt: cmp.Or(b.Status.StartTime, &b.CreationTimestamp).Time,
		Revision: b.Status.Revision, SHA256: b.Status.SHA256,
	}
}

func findFirst[T any](items []T, matches func(T) bool) *T {
	if i := slices.IndexFunc(items, matches); i >= 0 {
		return &items[i]
	}
	return nil
}

func (inv *Inventory) addFile(in io.Reader, file string) error {
	text, err := usertext.ReadFileOrStdin(file, in)
	if err != nil {
		return err
	}

	for decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(text)); ; {
		var document json.RawMessage
		err := decoder.Decode(&document)
		if errors.Is(err, io.EOF) {
			return nil
		}
		var header metav1.TypeMeta
		_ = json.Unmarshal(document, &header) // A document without a kind is skipped.
		switch header.Kind {
		case v1alpha1.KindEtcdCluster:
			err = appendDecoded(&inv.Clusters, document)
		case v1alpha1.KindEtcdBackupSchedule:
			err = appendDecoded(&inv.Schedules, document)
		case v1alpha1.KindEtcdBackupStore:
			err = appendDecoded(&inv.Stores, document)
		case v1alpha1.KindEtcdBackup:
			err = appendDecoded(&inv.Backups, document)
		}
		if err != nil {
			return err
		}
	}
}

func appendDecoded[T any](items *[]T, document []byte) error {
	var item T
	err := json.Unmarshal(document, &item)
	*items = append(*items, item)
	return usertext.ExplainJSONError(err)
}
