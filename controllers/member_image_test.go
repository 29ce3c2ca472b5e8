//go:build envtest

package controllers

import (
	"slices"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/fair"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/tier"
)

const keptImage, newImage = "member:3.7.3", "new:3.7.3"

var (
	imageMissing = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}}
	imageWorks   = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
)

// upgradeOperator gives the operator newImage and the release v0.3.0.
func (f *clusterFixture) upgradeOperator() {
	f.Observer.Renderer.MemberImage, f.Observer.Version = "new:{version}", "v0.3.0"
}

// runValidator waits for the validation pod with an image, and gives its container a state.
func (f *clusterFixture) runValidator(image string, state corev1.ContainerState) *corev1.Pod {
	f.t.Helper()
	f.settle(f.t, f.cluster)
	for _, pod := range f.listValidatorPods() {
		if pod.Spec.Containers[0].Image == image {
			pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: builders.ContainerName, Image: image, State: state}}
			updateStatus(f.t, &pod)
			return &pod
		}
	}
	f.t.Fatalf("no pod validates %s: %+v", image, getCluster(f.t, f.cluster).Status.Conditions)
	return nil
}

// wantImage settles the cluster, and checks the image of its template and that MembersUpToDate is False.
func (f *clusterFixture) wantImage(image, reason string, substrings ...string) {
	f.t.Helper()
	wantCondition(f.t, f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionMembersUpToDate, metav1.ConditionFalse, reason, substrings...)
	if got := f.getStatefulSet().Spec.Template.Spec.Containers[0].Image; got != image {
		f.t.Fatalf("the template has %s, want %s", got, image)
	}
}

func (f *clusterFixture) readMembersUpToDate() (reason, message string) {
	f.t.Helper()
	return readCondition(f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionMembersUpToDate)
}

// restartOnlyMember requests a restart, and replaces the evicted pod by one with the operator's agent.
func (f *clusterFixture) restartOnlyMember() {
	f.t.Helper()
	f.updateCluster(restartAfter(2030))
	f.finishRestart()
}

func (f *clusterFixture) finishRestart() {
	f.t.Helper()
	f.runValidator(newImage, imageWorks)
	if f.wantImage(newImage, "RollingOut"); f.getPod(0).DeletionTimestamp == nil {
		f.t.Fatal("the member was not evicted")
	}
	remove(f.t, f.getPod(0), client.GracePeriodSeconds(0))
	report := f.agents[0].Stop()
	report.AgentVersion = f.Observer.Version
	f.addPod(0, report)
	f.wantSteady()
}

// TestImageAppearsLater follows an operator upgrade whose image is missing at first.
func TestImageAppearsLater(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.agents[0].UpdateReport(func(r *memberapi.Report) { r.AgentVersion, r.VolumeFormat = "v0.2.0", 5 })
	f.wantSteady()
	f.upgradeOperator()
	f.wantImage(keptImage, "MemberImagePending", newImage)
	f.wantSteady()

	validator := f.runValidator(newImage, imageMissing)
	if env := validator.Spec.Containers[0].Env; !slices.Contains(env, corev1.EnvVar{Name: memberapi.EnvVolumeFormat, Value: "5"}) {
		t.Errorf("the validation does not check the volume format: %v", env)
	}
	f.wantImage(keptImage, "MemberImageUnusable", newImage, etcd.PublishedReleases()[0].String())
	f.wantAdvice(v1alpha1.ConditionMembersUpToDate, advice.ProvideMemberImage)
	f.advanceClock(2 * time.Hour)
	f.IdlePollingAbove = new(0)
	f.wantWrites(t, 0, "while the image is missing", f.wantSteady)
	if idle := f.clusters.of(f.cluster).idle.Load(); idle == nil {
		t.Error("the cluster is not idle")
	} else if _, changed := idle.Poll(t.Context()); changed {
		t.Error("the idle poll asks for a reconcile")
	}

	f.runValidator(newImage, imageWorks)
	f.wantImage(newImage, "AgentOutdated", "v0.2.0")
	f.wantSteady()
	agent, gauge := getCluster(t, f.cluster).Status.Members[0].AgentVersion, f.readGauge(t, f.cluster, "quorate_cluster_outdated_members")
	if pods := len(f.listValidatorPods()); agent != "v0.2.0" || gauge != 1 || pods != 0 {
		t.Errorf("agent %q, %v outdated members, %d validation pods", agent, gauge, pods)
	}
	f.wantAdvice(v1alpha1.ConditionMembersUpToDate, advice.RestartMembers)
	f.restartOnlyMember()
	wantCondition(t, getCluster(t, f.cluster).Status.Conditions, v1alpha1.ConditionMembersUpToDate, metav1.ConditionTrue, "AgentsCurrent")
}

