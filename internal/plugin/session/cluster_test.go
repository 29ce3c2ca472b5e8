package session_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestDeletedClusterNamesPVCs verifies that only the PVCs from which the named cluster can resume are offered.
func TestDeletedClusterNamesPVCs(t *testing.T) {
	newPVC := func(cluster, ordinal string, phase corev1.PersistentVolumeClaimPhase) *corev1.PersistentVolumeClaim {
		return &corev1.PersistentVolumeClaim{
			Name: "data-" + cluster + "-" + ordinal, Labels: etcdcluster.MemberLabels(cluster),
			Status: corev1.PersistentVolumeClaimStatus{Phase: phase},
		}
	}
	terminating := newPVC("gone", "0", corev1.ClaimBound)
	terminating.Finalizers, terminating.DeletionTimestamp = []string{"kubernetes.io/pvc-protection"}, new(metav1.Now())
	sess := plugintest.NewSession(t, nil, terminating,
		newPVC("demo", "0", corev1.ClaimBound), newPVC("demo", "1", corev1.ClaimLost), newPVC("demo", "2", corev1.ClaimBound))
	for name, want := range map[string]string{
		"demo": "PVCs are left: data-demo-0, data-demo-2. To get the cluster back with their data, apply its manifest again",
		"gone": "no EtcdCluster gone in the namespace prod. Run",
	} {
		_, err := sess.GetCluster(t.Context(), []string{name})
		plugintest.RequireExitCode(t, err, exit.Failed, want)
	}
}
