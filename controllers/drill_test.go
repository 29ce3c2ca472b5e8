//go:build envtest

package controllers

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/drill"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

// drillTimeout is long because the test's clock runs ahead of the API server's clock.
const drillTimeout = 240 * time.Hour

// drillFixture is a schedule with an hourly drill and one verified backup that has not been drilled yet. The test sets
// the status of the temporary drill cluster.
type drillFixture struct {
	*scheduleFixture
	backupName string
}

var expectedHash = etcdclient.HashKV{Revision: 57, CompactRevision: 10, Hash: 0xf0f0f0f0}

func newDrillFixture(t *testing.T) *drillFixture {
	t.Helper()
	s := &drillFixture{scheduleFixture: newScheduleFixture(t, nil)}
	s.backupName = s.runBackup(true)
	b := s.getBackup(s.backupName)
	b.Status.SHA256 = restoredSHA256
	b.Status.HashKV = &v1alpha1.BackupHashKV{Revision: expectedHash.Revision, CompactRevision: expectedHash.CompactRevision, Hash: int64(expectedHash.Hash)}
	updateStatus(t, b)
	s.settleSchedule()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule = "0 0 29 2 *" // No other backup runs during the test.
		s.Spec.Archive = &v1alpha1.Archive{Disabled: true}
		s.Spec.Drill = &v1alpha1.BackupDrill{Interval: &v1alpha1.Duration{Duration: time.Hour}, Timeout: &v1alpha1.Duration{Duration: drillTimeout}}
	})
	return s
}

// listDrillClusters returns all EtcdClusters in the namespace except the source cluster.
func (s *drillFixture) listDrillClusters() []v1alpha1.EtcdCluster {
	s.t.Helper()
	list := &v1alpha1.EtcdClusterList{}
	listInto(s.t, list, client.InNamespace(s.cluster.Namespace))
	return slices.DeleteFunc(list.Items, func(c v1alpha1.EtcdCluster) bool { return c.Name == s.cluster.Name })
}

// wantDrillStarted reconciles the schedule, checks that one drill has started, and returns the drill cluster.
func (s *drillFixture) wantDrillStarted() *v1alpha1.EtcdCluster {
	s.t.Helper()
	s.settleSchedule()
	clusters := s.listDrillClusters()
	if len(clusters) != 1 {
		s.t.Fatalf("there are %d drill clusters", len(clusters))
	}
	return &clusters[0]
}

// makeClusterReady gives a drill cluster the Secret, the pod and the status of a ready cluster.
func (s *drillFixture) makeClusterReady(c *v1alpha1.EtcdCluster) {
	s.t.Helper()
	sourceSecret, drillSecret := &corev1.Secret{}, &corev1.Secret{}
	get(s.t, keyIn(s.cluster, pki.OperatorTLS.SecretName(s.cluster.Name)), sourceSecret)
	drillSecret.Namespace, drillSecret.Name, drillSecret.Data = s.cluster.Namespace, pki.OperatorTLS.SecretName(c.Name), sourceSecret.Data
	pod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "member", Image: "member"}}}}
	pod.Namespace, pod.Name, pod.Labels = s.cluster.Namespace, string(names.Pod(c.Name, 0)), builders.Selector(c.Name)
	create(s.t, drillSecret)
	create(s.t, pod)
	pod.Status.PodIP, pod.Status.PodIPs = "127.0.0.9", []corev1.PodIP{{IP: "127.0.0.9"}}
	updateStatus(s.t, pod)
	s.setClusterCondition(c, v1alpha1.ConditionReady, "Steady", "It serves.", func(st *v1alpha1.EtcdClusterStatus) {
		st.ClusterID = "d1"
		st.Record.Bootstrap = &v1alpha1.BootstrapRecord{Token: "t", Restore: &v1alpha1.BootstrapRestore{SHA256: restoredSHA256}}
	})
}

