//go:build envtest

package controllers

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	builders "github.com/quorate/quorate/internal/operator/resource"
	_ "github.com/quorate/quorate/test/fixedreleases"
)

func withVersion(version string) func(*v1alpha1.EtcdCluster) {
	return func(c *v1alpha1.EtcdCluster) { c.Spec.Version = version }
}

// wantChosenPatch checks that the cluster is at rest, with this patch in its record and on its PVC.
func (f *clusterFixture) wantChosenPatch(want string) {
	f.t.Helper()
	record := f.settle(f.t, f.cluster).Status.Record.Version
	f.wantWrites(f.t, 0, "at rest", f.wantSteady)
	if onPVC := f.getPVC(0).Annotations[v1alpha1.AnnotationVersion]; record != want || onPVC != want {
		f.t.Fatalf("the status has the patch %q, and the PVC %q; want %q", record, onPVC, want)
	}
}

// replaceEvictedPod starts the only member again, with the etcd of the template and the given agent.
func (f *clusterFixture) replaceEvictedPod(agentVersion string) {
	f.t.Helper()
	if c := f.settle(f.t, f.cluster); f.getPod(0).DeletionTimestamp == nil {
		f.t.Fatalf("the member was not evicted: %+v", c.Status.Conditions)
	}
	remove(f.t, f.getPod(0), client.GracePeriodSeconds(0))
	report := f.agents[len(f.agents)-1].Stop()
	report.AgentVersion, report.Binary = agentVersion, builders.LiveState{StatefulSet: f.getStatefulSet()}.TemplateVersion()
	f.addPod(0, report)
}

// TestVersionLine follows a cluster on a line through an operator upgrade that no longer publishes its patch.
func TestVersionLine(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, withVersion("3.7.0"))
	want := func(conditionType string, status metav1.ConditionStatus, reason string, substrings ...string) {
		t.Helper()
		wantCondition(t, f.settle(t, f.cluster).Status.Conditions, conditionType, status, reason, substrings...)
	}
	f.agents[0].UpdateReport(func(r *memberapi.Report) { r.AgentVersion, r.Binary = "v0.2.0", "3.7.0" })
	f.updateCluster(withVersion("3.7"))
	f.wantChosenPatch("3.7.0")

	f.upgradeOperator()
	f.runValidator("new:3.7.0", imageMissing)
	f.wantChosenPatch("3.7.0")
	if available := getCluster(t, f.cluster).Status.AvailableVersion; available != "3.7.3" {
		t.Errorf("the available version is %q", available)
	}
	want(v1alpha1.ConditionSecured, metav1.ConditionFalse, "KnownVulnerabilities", "A restart brings 3.7.3")
	f.wantAdvice(v1alpha1.ConditionSecured, advice.RestartMembers)
	want(v1alpha1.ConditionMembersUpToDate, metav1.ConditionFalse, "MemberImageUnusable", "a restart takes")

	// The mirror lacks the new patch. The user backs out, and the member restarts with the image that it had.
	f.updateCluster(restartAfter(2030))
	f.runValidator(newImage, imageMissing)
	f.wantStalled("ImagePullFailed", newImage, "set spec.version to 3.7.0")
	f.updateCluster(withVersion("3.7.0"))
	f.runValidator("new:3.7.0", imageMissing)
	f.runValidator("member:3.7.0", imageWorks)
	f.replaceEvictedPod("v0.2.0")
	f.wantChosenPatch("")
	f.updateCluster(withVersion("3.7"))
	f.wantChosenPatch("3.7.0")

	// One `kubectl rollout restart` brings the new patch and the new agent.
	sts := f.getStatefulSet()
	sts.Spec.Template.Annotations["kubectl.kubernetes.io/restartedAt"] = "now"
	update(t, sts)
	f.runValidator(newImage, imageWorks)
	f.replaceEvictedPod(f.Observer.Version)
	f.wantChosenPatch("3.7.3")
	want(v1alpha1.ConditionSecured, metav1.ConditionTrue, "MutualTLS")
	want(v1alpha1.ConditionMembersUpToDate, metav1.ConditionTrue, "AgentsCurrent")
	if available := getCluster(t, f.cluster).Status.AvailableVersion; available != "" {
		t.Errorf("%s is still available", available)
	}
}

// TestNewClusterOnLine verifies that a new cluster gets the newest patch, and records it again if its status is lost.
func TestNewClusterOnLine(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, withVersion("3.7"))
	f.wantChosenPatch("3.7.3")
	c := getCluster(t, f.cluster)
	wantCondition(t, c.Status.Conditions, v1alpha1.ConditionMembersUpToDate, metav1.ConditionTrue, "AgentsCurrent", "member:3.7.3")
	c.Status = v1alpha1.EtcdClusterStatus{}
	updateStatus(t, c)
	f.wantChosenPatch("3.7.3")
}
