package status

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/backupplan/series"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// View is all that a status is made of.
type View struct {
	Generation  int64
	Desired     state.Desired
	Observation state.Observation
	Decision    plan.Decision
	// Backups is how the cluster's backups are.
	Backups series.Health
	// Failure is why the decided action failed; empty when it did not.
	Failure state.Failure
	// Selector and ServiceName are the cluster's, from its builders.
	Selector, ServiceName string
}

// Of returns the status for a view. What the operator records for itself
// (operator, clusterID, bootstrap, intent) is not part of it. Conditions that
// stay as they are keep their transition times from before.
func Of(v View, before []metav1.Condition, now metav1.Time) v1alpha1.EtcdClusterStatus {
	s := v1alpha1.EtcdClusterStatus{
		ObservedGeneration:  v.Generation,
		Selector:            v.Selector,
		ServiceName:         v.ServiceName,
		Members:             members(v),
		Version:             version(v.Observation),
		CompletedCARotation: v.Observation.Record.CompletedRotation,
	}
	for _, m := range v.Observation.Members {
		if m.Pod != state.PodAbsent {
			s.Replicas++
		}
		if m.Ready {
			s.ReadyReplicas++
		}
	}
	for _, id := range v.Observation.Outvoted() {
		s.OutvotedMembers = append(s.OutvotedMembers, id.String())
	}
	if a := v.Decision.PendingApproval; a != nil {
		s.PendingApproval = &v1alpha1.PendingApproval{Member: string(a.Member), Change: a.Change, Value: a.Value()}
	}
	s.Leader = leader(&v.Observation)
	s.Quorum = quorum(v)
	s.Conditions = conditions(v, before, now)
	return s
}

// quorum is "healthy voters/voters". Without a linearizable answer nobody is
// known to be a healthy voter.
func quorum(v View) string {
	if o := v.Observation; o.Etcd.QuorumReadOK && v.mismatch() == "" {
		return fmt.Sprintf("%d/%d", o.HealthyVoters(), len(o.Etcd.Members.Voters()))
	}
	return fmt.Sprintf("0/%d", remembered(v))
}

// remembered is how many voters there are while the cluster cannot be asked:
// as many as its members and volumes tell of, otherwise those that are asked for.
func remembered(v View) int {
	switch known, bootstrap := v.Observation.KnownVoters(), v.Observation.Record.Bootstrap; {
	case known > 0:
		return known
	case v.Observation.Record.ClusterID == 0 && bootstrap != nil:
		return len(bootstrap.Members)
	default:
		return v.Desired.Replicas
	}
}

// leader is the pod whose member leads, and says so itself: a learner names a leader that has stepped down until there is another.
func leader(o *state.Observation) string {
	lead := o.Leader()
	for _, m := range o.Members {
		if lead != 0 && m.Agent != nil && m.Agent.Etcd != nil && m.Agent.Etcd.MemberID == lead && m.Agent.Etcd.Leader == lead {
			return string(m.Name)
		}
	}
	return ""
}

// version is the lowest version that a running member has: the one that every
// member has reached.
func version(o state.Observation) string {
	var lowest *etcd.Version
	for _, m := range o.Members {
		if m.Agent == nil || m.Agent.Etcd == nil {
			continue
		}
		v, err := etcd.ParseVersion(m.Agent.Binary)
		if err == nil && (lowest == nil || v.Compare(*lowest) < 0) {
			lowest = &v
		}
	}
	if lowest == nil {
		return ""
	}
	return lowest.String()
}