// setClusterCondition sets a condition to True, with a transition time of 42 seconds after the cluster's creation.
func (s *drillFixture) setClusterCondition(c *v1alpha1.EtcdCluster, conditionType, reason, message string, change func(*v1alpha1.EtcdClusterStatus)) {
	s.t.Helper()
	get(s.t, client.ObjectKeyFromObject(c), c)
	if change != nil {
		change(&c.Status)
	}
	meta.SetStatusCondition(&c.Status.Conditions, metav1.Condition{
		Type: conditionType, Status: metav1.ConditionTrue, Reason: reason, Message: message, ObservedGeneration: c.Generation,
		LastTransitionTime: metav1.NewTime(c.CreationTimestamp.Add(42 * time.Second)),
	})
	updateStatus(s.t, c)
}

// wantDrillFinished checks the result of the drill, and that no drill cluster remains.
func (s *drillFixture) wantDrillFinished(result v1alpha1.DrillResult, status metav1.ConditionStatus, reason, substring string) *v1alpha1.BackupDrillEnd {
	s.t.Helper()
	current := s.wantScheduleCondition(v1alpha1.ConditionDrillSucceeded, status, reason, substring)
	if remaining := s.listDrillClusters(); len(remaining) > 0 {
		s.t.Errorf("%d drill clusters are left", len(remaining))
	}
	if current.Status.LastDrill == nil || current.Status.LastDrill.Result != result || current.Status.Drill != nil {
		s.t.Fatalf("the status is %+v, %+v", current.Status.LastDrill, current.Status.Drill)
	}
	s.wantSteadyState()
	return current.Status.LastDrill
}

// TestDrillCycle verifies that a drill restores the newest backup into a cluster modeled on the source, compares the
// key hash, and deletes the cluster. The next drill starts after the interval.
func TestDrillCycle(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	c := s.wantDrillStarted()
	current := s.wantScheduleCondition(v1alpha1.ConditionDrillSucceeded, metav1.ConditionUnknown, "Drilling", s.backupName)
	if run := current.Status.Drill; run == nil || run.Name != c.Name || run.Backup != s.backupName || !run.StartTime.Equal(&c.CreationTimestamp) {
		t.Errorf("status.drill is %+v", run)
	}
	if c.Spec.Bootstrap.Restore.BackupName != s.backupName || c.Spec.Storage.WhenDeleted != v1alpha1.RetentionDelete || c.Spec.Replicas != 1 ||
		c.Spec.Version != s.cluster.Spec.Version || !metav1.IsControlledBy(c, s.schedule) || c.Annotations[v1alpha1.AnnotationOperator] != s.Observer.Self {
		t.Errorf("the drill cluster is %+v", c)
	}
	s.wantSteadyState()
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(c)
	lastDrill := s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", "up to revision 57")
	if lastDrill.Duration.Seconds() != 42 || lastDrill.Backup != s.backupName || lastDrill.Name != c.Name {
		t.Errorf("status.lastDrill is %+v", lastDrill)
	}
	for name, want := range map[string]float64{
		"last_drill_success": 1, "last_drill_seconds": 42, "last_drill_timestamp_seconds": float64(lastDrill.CompletionTime.Unix()),
	} {
		if got := s.drillGauge(name); got != want {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	s.wantBackupHealth(metav1.ConditionTrue, string(reason.BackupRecent), s.backupName)

	// The next drill, an hour later, restores different data.
	s.now = s.now.Add(time.Hour)
	next := s.wantDrillStarted()
	if next.Name == c.Name {
		t.Errorf("the second drill has the name of the first, %s", c.Name)
	}
	wrongHash := expectedHash
	wrongHash.Hash++
	s.etcd.SetHash(wrongHash)
	s.makeClusterReady(next)
	s.wantDrillFinished(v1alpha1.DrillDifferent, metav1.ConditionFalse, "DrillDifferent", "with other data")
	if got := s.drillGauge("last_drill_success"); got != 0 {
		t.Errorf("last_drill_success is %v", got)
	}
	s.wantBackupHealth(metav1.ConditionFalse, string(reason.DrillFailed), `The last drill of EtcdBackupSchedule "often" failed`)
	remove(t, s.getSchedule())
	if _, err := s.reconcileSchedule(); err != nil || s.drillGauge("last_drill_success") != -1 {
		t.Errorf("the metrics of the deleted schedule still exist: %v", err)
	}
}

func (s *drillFixture) drillGauge(name string) float64 {
	return s.readGauge(s.t, s.schedule, "quorate_schedule_"+name)
}

// requestDrill sets the annotation, and returns its value.
func (s *drillFixture) requestDrill() string {
	s.now = s.now.Add(time.Second)
	value := v1alpha1.FormatRequest(v1alpha1.OperationDrill, "", s.now)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) {
		metav1.SetMetaDataAnnotation(&s.ObjectMeta, v1alpha1.AnnotationRequest, value)
	})
	return value
}

