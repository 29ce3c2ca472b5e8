package scope

import (
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/status"
)

// Condition is a condition before its message is printed. Its reason is empty if there is none.
type Condition struct {
	Status  metav1.ConditionStatus
	Reason  reason.Reason
	Message message.Message
}

// PublishedCondition returns a condition from the status of a schedule, or the zero value.
func PublishedCondition(s *v1alpha1.EtcdBackupSchedule, conditionType string) Condition {
	c := ptr.Deref(meta.FindStatusCondition(s.Status.Conditions, conditionType), metav1.Condition{})
	return Condition{Status: c.Status, Reason: reason.Reason(c.Reason), Message: diagnosis.Read(s.Status.Conditions, s.Status.Diagnoses, conditionType)}
}

// Status is the next status of a schedule. It begins as a copy of the present one.
type Status struct {
	v1alpha1.EtcdBackupScheduleStatus
	Now     metav1.Time
	Printer *diagnosis.Printer
}

// NewStatus returns the status to which the parts of a schedule add their fields.
func NewStatus(s *v1alpha1.EtcdBackupSchedule, now metav1.Time) *Status {
	out := &Status{EtcdBackupScheduleStatus: *s.Status.DeepCopy(), Now: now, Printer: NewPrinter(s)}
	out.ObservedGeneration = s.Generation
	return out
}

// NewPrinter returns the printer for the conditions and the Events of a schedule.
func NewPrinter(s *v1alpha1.EtcdBackupSchedule) *diagnosis.Printer {
	return diagnosis.NewPrinter(s.Namespace, s.Spec.SourceName(), s.Status.Diagnoses)
}

// SetCondition sets a condition, or removes it if c has no reason.
func (s *Status) SetCondition(conditionType string, c Condition) {
	if c.Reason == "" {
		meta.RemoveStatusCondition(&s.Conditions, conditionType)
		return
	}
	printed := metav1.Condition{Type: conditionType, Status: c.Status, Reason: string(c.Reason), Message: s.Printer.Print(c.Message)}
	status.SetCondition(&s.Conditions, printed, s.ObservedGeneration, s.Now)
}

// TimeOrNil returns a time as a status has it: in whole seconds, and absent if it is zero.
func TimeOrNil(t time.Time) *metav1.Time {
	if t.IsZero() {
		return nil
	}
	return new(metav1.NewTime(t.Truncate(time.Second)))
}

// DurationOrNil returns nil for zero, which means unknown, and for a duration with which the API server would reject the whole status.
func DurationOrNil(d time.Duration) *metav1.Duration {
	if d <= 0 || d > 99_999*time.Hour {
		return nil
	}
	return &metav1.Duration{Duration: d.Round(time.Millisecond)}
}
