//go:build envtest

package controllers

import (
	"slices"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// scheduleFixture is a running cluster with one EtcdBackupSchedule, its reconciler and a fake clock. The test sets the
// results of backups.
type scheduleFixture struct {
	*clusterFixture
	controller     *EtcdBackupScheduleReconciler
	schedule       *v1alpha1.EtcdBackupSchedule
	now            time.Time
	injectedFaults int
}

func newScheduleFixture(t *testing.T, change func(*v1alpha1.EtcdBackupSchedule)) *scheduleFixture {
	t.Helper()
	s := newScheduleFixtureWithoutSecret(t, change)
	s.createStoreSecret()
	s.schedule.Status.Record.LastStoreCheckScope = s.plan().Check.Inputs // No store check is due at first.
	updateStatus(t, s.schedule)
	return s
}

func newScheduleFixtureWithoutSecret(t *testing.T, change func(*v1alpha1.EtcdBackupSchedule)) *scheduleFixture {
	t.Helper()
	f := newClusterWithStore(t, 1)
	s := &scheduleFixture{clusterFixture: f, schedule: newHourlySchedule(f.cluster), now: time.Now()}
	if change != nil {
		change(s.schedule)
	}
	if s.schedule.Spec.External != nil {
		s.schedule.Spec.StoreName = mainStore
	}
	create(t, s.schedule)
	s.Observer.Now = func() time.Time { return s.now }
	s.controller = &EtcdBackupScheduleReconciler{f.Operator}
	return s
}

func newHourlySchedule(c *v1alpha1.EtcdCluster) *v1alpha1.EtcdBackupSchedule {
	s := &v1alpha1.EtcdBackupSchedule{}
	s.Namespace, s.Name = c.Namespace, "often"
	s.Spec.ClusterName, s.Spec.Schedule = c.Name, "0 * * * *"
	s.Spec.Template.Verification = v1alpha1.VerificationRestore
	s.Spec.Template.WhenExpired = v1alpha1.ExpiryRetain // No deletion Jobs run in these tests.
	return s
}

// plan returns the observations and decisions of a reconcile that would begin now.
func (s *scheduleFixture) plan() *backups.Plan {
	s.t.Helper()
	planned, err := s.controller.observeAndPlan(s.t.Context(), s.Observer, client.ObjectKeyFromObject(s.schedule))
	if planned == nil {
		s.t.Fatalf("the schedule has no plan: %v", err)
	}
	return planned
}

// act lets a part perform its decision.
func (s *scheduleFixture) act(part backups.Part) error {
	_, err := part.Act(s.t.Context(), s.Actor)
	return err
}

// reconcileSchedule runs one reconcile.
func (s *scheduleFixture) reconcileSchedule() (ctrl.Result, error) {
	return s.controller.Reconcile(s.t.Context(), requestFor(s.schedule))
}

// settleSchedule reconciles until a reconcile writes nothing, and returns the schedule.
func (s *scheduleFixture) settleSchedule() *v1alpha1.EtcdBackupSchedule {
	s.t.Helper()
	for range 20 {
		before := s.writes.Load()
		reconcileOnce(s.t, s.controller, s.schedule)
		if s.writes.Load() == before {
			return s.getSchedule()
		}
	}
	s.t.Fatal("the controller does not stop writing")
	return nil
}

func (s *scheduleFixture) getSchedule() *v1alpha1.EtcdBackupSchedule {
	s.t.Helper()
	return getAs[v1alpha1.EtcdBackupSchedule](s.t, client.ObjectKeyFromObject(s.schedule))
}

func (s *scheduleFixture) updateSchedule(change func(*v1alpha1.EtcdBackupSchedule)) {
	s.t.Helper()
	current := s.getSchedule()
	change(current)
	update(s.t, current)
}

// wantScheduleCondition settles the schedule and checks one of its conditions.
func (s *scheduleFixture) wantScheduleCondition(conditionType string, status metav1.ConditionStatus, reason, substring string) *v1alpha1.EtcdBackupSchedule {
	s.t.Helper()
	current := s.settleSchedule()
	wantCondition(s.t, current.Status.Conditions, conditionType, status, reason, substring)
	return current
}

// advanceToNextRun sets the clock to the next scheduled time, and returns that time.
func (s *scheduleFixture) advanceToNextRun() time.Time {
	s.t.Helper()
	cron, err := timetable.Parse(s.getSchedule().Spec.Schedule, "")
	if err != nil {
		s.t.Fatal(err)
	}
	s.now = cron.Next(s.now)
	return s.now
}

// listBackupNames returns the sorted names of all backups in the namespace.
func (s *scheduleFixture) listBackupNames() []string {
	s.t.Helper()
	list := &v1alpha1.EtcdBackupList{}
	listInto(s.t, list, client.InNamespace(s.cluster.Namespace))
	var names []string
	for _, b := range list.Items {
		names = append(names, b.Name)
	}
	slices.Sort(names)
	return names
}

func (s *scheduleFixture) wantBackups(names ...string) {
	s.t.Helper()
	if got := s.listBackupNames(); !slices.Equal(got, names) {
		s.t.Fatalf("there are the backups %v, want %v", got, names)
	}
}

// finishBackup sets the status of a completed or failed backup, as the backup reconciler would.
func (s *scheduleFixture) finishBackup(name string, succeeded bool) {
	s.t.Helper()
	b := s.getBackup(name)
	now := metav1.NewTime(s.now)
	store := getAs[v1alpha1.EtcdBackupStore](s.t, keyIn(b, b.Spec.StoreName))
	b.Status.StartTime, b.Status.StoreName, b.Status.StoreURL = &now, store.Name, store.Spec.URL
	reason, complete := "Full", metav1.ConditionFalse
	if succeeded {
		reason, complete = "Complete", metav1.ConditionTrue
		b.Status.CompletionTime, b.Status.Verified, b.Status.ClusterID = &now, v1alpha1.VerificationHash, clusterID.String()
	}
	meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionComplete, Status: complete, Reason: reason, Message: "A test."})
	if !succeeded {
		meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{
			Type: v1alpha1.ConditionFailed, Status: metav1.ConditionTrue, Reason: reason, Message: "The store is full.",
		})
	}
	updateStatus(s.t, b)
}

// runBackup lets the schedule create its next backup, finishes the backup, and returns its name.
func (s *scheduleFixture) runBackup(succeeded bool) string {
	s.t.Helper()
	name := timetable.Name("often", s.advanceToNextRun())
	s.settleSchedule()
	s.finishBackup(name, succeeded)
	s.settleSchedule()
	return name
}

// wantSteadyState checks that another reconcile writes nothing and requests a delay of at most an hour.
func (s *scheduleFixture) wantSteadyState() {
	s.t.Helper()
	before := s.writes.Load()
	result, err := s.reconcileSchedule()
	if n := s.writes.Load() - before; n != 0 || err != nil {
		s.t.Errorf("in the steady state, got %d writes and the error %v", n, err)
	}
	if result.RequeueAfter < 0 || result.RequeueAfter > time.Hour {
		s.t.Errorf("RequeueAfter is %s", result.RequeueAfter)
	}
}

func (s *scheduleFixture) getBackup(name string) *v1alpha1.EtcdBackup {
	s.t.Helper()
	return getAs[v1alpha1.EtcdBackup](s.t, keyIn(s.cluster, name))
}

// backupFixtureFor returns a fixture for a backup that the schedule has created.
func (s *scheduleFixture) backupFixtureFor(name string) *backupFixture {
	s.t.Helper()
	return &backupFixture{s.clusterFixture, &EtcdBackupReconciler{s.Operator}, s.getBackup(name)}
}
