package status

import (
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// StoreConditions returns the conditions of an EtcdBackupStore with the given Ready condition. A store that is not ready is
// stalled only after a grace period, because its Secret or PVC may be applied a moment later. All conditions have the same reason.
func StoreConditions(s *v1alpha1.EtcdBackupStore, ready metav1.Condition, now metav1.Time) []metav1.Condition {
	conds, activeType := slices.Clone(s.Status.Conditions), ""
	obsolete := v1alpha1.ConditionStoreChecked
	if ready.Reason == string(reason.NotUsed) { // Flux and Helm would wait for Ready, and might never apply the store's first user.
		ready.Type, obsolete = obsolete, ready.Type
	}
	meta.RemoveStatusCondition(&conds, obsolete)
	SetCondition(&conds, ready, s.Generation, now)
	switch {
	case ready.Status == metav1.ConditionFalse:
		activeType = StalledAfterGracePeriod(conds, v1alpha1.ConditionReady, now)
	case ready.Reason == string(reason.Checking):
		activeType = v1alpha1.ConditionReconciling
	}
	return WithKstatusCondition(conds, activeType, ready.Type, now)
}