// TestRestartAdviceCures runs the plugin's command for an outdated agent.
func TestRestartAdviceCures(t *testing.T) {
	if testing.Short() {
		t.Skip("builds the plugin")
	}
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.upgradeOperator()
	f.runValidator(newImage, imageWorks)
	restart := cure.Follow(t, advice.RestartMembers).Reached(f.readMessage(v1alpha1.ConditionMembersUpToDate))
	runCommand(t, restart.Command()+" --wait=false") // This operator reconciles only when the test calls it.
	f.finishRestart()
	restart.Cured(f.readMembersUpToDate())
}

func TestUnsupportedAgents(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	runAgent := func(version, image, wantReason string) {
		t.Helper()
		f.agents[0].UpdateReport(func(r *memberapi.Report) { r.AgentVersion = version })
		f.wantSteady()
		f.wantImage(image, wantReason)
	}
	f.Observer.Version = "v0.3.0"
	runAgent("v0.2.0", keptImage, "MemberImageMismatch")
	mismatch := cure.Follow(t, advice.CheckMemberImage).Reached(f.readMessage(v1alpha1.ConditionMembersUpToDate))
	f.upgradeOperator()
	f.runValidator(newImage, imageWorks)
	for version, reason := range map[string]string{"v0.1.9": "AgentTooOld", "v0.4.0": "AgentNewer"} {
		runAgent(version, newImage, reason)
		f.wantAdvice(v1alpha1.ConditionMembersUpToDate, advice.RestartMembers)
	}
	f.restartOnlyMember()
	mismatch.Cured(f.readMembersUpToDate())
}

// TestRolloutChoosesImage verifies that a rollout waits for the new image, and uses the kept one only if that fails.
func TestRolloutChoosesImage(t *testing.T) {
	tier.Declare(t, 9*tier.Seconds, tier.MainPath)
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.upgradeOperator()
	f.restartOnlyMember()

	f.Observer.Renderer.MemberImage = "missing"
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Etcd.SnapshotCount = new(int64(5000)) })
	if f.wantImage(newImage, "RollingOut"); len(f.listValidatorPods()) != 1 {
		t.Error("the rollout does not wait for the image")
	}
	f.runValidator("missing", imageMissing)
	f.runValidator(newImage, imageWorks)
	if f.wantImage(newImage, "MemberImageUnusable"); f.getPod(0).DeletionTimestamp == nil {
		t.Error("the member does not restart for the new setting")
	}
}

// TestValidationLimit verifies that validations take turns, also after a restart, and that a failed one holds no slot.
func TestValidationLimit(t *testing.T) {
	t.Parallel()
	first, second := newClusterFixture(t, 1, nil), newClusterFixture(t, 1, nil)
	for range 2 {
		validations, rollouts := fair.NewSlots(1), fair.NewSlots(1)
		for _, f := range []*clusterFixture{first, second} {
			f.upgradeOperator()
			f.ValidationSlots, f.RolloutSlots = validations, rollouts
			f.wantImage(keptImage, "MemberImagePending")
			f.wantSteady()
		}
		if len(second.listValidatorPods()) != 0 || !isSlotFree(rollouts) {
			t.Fatal("both clusters validate at once, or one has a rollout slot")
		}
	}
	first.runValidator(newImage, imageMissing)
	first.wantSteady()
	second.runValidator(newImage, imageWorks)
	if second.wantImage(newImage, "AgentOutdated"); !isSlotFree(second.ValidationSlots) {
		t.Error("a slot is still in use")
	}
}

