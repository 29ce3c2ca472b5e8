package act

import (
	"context"
	"fmt"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// create leaves an object alone that is there: the cache may be behind.
func (a *Actor) create(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	return client.IgnoreAlreadyExists(a.Client.Create(ctx, o, append(options, client.FieldOwner(FieldManager))...))
}

func (a *Actor) createJob(ctx context.Context, job *batchv1.Job, options ...client.CreateOption) error {
	if err := a.create(ctx, job, options...); err != nil {
		return fmt.Errorf("create Job %q: %w", job.Name, err)
	}
	return nil
}

// patch changes an object only as it was read.
func (a *Actor) patch(ctx context.Context, was, is client.Object) error {
	return a.Client.Patch(ctx, is, client.MergeFromWithOptions(was, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldManager))
}

// patchStatus is patch for the status.
func (a *Actor) patchStatus(ctx context.Context, was, is client.Object) error {
	return a.Client.Status().Patch(ctx, is, client.MergeFromWithOptions(was, client.MergeFromWithOptimisticLock{}), client.FieldOwner(FieldManager))
}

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

// annotateClaimOf sets one annotation on the very claim that was seen of a member, if there is one.
func (a *Actor) annotateClaimOf(ctx context.Context, s *Scope, name etcd.MemberName, key, value string) error {
	claim, err := a.liveClaim(ctx, s, name)
	if err != nil || claim == nil {
		return err
	}
	return a.annotate(ctx, claim, func(annotations map[string]string) { annotations[key] = value })
}

// asRead lets a deletion hit the object as it was read, and nothing that has changed or
// come in its place since.
func asRead(o client.Object) client.Preconditions {
	return client.Preconditions{UID: new(o.GetUID()), ResourceVersion: new(o.GetResourceVersion())}
}

// deleteAsRead deletes an object only as it was read. It may be gone already.
func (a *Actor) deleteAsRead(ctx context.Context, o client.Object, options ...client.DeleteOption) error {
	if err := a.Client.Delete(ctx, o, append(options, asRead(o))...); client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete %s: %w", o.GetName(), err)
	}
	return nil
}

// deleteJob deletes that very Job, however far it has come, and its pods after it.
func (a *Actor) deleteJob(ctx context.Context, job *batchv1.Job) error {
	err := a.Client.Delete(ctx, job, client.Preconditions{UID: &job.UID}, client.PropagationPolicy(metav1.DeletePropagationBackground))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("delete Job %q: %w", job.Name, err)
	}
	return nil
}
