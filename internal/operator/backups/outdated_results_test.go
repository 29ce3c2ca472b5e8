package backups

import (
	"strings"
	"testing"
	"time"

	"filippo.io/age"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/drill"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/resource"
)

// checkedSite is a cluster that recovers from the store of its schedule. Its backup, its store check and its drill have succeeded.
type checkedSite struct {
	t           *testing.T
	cluster     *v1alpha1.EtcdCluster
	store       *v1alpha1.EtcdBackupStore
	access      *corev1.Secret
	keys        *corev1.Secret
	pvc         *corev1.PersistentVolumeClaim
	schedule    *v1alpha1.EtcdBackupSchedule
	backup      *v1alpha1.EtcdBackup
	moreObjects []client.Object
}

// newUnrecordedSite returns a checkedSite whose results have no record of their inputs, as after an upgrade of the operator.
func newUnrecordedSite(t *testing.T, url string) *checkedSite {
	s := &checkedSite{
		t: t, cluster: newCluster(setFormed), store: newStore(url, "s3"), access: newSecret("s3", "access-key-id", "secret-access-key"), keys: newSecret("keys"),
		pvc: &corev1.PersistentVolumeClaim{Namespace: "prod", Name: "disk", UID: "disk"},
	}
	s.cluster.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{}, IfNoBackup: v1alpha1.NoBackupStartEmpty}
	s.cluster.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue}}
	s.store.Spec.Encryption = &v1alpha1.BackupEncryption{SecretName: "keys"}
	s.keys.Data["identities"], s.keys.Data["recipients"] = newKeyPair(t)
	s.access.Data["endpoint"] = []byte("http://127.0.0.1:1")
	if strings.HasPrefix(url, "volume:") {
		s.store.Spec.SecretName = ""
	}

	then := new(metav1.NewTime(now.Add(-time.Hour)))
	s.backup = &v1alpha1.EtcdBackup{Namespace: "prod", Name: "by-hand", UID: "backup", Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo"}}
	s.backup.Status = v1alpha1.EtcdBackupStatus{
		StartTime: then, CompletionTime: then, StoreName: "backups", StoreURL: url, ClusterID: "abc", Verified: v1alpha1.VerificationHash,
		Conditions: []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionTrue}},
	}

	s.schedule = &v1alpha1.EtcdBackupSchedule{Namespace: "prod", Name: "yearly", UID: "schedule", CreationTimestamp: *then}
	s.schedule.Spec = v1alpha1.EtcdBackupScheduleSpec{
		ClusterName: "demo", Schedule: "0 0 1 6 *", Archive: &v1alpha1.Archive{Disabled: true}, Drill: &v1alpha1.BackupDrill{Schedule: "0 0 2 6 *"},
	}
	s.schedule.Status = v1alpha1.EtcdBackupScheduleStatus{
		LastStoreCheckTime: then, Recovery: &v1alpha1.RecoveryCheck{Scope: "of another release"},
		LastDrill: &v1alpha1.BackupDrillEnd{Name: "drill", CompletionTime: *then, Result: v1alpha1.DrillEqual}, LastSuccessfulDrillTime: then,
		Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionStoreChecked, Status: metav1.ConditionTrue, Reason: "StoreChecked"},
			{Type: v1alpha1.ConditionDrillSucceeded, Status: metav1.ConditionTrue, Reason: "DrillEqual", Message: "Equal."},
		},
	}
	s.schedule.Status.Record.LastDrillBootstrap = resource.DrillBootstrapHash(s.schedule, s.cluster)
	s.schedule.Status.Record.LastStoreCheckScope = s.plan().Check.Inputs
	return s
}

func newCheckedSite(t *testing.T, url string) *checkedSite {
	s := newUnrecordedSite(t, url)
	s.reconcile()
	return s
}

func newKeyPair(t *testing.T) (identity, recipient []byte) {
	key, err := age.GenerateX25519Identity()
	must(t, err)
	return []byte(key.String() + "\n"), []byte(key.Recipient().String() + "\n")
}

