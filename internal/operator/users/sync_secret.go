package users

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
)

// The operator may not watch Secrets. It reads each one again after these times.
const (
	// secretInterval, plus one poll, is half of the shortest spec.tls.renewBefore.
	secretInterval = 5*time.Minute - pollInterval
	// secretRetryInterval applies to a Secret with a problem.
	secretRetryInterval = 15 * time.Second
	// A declared password is read in each poll, unless the users are so many that they are less than declaredPasswordSpacing apart.
	declaredPasswordSpacing = 500 * time.Millisecond
)

// secretMemory is the result of the last check of a Secret.
type secretMemory struct {
	credentials
	problem Outcome
	// passwordDifference is declaredPassword.difference.
	passwordDifference string
	// caHash identifies the CAs that the Secret has. It is empty if a write failed.
	caHash string
	// inputs is a hash of the objects that the Secret depends on.
	inputs [sha256.Size]byte
	dueAt  time.Time
}

// scheduleSpotCheck makes one Secret due in each poll, so that a cluster with few users notices a deleted Secret soon.
func (p *pass) scheduleSpotCheck() {
	now := p.Observer.Now()
	if now.Before(p.memory.spotCheckAt) {
		return
	}
	var next *secretMemory
	for _, m := range p.memory.users {
		if next == nil || m.secret.dueAt.Before(next.dueAt) {
			next = &m.secret
		}
	}
	if next != nil {
		next.dueAt, p.memory.spotCheckAt = time.Time{}, now.Add(pollInterval)
	}
}

// syncSecret carries out planSecret, if the Secret is due or one of its inputs has changed.
func (p *pass) syncSecret(ctx context.Context, u *v1alpha1.EtcdUser, m *secretMemory) error {
	now, inputs := p.Observer.Now(), sha256.Sum256(fmt.Appendln(nil, p.caHash, p.cluster.Generation, u.UID, u.Generation, u.Annotations))
	if m.inputs == inputs && now.Before(m.dueAt) {
		return nil
	}
	declared, err := p.readDeclaredPassword(ctx, u)
	if err != nil {
		return err
	}

	live := &corev1.Secret{}
	if err := p.Observer.Live.Get(ctx, client.ObjectKey{Namespace: u.Namespace, Name: u.SecretName()}, live); apierrors.IsNotFound(err) {
		live = nil
	} else if err != nil {
		return fmt.Errorf("read Secret %q: %w", u.SecretName(), err)
	}
	live, problem, err := p.applySecret(ctx, u, live, declared)
	if err != nil && !apierrors.IsConflict(err) {
		problem = describeRejectedSecret(u, err)
		// A rejected label or annotation must stop neither the renewal nor the CA rotation of the whole cluster.
		if fallback := withoutNewMetadata(u, live); !equality.Semantic.DeepEqual(fallback.Spec, u.Spec) {
			live, _, err = p.applySecret(ctx, fallback, live, declared)
		}
	}
	if apierrors.IsConflict(err) {
		return errStaleCache
	}

	if declared.problem.Reason != "" {
		problem = declared.problem
	}
	*m = secretMemory{
		credentials: credentialsIn(u, live, declared.password), problem: problem, passwordDifference: declared.difference,
		inputs: inputs, dueAt: now.Add(p.chooseSecretInterval(u, problem)),
	}
	if err == nil { // A rotation is what repairs a lost CA, so NoClientCA must not delay it.
		m.caHash = p.caHash
	}
	return nil
}

// chooseSecretInterval returns the time until the Secrets of a user are read again.
func (p *pass) chooseSecretInterval(u *v1alpha1.EtcdUser, problem Outcome) time.Duration {
	switch {
	case u.Spec.PasswordFrom != nil: // Its applications may get a new password at any time.
		return max(pollInterval/2, time.Duration(len(p.memory.users))*declaredPasswordSpacing)
	case problem.Stalled && problem.Reason != reason.SecretMetadataNotAllowed: // Only a change of the inputs ends that refusal.
		return secretRetryInterval
	default:
		return secretInterval
	}
}

func describeRejectedSecret(u *v1alpha1.EtcdUser, err error) Outcome {
	problem := stalled(reason.SecretRejected, "Secret %q cannot be written: %s. Quorate tries again.",
		u.SecretName(), message.Clause(bounds.SanitizeText(err.Error())))
	if admission.IsQuotaExceeded(err) {
		return problem.advise(advice.RaiseResourceQuota)
	}
	return problem.advise(advice.AllowRequest.If(apierrors.IsForbidden(err) || admission.IsDenial(err)))
}

// applySecret writes the result of planSecret if it differs from live. It returns the written Secret, or else live.
func (p *pass) applySecret(ctx context.Context, u *v1alpha1.EtcdUser, live *corev1.Secret, declared declaredPassword) (*corev1.Secret, Outcome, error) {
	want, problem := planSecret(p.cluster, u, live, pki.UserCA(p.secrets), rand.Text(), p.Observer.Now())
	if want != nil && declared.password != "" {
		delete(want.Data, v1alpha1.SecretKeyPassword)
	}
	if want == nil || equality.Semantic.DeepEqual(want, live) {
		return live, problem, nil
	}
	if err := p.writeSecret(ctx, want, live); err != nil {
		return live, problem, err
	}
	return want, problem, nil
}

// writeSecret deletes a leftover instead of updating it, because the garbage collector may be about to delete it too.
func (p *pass) writeSecret(ctx context.Context, want, live *corev1.Secret) error {
	if want.UID != "" {
		return p.Client.Update(ctx, want)
	}
	if live != nil {
		if err := p.Client.Delete(ctx, live, client.Preconditions{UID: &live.UID, ResourceVersion: &live.ResourceVersion}); client.IgnoreNotFound(err) != nil {
			return err
		}
	}
	return p.Client.Create(ctx, want)
}
