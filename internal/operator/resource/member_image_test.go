package resource_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

const earlierImage = "earlier:3.7.3"

// newUpgradedCluster returns a cluster that an earlier operator has formed, with another image, flag and probe.
func newUpgradedCluster(t *testing.T) (*v1alpha1.EtcdCluster, resource.LiveState) {
	t.Helper()
	c, p := newFormedCluster(t)
	p.ImageRecord = renderer.Render(c, p).ImageRecord
	p.ImageRecord.Name = earlierImage
	p.ImageRecord.Container = strings.NewReplacer("--data=", "--dir=", "/livez", "/alive").Replace(p.ImageRecord.Container)
	template := &p.StatefulSet.Spec.Template
	member := &template.Spec.Containers[0]
	template.Annotations[resource.AnnotationImage], member.Image, member.LivenessProbe.HTTPGet.Path = earlierImage, earlierImage, "/alive"
	member.Args[slices.Index(member.Args, "--data=/var/lib/etcd")] = "--dir=/var/lib/etcd"
	return c, p
}

func memberContainer(sts *appsv1.StatefulSet) *corev1.Container {
	return &sts.Spec.Template.Spec.Containers[0]
}

// TestHeldTemplateIsRendered verifies that a cluster keeps its image with its arguments and probes, whatever happens to its objects.
func TestHeldTemplateIsRendered(t *testing.T) {
	type spec = v1alpha1.EtcdClusterSpec
	for name, change := range map[string]func(*spec, *resource.LiveState){
		"nothing":             func(*spec, *resource.LiveState) {},
		"a new setting":       func(s *spec, _ *resource.LiveState) { s.Etcd.SnapshotCount = new(int64(5000)) },
		"a new version":       func(s *spec, _ *resource.LiveState) { s.Version = "3.7.2" },
		"a restart":           func(_ *spec, p *resource.LiveState) { p.Restart = 1 },
		"a volume resize":     func(s *spec, p *resource.LiveState) { s.Storage.Size, p.StatefulSet = *quantity("12Gi"), nil },
		"deleted with pods":   func(_ *spec, p *resource.LiveState) { p.StatefulSet, p.Pods = nil, nil },
		"a restore begins":    func(_ *spec, p *resource.LiveState) { p.StatefulSet, p.Pods, p.Formed = nil, nil, false },
		"a restore continues": func(_ *spec, p *resource.LiveState) { p.Formed = false },
		"a lost status":       func(_ *spec, p *resource.LiveState) { p.ImageRecord = nil },
		"an outdated record": func(_ *spec, p *resource.LiveState) {
			p.ImageRecord.Name, p.ImageRecord.Version = "earlier:3.6.16", "3.6.16"
		},
		"an edit": func(_ *spec, p *resource.LiveState) {
			p.StatefulSet.Spec.Template.Annotations[resource.AnnotationImage] = "tenant"
			*memberContainer(p.StatefulSet) = corev1.Container{Name: resource.ContainerName, Image: "tenant"}
		},
	} {
		c, p := newUpgradedCluster(t)
		template, record := *p.StatefulSet.Spec.Template.DeepCopy(), p.ImageRecord.DeepCopy()
		change(&c.Spec, &p)
		r := renderer.Render(c, p)
		if diff := cmp.Diff(template, requireStatefulSet(t, r).Spec.Template) + cmp.Diff(record, r.ImageRecord); diff != "" {
			t.Errorf("%s: the template or the record changed:\n%s", name, diff)
		}
	}
}

// TestRolloutWithKeptImage verifies that a changed spec can be rolled out with either image, and a new version only with the operator's.
func TestRolloutWithKeptImage(t *testing.T) {
	c, p := newUpgradedCluster(t)
	p.ImageRecord.Container = strings.ReplaceAll(p.ImageRecord.Container, `"POD_NAME"`, `"OLD_NAME"`)
	c.Spec.Etcd.SnapshotCount = new(int64(5000))
	c.Spec.PodTemplate.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity("1Gi")}
	r := renderer.Render(c, p)
	for sts, parts := range map[*appsv1.StatefulSet][]string{
		r.NextStatefulSet:     {earlierImage, "--dir=", "/alive", "OLD_NAME", "snapshot-count=5000"},
		r.NewImageStatefulSet: {"member:3.7.3", "--data=", "/livez", "snapshot-count=5000"},
	} {
		for _, part := range parts {
			if !strings.Contains(memberContainer(sts).String(), part) {
				t.Errorf("the container for %s lacks %s", parts[0], part)
			}
		}
	}
	if held := memberContainer(requireStatefulSet(t, r)); held.Image != earlierImage || len(held.Resources.Limits) == 0 {
		t.Errorf("new resources must reach the template without the new image: %v", held)
	}
	if resource.ValidatorName(r.NextStatefulSet) == resource.ValidatorName(r.NewImageStatefulSet) {
		t.Error("one pod would validate both images")
	}
	c.Spec.Version = "3.7.2"
	if r := renderer.Render(c, p); r.NewImageStatefulSet != nil || memberContainer(r.NextStatefulSet).Image != "member:3.7.2" {
		t.Errorf("another version gets %v", memberContainer(r.NextStatefulSet))
	}
}

func TestNewClusterKeepsNoImage(t *testing.T) {
	c, p := newUpgradedCluster(t)
	p.Formed, p.ImageRecord = false, nil
	if r := renderer.Render(c, p); memberContainer(requireStatefulSet(t, r)).Image != "member:3.7.3" || r.ImageRecord != nil {
		t.Errorf("the image is %s, and the record %+v", r.Image, r.ImageRecord)
	}
}

func TestVerifyingImage(t *testing.T) {
	c, p := newUpgradedCluster(t)
	c.Status.Record.MemberImage = p.ImageRecord
	for running, want := range map[string]string{"3.7.3": earlierImage, "3.7.2": earlierImage, "3.6.16": "member:3.6.16"} {
		c.Status.Version = running
		if got := renderer.VerifyingImage(&v1alpha1.EtcdBackup{}, c); got != want {
			t.Errorf("members on %s: %s, want %s", running, got, want)
		}
	}
}