func (s *checkedSite) observer() Observer {
	objects := append([]client.Object{s.cluster, s.store, s.access, s.keys, s.pvc, s.schedule, s.backup}, s.moreObjects...)
	for i, o := range objects {
		objects[i] = o.DeepCopyObject().(client.Object)
	}
	return newTestObserver(objects...)
}

func (s *checkedSite) plan() *Plan {
	p, err := ObserveSchedule(s.t.Context(), s.observer().Observer, s.schedule.DeepCopy(), resource.JobInputs{})
	must(s.t, err)
	return p
}

// reconcile stores the next status of the schedule, and performs no action.
func (s *checkedSite) reconcile() *Plan {
	p := s.plan()
	s.schedule.Status = p.Status("system/a", metav1.NewTime(now))
	return p
}

// listGoodResults names the good results that the statuses of the cluster and of the schedule show.
func (s *checkedSite) listGoodResults() (ofCluster, ofSchedule string) {
	h, err := s.observer().ObserveHealth(s.t.Context(), s.cluster)
	must(s.t, err)
	name := func(name string, isGood bool) string {
		if isGood {
			return name + " "
		}
		return ""
	}

	point, status := h.RecoveryPoint, s.schedule.Status
	ofCluster = name("healthy", h.State == health.Recent) + name("point", point.Backup != "" && point.Check == "") +
		name("drill", point.LastSuccessfulDrillTime != nil)
	hasDrilled := meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionDrillSucceeded) ||
		status.LastSuccessfulDrillTime != nil || status.LastDrill.Result == v1alpha1.DrillEqual
	ofSchedule = name("healthy", meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionHealthy)) +
		name("store", meta.IsStatusConditionTrue(status.Conditions, v1alpha1.ConditionStoreChecked)) +
		name("recovery", status.Recovery != nil) + name("drill", hasDrilled)
	return strings.TrimSpace(ofCluster), strings.TrimSpace(ofSchedule)
}

const allOfCluster, allOfSchedule = "healthy point drill", "healthy store recovery drill"

