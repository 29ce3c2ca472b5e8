package backups

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// source is the etcd that a backup or a schedule reads: an EtcdCluster, or an external etcd.
type source struct {
	// Cluster is nil for an external etcd, and if the EtcdCluster does not exist.
	Cluster *v1alpha1.EtcdCluster

	summary backupplan.Cluster
	// uid is that of the EtcdCluster, or of the external etcd's Secret. It is empty if that object does not exist.
	uid types.UID
	// secretProblem explains why a Job may not connect, or is nil.
	secretProblem *state.Problem
}

// observeSource reads the object that stands for a source. The operator never connects to an external etcd, so that
// counts as available, and the Job finds out.
func (o Observer) observeSource(ctx context.Context, namespace, name, storeName string, e *v1alpha1.ExternalEtcd) (source, error) {
	if e == nil {
		c, err := o.getCluster(ctx, namespace, name)
		s := source{Cluster: c, summary: summarizeCluster(name, c)}
		if c != nil {
			s.uid = c.UID
		}
		return s, err
	}
	s := source{summary: backupplan.Cluster{Name: name, External: true, Found: true, Formed: true, HasQuorum: true}}
	key := types.NamespacedName{Namespace: namespace, Name: e.SecretName}
	if err := o.Secrets.RevalidateOldest(ctx, []types.NamespacedName{key}); err != nil {
		return s, err
	}
	secret, err := o.Secrets.Get(ctx, key)
	if secret == nil {
		s.secretProblem = &state.Problem{Reason: reason.SecretInvalid, Message: fmt.Sprintf("There is no Secret %q in this namespace", key.Name),
			Advice: []advice.Advice{advice.CreateStoreSecret.With("secret", key.Name, "keys", "endpoints, stores, ca.crt, tls.crt, tls.key")}}
		return s, err
	}
	s.uid = secret.UID
	if err := cmp.Or(external.Secret(secret.Data).Check(e.Endpoints), external.Secret(secret.Data).CheckStore(storeName)); err != nil {
		o.Secrets.Forget(key)
		s.secretProblem = &state.Problem{Reason: reason.SecretInvalid, Message: fmt.Sprintf("Secret %q cannot be used: %v", key.Name, err),
			Advice: []advice.Advice{advice.CorrectExternalSecret.With("secret", key.Name)}}
	}
	return s, nil
}
