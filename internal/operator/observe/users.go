package observe

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// observeAuth stores what the controller for EtcdUsers has written to the status.
func (res *Result) observeAuth(c *v1alpha1.EtcdCluster) {
	if !c.Spec.Auth.IsManaged() {
		return
	}
	auth := state.Auth{Managed: true, Pending: true}
	if status, record := c.Status.Auth, c.Status.Record.Auth; status != nil {
		auth.ClusterID, auth.SecretsOutdated = parseClusterID(record.ClusterID), status.Enabled && record.CAHash != pki.UserCAHash(res.Secrets)
	}
	if ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionAuthReady); ready != nil && ready.ObservedGeneration == c.Generation {
		m := diagnosis.Read(c.Status.Conditions, c.Status.Diagnoses, ready.Type)
		auth.Pending, auth.Reason, auth.Message, auth.Advice = ready.Status != metav1.ConditionTrue, reason.Reason(ready.Reason), m.Explanation(), m.Advice
	}
	res.Observation.Auth = auth
}