func (s *drillFixture) wantRequest(value string, phase v1alpha1.RequestPhase, substring string) {
	s.t.Helper()
	if r := s.settleSchedule().Status.Request; r == nil || r.Value != value || r.Phase != phase || !strings.Contains(r.Message, substring) {
		s.t.Fatalf("status.request is %+v, want %s of %s with %q", r, phase, value, substring)
	}
}

// TestDrillOnRequest verifies that each request gets one drill that begins after it, and that a repair shows at once.
func TestDrillOnRequest(t *testing.T) {
	t.Parallel()
	s, wrongHash := newDrillFixture(t), expectedHash
	wrongHash.Hash++
	scheduled := s.wantDrillStarted()

	first := s.requestDrill()
	s.wantRequest(first, v1alpha1.RequestRunning, scheduled.Name)
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(scheduled)
	s.wantRequest(first, v1alpha1.RequestRunning, "")
	proven := s.getSchedule().Status.LastDrill.CompletionTime

	s.now = s.now.Add(time.Minute)
	s.etcd.SetHash(wrongHash)
	s.makeClusterReady(s.wantDrillStarted())
	s.wantDrillFinished(v1alpha1.DrillDifferent, metav1.ConditionFalse, "DrillDifferent", "")
	s.wantRequest(first, v1alpha1.RequestFailed, "with other data")
	if got := s.settle(t, s.cluster).Status.RecoveryPoint; got.Backup != s.backupName || !got.Scheduled || !proven.Equal(got.LastSuccessfulDrillTime) {
		t.Errorf("status.recoveryPoint is %+v, want the drill of %s", got, proven)
	}

	again := cure.Follow(t, advice.RequestDrill).Reached(s.backupHealthMessage())
	runCommand(t, again.Command()+" --wait=false")
	second := s.getSchedule().Annotations[v1alpha1.AnnotationRequest]
	s.failNthWrite(2, false) // The status does not record the drill's cluster.
	s.reconcileWithRetries()
	s.beforeWrite, s.afterWrite = nil, nil
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(s.wantDrillStarted())
	s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", "")
	s.wantRequest(second, v1alpha1.RequestCompleted, "up to revision 57")
	again.Cured(s.backupHealthReason())
}

// TestDrillRequestEndsEarly verifies the requests that get no drill, and that none of them runs later.
func TestDrillRequestEndsEarly(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Drill = nil })
	refused := s.requestDrill()
	add := cure.Follow(t, advice.AddDrill).Reached(s.plan().Drill.Decision.Refusal.In(advice.Scope{Namespace: s.cluster.Namespace}))
	s.wantRequest(refused, v1alpha1.RequestFailed, add.Command())
	s.wantSteadyState()

	runCommand(t, add.Command())
	c := s.wantDrillStarted()
	s.wantRequest(refused, v1alpha1.RequestFailed, "no spec.drill")

	canceled := s.requestDrill()
	s.wantRequest(canceled, v1alpha1.RequestRunning, "")
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { delete(s.Annotations, v1alpha1.AnnotationRequest) })
	s.wantRequest(canceled, v1alpha1.RequestFailed, "canceled")
	s.etcd.SetHash(expectedHash)
	s.makeClusterReady(c)
	s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", "")
	add.Cured(s.scheduleReason(v1alpha1.ConditionDrillSucceeded))

	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) {
		metav1.SetMetaDataAnnotation(&s.ObjectMeta, v1alpha1.AnnotationRequest, strings.Repeat("x", 300))
	})
	s.wantRequest(strings.Repeat("x", 250)+"...", v1alpha1.RequestFailed, "Drill@TIME")
	s.wantSteadyState()
}

