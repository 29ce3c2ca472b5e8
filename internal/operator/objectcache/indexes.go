package objectcache

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/resource"
)

// The API server can select by these fields too, so the same list works with and without the cache.
const (
	fieldClusterName    = "spec.clusterName"
	fieldExternal       = "spec.external.secretName"
	fieldNodeName       = "spec.nodeName"
	fieldClusterID      = "status.clusterID"
	fieldCompletionTime = "status.completionTime"
)

// Only the cache has these indexes.
const (
	indexSlotPrefix  = "slotPrefix"
	indexMislabelled = "mislabelled"
	indexStoreName   = "storeName"
	indexFailedStore = "failedStore"
)

// OfCluster selects the backups, schedules, restores or users of an EtcdCluster.
func OfCluster(name string) client.ListOption { return client.MatchingFields{fieldClusterName: name} }

// OfSource selects the backups or schedules with a SourceName.
func OfSource(name string) client.ListOption {
	if secret, external := strings.CutPrefix(name, v1alpha1.ExternalSourcePrefix); external {
		return client.MatchingFields{fieldExternal: secret}
	}
	return OfCluster(name)
}

// OnNode selects the pods on a node.
func OnNode(name string) client.ListOption { return client.MatchingFields{fieldNodeName: name} }

// NotFormed selects the EtcdClusters without a cluster ID.
func NotFormed() client.ListOption { return client.MatchingFields{fieldClusterID: ""} }

// NotCompleted selects the EtcdRestores without a completion time.
func NotCompleted() client.ListOption { return client.MatchingFields{fieldCompletionTime: ""} }

// Hint narrows a list from the cache. Other readers ignore it, so the caller must filter the result.
type Hint struct{ index, value string }

// ApplyToList implements client.ListOption.
func (Hint) ApplyToList(*client.ListOptions) {}

// NamedLike narrows a list to the EtcdBackups or EtcdClusters whose names differ from name only in their slot.
func NamedLike(name string) Hint { return Hint{indexSlotPrefix, timetable.PrefixOf(name)} }

// Mislabelled narrows a list to the PVCs that lack the labels of the cluster in their name.
func Mislabelled() Hint { return Hint{indexMislabelled, "true"} }

// NamingStore selects, in the cache only, the clusters, schedules, backups or restores whose own spec names an EtcdBackupStore.
func NamingStore(name string) client.ListOption { return client.MatchingFields{indexStoreName: name} }

// FailedOnStore selects, in the cache only, the backups that have failed because an EtcdBackupStore refused them or did not answer.
func FailedOnStore(name string) client.ListOption {
	return client.MatchingFields{indexFailedStore: name}
}

// FailedStoreName returns the EtcdBackupStore that has made a backup fail, or "".
func FailedStoreName(b *v1alpha1.EtcdBackup) string {
	failed := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionFailed)
	if failed == nil || failed.Status != metav1.ConditionTrue || !backupformat.Reason(failed.Reason).IsStoreFailure() {
		return ""
	}
	return b.Status.StoreName
}

// StoreNames returns the EtcdBackupStores that the spec of an object names.
func StoreNames(o client.Object) (names []string) {
	switch o := o.(type) {
	case *v1alpha1.EtcdCluster:
		names = []string{o.Spec.StoreName, storeref.OfBootstrap(o)}
	case *v1alpha1.EtcdBackupSchedule:
		names = []string{o.Spec.StoreName}
	case *v1alpha1.EtcdBackup:
		names = []string{o.Spec.StoreName}
	case *v1alpha1.EtcdRestore:
		names = []string{storeref.OfSource(o.Spec.Backup, nil)}
	}
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return name == "" })
}

// Index is one index of the cache.
type Index struct {
	Kind client.Object
	// Name is the path of a field, the key of a label, or the index of a Hint.
	Name    string
	Extract client.IndexerFunc
}

