package adopt

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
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
	// batchSize is the number of backups for each line of progress, and parallelRequests how many of them are handled at a time.
	batchSize, parallelRequests = 400, 16
	resumeAdvice                = "Run this command again to adopt the remaining backups"
)

// objectFor returns a copy of the named EtcdBackup, or a new one with the schedule's settings.
func (p *plan) objectFor(name string) *v1alpha1.EtcdBackup {
	if b := p.inv.Backup(name); b != nil {
		return b.DeepCopy()
	}
	s := p.schedule.DeepCopy()
	b := &v1alpha1.EtcdBackup{
		Namespace: s.Namespace, Name: name, Labels: map[string]string{v1alpha1.LabelSchedule: s.Name},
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

// adoption is one backup on its way under retention.
type adoption struct {
	entry  backupformat.CatalogEntry
	object *v1alpha1.EtcdBackup
	// isDone is true once it is adopted. Until then, progress says what it waits for.
	isDone   bool
	progress string
}

// apply creates the missing EtcdBackups and adopts them. It creates all before it waits, so that the operator confirms them with one Job.
// timeout applies to each batch.
func (p *plan) apply(ctx context.Context, sess *session.Session, timeout time.Duration) error {
	var all, missing []*adoption
	for _, e := range p.adopted {
		a := &adoption{entry: e, object: p.objectFor(e.Name.Owner())}
		if all = append(all, a); a.object.UID == "" {
			missing = append(missing, a)
		}
	}

	created := 0
	for batch := range slices.Chunk(missing, batchSize) {
		if err := forEach(batch, func(a *adoption) error { return a.create(ctx, sess) }); err != nil {
			return err
		}
		created += len(batch)
		sess.PrintLinef(sess.Out, "Created %d of %d EtcdBackups.", created, len(missing))
	}

	adopted := 0
	for batch := range slices.Chunk(all, batchSize) {
		adopted += len(batch)
		err := sess.WaitFor(ctx, session.WaitOptions{Wait: true, Timeout: timeout}, resumeAdvice, func(ctx context.Context) (string, bool, error) {
			if waiting, err := p.adoptBatch(ctx, sess, batch); waiting != nil {
				return cmp.Or(waiting.progress, "A Job confirms the backups in the store."), false, err
			}
			return fmt.Sprintf("Adopted %d of %d backups.", adopted, len(all)), true, nil
		})
		if err != nil {
			return err
		}
	}
	return nil
}

func forEach(batch []*adoption, do func(*adoption) error) error {
	var group errgroup.Group
	group.SetLimit(parallelRequests)
	for _, a := range batch {
		group.Go(func() error { return do(a) })
	}
	return group.Wait()
}

func (a *adoption) create(ctx context.Context, sess *session.Session) error {
	b := a.object
	metav1.SetMetaDataAnnotation(&b.ObjectMeta, v1alpha1.AnnotationStoredAs, storedAs(a.entry))
	metav1.SetMetaDataAnnotation(&b.ObjectMeta, v1alpha1.AnnotationManifest, string(a.entry.Summary))
	if err := sess.Create(ctx, b); err != nil {
		return fmt.Errorf("create EtcdBackup %s: %w. %s", b.Name, err, resumeAdvice)
	}
	return nil
}

// adoptBatch adopts the backups that the operator has found, and returns one that is not adopted yet, or nil. It asks for the others only
// once the first is found, because all wait for the same Job.
func (p *plan) adoptBatch(ctx context.Context, sess *session.Session, batch []*adoption) (waiting *adoption, err error) {
	listPending := func() []*adoption {
		return slices.DeleteFunc(slices.Clone(batch), func(a *adoption) bool { return a.isDone })
	}

	pending := listPending()
	if err = p.adoptIfFound(ctx, sess, pending[0]); pending[0].isDone {
		err = forEach(pending[1:], func(a *adoption) error { return p.adoptIfFound(ctx, sess, a) })
	}
	return cmp.Or(listPending()...), err
}

// adoptIfFound allows the deletion of a backup only after the operator has recorded the facts on which the preview was based.
func (p *plan) adoptIfFound(ctx context.Context, sess *session.Session, a *adoption) error {
	b, e := &v1alpha1.EtcdBackup{}, a.entry
	if err := sess.Get(ctx, client.ObjectKeyFromObject(a.object), b); err != nil {
		return err
	}

	failed, found := etcdcluster.FindTrueCondition(b.Status.Conditions, v1alpha1.ConditionFailed), storejob.EntryOf(b)
	isSameObject := b.UID == a.object.UID && p.standsFor(b, e) && !storejob.IsDeleting(b)
	isSameData := found.CreatedAt.Unix() == e.CreatedAt.Unix() && string(b.Status.Verified) == string(e.Verification)
	switch {
	case failed != nil:
		cause := etcdcluster.FormatCondition(b.Status.Conditions, b.Status.Diagnoses, failed.Type)
		return exit.Errorf(exit.Failed, "EtcdBackup %s failed, and is not adopted. %s\n%s", b.Name, cause, resumeAdvice)
	case !storejob.IsComplete(b):
		a.progress = etcdcluster.FormatCondition(b.Status.Conditions, b.Status.Diagnoses, v1alpha1.ConditionComplete)
		return nil
	case !isSameObject || !isSameData:
		return exit.Errorf(exit.Failed, "EtcdBackup %s differs from the preview, and is not adopted. Delete that object. %s", b.Name, resumeAdvice)
	}

	adopted := b.DeepCopy()
	adopted.Annotations[v1alpha1.AnnotationAdopted] = string(b.UID)
	err := sess.Patch(ctx, adopted, client.MergeFromWithOptions(b, client.MergeFromWithOptimisticLock{}))
	a.isDone = err == nil
	return err
}
