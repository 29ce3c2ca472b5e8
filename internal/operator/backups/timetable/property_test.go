package timetable

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/reason"
)

// faultSimulation is a simulation with seeded random faults: clock jumps, operator downtime, deleted backups and spec
// changes.
type faultSimulation struct {
	simulation
	random *rand.Rand
	log    []string
	// everCreated has the names of all created backups, including deleted ones.
	everCreated map[string]bool
}

func (s *faultSimulation) logf(format string, args ...any) {
	s.log = append(s.log, fmt.Sprintf("%s ", s.now.UTC().Format(time.RFC3339))+fmt.Sprintf(format, args...))
}

func newFaultSimulation(t *testing.T, seed int64) *faultSimulation {
	random := rand.New(rand.NewSource(seed))
	pick := func(texts ...string) string { return texts[random.Intn(len(texts))] }
	c := mustParse(t, pick("0 * * * *", "*/5 * * * *", "30 2 * * *", "0 0 * * 0", "15 1-5 * * *", "* * * * *"), pick(testZones...))
	randomDuration := func(limit time.Duration) time.Duration {
		return time.Duration(limit.Seconds()*random.Float64()) * time.Second * time.Duration(random.Intn(2))
	}
	// Start just before daylight saving time ends in Europe.
	created := time.Date(2026, time.October, 24, random.Intn(24), random.Intn(60), random.Intn(60), 0, time.UTC)
	s := &faultSimulation{random: random, everCreated: map[string]bool{}}
	s.simulation = simulation{t: t, now: created, created: created, backupDuration: randomDuration(90 * time.Minute)}
	s.spec = Spec{
		Schedule: "demo", UID: fmt.Sprint(seed), Slots: c, Immediate: random.Intn(2) == 0,
		Jitter: randomDuration(2 * time.Hour), StartingDeadline: randomDuration(3 * time.Hour),
	}
	s.logf("%s, immediate %t, jitter %s, deadline %s, takes %s", c, s.spec.Immediate, s.spec.Jitter, s.spec.StartingDeadline, s.backupDuration)
	return s
}

// reconcile runs one reconcile and checks its invariants, also against a stale cache.
func (s *faultSimulation) reconcile() {
	d := s.decide()
	if d.Outcome != Run {
		return
	}
	s.logf("%s %s (%s)", d.Reason, d.Name, d.Message)
	state := s.state()
	switch {
	case len(state.Running) > 0:
		s.t.Fatalf("%s starts while %v is running", d.Name, state.Running)
	case state.hasStarted(d.Slot):
		s.t.Fatalf("%s was already created", d.Name)
	case d.Reason != reason.FirstRun && !s.spec.Slots.Next(d.Slot.Add(-1)).Equal(d.Slot):
		s.t.Fatalf("%v is not a slot", d.Slot)
	}
	for name, bound := range map[string]time.Time{"its creation": s.created, "its last change": s.observedSpec.Since} {
		if d.Reason != reason.FirstRun && !bound.After(s.now) && !bound.IsZero() && !d.Slot.After(bound) {
			s.t.Fatalf("%s is from before %s, %v", d.Name, name, bound)
		}
	}
	for _, startedSlot := range state.StartedSlots {
		if !startedSlot.After(s.now) && d.Reason != reason.FirstRun && !d.Slot.After(startedSlot) {
			s.t.Fatalf("%s is older than the started slot %v", d.Name, startedSlot)
		}
	}
	s.createBackup(d)
	s.everCreated[d.Name] = true
	// Simulate retention, which keeps 40 backups and any running one.
	if excess := len(s.backups) - 40; excess > 0 && s.backups[0].done {
		s.backups = s.backups[excess:]
	}
	// A stale cache shows neither the new backup nor the new status. It may only lead to the same name, which is a
	// conflict.
	stale := s.state()
	stale.Running = nil
	stale.StartedSlots = slices.DeleteFunc(stale.StartedSlots, func(t time.Time) bool { return t.Equal(truncateToMinute(d.Slot)) })
	if following := Next(s.spec, stale, s.now); following.Outcome == Run && following.Name != d.Name {
		s.t.Fatalf("a stale cache creates %s in addition to %s", following.Name, d.Name)
	}
	// One run covers all missed slots, so no second run may follow immediately.
	stale = s.state()
	stale.Running = nil
	if following := Next(s.spec, stale, s.now); following.Outcome == Run {
		s.t.Fatalf("%s is followed immediately by %s", d.Name, following.Name)
	}
}

// runFor runs the operator for a period of simulated time.
func (s *faultSimulation) runFor(duration time.Duration) {
	for until := s.now.Add(duration); s.now.Before(until); {
		s.reconcile()
		s.sleep(s.decide(), until)
	}
}

func (s *faultSimulation) injectFault() {
	shift := time.Duration(s.random.ExpFloat64()*float64(6*time.Hour)) * time.Duration(1-2*s.random.Intn(2))
	switch s.random.Intn(8) {
	case 0:
		shift *= 200
		fallthrough
	case 1, 2:
		s.setClock(s.now.Add(shift))
		s.logf("the clock jumped by %s", shift)
	case 3:
		s.advanceTo(s.now.Add(shift.Abs()))
		s.logf("the operator was down for %s", shift.Abs())
	case 4:
		s.spec.Suspended = !s.spec.Suspended
		s.logf("suspended: %t", s.spec.Suspended)
		s.decide()
	case 5:
		s.backups = slices.DeleteFunc(s.backups, func(b backup) bool { return b.done && s.random.Intn(2) == 0 })
		s.logf("backups were deleted; %d are left", len(s.backups))
	default:
	}
}