// TestResultsCountOnlyForTheirInputs verifies which results each change drops, and that a new check is due then.
func TestResultsCountOnlyForTheirInputs(t *testing.T) {
	type site = *checkedSite
	for name, c := range map[string]struct {
		change func(site)
		// isInSecret is true if only the controller of the schedule can see the change.
		isInSecret, isOnVolume, cannotCheck bool
		ofCluster, ofSchedule               string
	}{
		"a moment":     {change: func(s site) { s.cluster.Spec.Bootstrap.Restore.At = "2026-01-01T11:30:00Z" }, ofSchedule: "healthy store"},
		"a revision":   {change: func(s site) { s.cluster.Spec.Bootstrap.Restore.Revision = 7 }, ofSchedule: "healthy store"},
		"an exclusion": {change: func(s site) { s.cluster.Spec.Bootstrap.Restore.Exclude = []string{"abc"} }, ofSchedule: "healthy store"},
		"another name": {change: func(s site) { s.cluster.Spec.Bootstrap.Restore.ClusterName = "old" }, ofSchedule: "healthy store"},
		"a restore":    {change: func(s site) { s.cluster.Status.ClusterID = "def" }, ofSchedule: "store"},

		"a store that is created again": {change: func(s site) { s.store.UID = "new" }},
		"no encryption":                 {change: func(s site) { s.store.Spec.Encryption = nil }},
		"a deleted store":               {change: func(s site) { s.store.Name, s.store.Spec.URL = "other", "s3://other" }, cannotCheck: true},
		"another endpoint":              {change: func(s site) { s.access.Data["endpoint"] = []byte("http://127.0.0.1:2") }, isInSecret: true},
		"another PVC":                   {change: func(s site) { s.pvc.UID = "new" }, isInSecret: true, isOnVolume: true},
		"lost keys":                     {change: func(s site) { s.keys.Name = "other" }, isInSecret: true, cannotCheck: true},
		"other identities": {isInSecret: true, change: func(s site) {
			identity, _ := newKeyPair(s.t)
			s.keys.Data["identities"] = append(s.keys.Data["identities"], identity...)
		}},
		"another store of the cluster": {change: func(s site) {
			other := newStore("s3://other", "s3")
			other.Name, s.cluster.Spec.StoreName, s.moreObjects = "other", "other", []client.Object{other}
		}},

		"new credentials": {ofCluster: allOfCluster, ofSchedule: allOfSchedule, change: func(s site) { s.access.Data["secret-access-key"] = []byte("new") }},
		"a Secret with another name": {ofCluster: allOfCluster, ofSchedule: allOfSchedule, change: func(s site) {
			s.access.Name, s.access.UID, s.store.Spec.SecretName = "new", "new", "new"
		}},
		"pod settings":  {ofCluster: allOfCluster, ofSchedule: allOfSchedule, change: func(s site) { s.store.Spec.Job.PriorityClassName = "backups" }},
		"no ifNoBackup": {ofCluster: allOfCluster, ofSchedule: allOfSchedule, cannotCheck: true, change: func(s site) { s.cluster.Spec.Bootstrap.IfNoBackup = "" }},
		"a cluster that is created again on its volumes": {ofCluster: allOfCluster, ofSchedule: allOfSchedule, cannotCheck: true, change: func(s site) {
			s.cluster.Status.ClusterID, s.cluster.UID = "", "new"
			s.reconcile()
			setFormed(s.cluster)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			url := "s3://bucket"
			if c.isOnVolume {
				url = "volume://disk"
			}
			s := newCheckedSite(t, url)
			c.change(s)

			if got, _ := s.listGoodResults(); !c.isInSecret && got != c.ofCluster {
				t.Errorf("before the schedule is reconciled, the cluster shows %q, want %q", got, c.ofCluster)
			}
			p := s.reconcile()
			if ofCluster, ofSchedule := s.listGoodResults(); ofCluster != c.ofCluster || ofSchedule != c.ofSchedule {
				t.Errorf("the cluster shows %q and the schedule %q, want %q and %q", ofCluster, ofSchedule, c.ofCluster, c.ofSchedule)
			}
			// The check yields to a backup that is due.
			if isDue := p.Check.Decision.Action == storecheck.Start || p.Schedule.HasAction(); isDue == c.cannotCheck {
				t.Errorf("a Job is due: %v", isDue)
			}

			stored := s.schedule.Status
			if s.reconcile(); !equality.Semantic.DeepEqual(stored, s.schedule.Status) {
				t.Errorf("at rest, the status changes from %+v to %+v", stored, s.schedule.Status)
			}
		})
	}
}

// TestUpgradeKeepsResults verifies that results without a record of their inputs stay, start nothing, and are bound from then on.
func TestUpgradeKeepsResults(t *testing.T) {
	s := newUnrecordedSite(t, "s3://bucket")
	if got, _ := s.listGoodResults(); got != allOfCluster {
		t.Errorf("before the schedule is reconciled, the cluster shows %q", got)
	}
	if first, second := s.reconcile(), s.reconcile(); first.HasAction() || second.HasAction() {
		t.Error("the upgrade starts a backup, a check or a drill")
	}
	if ofCluster, ofSchedule := s.listGoodResults(); ofCluster != allOfCluster || ofSchedule != allOfSchedule {
		t.Errorf("the cluster shows %q, and the schedule %q", ofCluster, ofSchedule)
	}
}

// TestStoredHashOfCheckIsStable verifies the hash against a value that the last release has computed for the same objects. Another
// would start a Job for every schedule after an upgrade.
func TestStoredHashOfCheckIsStable(t *testing.T) {
	s := newUnrecordedSite(t, "s3://bucket")
	s.store.Spec.Encryption = nil
	if got, want := s.plan().Check.Inputs, "a51c514ec7679339798471f538a52536"; got != want {
		t.Errorf("the hash is %s, want %s", got, want)
	}
}