// TestFormerImageIsGone verifies that a cluster whose pod cannot start gets the new image without waiting for a slot.
func TestFormerImageIsGone(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.upgradeOperator()
	remove(t, f.getPod(0), client.GracePeriodSeconds(0))
	if f.settle(t, f.cluster); len(f.listValidatorPods()) > 0 {
		t.Fatal("the validation may take the quota of the member's next pod")
	}
	f.ValidationSlots = fair.NewSlots(1)
	f.ValidationSlots.Acquire(client.ObjectKey{Name: "other"})
	pvc, pod := f.getPVC(0), newMemberPod(t, f.cluster, 0)
	create(t, pod)
	pvc.Status.Phase, pod.Status.ContainerStatuses = corev1.ClaimBound, []corev1.ContainerStatus{{Name: builders.ContainerName, State: imageMissing}}
	updateStatus(t, pvc)
	updateStatus(t, pod)
	f.runValidator(newImage, imageWorks)
	f.settle(t, f.cluster)
	wantNotFound[corev1.Pod](t, client.ObjectKeyFromObject(pod))
	if image := newMemberPod(t, f.cluster, 0).Spec.Containers[0].Image; image != newImage {
		t.Errorf("the next pod runs %s", image)
	}
}

// TestRejectedImageWritesNothing verifies that the retries of a rejected pod or template leave a steady cluster alone.
func TestRejectedImageWritesNothing(t *testing.T) {
	if testing.Short() {
		t.Skip("waits for admission policies")
	}
	t.Parallel()
	for _, resource := range []string{"pods", "statefulsets"} {
		f := newClusterFixture(t, 1, nil)
		f.requireTeamLabel(resource, admissionv1.OperationAll)
		if f.upgradeOperator(); resource != "pods" {
			f.runValidator(newImage, imageWorks)
		}
		f.reconcile(t, f.cluster)
		f.wantImage(keptImage, "MemberImageUnusable", teamRequired)
		f.advanceClock(2 * rejectionRetryDelay)
		f.wantWrites(t, 0, "a retry for "+resource, func() {
			f.reconcile(t, f.cluster)
			f.wantSteady()
		})
	}
}

// TestKeptImageRunsEverywhere covers the verification of a backup, a drill, and a recreated StatefulSet.
func TestKeptImageRunsEverywhere(t *testing.T) {
	t.Parallel()
	f := newBackupFixture(t, func(b *v1alpha1.EtcdBackup) { b.Spec.Verification = v1alpha1.VerificationRestore })
	f.createStoreSecret()
	f.upgradeOperator()
	f.runValidator(newImage, imageMissing)
	f.settleBackup()
	if image := getAs[batchv1.Job](t, keyIn(f.cluster, builders.SaveJobName(f.backup.Name))).Spec.Template.Spec.Containers[1].Image; image != keptImage {
		t.Errorf("the backup is verified with %s", image)
	}

	schedule := newHourlySchedule(f.cluster)
	create(t, schedule)
	schedule.Spec.Drill = &v1alpha1.BackupDrill{}
	drill := builders.DrillCluster(schedule, getCluster(t, f.cluster), "drill", f.backup.Name, f.Observer.Self)
	create(t, drill)
	f.settle(t, drill)
	if image := getAs[appsv1.StatefulSet](t, client.ObjectKeyFromObject(drill)).Spec.Template.Spec.Containers[0].Image; image != keptImage {
		t.Errorf("the drill runs %s", image)
	}

	remove(t, f.getStatefulSet())
	f.wantImage(keptImage, "MemberImageUnusable")
}
