package observe

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestLocalVolume verifies which volumes count as local to a node, and that a volume is read only once.
func TestLocalVolume(t *testing.T) {
	pinned, hostPath := newPV(labelTerm(keyIn(corev1.LabelHostname, "host-a"))), newPV()
	hostPath.Spec.HostPath = &corev1.HostPathVolumeSource{Path: "/data"}
	for _, tc := range []struct {
		name      string
		replicas  int32
		volume    *corev1.PersistentVolume
		forbidden []string
		want      string
	}{
		{"pinned by hostname", 1, pinned, nil, "a"},
		{"pinned by a driver's label", 1, newPV(labelTerm(keyIn("topology.topolvm.io/node", "a"))), nil, "a"},
		{"hostPath", 1, hostPath, nil, "a"},
		{"zonal", 1, newPV(labelTerm(keyIn(corev1.LabelTopologyZone, "east"))), nil, ""},
		{"replicated", 1, newPV(nodeNameTerm("a"), nodeNameTerm("b")), nil, ""},
		{"three members", 3, pinned, nil, ""},
		{"no permission", 1, pinned, []string{"PersistentVolume"}, ""},
	} {
		t.Run(tc.name, func(t *testing.T) {
			pvc := newPVC("data-demo-0", func(c *corev1.PersistentVolumeClaim) { c.Annotations[annotationSelectedNode] = "a" })
			c := newCluster(setFormed, func(c *v1alpha1.EtcdCluster) { c.Spec.Replicas = tc.replicas })
			volumes := cache.NewExpiring()
			for i, o := range []*Observer{newTestObserver(tc.forbidden, pvc, tc.volume), newTestObserver(nil, pvc)} {
				o.Volumes = volumes
				if got := mustObserve(t, o, c).Observation.Members[0].PVC.LocalNode; got != tc.want {
					t.Errorf("observation %d: the local node is %q, want %q", i, got, tc.want)
				}
			}
		})
	}
}