// TestRevertedChangeIsChecked verifies that dropped results are replaced although their inputs are back.
func TestRevertedChangeIsChecked(t *testing.T) {
	s := newCheckedSite(t, "s3://bucket")
	s.cluster.Spec.Bootstrap.Restore.Revision = 7
	s.reconcile()
	s.cluster.Spec.Bootstrap.Restore.Revision = 0

	if p := s.reconcile(); p.Check.Decision.Action != storecheck.Start || p.Drill.Decision.Action != drill.Begin {
		t.Errorf("the check has the action %q, and the drill %q", p.Check.Decision.Action, p.Drill.Decision.Action)
	}
}

// TestFailedDrillOutlivesChange verifies that only a new drill ends the report of a failed one, and that it waits for the store check.
func TestFailedDrillOutlivesChange(t *testing.T) {
	s := newCheckedSite(t, "s3://bucket")
	s.schedule.Status.LastDrill.Result, s.store.UID = v1alpha1.DrillDifferent, "new"

	p := s.reconcile()
	if !meta.IsStatusConditionFalse(s.schedule.Status.Conditions, v1alpha1.ConditionDrillSucceeded) || p.Drill.HasAction() {
		t.Errorf("the drill has the action %q, and the conditions are %+v", p.Drill.Decision.Action, s.schedule.Status.Conditions)
	}

	meta.FindStatusCondition(s.schedule.Status.Conditions, v1alpha1.ConditionStoreChecked).Status = metav1.ConditionTrue
	if got := s.reconcile().Drill.Decision.Action; got != drill.Begin {
		t.Errorf("after the check, the drill has the action %q", got)
	}
}

// TestChangeDuringCheck verifies that a Job that has begun before a change is replaced, and that its result is not recorded.
func TestChangeDuringCheck(t *testing.T) {
	s := newCheckedSite(t, "s3://bucket")
	inputs := s.plan().Scope.ResultInputs
	job := resource.StoreCheckJob(s.schedule, resource.StoreCheckRequest{Cluster: s.cluster, RecoveryScope: inputs.Recovery}, resource.JobInputs{})
	resource.SetInputs(&job.ObjectMeta, inputs.OfStore())
	job.UID, job.Status.Conditions = "job", []batchv1.JobCondition{{Type: batchv1.JobComplete, Status: corev1.ConditionTrue}}
	s.moreObjects = []client.Object{job}
	if got := s.plan().Check.Decision.Action; got != storecheck.Record {
		t.Errorf("without a change, the action is %q", got)
	}

	s.cluster.Spec.Bootstrap.Restore.Exclude = []string{"abc"}
	if got := s.plan().Check.Decision.Action; got != storecheck.Start {
		t.Errorf("with another bootstrap, the action is %q", got)
	}

	s.cluster.Spec.Bootstrap.Restore.Exclude, s.store.UID = nil, "new"
	if got := s.plan().Check.Decision.Action; got != storecheck.Start {
		t.Errorf("with another store, the action is %q", got)
	}
}

// TestBackupWithoutStore verifies that a backup by hand stops counting once no store has its URL.
func TestBackupWithoutStore(t *testing.T) {
	s := newCheckedSite(t, "s3://bucket")
	s.cluster.Spec.Bootstrap, s.schedule.Spec.ClusterName = nil, "other"

	s.store.Name = "renamed"
	if got, _ := s.listGoodResults(); got != "healthy point" {
		t.Errorf("with a store of another name, the cluster shows %q", got)
	}
	s.store.Name, s.store.Spec.URL = "backups", "s3://other"
	if got, _ := s.listGoodResults(); got != "" {
		t.Errorf("with another URL, the cluster shows %q", got)
	}
}
