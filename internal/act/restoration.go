package act

import (
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plan"
	"github.com/quorate/quorate/internal/resource"
)

// verifyBackup starts the Job that reads the backup through.
func (a *Actor) verifyBackup(ctx context.Context, s *Situation, _ plan.VerifyBackup) error {
	if s.From == nil || s.Restore == nil {
		return fmt.Errorf("nobody knows where the backup is")
	}
	job := resource.ProofJob(s.Restore, *s.From, resource.BackupImages{Backup: a.BackupImage})
	if found, err := a.found(ctx, client.ObjectKeyFromObject(job), &batchv1.Job{}); err != nil {
		return err
	} else if found {
		job.Name = resource.SecondProofJobName(s.Restore.Name)
	}
	return a.createJob(ctx, job)
}

// deleteProofJobs deletes the Jobs that have verified the backup: their pods would keep a volume that they have read.
func (a *Actor) deleteProofJobs(ctx context.Context, r *v1alpha1.EtcdRestore) error {
	if r == nil || r.Spec.Source != v1alpha1.RestoreFromBackup {
		return nil
	}
	for _, name := range []string{resource.ProofJobName(r.Name), resource.SecondProofJobName(r.Name)} {
		job := &batchv1.Job{}
		found, err := a.found(ctx, client.ObjectKey{Namespace: r.Namespace, Name: name}, job)
		if found && metav1.IsControlledBy(job, r) {
			err = a.exactly(ctx, job, client.PropagationPolicy(metav1.DeletePropagationBackground))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// lastRevision asks all agents. One that does not answer is asked in vain: the bump
// of the restore is far larger than what one member has that others have not.
func (a *Actor) lastRevision(ctx context.Context, s *Situation) int64 {
	last := int64(0)
	for name := range s.Agents {
		if report, err := a.report(ctx, s, name); err == nil && report.Etcd != nil {
			last = max(last, report.Etcd.Revision)
		}
	}
	return last
}

func (a *Actor) moment() *metav1.Time { return new(metav1.NewTime(a.Now().Truncate(time.Second))) }

func (a *Actor) annotate(ctx context.Context, claim *corev1.PersistentVolumeClaim, change func(map[string]string)) error {
	base := claim.DeepCopy()
	if claim.Annotations == nil {
		claim.Annotations = map[string]string{}
	}
	change(claim.Annotations)
	if err := a.patch(ctx, base, claim); err != nil {
		return fmt.Errorf("annotate claim %s: %w", claim.Name, err)
	}
	return nil
}
