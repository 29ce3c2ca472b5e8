package resource

import (
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
)

// annotationTemplateHash says which template a scheduled backup was made from.
const annotationTemplateHash = v1alpha1.GroupName + "/template-hash"

// ScheduledBackup builds an EtcdBackup of a schedule. It bears the schedule's name
// as a label and is not owned by it: backups outlive their schedule.
func ScheduledBackup(s *v1alpha1.EtcdBackupSchedule, name string) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{}
	b.Namespace, b.Name = s.Namespace, name
	b.Labels = map[string]string{v1alpha1.LabelSchedule: s.Name}
	b.Annotations = map[string]string{annotationTemplateHash: digest(s.Spec.Template.BackupTemplate)}
	b.Spec.ClusterName = s.Spec.ClusterName
	b.Spec.BackupTemplate = *s.Spec.Template.BackupTemplate.DeepCopy()
	b.Spec.DeletionPolicy = s.Spec.Template.DeletionPolicy
	return b
}

// TemplateChanged reports whether a schedule would make a backup otherwise by now. That their specs differ does
// not show it: a person or an admission policy may have changed the backup.
func TemplateChanged(s *v1alpha1.EtcdBackupSchedule, b *v1alpha1.EtcdBackup) bool {
	template := s.Spec.Template.BackupTemplate
	return b.Annotations[annotationTemplateHash] != digest(template) && !equality.Semantic.DeepEqual(b.Spec.BackupTemplate, template)
}
