package timetable

import (
	"fmt"
	"math/rand"
	"strings"
	"testing"
	"time"
)

// testZones covers different clock changes: by an hour, by half an hour, at midnight, by a day, twice a year, more
// often, and never.
var testZones = []string{
	"Europe/Berlin", "America/New_York", "Australia/Lord_Howe", "America/Havana", "America/Sao_Paulo",
	"Pacific/Apia", "Africa/Casablanca", "Asia/Kolkata", "Asia/Tehran", "America/Caracas", "UTC",
}

func mustParse(t testing.TB, expression, zone string) *Cron {
	t.Helper()
	c, err := Parse(expression, zone)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// referenceCron is an expression together with the set of values of each field. It is the oracle for Cron.
type referenceCron struct {
	text                              string
	minute, hour, day, month, weekday map[int]bool
	anyDay, anyWeekday                bool
}

func randomCron(random *rand.Rand) referenceCron {
	var ref referenceCron
	randomField := func(low, high int, wildcardProbability float64) (string, map[int]bool, bool) {
		set := map[int]bool{}
		if random.Float64() < wildcardProbability {
			for v := low; v <= high; v++ {
				set[v] = true
			}
			return "*", set, true
		}
		var texts []string
		for range 1 + random.Intn(3) {
			from := low + random.Intn(high-low+1)
			to := from + random.Intn(high-from+1)
			step := 1 + random.Intn(7)
			text := fmt.Sprintf("%d-%d/%d", from, to, step)
			if random.Intn(2) == 0 {
				text, to, step = fmt.Sprint(from), from, 1
			}
			texts = append(texts, text)
			for v := from; v <= to; v += step {
				set[v] = true
			}
		}
		return strings.Join(texts, ","), set, false
	}
	var texts [5]string
	texts[0], ref.minute, _ = randomField(0, 59, 0.2)
	texts[1], ref.hour, _ = randomField(0, 23, 0.3)
	texts[2], ref.day, ref.anyDay = randomField(1, 31, 0.8)
	texts[3], ref.month, _ = randomField(1, 12, 0.9)
	texts[4], ref.weekday, ref.anyWeekday = randomField(0, 6, 0.7)
	ref.text = strings.Join(texts[:], " ")
	return ref
}

// matches reports whether the expression matches a wall-clock time.
func (r referenceCron) matches(wall time.Time) bool {
	day, weekday := r.day[wall.Day()], r.weekday[int(wall.Weekday())]
	if r.anyDay || r.anyWeekday {
		day = day && weekday
	} else {
		day = day || weekday
	}
	return r.minute[wall.Minute()] && r.hour[wall.Hour()] && r.month[int(wall.Month())] && day
}

// wallClockTime returns the local time in zone, represented as a UTC time.
func wallClockTime(t time.Time, zone *time.Location) time.Time {
	_, offset := t.In(zone).Zone()
	return t.UTC().Add(time.Duration(offset) * time.Second)
}

// isSlot reports whether the minute t is a slot, taking skipped and repeated wall-clock times into account.
func (r referenceCron) isSlot(t time.Time, zone *time.Location) bool {
	wall, previousWall := wallClockTime(t, zone), wallClockTime(t.Add(-time.Minute), zone)
	if len(r.hour) == 24 {
		return r.matches(wall)
	}
	for skipped := previousWall.Add(time.Minute); skipped.Before(wall); skipped = skipped.Add(time.Minute) {
		if r.matches(skipped) {
			return true
		}
	}
	if !r.matches(wall) {
		return false
	}
	for lookback := time.Minute; lookback <= 3*time.Hour; lookback += time.Minute {
		if wallClockTime(t.Add(-lookback), zone).Equal(wall) {
			return false
		}
	}
	return true
}

// TestSlotsOfAnyExpression verifies the slots of random expressions around clock changes against a brute-force check
// of every minute.
func TestSlotsOfAnyExpression(t *testing.T) {
	t.Parallel()
	slots := 0
	for seed := range int64(100) {
		random := rand.New(rand.NewSource(seed))
		zone, ref := testZones[random.Intn(len(testZones))], randomCron(random)
		c, err := Parse(ref.text, zone)
		if err != nil {
			if strings.Contains(err.Error(), "never") {
				continue
			}
			t.Fatalf("seed %d: %v", seed, err)
		}
		from := time.Date(2005+random.Intn(25), time.Month(1+random.Intn(12)), 1, 0, 0, 0, 0, time.UTC)
		if _, change := from.In(c.zone).ZoneBounds(); !change.IsZero() {
			from = truncateToMinute(change).Add(-time.Duration(random.Intn(30*60)) * time.Minute)
		}
		until := from.Add(54 * time.Hour)
		var newestSlot time.Time
		next := c.Next(from)
		for at := from.Add(time.Minute); !at.After(until); at = at.Add(time.Minute) {
			if want, got := ref.isSlot(at, c.zone), next.Equal(at); want != got || next.Before(at) {
				t.Fatalf("seed %d: %q in %s at %v (%v): isSlot = %t; next is %v", seed, ref.text, zone, at, at.In(c.zone), want, next)
			} else if got {
				slots, newestSlot, next = slots+1, at, c.Next(at)
			}
		}
		if got, found := latestSlot(c, from, until); found == newestSlot.IsZero() || !got.Equal(newestSlot) {
			t.Fatalf("seed %d: the newest slot of %q in %s until %v is %v, not %v", seed, ref.text, zone, until, newestSlot, got)
		}
	}
	if slots < 5000 {
		t.Fatalf("only %d slots: the random input covers too little", slots)
	}
}

// TestLastDayOfLeapYear verifies that Next gets past the last day of a leap year that is beyond the transitions in the
// time zone file.
func TestLastDayOfLeapYear(t *testing.T) {
	t.Parallel()
	c := mustParse(t, "30 2 * 2 *", "Europe/Berlin")
	want := time.Date(2041, time.February, 1, 1, 30, 0, 0, time.UTC)
	for _, at := range []time.Time{
		time.Date(2040, time.December, 1, 0, 0, 0, 0, time.UTC), time.Date(2040, time.December, 31, 0, 0, 0, 0, time.UTC),
		time.Date(2040, time.December, 31, 12, 0, 0, 0, time.UTC), time.Date(2040, time.December, 31, 23, 59, 59, 0, time.UTC),
	} {
		found := make(chan time.Time, 1)
		go func() { found <- c.Next(at) }()
		select {
		case got := <-found:
			if !got.Equal(want) {
				t.Errorf("after %v: %v", at, got)
			}
		case <-time.After(time.Minute):
			t.Fatalf("after %v: Next does not return", at)
		}
	}
}

// TestNextAlwaysReturnsSlot verifies that Next returns a whole minute after its argument, and returns the same slot
// for the instant just before that slot.
func TestNextAlwaysReturnsSlot(t *testing.T) {
	t.Parallel()
	for seed := range int64(60) {
		random := rand.New(rand.NewSource(seed))
		ref := randomCron(random)
		c, err := Parse(ref.text, testZones[random.Intn(len(testZones))])
		if err != nil {
			continue
		}
		at := time.Unix(random.Int63n(4e9), random.Int63n(1e9))
		for range 20 {
			slot := c.Next(at)
			if !slot.After(at) || slot.Location() != time.UTC || !slot.Equal(truncateToMinute(slot)) || !c.Next(slot.Add(-1)).Equal(slot) {
				t.Fatalf("seed %d: after %v: %v of %s", seed, at, slot, c)
			}
			at = slot
		}
	}
}

// FuzzParse verifies that every input yields either an expression with slots or an error that names the field.
func FuzzParse(f *testing.F) {
	for _, expression := range []string{
		"0 3 * * *", "@hourly", "@every 1s", "CRON_TZ=", "TZ=a", "* * 29 2 *", "*/99 * * * *",
		"0-0/99999999999999999999 * * * *", "?/2 * ? * ?", "1,2,3-5/2 * * jan-mar mon", "\x00",
	} {
		for _, zone := range []string{"", "Europe/Berlin", "Local", "..", "\x00"} {
			f.Add(expression, zone)
		}
	}
	f.Fuzz(func(t *testing.T, expression, zone string) {
		c, err := Parse(expression, zone)
		if err != nil {
			if !strings.HasPrefix(err.Error(), "schedule ") && !strings.HasPrefix(err.Error(), "timeZone ") {
				t.Errorf("the error names no field: %v", err)
			}
			return
		}
		from := time.Date(2026, time.November, 28, 9, 0, 0, 0, time.UTC)
		if slot := c.Next(from); !slot.After(from) || slot.After(from.AddDate(9, 0, 0)) {
			t.Errorf("after %v: %v", from, slot)
		}
	})
}

func BenchmarkNewestOfTenYears(b *testing.B) {
	c := mustParse(b, "0 3 29 2 *", "Europe/Berlin")
	until := time.Date(2026, time.November, 28, 9, 0, 0, 0, time.UTC)
	for range b.N {
		latestSlot(c, until.AddDate(-10, 0, 0), until)
	}
}
