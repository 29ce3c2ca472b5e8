package users

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
)

// ClusterStatus is the part of an EtcdCluster's status that describes authentication.
type ClusterStatus struct {
	Auth       *v1alpha1.AuthStatus `json:"auth,omitempty"`
	Conditions []metav1.Condition   `json:"conditions,omitempty"`
	Diagnoses  []v1alpha1.Diagnosis `json:"diagnoses,omitempty"`
	// Record has only the fields that the writer owns.
	Record v1alpha1.ClusterRecord `json:"record,omitzero"`
}

// ClusterStatusOf returns the current status of a cluster.
func ClusterStatusOf(c *v1alpha1.EtcdCluster) ClusterStatus {
	status := ClusterStatus{Auth: c.Status.Auth, Record: v1alpha1.ClusterRecord{Auth: c.Status.Record.Auth}}
	if condition := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionAuthReady); condition != nil {
		status.Conditions = []metav1.Condition{*condition}
	}
	status.Diagnoses = slices.DeleteFunc(slices.Clone(c.Status.Diagnoses), func(d v1alpha1.Diagnosis) bool { return d.Condition != v1alpha1.ConditionAuthReady })
	return status
}

// ForCluster returns the status that a cluster should have.
func (r *Result) ForCluster(c *v1alpha1.EtcdCluster, now metav1.Time) ClusterStatus {
	status := ClusterStatusOf(c)
	printer := diagnosis.NewPrinter(c.Namespace, c.Name, status.Diagnoses)
	if !c.Spec.Auth.IsManaged() {
		// The cluster's other conditions already report that it is unavailable.
		if failed := r.Cluster.Reason == reason.AuthRequestFailed || r.Cluster.Reason == reason.TooManyUsers; !failed || r.Temporary {
			return ClusterStatus{}
		}
		status = ClusterStatus{Conditions: status.Conditions}
	}
	if r.Status != nil {
		status.Auth, status.Record.Auth = r.Status, r.Record
	}
	if r.Cluster.Reason != "" && (!r.Temporary || !isReady(status.Conditions, v1alpha1.ConditionAuthReady, c.Generation)) {
		meta.SetStatusCondition(&status.Conditions, r.Cluster.toCondition(printer, v1alpha1.ConditionAuthReady, r.Cluster.Ready, c.Generation, now))
	}
	status.Diagnoses = printer.Diagnoses(status.Conditions)
	return status
}

// ForUser returns the status that an EtcdUser should have.
func (r *Result) ForUser(u *v1alpha1.EtcdUser, now metav1.Time) v1alpha1.EtcdUserStatus {
	outcome, isOwn := r.Users[u.Name]
	if !isOwn && (!r.Temporary || !isReady(u.Status.Conditions, v1alpha1.ConditionReady, u.Generation)) {
		outcome = r.Default
	}
	status := *u.Status.DeepCopy()
	if outcome.Reason == "" {
		return status
	}
	status.ObservedGeneration = u.Generation
	printer := diagnosis.NewPrinter(u.Namespace, u.Spec.ClusterName, nil)
	if outcome.Ready || r.Working[u.Name] {
		status.Username, status.SecretName = u.Username(), u.SecretName()
		if u.Spec.Credentials == v1alpha1.CredentialsPassword {
			status.ClusterID = r.ClusterID
		}
	}
	meta.SetStatusCondition(&status.Conditions, outcome.toCondition(printer, v1alpha1.ConditionReady, outcome.Ready, u.Generation, now))
	if outcome.Stalled {
		meta.SetStatusCondition(&status.Conditions, outcome.toCondition(printer, v1alpha1.ConditionStalled, true, u.Generation, now))
	} else {
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionStalled)
	}
	if space, applies := r.Space[u.Name]; applies {
		meta.SetStatusCondition(&status.Conditions, space.toSpaceCondition(printer, u.Generation, now))
	} else {
		meta.RemoveStatusCondition(&status.Conditions, v1alpha1.ConditionSpaceLow)
	}
	status.Diagnoses = printer.Diagnoses(status.Conditions)
	return status
}

func (o Outcome) toSpaceCondition(printer *diagnosis.Printer, generation int64, now metav1.Time) metav1.Condition {
	condition := o.toCondition(printer, v1alpha1.ConditionSpaceLow, o.Reason != reason.WithinSpaceLimit, generation, now)
	if o.Reason == reason.MeasuringSpace {
		condition.Status = metav1.ConditionUnknown
	}
	return condition
}

func describeSuspendedUser(u *v1alpha1.EtcdUser) Outcome {
	return waiting(reason.UserSuspended, "The user is suspended, so etcd refuses its credentials. Its keys stay.").advise(advice.ResumeUser.With("user", u.Name))
}

// describeReadyUser repeats the warning of config/crd/policy/warn_wildcards.yaml, which users of GitOps do not see.
func describeReadyUser(u *v1alpha1.EtcdUser, passwordDifference string) Outcome {
	outcome := ready(reason.UserReady, fmt.Sprintf("The credentials are in Secret %q.", u.SecretName()))
	if source := u.Spec.PasswordFrom; source != nil {
		outcome.Message = outcome.Message.Note(fmt.Sprintf("The password is in Secret %q.", source.SecretName), passwordDifference)
	}

	for i, permission := range u.Spec.Permissions {
		if prefix, _, hasWildcard := strings.Cut(permission.Prefix, "*"); hasWildcard {
			outcome.Message = outcome.Message.Note(fmt.Sprintf("Warning: * is no wildcard: the prefix %q matches only keys with a literal *.", permission.Prefix))
			return outcome.advise(advice.RemoveWildcard.With("user", u.Name, "index", i, "prefix", prefix))
		}
	}
	return outcome
}

func isReady(conditions []metav1.Condition, conditionType string, generation int64) bool {
	c := meta.FindStatusCondition(conditions, conditionType)
	return c != nil && c.Status == metav1.ConditionTrue && c.ObservedGeneration == generation
}

func (o Outcome) toCondition(printer *diagnosis.Printer, conditionType string, isTrue bool, generation int64, now metav1.Time) metav1.Condition {
	status := metav1.ConditionFalse
	if isTrue {
		status = metav1.ConditionTrue
	}
	return metav1.Condition{
		Type: conditionType, Status: status, Reason: string(o.Reason), Message: printer.Print(o.Message),
		ObservedGeneration: generation, LastTransitionTime: now,
	}
}