// Indexes lists all indexes of the cache.
var Indexes = []Index{
	byLabel(&corev1.Pod{}, v1alpha1.LabelCluster),
	byLabel(&corev1.Pod{}, batchv1.JobNameLabel),
	byValue(&corev1.Pod{}, fieldNodeName, func(p *corev1.Pod) string { return p.Spec.NodeName }),

	byLabel(&corev1.PersistentVolumeClaim{}, v1alpha1.LabelCluster),
	byPredicate(&corev1.PersistentVolumeClaim{}, indexMislabelled, "true", isMislabelled),

	byLabel(&discoveryv1.EndpointSlice{}, discoveryv1.LabelServiceName),

	byLabel(&v1alpha1.EtcdCluster{}, v1alpha1.LabelDrill),
	byValue(&v1alpha1.EtcdCluster{}, indexSlotPrefix, func(c *v1alpha1.EtcdCluster) string { return timetable.PrefixOf(c.Name) }),
	byPredicate(&v1alpha1.EtcdCluster{}, fieldClusterID, "", func(c *v1alpha1.EtcdCluster) bool { return c.Status.ClusterID == "" }),

	byValue(&v1alpha1.EtcdBackup{}, fieldClusterName, func(b *v1alpha1.EtcdBackup) string { return b.Spec.ClusterName }),
	byValue(&v1alpha1.EtcdBackup{}, fieldExternal, func(b *v1alpha1.EtcdBackup) string { return secretNameOf(b.Spec.External) }),
	byValue(&v1alpha1.EtcdBackup{}, indexFailedStore, FailedStoreName),
	byValue(&v1alpha1.EtcdBackup{}, indexSlotPrefix, func(b *v1alpha1.EtcdBackup) string { return timetable.PrefixOf(b.Name) }),

	byValue(&v1alpha1.EtcdBackupSchedule{}, fieldClusterName, func(s *v1alpha1.EtcdBackupSchedule) string { return s.Spec.ClusterName }),
	byValue(&v1alpha1.EtcdBackupSchedule{}, fieldExternal, func(s *v1alpha1.EtcdBackupSchedule) string { return secretNameOf(s.Spec.External) }),

	byValue(&v1alpha1.EtcdRestore{}, fieldClusterName, func(r *v1alpha1.EtcdRestore) string { return r.Spec.ClusterName }),
	byPredicate(&v1alpha1.EtcdRestore{}, fieldCompletionTime, "", func(r *v1alpha1.EtcdRestore) bool { return r.Status.CompletionTime == nil }),

	byValue(&v1alpha1.EtcdUser{}, fieldClusterName, func(u *v1alpha1.EtcdUser) string { return u.Spec.ClusterName }),
	{&v1alpha1.EtcdCluster{}, indexStoreName, StoreNames},
	{&v1alpha1.EtcdBackupSchedule{}, indexStoreName, StoreNames},
	{&v1alpha1.EtcdBackup{}, indexStoreName, StoreNames},
	{&v1alpha1.EtcdRestore{}, indexStoreName, StoreNames},
}

// byValue indexes the objects whose value is not empty.
func byValue[T client.Object](kind T, name string, valueOf func(T) string) Index {
	return Index{kind, name, func(o client.Object) []string {
		if value := valueOf(o.(T)); value != "" {
			return []string{value}
		}
		return nil
	}}
}

// byPredicate indexes the matching objects under one value.
func byPredicate[T client.Object](kind T, name, value string, matches func(T) bool) Index {
	return Index{kind, name, func(o client.Object) []string {
		if matches(o.(T)) {
			return []string{value}
		}
		return nil
	}}
}

func byLabel(kind client.Object, label string) Index {
	return byValue(kind, label, func(o client.Object) string { return o.GetLabels()[label] })
}

func secretNameOf(e *v1alpha1.ExternalEtcd) string {
	return ptr.Deref(e, v1alpha1.ExternalEtcd{}).SecretName
}

func isMislabelled(pvc *corev1.PersistentVolumeClaim) bool {
	cluster := pvc.Labels[v1alpha1.LabelCluster]
	return resource.ParsePVCEpoch(cluster, pvc.Name) == 0 || !resource.HasLabels(pvc, resource.CacheLabels(cluster))
}

// New is a cache.NewCacheFunc for a cache with all Indexes.
func New(config *rest.Config, options cache.Options) (cache.Cache, error) {
	informers, err := cache.New(config, options)
	if err != nil {
		return nil, err
	}
	for _, index := range Indexes {
		if err := informers.IndexField(context.Background(), index.Kind, index.Name, index.Extract); err != nil {
			return nil, fmt.Errorf("index %s by %s: %w", resource.KindOf(index.Kind), index.Name, err)
		}
	}
	return indexedCache{informers}, nil
}

// indexedCache uses indexes for label selectors too. A plain cache tests each object of the namespace against them.
type indexedCache struct{ cache.Cache }

// List implements client.Reader.
func (c indexedCache) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	return c.Cache.List(ctx, list, WithIndex(list, options)...)
}

// WithIndex adds the field selector of an index that can answer the list, if options has no field selector yet.
func WithIndex(list client.ObjectList, options []client.ListOption) []client.ListOption {
	applied := (&client.ListOptions{}).ApplyOptions(options)
	if applied.FieldSelector != nil {
		return options
	}
	for _, option := range options {
		if hint, ok := option.(Hint); ok {
			return append(slices.Clip(options), client.MatchingFields{hint.index: hint.value})
		}
	}
	if applied.LabelSelector == nil {
		return options
	}
	kind := strings.TrimSuffix(reflect.TypeOf(list).String(), "List")
	for _, index := range Indexes {
		if value, _ := applied.LabelSelector.RequiresExactMatch(index.Name); value != "" && reflect.TypeOf(index.Kind).String() == kind {
			return append(slices.Clip(options), client.MatchingFields{index.Name: value})
		}
	}
	return options
}
