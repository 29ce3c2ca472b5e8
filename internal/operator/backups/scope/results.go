package scope

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/operator/resource"
)

// ResultInputs identifies what the store check and the drill of a schedule would test now. Each result is stored with the inputs
// at its start, and counts only while they are the same. Credentials and pod settings are no inputs: they decide whether a Job
// reaches the store, and not what it finds there.
//
// An empty hash is unknown, and contradicts no other. That is the case for Secrets in the controller of EtcdClusters, which does
// not read them, and for all hashes of a result that a release without this record has stored.
type ResultInputs struct {
	// Store covers the EtcdBackupStore, and Secrets its server, its PVC and its keys. Settings is not used.
	v1alpha1.InputHashes
	// Recovery and DrillBootstrap cover what each takes from spec.bootstrap, and are empty if that is nothing. They are known if Timeline is.
	Recovery, DrillBootstrap string
}

// HashResultInputs returns the inputs without Secrets. c and store may be nil. backups are those of the schedule's source.
func HashResultInputs(
	s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore, backups []v1alpha1.EtcdBackup,
) (in ResultInputs) {
	switch {
	case store != nil:
		in.Store = resource.Scope(store.UID, resource.HashStore(store.Spec))
	case storeref.Name(s.Spec.StoreName, c) != "":
		in.Store = resource.Scope("no store")
	}

	switch {
	case s.Spec.External != nil:
		in.Timeline = resource.Scope("external")
	case c != nil && c.Status.ClusterID != "": // A cluster that is created again on its volumes keeps its results.
		in.Timeline, in.DrillBootstrap = resource.Scope(c.Status.ClusterID), resource.DrillBootstrapHash(s, c)
		if store != nil && resource.ChecksRecovery(s, c) {
			// A check before the first backup had nothing to select. A later backup keeps the result until the next check replaces it.
			hasBackup := FindNewestInStore(backups, c, store) != ""
			in.Recovery = resource.Scope(backuppod.SelectForBootstrap(c), c.Status.ClusterID, CurrentTimeline(c) != nil, hasBackup)
		}
	}
	return in
}

// OfStore returns the inputs of a store check, apart from those of its check of the recovery.
func (in ResultInputs) OfStore() v1alpha1.InputHashes {
	return v1alpha1.InputHashes{Store: in.Store, Secrets: in.Secrets}
}

// Contradicts reports whether a result with the recorded inputs has tested something else.
func (in ResultInputs) Contradicts(recorded v1alpha1.InputHashes) bool {
	return resource.InputsDiffer(in.InputHashes, recorded)
}

// ContradictsDrill is Contradicts for the last drill in a record.
func (in ResultInputs) ContradictsDrill(r v1alpha1.ScheduleRecord) bool {
	hasOtherBootstrap := in.Timeline != "" && in.DrillBootstrap != r.LastDrillBootstrap
	return hasOtherBootstrap || in.Contradicts(r.LastDrillInputs)
}

// DropOutdated returns the status of a schedule without the results that have other inputs. Whatever reads or writes those results
// passes the status through it first, so no other code asks whether a result still counts. It does not modify its argument.
func (in ResultInputs) DropOutdated(s v1alpha1.EtcdBackupScheduleStatus, now time.Time) v1alpha1.EtcdBackupScheduleStatus {
	in.dropStoreCheck(&s, now)
	in.dropDrill(&s, now)
	return s
}

// HasStoreChanged reports whether DropOutdated has dropped the last store check of a schedule, and no other has ended since.
func HasStoreChanged(s *v1alpha1.EtcdBackupSchedule) bool {
	return meta.IsStatusConditionPresentAndEqual(s.Status.Conditions, v1alpha1.ConditionStoreChecked, metav1.ConditionUnknown)
}

// dropStoreCheck also makes a new check due, even if the inputs change back. It keeps status.storedClusters, which can only warn,
// and with which the next check is compared.
func (in ResultInputs) dropStoreCheck(s *v1alpha1.EtcdBackupScheduleStatus, now time.Time) {
	record := &s.Record
	if in.Contradicts(record.LastStoreCheckInputs) {
		s.Recovery, s.UnreadableBackups = nil, 0
		record.LastStoreCheckScope, record.LastStoreCheckFailed, record.LastStoreCheckInputs = "", false, v1alpha1.InputHashes{}
		setUnknown(s, v1alpha1.ConditionStoreChecked, reason.StoreChanged, "The store or its keys have changed since the last check.", now)
		return
	}

	isUnrecorded := record.LastStoreCheckInputs == v1alpha1.InputHashes{}
	if checked := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStoreChecked); checked != nil && checked.Status != metav1.ConditionUnknown {
		record.LastStoreCheckInputs = complete(record.LastStoreCheckInputs, in.OfStore())
	}

	switch {
	case s.Recovery == nil, s.Recovery.Scope == in.Recovery:
	case isUnrecorded && in.Recovery != "":
		s.Recovery = s.Recovery.DeepCopy()
		s.Recovery.Scope = in.Recovery
	case in.Timeline != "":
		s.Recovery, record.LastStoreCheckScope = nil, ""
	}
}

// dropDrill keeps a failure until the next drill has ended, because a change need not be a repair.
func (in ResultInputs) dropDrill(s *v1alpha1.EtcdBackupScheduleStatus, now time.Time) {
	switch {
	case s.LastDrill == nil:
		return
	case !in.ContradictsDrill(s.Record):
		s.Record.LastDrillInputs = complete(s.Record.LastDrillInputs, in.InputHashes)
		return
	}

	s.LastSuccessfulDrillTime = nil
	if result := s.LastDrill.Result; result == v1alpha1.DrillEqual || result == v1alpha1.DrillNotComparable {
		s.LastDrill = s.LastDrill.DeepCopy()
		s.LastDrill.Result = v1alpha1.DrillOutdated
		s.LastDrill.Message = "The store, its keys, spec.bootstrap or the timeline has changed since the last drill began, so its result no longer counts."
		setUnknown(s, v1alpha1.ConditionDrillSucceeded, reason.DrillOutdated, s.LastDrill.Message, now)
	}
}

// complete fills the unknown hashes of a result with the present ones, so that an upgrade of the operator repeats no check.
func complete(recorded, present v1alpha1.InputHashes) v1alpha1.InputHashes {
	return v1alpha1.InputHashes{
		Store: cmp.Or(recorded.Store, present.Store), Secrets: cmp.Or(recorded.Secrets, present.Secrets), Timeline: cmp.Or(recorded.Timeline, present.Timeline),
	}
}

// setUnknown replaces a condition, if the status has it, in a copy of the list.
func setUnknown(s *v1alpha1.EtcdBackupScheduleStatus, conditionType string, why reason.Reason, text string, now time.Time) {
	if meta.FindStatusCondition(s.Conditions, conditionType) == nil {
		return
	}

	s.Conditions = slices.Clone(s.Conditions)
	meta.SetStatusCondition(&s.Conditions, metav1.Condition{
		Type: conditionType, Status: metav1.ConditionUnknown, Reason: string(why), Message: text,
		ObservedGeneration: max(s.ObservedGeneration, 0), LastTransitionTime: metav1.NewTime(now.Truncate(time.Second)),
	})
}
