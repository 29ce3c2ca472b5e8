package act

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestLeftBehind: a restore sets the time for the volumes that it leaves behind, and for no others. From
// those of earlier restores a person may have removed it.
func TestLeftBehind(t *testing.T) {
	backup := &v1alpha1.RestoreRecord{UID: "u", Source: v1alpha1.RestoreFromBackup, FormerEpoch: 2, Epoch: 4}
	survivor := &v1alpha1.RestoreRecord{UID: "u", Source: v1alpha1.RestoreFromSurvivor, FormerEpoch: 4, Epoch: 4}
	for name, c := range map[string]struct {
		restore          *v1alpha1.RestoreRecord
		claim, epoch, by string
		want             bool
	}{
		"superseded by it":                    {backup, "data-2-demo-0", "4", "u", true},
		"by one that it went on with":         {backup, "data-2-demo-0", "4", "lost", true},
		"without annotations, in between":     {backup, "data-3-demo-0", "", "", false},
		"superseded by an earlier one":        {backup, "data-demo-0", "2", "earlier", false},
		"of a later epoch":                    {backup, "data-5-demo-0", "", "", false},
		"a recovery leaves no volumes behind": {survivor, "data-2-demo-0", "4", "earlier", false},
	} {
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: c.claim, Annotations: map[string]string{
			v1alpha1.AnnotationSuperseded: c.epoch, v1alpha1.AnnotationSupersededBy: c.by,
		}}}
		if got := leftBehind(c.restore, claim); got != c.want {
			t.Errorf("%s: left behind is %t", name, got)
		}
	}
}