// TestRandomFaults verifies the scheduling invariants under random faults. A failure reports its seed and the event log.
func TestRandomFaults(t *testing.T) {
	t.Parallel()
	created := 0
	for seed := range int64(12) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			s := newFaultSimulation(t, seed)
			defer func() {
				if t.Failed() {
					t.Log("\n" + strings.Join(s.log, "\n"))
				}
			}()
			for range 20 {
				s.injectFault()
				s.runFor(time.Duration(s.random.Intn(300)) * time.Minute)
			}
			created += len(s.everCreated)
			s.requireSteadyState()
		})
	}
	if created < 300 && !t.Failed() {
		t.Fatalf("only %d backups: the random input covers too little", created)
	}
}

// requireSteadyState verifies that every slot gets its backup once the faults and slow backups have stopped. A backup
// that was created while the clock was ahead counts.
func (s *faultSimulation) requireSteadyState() {
	s.t.Helper()
	s.spec.Suspended, s.spec.StartingDeadline, s.backupDuration = false, 0, 0
	s.decide()
	s.runFor(2 * time.Hour)
	offset := Offset(s.spec.UID, s.spec.Jitter)
	start := s.now.Add(-offset)
	if s.observedSpec.Since.After(start) {
		start = s.observedSpec.Since
	}
	s.logf("steady state")
	for slot, n := start, 0; n < 6; n++ {
		slot = s.spec.Slots.Next(slot)
		s.runFor(slot.Add(offset).Sub(s.now) + time.Second)
		if !s.everCreated[Name("demo", slot)] {
			s.t.Fatalf("no backup was created for slot %v", slot)
		}
	}
}

// TestJitterSpreads verifies that a thousand hourly schedules start evenly across the jitter period, each with the
// same delay every hour.
func TestJitterSpreads(t *testing.T) {
	t.Parallel()
	c := mustParse(t, "0 * * * *", "")
	now := time.Date(2026, time.November, 28, 9, 59, 59, 0, time.UTC)
	perMinute := make([]int, 30)
	for i := range 1000 {
		spec := Spec{Schedule: "demo", UID: fmt.Sprintf("7f1c0b1e-2f6e-4b64-9d3e-%012d", i), Slots: c, Jitter: 30 * time.Minute}
		d := Next(spec, State{Created: now}, now)
		delay := d.NextRun.Sub(now.Add(time.Second))
		if delay < 0 || delay >= spec.Jitter {
			t.Fatalf("%s begins %v after the hour", spec.UID, delay)
		}
		perMinute[delay/time.Minute]++
		later := Next(spec, State{Created: now}, now.Add(time.Hour))
		if later.Slot.Add(time.Hour).Add(delay).Sub(d.NextRun) != time.Hour && !later.NextRun.Equal(d.NextRun.Add(time.Hour)) {
			t.Fatalf("%s begins at %v and at %v", spec.UID, d.NextRun, later.NextRun)
		}
	}
	if slices.Min(perMinute) < 15 || slices.Max(perMinute) > 60 {
		t.Errorf("uneven starts per minute: %v", perMinute)
	}
	if Offset("a", 0) != 0 || Offset("a", -time.Hour) != 0 || Offset("a", time.Second-1) != 0 {
		t.Error("Offset is not zero for a jitter below one second")
	}
}

// TestNames verifies that names are unique DNS labels, that their slots can be parsed back, and that the names of
// other schedules are rejected.
func TestNames(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewSource(1))
	isDNSLabel := func(name string, maxLength int) bool {
		return len(name) <= maxLength && strings.Trim(name, "abcdefghijklmnopqrstuvwxyz0123456789-") == "" &&
			!strings.HasPrefix(name, "-") && !strings.HasSuffix(name, "-")
	}
	seen := map[string]string{}
	for i := range 2000 {
		var schedule strings.Builder
		schedule.WriteByte("a0"[random.Intn(2)])
		for range random.Intn(250) {
			schedule.WriteByte("ab0-."[random.Intn(5)])
		}
		schedule.WriteString("z")
		slot := time.Date(2026, time.November, 28, 0, i, random.Intn(60), 0, time.FixedZone("", 3600*random.Intn(12)))
		name, drill := Name(schedule.String(), slot), DrillName(schedule.String(), slot)
		if !isDNSLabel(name, MaxNameLength) || !isDNSLabel(drill, MaxDrillNameLength) {
			t.Fatalf("%s and %s of %s", name, drill, schedule.String())
		}
		key := schedule.String() + slot.UTC().Format(time.RFC3339)
		if other, taken := seen[name]; taken && other != key {
			t.Fatalf("%s is the name of both %s and %s", name, other, key)
		}
		seen[name] = key
		for generatedName, parseSlot := range map[string]func(string, string) (time.Time, bool){name: SlotOf, drill: DrillSlotOf} {
			if got, ok := parseSlot(schedule.String(), generatedName); !ok || !got.Equal(truncateToMinute(slot)) {
				t.Fatalf("%s is read as %v, %t", generatedName, got, ok)
			}
			if _, ok := parseSlot("x"+schedule.String(), generatedName); ok {
				t.Fatalf("another schedule accepts %s as its own", generatedName)
			}
		}
	}
	for _, name := range []string{
		"", "demo", "demo-", "demo-20261128023", "demo-202613280230", "demo-2026112802300",
		"demo-x-202611280230", "demo202611280230", "drill-demo-202611280230",
	} {
		if slot, ok := SlotOf("demo", name); ok {
			t.Errorf("%q is parsed as the slot %v", name, slot)
		}
	}
}
