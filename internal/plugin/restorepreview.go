package plugin

import (
	"cmp"
	"context"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// preview has the operator say what a restore would do. The EtcdRestore that asks it is gone when a person reads that:
// whoever is killed then leaves nothing.
func (k *kube) preview(ctx context.Context, r *v1alpha1.EtcdRestore) (said string, err error) {
	if err := k.createDated(ctx, r, r.Spec.ClusterName); err != nil {
		return "", err
	}
	defer func() { err = cmp.Or(err, k.deleteOwn(ctx, r)) }()
	began := time.Now()
	err = k.followObject(ctx, r, waiting{wait: true}, "Nothing was done.", func(context.Context) (string, bool, error) {
		c := meta.FindStatusCondition(r.Status.Conditions, v1alpha1.ConditionComplete)
		if c == nil || r.Status.ObservedGeneration < r.Generation {
			return unseen(began), false, nil
		}
		if c.Reason == reasonDryRun {
			said = c.Message
			return "", true, nil
		}
		return c.Reason + ": " + c.Message, false, stalledRestore(r)
	})
	if err != nil {
		return "", err
	}
	said, possible := previewed(said)
	if !possible {
		return "", endWith(exitStalled, "%s Nothing was done", said)
	}
	return said, nil
}

// previewed takes from the operator's words what is for those who write an EtcdRestore by hand, and reports whether the
// restore could begin.
func previewed(said string) (string, bool) {
	possible := !strings.HasPrefix(said, previewBlocked) && !strings.HasPrefix(said, previewNeedless)
	return strings.TrimSpace(strings.TrimSuffix(said, previewAdvice)), possible
}

// previewFor is longer than anybody waits for the operator's answer.
const previewFor = 10 * time.Minute

// dropPreviews deletes those of commands that were killed while they waited. They do nothing, and would stay for ever.
func (k *kube) dropPreviews(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	left := &v1alpha1.EtcdRestoreList{}
	if err := k.List(ctx, left, client.InNamespace(c.Namespace), client.MatchingLabels(ownLabels)); err != nil {
		return err
	}
	for _, r := range left.Items {
		if r.Spec.DryRun && r.Spec.ClusterName == c.Name && time.Since(r.CreationTimestamp.Time) > previewFor {
			if err := k.deleteOwn(ctx, &r); err != nil {
				return err
			}
		}
	}
	return nil
}
