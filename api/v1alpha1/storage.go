package v1alpha1

import "k8s.io/apimachinery/pkg/api/resource"

// RetentionPolicy specifies what happens to volumes that are no longer needed.
// +kubebuilder:validation:Enum=Retain;Delete
type RetentionPolicy string

const (
	// RetentionRetain keeps the volumes.
	RetentionRetain RetentionPolicy = "Retain"
	// RetentionDelete deletes the volumes.
	RetentionDelete RetentionPolicy = "Delete"
)

// Storage specifies where each member stores its data.
type Storage struct {
	// Size of each member's volume, such as 8Gi; between 1Gi and 64Ti. No default.
	// If you increase it, the volumes are expanded while the members run, if their StorageClass
	// allows it. You can set it back, but volumes never shrink, and a size below that of the
	// smallest volume does not apply to new members either. etcd's database uses only part of
	// the volume: see `etcd.quotaBackend`.
	// +kubebuilder:validation:XIntOrString
	// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$`
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:XValidation:rule=`string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')`,message="spec.storage.size must be a whole number of bytes with a suffix, such as 8Gi"
	// +kubebuilder:validation:XValidation:rule=`bytesBetween('1Gi', '64Ti')`,message="spec.storage.size must be at least 1Gi, because etcd needs room for its write-ahead log and snapshots in addition to the database, and at most 64Ti"
	// +required
	Size resource.Quantity `json:"size,omitzero"`

	// Name of the StorageClass of the volumes. Default: the default StorageClass of the
	// Kubernetes cluster. You can set or change it later. Members then move to volumes of the
	// new class one at a time. During the move, the cluster has one member more than
	// `replicas`. You can remove it only until the cluster has formed.
	// The empty string selects existing PersistentVolumes without a class.
	// +kubebuilder:validation:Pattern=`^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$`
	// +kubebuilder:validation:MaxLength=253
	// +optional
	StorageClassName *string `json:"storageClassName,omitempty"`

	// What happens to the volumes when the EtcdCluster is deleted. Retain keeps them: if you
	// apply the same manifest again, the cluster starts with its data. Delete deletes them and
	// all data, including volumes kept from before a restore. Default: Retain.
	// +kubebuilder:default=Retain
	// +optional
	WhenDeleted RetentionPolicy `json:"whenDeleted,omitempty"`
}
