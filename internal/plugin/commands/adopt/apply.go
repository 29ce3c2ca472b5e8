package adopt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

const (
	// batchSize limits the Jobs that run at once: the operator starts one for each new inherited EtcdBackup.
	batchSize    = 4
	resumeAdvice = "Run this command again to adopt the remaining backups"
)

// objectFor returns a copy of the named EtcdBackup, or a new one with the schedule's settings.
func (p *plan) objectFor(name string) *v1alpha1.EtcdBackup {
	if b := p.inv.Backup(name); b != nil {
		return b.DeepCopy()
	}
	s := p.schedule.DeepCopy()
	b := &v1alpha1.EtcdBackup{
		ObjectMeta: metav1.ObjectMeta{Namespace: s.Namespace, Name: name, Labels: map[string]string{v1alpha1.LabelSchedule: s.Name}},
		Spec: v1alpha1.EtcdBackupSpec{
			ClusterName: s.Spec.ClusterName, External: s.Spec.External, StoreName: p.store.Name,
			BackupTemplate: s.Spec.Template.BackupTemplate, WhenExpired: s.Spec.Template.WhenExpired,
		},
	}
	if operator := s.Annotations[v1alpha1.AnnotationOperator]; operator != "" {
		metav1.SetMetaDataAnnotation(&b.ObjectMeta, v1alpha1.AnnotationOperator, cmp.Or(s.Status.Operator, operator))
	}
	podsettings.AddMetadata(b, p.cluster.Spec.CommonMetadata)
	return b
}

// apply creates the missing EtcdBackups and adopts them. timeout applies to each backup.
func (p *plan) apply(ctx context.Context, sess *session.Session, timeout time.Duration) error {
	for batch := range slices.Chunk(p.adopted, batchSize) {
		var objects []*v1alpha1.EtcdBackup
		for _, e := range batch {
			b := p.objectFor(e.Name.Owner())
			if objects = append(objects, b); b.UID != "" {
				continue
			}
			metav1.SetMetaDataAnnotation(&b.ObjectMeta, v1alpha1.AnnotationStoredAs, storedAs(e))
			if err := sess.Create(ctx, b); err != nil {
				return fmt.Errorf("create EtcdBackup %s: %w. %s", b.Name, err, resumeAdvice)
			}
		}
		for i, b := range objects {
			if err := p.adoptOnceFound(ctx, sess, b, batch[i], timeout); err != nil {
				return err
			}
		}
	}
	return nil
}

// adoptOnceFound allows the deletion of a backup only after the operator has recorded the facts on which the preview was based.
func (p *plan) adoptOnceFound(ctx context.Context, sess *session.Session, b *v1alpha1.EtcdBackup, e backupformat.CatalogEntry, timeout time.Duration) error {
	return sess.WaitForObject(ctx, b, session.WaitOptions{Wait: true, Timeout: timeout}, resumeAdvice, func(ctx context.Context) (string, bool, error) {
		switch failed, found := etcdcluster.FindTrueCondition(b.Status.Conditions, v1alpha1.ConditionFailed), storejob.EntryOf(b); {
		case failed != nil:
			cause := etcdcluster.FormatCondition(b.Status.Conditions, b.Status.Diagnoses, failed.Type)
			return "", false, exit.Errorf(exit.Failed, "EtcdBackup %s failed, and is not adopted. %s\n%s", b.Name, cause, resumeAdvice)
		case !storejob.IsComplete(b):
			return etcdcluster.FormatCondition(b.Status.Conditions, b.Status.Diagnoses, v1alpha1.ConditionComplete), false, nil
		case !p.standsFor(b, e), storejob.IsDeleting(b), found.CreatedAt.Unix() != e.CreatedAt.Unix(), string(b.Status.Verified) != string(e.Verification):
			return "", false, exit.Errorf(exit.Failed, "EtcdBackup %s differs from the preview, and is not adopted. Delete that object. %s", b.Name, resumeAdvice)
		}
		adopted := b.DeepCopy()
		adopted.Annotations[v1alpha1.AnnotationAdopted] = string(b.UID)
		err := sess.Patch(ctx, adopted, client.MergeFromWithOptions(b, client.MergeFromWithOptimisticLock{}))
		return "Adopted " + b.Name + ".", err == nil, err
	})
}