// TestDrillFails verifies that a failed drill reports its cause: at once for a damaged backup, and otherwise after the
// timeout.
func TestDrillFails(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	c := s.wantDrillStarted()
	job := builders.SendJob(c, c, builders.RestoreFrom{Store: s.getStore().Spec}, nil, builders.JobInputs{BackupImage: "backup:test"})
	create(t, job)
	pvc := &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: c.Spec.Storage.Size}},
	}}
	pvc.Namespace, pvc.Name, pvc.Labels = c.Namespace, builders.PVCName(1, names.Pod(c.Name, 0)), builders.Selector(c.Name)
	create(t, pvc)
	s.settleSchedule()
	s.wantSteadyState()
	finishJob(t, client.ObjectKeyFromObject(job), false, backupformat.Result{Reason: backupformat.Damaged, Message: "the snapshot is damaged"})
	s.wantDrillFinished(v1alpha1.DrillFailed, metav1.ConditionFalse, "DrillFailed", "the snapshot is damaged")
	get(t, client.ObjectKeyFromObject(pvc), pvc)
	if !metav1.IsControlledBy(pvc, c) {
		t.Error("the drill cluster never bootstrapped and does not own its PVC, which would leak")
	}

	s.now = s.now.Add(time.Hour)
	c = s.wantDrillStarted()
	s.setClusterCondition(c, v1alpha1.ConditionStalled, "PodsUnschedulable", "No node takes it.", nil)
	s.wantSteadyState()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Suspend = true }) // Otherwise the next drill starts at once.
	s.settleSchedule()
	s.now = c.CreationTimestamp.Add(drillTimeout)
	s.wantDrillFinished(v1alpha1.DrillTimedOut, metav1.ConditionFalse, "DrillTimedOut", "No node takes it.")
}

// TestDrillInterrupted verifies that a drill runs once and has the same result if any one write fails or loses its
// response.
func TestDrillInterrupted(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	s.settleSchedule()
	s.etcd.SetHash(expectedHash)
	for n := range 8 {
		if n > 0 {
			s.now = s.now.Add(time.Hour)
		}
		s.failNthWrite(n/2+1, n%2 == 1) // The writes are: cluster, status, result, deletion.
		s.reconcileWithRetries()
		clusters := s.listDrillClusters()
		if len(clusters) != 1 {
			t.Fatalf("round %d: there are %d drill clusters", n, len(clusters))
		}
		s.makeClusterReady(&clusters[0])
		s.reconcileWithRetries()
		s.beforeWrite, s.afterWrite = nil, nil
		if lastDrill := s.wantDrillFinished(v1alpha1.DrillEqual, metav1.ConditionTrue, "DrillEqual", ""); lastDrill.Name != clusters[0].Name {
			t.Errorf("round %d: drill %s started, but drill %s finished", n, clusters[0].Name, lastDrill.Name)
		}
	}
	if s.injectedFaults != 8 {
		t.Errorf("%d faults were injected", s.injectedFaults)
	}
}

