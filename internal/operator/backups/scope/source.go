package scope

import (
	"cmp"
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/external"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/movedto"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Source is the etcd that a backup or a schedule reads: an EtcdCluster, or an external etcd.
type Source struct {
	// Cluster is nil for an external etcd, and if the EtcdCluster does not exist.
	Cluster *v1alpha1.EtcdCluster

	State backupplan.Cluster
	// UID is that of the EtcdCluster, or of the external etcd's Secret. It is empty if that object does not exist.
	UID types.UID
	// SecretProblem explains why a Job may not connect, or is nil.
	SecretProblem *state.Problem
}

// ObserveSource reads the object that stands for a source. The operator never connects to an external etcd, so that
// counts as available, and the Job finds out.
func ObserveSource(ctx context.Context, o *observe.Observer, namespace, name, storeName string, e *v1alpha1.ExternalEtcd) (Source, error) {
	if e == nil {
		c, err := getCluster(ctx, o, namespace, name)
		s := Source{Cluster: c, State: summarizeCluster(name, c)}
		if c != nil {
			s.UID = c.UID
		} else {
			s.State.IntendedName = o.FindIntendedName(ctx, &v1alpha1.EtcdClusterList{}, namespace, name)
		}
		return s, err
	}
	s := Source{State: backupplan.Cluster{Name: name, External: true, Found: true, Formed: true, HasQuorum: true}}
	key := types.NamespacedName{Namespace: namespace, Name: e.SecretName}
	if err := o.Secrets.RevalidateOldest(ctx, []types.NamespacedName{key}); err != nil {
		return s, err
	}
	secret, err := o.Secrets.Get(ctx, key)
	if secret == nil {
		s.SecretProblem = &state.Problem{Reason: reason.SecretInvalid, Message: fmt.Sprintf("There is no Secret %q in this namespace", key.Name),
			Advice: []advice.Advice{advice.CreateStoreSecret.With("secret", key.Name, "keys", "endpoints, stores, ca.crt, tls.crt, tls.key")}}
		return s, err
	}
	s.UID = secret.UID
	if err := cmp.Or(external.Secret(secret.Data).Check(e.Endpoints), external.Secret(secret.Data).CheckStore(storeName)); err != nil {
		o.Secrets.Forget(key)
		s.SecretProblem = &state.Problem{Reason: reason.SecretInvalid, Message: fmt.Sprintf("Secret %q cannot be used: %v", key.Name, err),
			Advice: []advice.Advice{advice.CorrectExternalSecret.With("secret", key.Name)}}
	}
	return s, nil
}

// getCluster returns the named EtcdCluster, or nil if it does not exist.
func getCluster(ctx context.Context, o *observe.Observer, namespace, name string) (*v1alpha1.EtcdCluster, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if found, err := observe.GetIfExists(ctx, o.Cached, v1alpha1.KindEtcdCluster, namespace, name, cluster); !found {
		return nil, err
	}
	return cluster, nil
}

// summarizeCluster returns the state of a cluster for backup planning. It relies on the conditions that the
// EtcdCluster controller maintains. c may be nil.
func summarizeCluster(name string, c *v1alpha1.EtcdCluster) backupplan.Cluster {
	out := backupplan.Cluster{Name: name}
	if c == nil || c.DeletionTimestamp != nil {
		return out
	}
	out.Found, out.Formed, out.Hibernated, out.Fenced = true, c.Status.ClusterID != "", c.Spec.Hibernated, c.Status.Record.Fence != ""
	_, out.MovedAway = movedto.Read(c)
	out.AwaitsCheck, out.HasFinding = c.Status.Record.DataCheck == v1alpha1.DataCheckPending, c.Status.Record.DataCheck == v1alpha1.DataCheckFailed
	if quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable); quorum != nil {
		out.HasQuorum, out.QuorumUnknown = quorum.Status == metav1.ConditionTrue, quorum.Status == metav1.ConditionUnknown
		out.QuorumMessage = diagnosis.Read(c.Status.Conditions, c.Status.Diagnoses, quorum.Type).Explanation()
	}
	return out
}
