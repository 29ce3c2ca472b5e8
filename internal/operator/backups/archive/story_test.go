package archive

import (
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/test/cure"
)

// TestStories runs testdata/*.txt; -rewrite updates the expected output. `new` begins with a schedule that has no archiver yet, and
// `archived` with one that works. `after DURATION` continues. Each command applies its lines (see story.apply), decides once with
// packages archive and schedule, and performs the actions. Only the status is carried to the next decision, as after a restart.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		var s *story
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			switch d.Cmd {
			case "new":
				s = newStory(t)
			case "archived":
				s = newStory(t)
				for _, input := range []string{"", "stores 5", "verified 5"} {
					s.step(input)
				}
				s.now = s.now.Add(time.Minute)
			default:
				elapsed, err := time.ParseDuration(d.CmdArgs[0].Key)
				if err != nil {
					t.Fatal(err)
				}
				s.now = s.now.Add(elapsed)
			}
			return s.step(d.Input)
		})
	})
}

type story struct {
	Observation
	t               *testing.T
	now             time.Time
	silent, stalled bool
	// hasNewInputs is true until the schedule has made a backup for a new timeline or new keys.
	hasNewInputs bool
	needs        summary.ArchiveNeeds
}

func newStory(t *testing.T) *story {
	slots, err := timetable.Parse("0 3 * * *", "")
	if err != nil {
		t.Fatal(err)
	}
	now := time.Date(2026, 11, 28, 10, 0, 10, 0, time.UTC)
	return &story{t: t, now: now, Observation: Observation{
		Enabled: true, HasTimeline: true, HasCertificate: true, AgentsAnswer: true, Scope: "a", EtcdVersion: "3.6", Job: Job{Name: "nightly-archive"},
		UseOtherStore: advice.NameStore,
		Schedule: summary.Schedule{
			Cluster: summary.Cluster{Name: "demo", Found: true, Formed: true}, Created: now, Timing: timetable.Spec{Schedule: "nightly", Slots: slots},
		},
	}}
}

// apply sets a value, or toggles a flag.
func (s *story) apply(key, value string) {
	flags := map[string]*bool{
		"off": &s.Enabled, "no-certificate": &s.HasCertificate, "no-agents": &s.AgentsAnswer, "rewound": &s.Rewound, "empty": &s.StartedEmpty,
		"predecessor": &s.HasPredecessor, "unchecked": &s.CheckPending, "immediate": &s.Schedule.Timing.Immediate,
		"fenced":    &s.Schedule.Cluster.Fenced,
		"suspended": &s.Schedule.Timing.Suspended, "hibernated": &s.Schedule.Cluster.Hibernated, "ended": &s.Job.Ended,
		"silent": &s.silent, "stalled": &s.stalled,
		"hibernating": &s.Hibernating, "finding": &s.Schedule.Cluster.HasFinding,
	}
	texts := map[string]*string{
		"older": &s.OlderSchedule, "exclusive": &s.ExclusivePVC, "version": &s.EtcdVersion, "outvoted": &s.Scope,
		"pod": &s.Job.Problem, "former-pod": &s.Job.FormerPod,
	}
	revision, _ := strconv.ParseInt(value, 10, 64)
	switch backups := s.Schedule.Backups; {
	case flags[key] != nil:
		*flags[key] = !*flags[key]
	case texts[key] != nil:
		*texts[key] = value
	case key == "stores", key == "gap": // The archiver works, and the archive is complete after this revision.
		s.Report, s.silent = &Report{CompleteAfter: revision, FoundGap: key == "gap"}, false
	case key == "refused":
		s.Job.CreateError = message.New(value)
	case key == "lacks-base":
		s.Report.LacksBase = true
	case key == "other-timeline":
		s.Report.OtherTimeline = value
	case key == "new-pod":
		s.Report, s.stalled = &Report{}, true
	case key == "drill-fails":
		s.DrillFailedAt = s.now
	case key == "fails":
		s.Report.Failure = backupformat.Reason(value)
	case key == "new-image":
		s.Job.Outdated, s.Report = true, nil
	case key == "new-keys", key == "new-timeline":
		s.Job.Outdated, s.Report, s.hasNewInputs, s.Scope = true, nil, true, s.Scope+"'"
	case key == "read-only":
		s.Schedule.StoreProblem = &summary.Problem{Message: message.New("The store is read-only")}
	case key == "verified":
		b := &backups[len(backups)-1]
		b.State, b.Verified, b.Revision, b.Completed = retention.Complete, retention.Hash, revision, s.now
	case key == "backup-fails":
		backups[len(backups)-1].State = retention.Failed
	default:
		s.t.Fatalf("unknown line %q", key)
	}
}

func (s *story) step(input string) (out string) {
	for line := range strings.Lines(input) {
		key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
		s.apply(key, value)
	}
	if r := s.Report; r != nil && !s.silent {
		if r.Received = s.now; r.Failure == "" && !s.stalled {
			r.StoredUntil = s.now
		}
	}
	d := Next(s.Observation, s.now)
	switch d.Action {
	case Start:
		out, s.Job.Created = "Start\n", s.now
	case Stop:
		out, s.Job, s.Report = "Stop\n", Job{Name: s.Job.Name}, nil
	}
	s.needs = d.Backups
	if backup := schedule.Next(s.observeSchedule(), s.now); backup.Action == schedule.Make {
		out += fmt.Sprintf("Make %s (%s)\n", backup.Backup, backup.ActionReason)
		s.Schedule, s.hasNewInputs = s.observeSchedule().AfterAction(backup, s.now).Schedule, false
		s.Schedule.Backups[len(s.Schedule.Backups)-1].Period = d.Backups.Period
		d.RecordBackup(s.now)
	}
	if after := d.Backups.CheckAfter; !after.IsZero() {
		out += fmt.Sprintf("Check the store after %s\n", after.Format(time.TimeOnly))
	}
	switch c := d.Condition; {
	case c.Reason == "":
		out += "no condition\n"
	case reflect.DeepEqual(c, s.Condition):
		out += fmt.Sprintf("still %s\n", c.Reason)
	default:
		out += fmt.Sprintf("%s %s: %s\n", c.Status, c.Reason, cure.Format(c.Message))
	}
	s.Status, s.Condition = d.Status, d.Condition
	return out
}

func (s *story) observeSchedule() schedule.Observation {
	o := schedule.Observation{Schedule: s.Schedule, Archive: s.needs}
	if s.hasNewInputs {
		o.Inputs.Store, o.LastInputs.Store = "new", "old"
	}
	return o
}
