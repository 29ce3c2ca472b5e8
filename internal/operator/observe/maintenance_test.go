package observe

import (
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // The tests must not depend on the time zone database of the host.

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestDefragmentationByTheClock verifies that a schedule allows defragmentation for one hour, and that a schedule that
// is malformed or never matches is reported and allows none.
func TestDefragmentationByTheClock(t *testing.T) {
	t.Parallel()
	parseClock := func(clock string) time.Time {
		now, err := time.Parse(time.RFC3339, "2026-11-28T"+clock+"+02:00")
		must(t, err)
		return now
	}
	for _, c := range []struct {
		schedule, clock string
		whenFull, want  bool
	}{
		{"", "12:00:00", false, true},
		{"", "12:00:00", true, false},
		{"30 2 * * *", "04:29:59", false, false}, // The clock is two hours ahead of UTC.
		{"30 2 * * *", "04:30:00", false, true},
		{"30 2 * * *", "05:29:59", false, true},
		{"30 2 * * *", "05:30:00", false, false},
		{"30 2 * * *", "04:45:00", true, false},
		{"30 2 * * 6", "04:45:00", false, true}, // The date is a Saturday.
		{"30 2 * * SAT", "04:45:00", false, true},
		{"@daily", "02:45:00", false, true},
		{"30 2 * * 0", "04:45:00", false, false},
	} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Spec.Maintenance.Defragmentation = v1alpha1.Defragmentation{Schedule: c.schedule}
		if c.whenFull {
			cluster.Spec.Maintenance.Defragmentation.Policy = v1alpha1.DefragmentWhenFull
		}
		if got := desiredDefragmentation(cluster, parseClock(c.clock)); got.AllowedNow != c.want || got.ScheduleError != "" {
			t.Errorf("%q at %s, WhenFull %t: %+v", c.schedule, c.clock, c.whenFull, got)
		}
	}
	for schedule, wantError := range map[string]string{"0 5-3 * * *": "beyond end of range", "0 0 30 2 *": "it never matches"} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Spec.Maintenance.Defragmentation.Schedule = schedule
		if got := desiredDefragmentation(cluster, parseClock("12:00:00")); got.AllowedNow || !strings.Contains(got.ScheduleError, wantError) {
			t.Errorf("%q: %+v", schedule, got)
		}
	}
}

func TestDefragmentationTimeZone(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, time.November, 28, 1, 45, 0, 0, time.UTC)
	for zone, want := range map[string]struct{ allowed, invalid bool }{"": {}, "Europe/Berlin": {allowed: true}, "Europe/Atlantis": {invalid: true}} {
		cluster := &v1alpha1.EtcdCluster{}
		cluster.Spec.Maintenance.Defragmentation = v1alpha1.Defragmentation{Schedule: "30 2 * * *", TimeZone: zone}
		if got := desiredDefragmentation(cluster, now); got.AllowedNow != want.allowed || strings.HasPrefix(got.ScheduleError, "timeZone") != want.invalid {
			t.Errorf("%q: %+v", zone, got)
		}
	}
}

func TestOnlyTheDefaultMaxPauseGrowsWithTheDatabase(t *testing.T) {
	unset, set := &v1alpha1.EtcdCluster{}, &v1alpha1.EtcdCluster{}
	set.Spec.Maintenance.Defragmentation.MaxPause = &metav1.Duration{Duration: 10 * time.Second}
	for size, want := range map[int64]float64{-1 << 40: 30, 0: 30, 512 << 20: 45, 8 << 30: 270, 1 << 62: 1800} {
		if got := desiredDefragmentation(unset, time.Time{}).AllowedPauseSeconds(size); got != want {
			t.Errorf("%d bytes: the default allows %v s, want %v", size, got, want)
		}
		if got := desiredDefragmentation(set, time.Time{}).AllowedPauseSeconds(size); got != 10 {
			t.Errorf("%d bytes: a maxPause of 10s allows %v s", size, got)
		}
	}
}
