package resource

import (
	"cmp"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// annotationTemplateHash holds the hash of the template that a scheduled backup was created from.
	annotationTemplateHash = v1alpha1.GroupName + "/template-hash"
	// annotationStoreHash holds the hash of the store's spec at the creation of a scheduled backup or of a Job.
	annotationStoreHash = v1alpha1.GroupName + "/store-hash"
)

// ScheduledBackup builds an EtcdBackup for a schedule. It has the schedule's name as a label but no owner reference,
// because backups outlive their schedule.
func ScheduledBackup(s *v1alpha1.EtcdBackupSchedule, store *v1alpha1.EtcdBackupStore, name string) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{}
	b.Namespace, b.Name = s.Namespace, name
	b.Labels = map[string]string{v1alpha1.LabelSchedule: s.Name}
	b.Annotations = map[string]string{annotationTemplateHash: hashTemplate(s), annotationStoreHash: hashJSON(store.Spec)}
	if operator := s.Annotations[v1alpha1.AnnotationOperator]; operator != "" {
		b.Annotations[v1alpha1.AnnotationOperator] = cmp.Or(s.Status.Operator, operator) // The assigned operator may not exist.
	}
	b.Spec.ClusterName, b.Spec.External, b.Spec.StoreName = s.Spec.ClusterName, s.Spec.External.DeepCopy(), store.Name
	b.Spec.BackupTemplate = *s.Spec.Template.BackupTemplate.DeepCopy()
	b.Spec.WhenExpired = s.Spec.Template.WhenExpired
	return b
}

// HasTemplateChanged reports whether the schedule's template or store has changed since the backup was created. Comparing the
// specs is not enough, because a user or an admission policy may have modified the backup. store may be nil.
func HasTemplateChanged(s *v1alpha1.EtcdBackupSchedule, store *v1alpha1.EtcdBackupStore, b *v1alpha1.EtcdBackup) bool {
	if store != nil && (store.Name != b.Spec.StoreName || b.Annotations[annotationStoreHash] != hashJSON(store.Spec)) {
		return true
	}
	same := equality.Semantic.DeepEqual(b.Spec.BackupTemplate, s.Spec.Template.BackupTemplate) && equality.Semantic.DeepEqual(b.Spec.External, s.Spec.External)
	return b.Annotations[annotationTemplateHash] != hashTemplate(s) && !same
}

func hashTemplate(s *v1alpha1.EtcdBackupSchedule) string {
	return hashJSON([]any{s.Spec.Template.BackupTemplate, s.Spec.External})
}

// IsAsScheduled reports whether b does exactly what ScheduledBackup would ask for now. store may be nil.
func IsAsScheduled(s *v1alpha1.EtcdBackupSchedule, store *v1alpha1.EtcdBackupStore, b *v1alpha1.EtcdBackup) bool {
	_, inherited := InheritedBackup(b)
	return store != nil && !inherited && b.Labels[v1alpha1.LabelSchedule] == s.Name && b.Annotations[v1alpha1.AnnotationDeleteData] == "" &&
		equality.Semantic.DeepEqual(b.Spec, ScheduledBackup(s, store, b.Name).Spec)
}
