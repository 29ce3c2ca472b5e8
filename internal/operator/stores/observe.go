package stores

import (
	"context"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Observation is the observed state of an EtcdBackupStore.
type Observation struct {
	Store *v1alpha1.EtcdBackupStore
	// User is zero if nothing uses the store.
	User    User
	Secrets observe.StoreSecrets
	// Problem is why no Job could use the store, or nil.
	Problem *state.Problem
	// Inputs are those of a check that would start now. Without a user, they have no settings.
	Inputs v1alpha1.InputHashes
	// UserFailedAt is the start of the latest backup, or check of a schedule, that has failed on this store. It is zero if none has.
	UserFailedAt time.Time
	// ArchiverFailure is empty unless the archiver of a schedule cannot use this store.
	ArchiverFailure message.Message
	// Job is the Job of the check, or nil. JobState is its state.
	Job      *batchv1.Job
	JobState backupplan.Job
	// CreateError is empty unless the API server just rejected the Job.
	CreateError message.Message
}

// Observe reads what a store depends on. An error means that Kubernetes could not be read.
func Observe(ctx context.Context, observer *observe.Observer, store *v1alpha1.EtcdBackupStore) (Observation, error) {
	o := Observation{Store: store}
	user, err := findUser(ctx, observer.Cached, client.ObjectKeyFromObject(store))
	if err != nil {
		return o, err
	}
	_, schedules, err := ListDependents(ctx, observer.Cached, client.ObjectKeyFromObject(store))
	if err != nil {
		return o, err
	}
	refusedAt, err := findRefusedBackup(ctx, observer.Cached, store)
	if err != nil {
		return o, err
	}
	o.UserFailedAt, o.ArchiverFailure = summary.Later(refusedAt, findFailedScheduleCheck(schedules)), findArchiverFailure(schedules)
	// A corrected Secret starts the next check, and the cache would hide it for minutes. An outage of many stores must not cause reads.
	if ready := meta.FindStatusCondition(store.Status.Conditions, v1alpha1.ConditionReady); ready != nil && backupformat.Reason(ready.Reason).IsPermanent() {
		observer.Secrets.Forget(client.ObjectKey{Namespace: store.Namespace, Name: store.Spec.SecretName})
	}
	var settings *v1alpha1.PodTemplate
	if user != nil {
		o.User, settings = *user, new(backuppod.Settings{Defaults: resource.JobDefaults(user.Cluster), Job: user.Job}.Pod(store.Spec))
	}
	if o.Secrets, o.Problem, err = observer.CheckStoreInputs(ctx, store, settings); err != nil {
		return o, err
	}
	o.Inputs = o.hashInputs(settings)
	o.Job, o.JobState, err = observer.ObserveJob(ctx, store, resource.StoreProbeJobName(store.Name))
	return o, err
}

// hashInputs covers all that the result of a check depends on, except for the store's server. settings is nil without a user.
func (o Observation) hashInputs(settings *v1alpha1.PodTemplate) v1alpha1.InputHashes {
	var judgedBy []string // Without a choice of encryption, the backups of the user's cluster decide.
	if c := o.User.Cluster; c != nil && o.Store.Spec.NeedsEncryptionChoice() {
		judgedBy = []string{c.Name, backuppod.PredecessorOf(c)}
	}

	inputs := v1alpha1.InputHashes{Store: resource.Scope(o.Store.Spec, o.Secrets.VolumeUID, judgedBy), Secrets: o.Secrets.Version}
	if settings != nil {
		inputs.Settings = resource.Scope(settings, o.User.Job.Resources, o.Secrets.Identity)
	}
	return inputs
}

func findFailedScheduleCheck(schedules []v1alpha1.EtcdBackupSchedule) (latest time.Time) {
	for _, s := range schedules {
		checked, at := meta.FindStatusCondition(s.Status.Conditions, v1alpha1.ConditionStoreChecked), s.Status.LastStoreCheckTime
		if checked != nil && checked.Reason == string(reason.StoreCheckFailed) && at != nil && at.After(latest) {
			latest = at.Time
		}
	}
	return latest
}

// findRefusedBackup returns the start of the latest backup that has failed because of the store, or zero.
func findRefusedBackup(ctx context.Context, cache client.Reader, store *v1alpha1.EtcdBackupStore) (latest time.Time, _ error) {
	backups := &v1alpha1.EtcdBackupList{}
	err := listShared(ctx, cache, store.Namespace, objectcache.FailedOnStore(store.Name), backups)
	for _, b := range backups.Items {
		latest = summary.Later(latest, ptr.Deref(b.Status.StartTime, metav1.Time{}).Time)
	}
	return latest, err
}

func findArchiverFailure(schedules []v1alpha1.EtcdBackupSchedule) message.Message {
	for _, s := range schedules {
		if s.Status.Record.Archive.StoreFails {
			cause := diagnosis.Read(s.Status.Conditions, s.Status.Diagnoses, v1alpha1.ConditionArchiving)
			return message.Newf("EtcdBackupSchedule %q cannot use the store", s.Name).Join(cause)
		}
	}
	return message.Message{}
}
