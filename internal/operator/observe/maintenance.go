package observe

import (
	"time"

	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan/schedule"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// What spec.maintenance.defragmentation is where it says nothing.
const (
	defaultFreePercent = 45
	defaultMinFree     = 100 << 20
	defaultMaxPause    = 30 * time.Second
	// window is how long after a moment of the schedule a defragmentation may begin.
	window = time.Hour
)

// defragmentation is what the spec asks for at this moment.
func defragmentation(c *v1alpha1.EtcdCluster, now time.Time) state.Defragmentation {
	spec := c.Spec.Maintenance.Defragmentation
	d := state.Defragmentation{
		Now: !spec.Disabled, FreePercent: int64(ptr.Deref(spec.FreePercent, defaultFreePercent)),
		MinFree: defaultMinFree, MaxPause: duration(spec.MaxPause, defaultMaxPause).Seconds(),
	}
	if spec.MinFree != nil {
		d.MinFree = spec.MinFree.Value()
	}
	if spec.Disabled || spec.Schedule == "" {
		return d
	}
	slots, err := schedule.Parse(spec.Schedule, "")
	if err != nil {
		d.Now, d.Malformed = false, err.Error()
		return d
	}
	d.Now = !slots.Next(now.Add(-window)).After(now)
	return d
}
