package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupName is the API group of Quorate.
const GroupName = "etcd.quorate.dev"

// KindEtcdCluster is the kind of EtcdCluster objects.
const KindEtcdCluster = "EtcdCluster"

// KindEtcdBackup is the kind of EtcdBackup objects.
const KindEtcdBackup = "EtcdBackup"

// KindEtcdBackupSchedule is the kind of EtcdBackupSchedule objects.
const KindEtcdBackupSchedule = "EtcdBackupSchedule"

// KindEtcdBackupStore is the kind of EtcdBackupStore objects.
const KindEtcdBackupStore = "EtcdBackupStore"

// KindEtcdRestore is the kind of EtcdRestore objects.
const KindEtcdRestore = "EtcdRestore"

// KindEtcdUser is the kind of EtcdUser objects.
const KindEtcdUser = "EtcdUser"

var (
	// GroupVersion is the group and version of the types of this package.
	GroupVersion = schema.GroupVersion{Group: GroupName, Version: "v1alpha1"}

	// SchemeGroupVersion is the name that generated code uses for GroupVersion.
	SchemeGroupVersion = GroupVersion

	// SchemeBuilder collects the functions that AddToScheme runs.
	SchemeBuilder = runtime.NewSchemeBuilder(addKnownTypes)

	// AddToScheme registers the types of this package with a scheme.
	AddToScheme = SchemeBuilder.AddToScheme
)

func addKnownTypes(scheme *runtime.Scheme) error {
	scheme.AddKnownTypes(GroupVersion, &EtcdCluster{}, &EtcdClusterList{}, &EtcdBackup{}, &EtcdBackupList{}, &EtcdBackupStore{}, &EtcdBackupStoreList{},
		&EtcdBackupSchedule{}, &EtcdBackupScheduleList{}, &EtcdRestore{}, &EtcdRestoreList{}, &EtcdUser{}, &EtcdUserList{})
	metav1.AddToGroupVersion(scheme, GroupVersion)
	return nil
}
