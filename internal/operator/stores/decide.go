package stores

import (
	"cmp"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

const (
	// A failed check is repeated after as long as the store has been failing, within these limits.
	minRetryDelay, maxRetryDelay = time.Minute, 9 * time.Minute
	// podGracePeriod is how long the pod of a check may wait, as for a volume or a new node, before the store is not ready.
	podGracePeriod = time.Minute
)

// Action is the change that the controller makes for an EtcdBackupStore.
type Action string

// A Decision has at most one of these actions.
const (
	None      Action = ""
	CreateJob Action = "CreateJob"
	// DeleteJob deletes a Job that is outdated or recorded. Even a finished pod would keep the store's PVC from being deleted.
	DeleteJob Action = "DeleteJob"
)

// Decision is the next action for an EtcdBackupStore, and its status.
type Decision struct {
	Action Action
	Status v1alpha1.EtcdBackupStoreStatus
}

func (d *Decision) forgetLastCheck() {
	d.Status.Record.LastCheckInputs, d.Status.LastCheckTime = v1alpha1.InputHashes{}, nil
}

// readiness is the Ready condition before it is printed.
type readiness struct {
	status  metav1.ConditionStatus
	reason  reason.Reason
	message message.Message
}

// Next returns the next action and the status of an EtcdBackupStore. It is a pure function.
func Next(o Observation, now metav1.Time) Decision {
	d := Decision{Status: *o.Store.Status.DeepCopy()}
	r := o.withArchiverFailure(o.decide(&d, now.Time))
	printer := diagnosis.NewPrinter(o.Store.Namespace, ptr.Deref(o.User.Cluster, v1alpha1.EtcdCluster{}).Name, nil)
	ready := metav1.Condition{Type: v1alpha1.ConditionReady, Status: r.status, Reason: string(r.reason), Message: printer.Print(r.message)}
	d.Status.ObservedGeneration, d.Status.PublicKey = o.Store.Generation, o.Secrets.PublicKey
	d.Status.Conditions = status.StoreConditions(o.Store, ready, now)
	d.Status.Diagnoses = printer.Diagnoses(d.Status.Conditions)
	return d
}

// decide sets the action and the record of the last check, and returns the Ready condition.
func (o Observation) decide(d *Decision, now time.Time) readiness {
	recorded := meta.FindStatusCondition(o.Store.Status.Conditions, v1alpha1.ConditionReady)
	inputs := o.Inputs
	inputs.Settings = cmp.Or(inputs.Settings, d.Status.Record.LastCheckInputs.Settings) // A result stays valid when the last user is deleted.
	hasResult := recorded != nil && d.Status.LastCheckTime != nil && !o.hasArchiverRecovered(*recorded)
	isCurrent := o.Problem == nil && hasResult && d.Status.Record.LastCheckInputs == inputs
	ready := readiness{metav1.ConditionUnknown, reason.Checking, message.New("A Job checks the store" + o.describeUser())}
	if isCurrent {
		ready = readiness{recorded.Status, reason.Reason(recorded.Reason), diagnosis.Read(d.Status.Conditions, d.Status.Diagnoses, recorded.Type)}
	} else {
		d.forgetLastCheck()
	}
	switch {
	case o.Problem != nil:
		if o.Job != nil {
			d.Action = DeleteJob
		}
		return readiness{metav1.ConditionFalse, o.Problem.Reason, message.New(o.Problem.Message, o.Problem.Advice...)}
	case o.Job != nil:
		return o.followJob(d, ready, now)
	case isCurrent && !o.isCheckDue(*recorded, d.Status.LastCheckTime.Time, now):
	case o.User.Description == "" && !o.Secrets.HasCredentials: // The pod would bind a volume on any node, or use any cloud identity.
		d.forgetLastCheck()
		return readiness{metav1.ConditionUnknown, reason.NotUsed, message.New("The store is checked once an EtcdCluster, a schedule or a backup names it")}
	case !o.CreateError.IsEmpty():
		return readiness{metav1.ConditionFalse, reason.CheckFailed, o.CreateError.Note("Quorate tries again")}
	case o.JobState.PodProblem != "":
		return readiness{metav1.ConditionFalse, reason.CheckFailed,
			message.New("The Job that checks the store cannot be created: "+message.Clause(o.JobState.PodProblem), o.JobState.Advice...)}
	default:
		d.Action = CreateJob
	}
	return ready
}

// withArchiverFailure overrules a successful check, which may be old, and writes other objects than the archiver. A failed
// check stays, because its message has the answer of the store.
func (o Observation) withArchiverFailure(r readiness) readiness {
	hasNoOwnFailure := r.reason == reason.Writable || r.reason == reason.ArchiveWriteFailed
	if hasNoOwnFailure && !o.ArchiverFailure.IsEmpty() {
		return readiness{metav1.ConditionFalse, reason.ArchiveWriteFailed, o.ArchiverFailure}
	}
	return r
}

// hasArchiverRecovered reports whether the condition is outdated. It has replaced the result of the last check, so that is repeated.
func (o Observation) hasArchiverRecovered(ready metav1.Condition) bool {
	return ready.Reason == string(reason.ArchiveWriteFailed) && o.ArchiverFailure.IsEmpty()
}

// isCheckDue reports whether a check with the same inputs is repeated: after it has failed, or after a backup or a schedule's
// check has failed later. The store would otherwise stay Writable during an outage that its users report.
func (o Observation) isCheckDue(ready metav1.Condition, lastCheck, now time.Time) bool {
	if ready.Status == metav1.ConditionTrue {
		return o.UserFailedAt.After(lastCheck)
	}
	delay := min(max(lastCheck.Sub(ready.LastTransitionTime.Time), minRetryDelay), maxRetryDelay)
	return !now.Before(lastCheck.Add(delay))
}

// followJob records the result of the Job, and deletes the Job afterwards. pending is the condition until there is a result.
func (o Observation) followJob(d *Decision, pending readiness, now time.Time) readiness {
	scope, started := o.Job.Annotations[resource.AnnotationStoreCheckScope], o.Job.CreationTimestamp
	isStuck := o.JobState.PodProblem != "" && now.Sub(started.Time) >= podGracePeriod
	switch {
	case o.JobState.Terminating:
	case scope != resource.Scope(o.Inputs), d.Status.Record.LastCheckInputs == o.Inputs && d.Status.LastCheckTime.Equal(&started):
		d.Action = DeleteJob
	case o.JobState.State != state.JobRunning || isStuck:
		d.Status.Record.LastCheckInputs, d.Status.LastCheckTime = o.Inputs, &started
		return o.evaluateJob()
	}
	return pending
}

func (o Observation) evaluateJob() readiness {
	r, failure, user := o.JobState.Result, o.JobState.Failure, o.describeUser()
	switch {
	case failure.Reported:
		return readiness{metav1.ConditionFalse, cmp.Or(failure.Reason, reason.CheckFailed),
			message.Newf("The check%s has failed: %s", user, message.Clause(failure.Text)).
				Note("It is repeated when the store or a Secret changes, and within ten minutes").Advise(o.JobState.Advice...)}
	case r == nil:
		return readiness{metav1.ConditionFalse, reason.CheckFailed,
			message.Newf("The pod that checks the store%s has no result: %s", user, message.Clause(cmp.Or(failure.Text, o.JobState.PodProblem))).
				Note("The check is repeated within ten minutes").Advise(o.JobState.Advice...).
				Advise(advice.CorrectJobTemplate.With("field", "spec.job").If(!o.JobState.WaitsForPVC()))}
	case o.Store.Spec.ReadOnly:
		return readiness{metav1.ConditionTrue, reason.Readable, message.New("The store can be read" + user)}
	}
	return readiness{metav1.ConditionTrue, reason.Writable, o.describeWritable(r.Warning)}
}

// describeWritable returns the message after a successful check. warning is why the check could not delete, or empty.
func (o Observation) describeWritable(warning string) message.Message {
	m := message.New("The store can be written and read" + o.describeUser())
	if warning != "" {
		m = message.Newf("The store can be written and read%s, but retention may be unable to delete: %s", o.describeUser(), message.Clause(warning)).
			Advise(advice.AllowStoreDeletion)
	}

	if name := o.Store.Name; o.Store.Spec.NeedsEncryptionChoice() {
		m = m.Note("It has neither spec.encryption nor spec.unencrypted, and stays unencrypted because its newest backup is").
			Advise(advice.EncryptStore.With("store", name), advice.AllowUnencrypted.With("store", name))
	}
	return m
}

func (o Observation) describeUser() string {
	if o.User.Description == "" {
		return ""
	}
	return " with the settings of " + o.User.Description
}
