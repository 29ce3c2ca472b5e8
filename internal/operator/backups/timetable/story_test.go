package timetable

import (
	"fmt"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // The stories must not depend on the time zone database of the host.

	"github.com/cockroachdb/datadriven"
)

// TestStories verifies the decisions in testdata/*.txt. Run it with -rewrite to update the
// expected output. Times are local to the schedule's zone:
//
//	slots [zone=Europe/Berlin] [after=2026-11-28T12:00] [n=3]
//	                    print the slots of the expression below, or why it
//	                    has none
//	new [zone=..] [created=..] [name=demo] [uid=..] [jitter=1h] [deadline=10m] [takes=5m] [immediate] [suspended]
//	                    create a schedule with the expression below;
//	                    `takes` is the duration of each backup
//	run until=..        run the operator, and print its decisions
//	down until=..       advance time while the operator is down
//	clock to=..         set the clock
//	set [suspended=true] [deadline=..] [takes=..]
//	                    change the spec, and the expression if there is one below
//	lose                delete all backups, and the status
//	name [schedule=..] slot=..
//	                    print the names for a slot
//	drill (as new; every=168h instead of an expression) now=..
//	                    print whether a drill starts for the backups
//	                    below: `name 2026-11-28T10:00 [verified]`, or
//	                    `made 2026-11-28T10:00`, or `running name`
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var sim *simulation
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			args := commandArgs{t, d, time.UTC}
			if sim != nil {
				args.zone = sim.spec.Slots.Zone()
			}
			switch d.Cmd {
			case "slots":
				return runSlotsCommand(args)
			case "name":
				return runNameCommand(args)
			case "drill":
				return runDrillCommand(args)
			case "new":
				sim = newSimulation(args)
			case "run":
				return sim.runUntil(args.timeArg("until"))
			case "down":
				sim.advanceTo(args.timeArg("until"))
			case "clock":
				sim.setClock(args.timeArg("to"))
			case "set":
				args.applyTo(&sim.spec, &sim.backupDuration)
				if d.Input != "" {
					sim.spec.Slots = args.parseCron(args.zone.String())
				}
			case "lose":
				sim.backups, sim.lastSlotInStatus, sim.observedSpec = nil, time.Time{}, ObservedSpec{}
			default:
				d.Fatalf(t, "unknown command")
			}
			return ""
		})
	})
}

type commandArgs struct {
	t    *testing.T
	d    *datadriven.TestData
	zone *time.Location
}

func (a commandArgs) stringArg(key, value string) string {
	a.d.MaybeScanArgs(a.t, key, &value)
	return value
}

func (a commandArgs) timeArg(key string) time.Time {
	return a.parseTime(a.stringArg(key, "2026-11-28T12:00"))
}

func (a commandArgs) parseTime(text string) time.Time {
	layout := "2006-01-02T15:04:05"
	at, err := time.ParseInLocation(layout[:min(len(text), len(layout))], text, a.zone)
	if err != nil {
		a.d.Fatalf(a.t, "%v", err)
	}
	return at
}

func (a commandArgs) durationArg(key, defaultValue string) time.Duration {
	duration, err := time.ParseDuration(a.stringArg(key, defaultValue))
	if err != nil {
		a.d.Fatalf(a.t, "%v", err)
	}
	return duration
}

func (a commandArgs) parseCron(zone string) *Cron {
	return mustParse(a.t, strings.TrimSpace(a.d.Input), zone)
}

func (a commandArgs) applyTo(spec *Spec, backupDuration *time.Duration) {
	spec.Suspended = a.stringArg("suspended", fmt.Sprint(spec.Suspended)) == "true"
	spec.StartingDeadline = a.durationArg("deadline", spec.StartingDeadline.String())
	*backupDuration = a.durationArg("takes", backupDuration.String())
}

func newSimulation(a commandArgs) *simulation {
	c := a.parseCron(a.stringArg("zone", ""))
	a.zone = c.Zone()
	sim := &simulation{t: a.t, now: a.timeArg("created"), created: a.timeArg("created"), backupDuration: 5 * time.Minute}
	sim.spec = Spec{Schedule: a.stringArg("name", "demo"), UID: a.stringArg("uid", "3f0c"), Slots: c,
		Immediate: a.d.HasArg("immediate"), Jitter: a.durationArg("jitter", "0s")}
	a.applyTo(&sim.spec, &sim.backupDuration)
	return sim
}

func runSlotsCommand(a commandArgs) string {
	c, err := Parse(a.d.Input, a.stringArg("zone", ""))
	if err != nil {
		return "spec." + err.Error() + "\n"
	}
	a.zone = c.Zone()
	var out strings.Builder
	n := 3
	a.d.MaybeScanArgs(a.t, "n", &n)
	slot := a.timeArg("after")
	for range n {
		slot = c.Next(slot)
		fmt.Fprintln(&out, slot.In(a.zone).Format("Mon 2006-01-02 15:04 MST"))
	}
	return out.String()
}

func runNameCommand(a commandArgs) string {
	schedule, slot := a.stringArg("schedule", "demo"), a.timeArg("slot")
	return fmt.Sprintf("%s\n%s\n", Name(schedule, slot), DrillName(schedule, slot))
}

func runDrillCommand(a commandArgs) string {
	created, now := a.timeArg("created"), a.timeArg("now")
	drill := Spec{Schedule: "demo", UID: "3f0c"}
	var err error
	if period := a.durationArg("every", "0s"); period > 0 {
		drill.Slots, err = NewInterval(period, created)
	} else {
		drill.Slots, err = Parse(strings.ReplaceAll(a.stringArg("cron", ""), "_", " "), "")
	}
	if err != nil {
		return "spec.drill." + err.Error() + "\n"
	}
	state := State{Created: created}
	var backups []Backup
	for line := range strings.SplitSeq(a.d.Input, "\n") {
		words := strings.Fields(line)
		switch {
		case len(words) < 2:
		case words[0] == "made":
			state.StartedSlots = append(state.StartedSlots, a.parseTime(words[1]))
		case words[0] == "running":
			state.Running = append(state.Running, words[1])
		default:
			backups = append(backups, Backup{words[0], a.parseTime(words[1]), len(words) > 2})
		}
	}
	d := NextDrill(drill, state, backups, now)
	sim := simulation{now: now, spec: drill}
	return sim.formatIfChanged(d)
}
