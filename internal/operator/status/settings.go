package status

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// setSettingIneffective adds the condition SettingIneffective while it is true, and removes it otherwise.
func setSettingIneffective(conds *[]metav1.Condition, v View, now metav1.Time) {
	if v.Desired.IneffectiveSelectors == "" {
		meta.RemoveStatusCondition(conds, v1alpha1.ConditionSettingIneffective)
		return
	}
	SetCondition(conds, metav1.Condition{
		Type: v1alpha1.ConditionSettingIneffective, Status: metav1.ConditionTrue,
		Reason: string(reason.SelectorMatchesNoMember), Message: v.Desired.IneffectiveSelectors,
	}, v.Generation, now)
}
