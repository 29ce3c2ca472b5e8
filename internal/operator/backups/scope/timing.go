package scope

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
)

// ParseBackupSlots parses the cron expression and time zone of a schedule. If they are invalid, it returns nil and a
// message.
func ParseBackupSlots(s *v1alpha1.EtcdBackupSchedule) (slots *timetable.Cron, parseError message.Message) {
	slots, err := timetable.Parse(s.Spec.Schedule, s.Spec.TimeZone)
	if err != nil {
		return nil, DescribeParseError(s, err, false)
	}
	return slots, message.Message{}
}

// DescribeParseError returns the message for an error of timetable.Parse, with a patch of the invalid field.
func DescribeParseError(s *v1alpha1.EtcdBackupSchedule, err error, isDrill bool) message.Message {
	path, correct := "spec.", advice.CorrectSchedule.With("schedule", s.Name, "zone", "", "drillCron", "")
	if _, zoneErr := timetable.Parse("@daily", s.Spec.TimeZone); zoneErr != nil {
		correct = advice.CorrectSchedule.With("schedule", s.Name, "cron", "", "drillCron", "")
	} else if isDrill {
		path, correct = "spec.drill.", advice.CorrectSchedule.With("schedule", s.Name, "cron", "", "zone", "")
	}
	return message.New(path+err.Error(), correct)
}

// TimingOf returns when the backups of a schedule are due. slots is nil if its spec is invalid.
func TimingOf(s *v1alpha1.EtcdBackupSchedule, slots *timetable.Cron) timetable.Spec {
	spec := timetable.Spec{
		Schedule: s.Name, UID: string(s.UID), Suspended: s.Spec.Suspend, Immediate: s.Spec.Immediate,
		Jitter: DurationOrDefault(s.Spec.Jitter, 0), StartingDeadline: DurationOrDefault(s.Spec.StartingDeadline, 0),
	}
	if slots != nil {
		spec.Slots = slots
	}
	return spec
}

// DurationOrDefault returns the value of an optional field.
func DurationOrDefault(d *v1alpha1.Duration, defaultValue time.Duration) time.Duration {
	return ptr.Deref(d, v1alpha1.Duration{Duration: defaultValue}).Duration
}

// ObserveTiming returns the timing that is in effect, given the recorded one. If the spec is invalid, slots is nil, and text stands for it.
// That is recorded too, so that a correction applies only from the time of the correction.
func ObserveTiming(recorded v1alpha1.ObservedSchedule, slots timetable.Slots, text string, suspended bool, now time.Time) timetable.ObservedSpec {
	spec := timetable.ObservedSpec{Slots: recorded.Slots, Suspended: recorded.Suspended, Since: ptr.Deref(recorded.Since, metav1.Time{}).Time}
	if slots == nil {
		return timetable.ObservedSpec{Slots: text, Suspended: suspended, Since: spec.Since}
	}
	return spec.Update(slots, suspended, now.Truncate(time.Second))
}

// RecordTiming returns the timing as the status records it.
func RecordTiming(spec timetable.ObservedSpec) *v1alpha1.ObservedSchedule {
	return &v1alpha1.ObservedSchedule{Slots: spec.Slots, Suspended: spec.Suspended, Since: TimeOrNil(spec.Since)}
}
