package observe

import (
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
	_ "github.com/quorate/quorate/test/fixedreleases"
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
			res := mustObserve(t, newTestObserver(nil, objectsWithVersions(c, tc.template, tc.pod)...), c)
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

// TestChooseVersion verifies the patch that the planner and the StatefulSet get for "3.7". 3.7.2 and 3.7.3 are published.
func TestChooseVersion(t *testing.T) {
	for name, tc := range map[string]struct {
		record, template, pod, image, pvc, want string
		isNew, restart                          bool
	}{
		"new cluster":                         {isNew: true, want: "3.7.3"},
		"new cluster after a wrong patch":     {isNew: true, template: "3.7.99", pod: "3.7.99", want: "3.7.3"},
		"restore in place":                    {isNew: true, record: "3.7.2", want: "3.7.2"},
		"the spec had a patch":                {template: "3.7.2", pod: "3.7.2", want: "3.7.2"},
		"a return to that patch is under way": {template: "3.7.2", pod: "3.7.3", pvc: "3.7.3", want: "3.7.2"},
		"restart":                             {record: "3.7.2", template: "3.7.2", restart: true, want: "3.7.3"},
		"operator upgrade during a rollout":   {record: "3.7.2", template: "3.7.1", pod: "3.7.1", want: "3.7.2"},
		"hibernated, no longer published":     {record: "3.7.1", template: "3.7.1", want: "3.7.1"},
		"restart after an operator rollback":  {record: "3.7.10", template: "3.7.10", restart: true, want: "3.7.10"},
		"an old status was restored":          {record: "3.7.2", template: "3.7.3", want: "3.7.3"},
		"StatefulSet deleted":                 {record: "3.7.2", want: "3.7.2"},
		"the same, no longer published":       {record: "3.7.1", image: "3.7.1", want: "3.7.1"},
		"only a pod is left":                  {pod: "3.7.2", want: "3.7.2"},
		"a pod of a patch without an image":   {record: "3.7.1", pod: "3.7.1", want: "3.7.3"},
		"only volumes are left":               {pvc: "3.7.2", want: "3.7.2"},
		"volumes of a later operator":         {pvc: "3.7.10", want: "3.7.10"},
		"volumes of a patch without an image": {pvc: "3.7.1", want: "3.7.3"},
		"invalid annotation":                  {pvc: "3.7.9@evil", want: "3.7.3"},
		"upgrade":                             {record: "3.6.14", template: "3.6.14", pvc: "3.6.14", want: "3.7.3"},
		"reverted downgrade":                  {record: "3.6.16", template: "3.6.16", pod: "3.7.2", want: "3.7.2"},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster()
			if !tc.isNew {
				setFormed(c)
			}
			c.Spec.Version, c.Status.Record.Version, c.Status.Operator = "3.7", tc.record, newTestObserver(nil).Self
			if tc.image != "" {
				c.Status.Record.MemberImage = &v1alpha1.MemberImageRecord{Name: "member:" + tc.image, Version: tc.image}
			}
			if tc.restart {
				c.Spec.Update.RestartAfter = new(metav1.Now())
			}
			pvc := &corev1.PersistentVolumeClaim{
				Namespace: c.Namespace, Name: "data-demo-0", Labels: resource.Selector(c.Name), Annotations: map[string]string{v1alpha1.AnnotationVersion: tc.pvc},
			}
			res := mustObserve(t, newTestObserver(nil, append(objectsWithVersions(c, tc.template, tc.pod), pvc)...), c)
			if image := res.desiredStatefulSet().Spec.Template.Spec.Containers[0].Image; res.Desired.ChosenPatch() != tc.want || image != "member:"+tc.want {
				t.Errorf("chose %q with the image %s, want %s", res.Desired.ChosenPatch(), image, tc.want)
			}
		})
	}
}

// objectsWithVersions returns a StatefulSet and a pod with these etcd versions. An empty version omits the object.
func objectsWithVersions(c *v1alpha1.EtcdCluster, template, pod string) []client.Object {
	render := func(version string) *appsv1.StatefulSet {
		rendered := newTestObserver(nil).Renderer.Render(resource.WithVersion(c, version), resource.LiveState{Replicas: 1})
		return (&Result{DesiredObjects: rendered.Objects}).desiredStatefulSet()
	}
	var objects []client.Object
	if template != "" {
		sts := render(template)
		sts.UID = "set"
		objects = append(objects, sts)
	}
	if pod != "" {
		objects = append(objects, newPod("demo-0", "set", func(p *corev1.Pod) { p.Annotations = render(pod).Spec.Template.Annotations }))
	}
	return objects
}
