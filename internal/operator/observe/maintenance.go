package observe

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Defaults for spec.maintenance.defragmentation.
const (
	defaultFreePercent  = 45
	defaultMinFreeBytes = 100 << 20
	defaultMaxPause     = 30 * time.Second
	// defaultPausePerGiB is added to defaultMaxPause. A disk of 125 MB/s needs 17 s to read and write one GiB.
	defaultPausePerGiB = 30 * time.Second
	// defragmentationWindow is how long after a scheduled time a defragmentation may start.
	defragmentationWindow = time.Hour
)

// desiredDefragmentation returns the defragmentation settings with defaults applied, and whether the schedule allows
// one now.
func desiredDefragmentation(c *v1alpha1.EtcdCluster, now time.Time) state.Defragmentation {
	spec := c.Spec.Maintenance.Defragmentation
	d := state.Defragmentation{
		AllowedNow: spec.Policy != v1alpha1.DefragmentWhenFull, MinFreePercent: int64(ptr.Deref(spec.FreePercent, defaultFreePercent)),
		MinFreeBytes: defaultMinFreeBytes, MaxPauseSeconds: ptr.Deref(spec.MaxPause, metav1.Duration{Duration: defaultMaxPause}).Seconds(),
	}
	if spec.MaxPause == nil {
		d.ExtraPauseSecondsPerGiB = defaultPausePerGiB.Seconds()
	}
	if spec.MinFree != nil {
		d.MinFreeBytes = spec.MinFree.Value()
	}
	if !d.AllowedNow || spec.Schedule == "" {
		return d
	}
	slots, err := timetable.Parse(spec.Schedule, spec.TimeZone)
	if err != nil {
		d.AllowedNow, d.ScheduleError = false, err.Error()
		return d
	}
	d.AllowedNow = !slots.Next(now.Add(-defragmentationWindow)).After(now)
	return d
}
