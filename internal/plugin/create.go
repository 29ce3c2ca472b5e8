package plugin

import (
	"context"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// ownLabels are the labels of what this command makes.
var ownLabels = map[string]string{"app.kubernetes.io/created-by": "kubectl-quorate"}

// createDated creates an object under a name that is free: two people may begin in the same second.
func (k *kube) createDated(ctx context.Context, o client.Object, cluster string, how ...client.CreateOption) error {
	const tries = 20
	now := time.Now()
	for n := 1; ; n++ {
		o.SetName(dated(cluster, now, n))
		if err := k.Create(ctx, o, how...); !apierrors.IsAlreadyExists(err) || n == tries {
			return err
		}
	}
}

// dated is the n-th name of a second for what is made once, such as demo-20261222-200501: it fits into the 52 characters
// that there are.
func dated(cluster string, now time.Time, n int) string {
	stamp := now.UTC().Format("-20060102-150405")
	if n > 1 {
		stamp += fmt.Sprintf("-%d", n)
	}
	return cluster[:min(len(cluster), 52-len(stamp))] + stamp
}

// deleteOwn deletes what this command has made, and no other object of that name. It does so also where the person has left.
func (k *kube) deleteOwn(ctx context.Context, o client.Object) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	uid := o.GetUID()
	return client.IgnoreNotFound(k.Delete(ctx, o, client.Preconditions{UID: &uid}))
}