// TestDrillKeepsUnownedClusters verifies that a schedule never deletes a cluster that it does not own, regardless of
// name and labels.
func TestDrillKeepsUnownedClusters(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	c := s.wantDrillStarted()
	// A user removes the owner reference to keep the cluster. A second cluster has the drill label, but another owner.
	get(t, client.ObjectKeyFromObject(c), c)
	c.OwnerReferences = nil
	update(t, c)
	other := builders.DrillCluster(s.getSchedule(), s.cluster, "other", s.backupName, "system/a")
	other.OwnerReferences[0].UID = "another"
	create(t, other)
	for _, o := range []*v1alpha1.EtcdCluster{c, other, getCluster(t, s.cluster)} {
		if err := s.actOnDrill(drill.Remove, o); err == nil {
			t.Fatalf("EtcdCluster %s was deleted", o.Name)
		}
	}
	current := s.wantScheduleCondition(v1alpha1.ConditionDrillSucceeded, metav1.ConditionFalse, "DrillFailed", "lost its label or owner")
	if n := len(s.listDrillClusters()); n != 2 || current.Status.Drill != nil {
		t.Errorf("there are %d clusters, and the status has %+v", n, current.Status.Drill)
	}
	// The next drill starts. Disabling drills deletes only the cluster of that drill.
	s.now = s.now.Add(time.Hour)
	s.settleSchedule()
	clustersBefore := s.listDrillClusters()
	s.updateSchedule(func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Drill = nil })
	s.settleSchedule()
	if current := s.settleSchedule(); meta.FindStatusCondition(current.Status.Conditions, v1alpha1.ConditionDrillSucceeded) != nil ||
		current.Status.Drill != nil || current.Status.Record.ObservedDrillSchedule != nil {
		t.Errorf("drills are disabled, but the status is %+v", current.Status)
	}
	if remaining := s.listDrillClusters(); len(clustersBefore) != 3 || len(remaining) != 2 {
		t.Errorf("of %d clusters %d are left", len(clustersBefore), len(remaining))
	}
	getCluster(t, c) // Both clusters still exist.
	getCluster(t, other)
	s.wantSteadyState()
}

// TestDrillActionPreconditions verifies that a drill cluster is not created twice, and is not deleted if it changed
// after the observation.
func TestDrillActionPreconditions(t *testing.T) {
	t.Parallel()
	s := newDrillFixture(t)
	c := s.wantDrillStarted()
	stale := c.DeepCopy()
	if err := s.actOnDrill(drill.Begin, c); !errors.Is(err, act.ErrNotYet) {
		t.Errorf("creating an existing cluster: %v", err)
	}
	s.setClusterCondition(c, v1alpha1.ConditionStalled, "Any", "It changes.", nil)
	if err := s.actOnDrill(drill.Remove, stale); !apierrors.IsConflict(err) {
		t.Errorf("deleting a modified cluster: %v", err)
	}
	for range 2 {
		if err := s.actOnDrill(drill.Remove, c); err != nil {
			t.Fatal(err)
		}
	}
	if remaining := s.listDrillClusters(); len(remaining) > 0 {
		t.Errorf("%d drill clusters remain", len(remaining))
	}
}

// actOnDrill performs an action as if c had been observed as the cluster of the drill.
func (s *drillFixture) actOnDrill(action drill.Action, c *v1alpha1.EtcdCluster) error {
	return s.act(&drill.Part{
		Scope: s.plan().Scope, Cluster: c, Observation: drill.Observation{TempCluster: &drill.TempCluster{}},
		Decision: drill.Decision{Action: action, Name: c.Name, Backup: s.backupName},
	})
}

// TestInvalidDrillScheduleRests verifies that an invalid drill schedule is reported once, and not again as time passes.
func TestInvalidDrillScheduleRests(t *testing.T) {
	t.Parallel()
	s := newScheduleFixture(t, func(s *v1alpha1.EtcdBackupSchedule) {
		s.Spec.Schedule, s.Spec.Drill = "0 0 29 2 *", &v1alpha1.BackupDrill{Schedule: "61 * * * *"}
	})
	s.wantScheduleCondition(v1alpha1.ConditionScheduled, metav1.ConditionFalse, "BadDrill", "spec.drill")

	s.now = s.now.Add(time.Minute)
	s.wantSteadyState()
}
