package observe

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestVersionPath verifies that the StatefulSet is rendered for the next version on the way to 3.7.3, although no agent answers.
func TestVersionPath(t *testing.T) {
	const flag35, flag = "--etcd=experimental-corrupt-check-time=4h", "--etcd=corrupt-check-time=4h"
	via36 := []string{"3.6.16", "3.7.3"}
	for name, tc := range map[string]struct {
		template, pod  string
		previous, want []string
		wantFlag       string
	}{
		"a patch release comes first":     {"3.5.17", "3.5.17", nil, []string{"3.5.35", "3.6.16", "3.7.3"}, flag35},
		"hibernated":                      {"3.5.35", "", nil, via36, flag},
		"an old pod is left":              {"3.6.16", "3.5.35", nil, via36, flag},
		"another release of 3.6 is used":  {"3.6.14", "3.5.35", nil, []string{"3.6.14", "3.7.3"}, flag},
		"that release is too old":         {"3.6.5", "3.5.35", nil, via36, flag},
		"the new pod is not healthy":      {"3.6.16", "3.6.16", via36, via36, flag},
		"the path had another target":     {"3.6.16", "3.6.16", []string{"3.6.16", "3.5.35"}, []string{"3.7.3"}, flag},
		"StatefulSet and pods are absent": {"", "", via36, via36, flag},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(setFormed, func(c *v1alpha1.EtcdCluster) {
				c.Spec.Etcd.ExtraConfig, c.Status.VersionPath = map[string]string{"corrupt-check-time": "4h"}, tc.previous
			})
			render := func(version string) *appsv1.StatefulSet {
				rendered := newTestObserver(nil).Renderer.Render(resource.WithVersion(c, version), resource.LiveState{Replicas: 1})
				return (&Result{DesiredObjects: rendered.Objects}).desiredStatefulSet()
			}
			var objects []client.Object
			if tc.template != "" {
				sts := render(tc.template)
				sts.UID = "set"
				objects = append(objects, sts)
			}
			if tc.pod != "" {
				objects = append(objects, newPod("demo-0", "set", func(p *corev1.Pod) { p.Annotations = render(tc.pod).Spec.Template.Annotations }))
			}
			res := mustObserve(t, newTestObserver(nil, objects...), c)
			member := res.desiredStatefulSet().Spec.Template.Spec.Containers[0]
			if path := res.Observation.VersionPath; !slices.Equal(path, tc.want) || member.Image != "member:"+tc.want[0] || !slices.Contains(member.Args, tc.wantFlag) {
				t.Errorf("path %v, want %v; image %s with %v", path, tc.want, member.Image, member.Args)
			}
			if changes := res.Observation.Template.Changes; changes.Any() != (tc.template != "" && tc.template != tc.want[0]) {
				t.Errorf("the template's changes are %q", changes)
			}
		})
	}
}
