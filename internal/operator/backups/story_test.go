package backups

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // The stories must not depend on the time zone database of the host.

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/retention"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/archive"
	"github.com/quorate/quorate/internal/operator/backups/drill"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/prune"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/test/cure"
)

// TestStories verifies the decisions in testdata/*.txt. Run it with -rewrite to update the
// expected output. `next` prints the decision for the schedule nightly of
// the cluster demo, created 2026-11-20T00:00 and due at 03:00 each day, at the time
// `now`. Each input line changes this default:
//
//	slots 0 * * * *              zone Europe/Berlin      created 2026-11-28T10:00
//	malformed timeZone "Mars"..  suspended  immediate  deadline 1h  deleting
//	no-cluster  unformed  hibernated  fenced  restored  finding  unchecked-data
//	keep last=2 daily=7 failed=1 within=72h archive=168h
//	kept 2026-11-28T10:00 last=9 the rules until that time
//	delete-until TEXT            the user's order to delete at once
//	released NAME...             marked backups that have lost the schedule's label
//	deleting-job NAME...         a Job deletes those backups; then job-deleted NAME..., job-exempt NAME..., job-refused WORDS, job-outdated
//	store-problem WORDS          no Job can delete from the store
//	since 2026-11-28T10:00       the settings changed
//	made 2026-11-28T03:00        the status records a slot
//	last NAME                    the status names that backup
//	backup NAME CREATED running|failed|missing|hash|restore [leaving=..] [goes=..] [period=..] [retain]
//	                             [outdated] [waiting=REASON] [stalled] [inherited] [adopted] [other-lineage] [former-store]
//	new-scope                    the last store check was for another store or timeline
//	store-changed                the result of that check was dropped, because the store or its keys have changed
//	last-look-failed             the last store check failed
//	former ID                    the store has backups of that unacknowledged lineage
//	looked 2026-11-20T00:00      the status records a store check at that time
//	look 2026-11-28T10:00 [running] [cleaned=2] [missing=NAME] [present=NAME]
//	look-failed 2026-11-28T10:00 WHY
//	busy NAME                    another backup of the cluster is in progress
//	source NAME SLOTS            another schedule, for health
//	idle NAME WHY                a schedule that creates no backups
//	drill NAME WORDS             a schedule whose last drill failed with that message
//	blocked NAME WORDS           a schedule that cannot make backups
//	bad-secret WORDS             a Secret of the template is unusable
//	changed                      the last backup was for another timeline, store or key
//	taken 2026-11-28T03:00       a stranger's EtcdBackup has the name of that slot
//	no-store WORDS               the EtcdBackupStore does not exist
//	recovery [no-store] [unscheduled] [empty] [unchecked] [named] [moment] [failed: PROBLEM]
//	wanted NAME                  a restore or a drill needs that backup
//
// `health` prints the backup health of that schedule, or of the given sources.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			var nowArg string
			d.ScanArgs(t, "now", &nowArg)
			now := mustParseTime(t, nowArg)
			s := &story{t: t, Observation: schedule.Observation{Schedule: summary.Schedule{
				Cluster: summary.Cluster{Name: "demo", Found: true, Formed: true}, Created: mustParseTime(t, "2026-11-20T00:00"),
				Timing: timetable.Spec{Schedule: "nightly", UID: "uid"},
			}}, slots: "0 3 * * *"}
			if !strings.HasSuffix(path, "store_check.txt") {
				s.check.LastRecordedStart = now // No store check is due in the other stories.
			}
			for line := range strings.Lines(d.Input) {
				key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
				s.applyInput(key, value)
			}
			if s.SpecError.IsEmpty() {
				s.Timing.Slots = mustParseCron(t, s.slots, s.zone)
				s.prune.Policy.Zone = s.Timing.Slots.Zone()
			}
			switch d.Cmd {
			case "next":
				return formatPlan(s.decide(now))
			case "health":
				return formatHealth(s.evaluateHealth(now))
			}
			d.Fatalf(t, "unknown command %q", d.Cmd)
			return ""
		})
	})
}

const storeURL = "s3://main"

type story struct {
	schedule.Observation
	check       storecheck.Observation
	prune       prune.Observation
	store       prune.Store
	t           *testing.T
	slots, zone string
	sources     []health.Source
	recovery    *health.Recovery
}

func (s *story) applyInput(key, value string) {
	switch key {
	case "slots":
		s.slots = value
	case "zone":
		s.zone = value
	case "created":
		s.Created = mustParseTime(s.t, value)
	case "since":
		s.EffectiveSince = mustParseTime(s.t, value)
	case "made":
		s.StartedSlots = append(s.StartedSlots, mustParseTime(s.t, value))
	case "last":
		s.LastBackup = value
	case "malformed":
		s.SpecError = message.New("spec." + value)
	case "suspended":
		s.Timing.Suspended = true
	case "immediate":
		s.Timing.Immediate = true
	case "deadline":
		s.Timing.StartingDeadline = mustParseDuration(s.t, value)
	case "deleting":
		s.Deleting = true
	case "no-cluster":
		s.Cluster = summary.Cluster{Name: "demo"}
	case "unformed":
		s.Cluster.Formed = false
	case "finding":
		s.Cluster.HasFinding = true
	case "unchecked-data":
		s.Cluster.IsUnchecked = true
	case "fenced":
		s.Cluster.Fenced = true
	case "hibernated":
		s.Cluster.Hibernated = true
	case "restored":
		s.Cluster.Restored = true
	case "keep":
		s.prune.Policy = s.parsePolicy(strings.Fields(value))
	case "backup":
		s.addBackup(strings.Fields(value))
	case "looked":
		s.check.LastRecordedStart = mustParseTime(s.t, value)
	case "look":
		s.setStoreCheck(strings.Fields(value))
	case "look-failed":
		startedAt, failure, _ := strings.Cut(value, " ")
		s.setStoreCheck([]string{startedAt})
		s.check.Job.Failure = message.New("The store could not be checked: " + failure)
	case "changed":
		s.Inputs.Store, s.LastInputs.Store = "new", "old"
	case "taken":
		s.TakenSlots = append(s.TakenSlots, mustParseTime(s.t, value))
	case "no-store":
		s.StoreProblem = &summary.Problem{Reason: reason.StoreNotFound, Message: message.New(value)}
	case "recovery":
		flags, problem, _ := strings.Cut(value, ": ")
		has := func(flag string) bool { return strings.Contains(flags, flag) }
		s.recovery = &health.Recovery{
			Store: "backups", OwnStore: "main", StoreFound: !has("no-store"), Scheduled: !has("unscheduled"), HasBackup: !has("empty"), Checked: !has("unchecked"),
			NamesOneBackup: has("named"), NamesMoment: has("moment"), NamesOtherData: has("named") || has("moment"), Problem: problem,
		}
	case "new-scope":
		s.check.ScopeChanged = true
	case "store-changed":
		s.check.ScopeChanged, s.check.StoreChanged = true, true
	case "last-look-failed":
		s.check.LastFailed = true
	case "former":
		former := []health.Lineage{{ID: value, LastBackup: s.Created.Add(-time.Hour)}}
		s.sources = append(s.sources, health.Source{Name: "nightly", Slots: mustParseCron(s.t, s.slots, ""), EffectiveSince: s.Created, FormerLineages: former})
	case "busy":
		s.check.IsBusy = true
	case "source":
		name, slots, _ := strings.Cut(value, " ")
		s.sources = append(s.sources, health.Source{Name: name, Slots: mustParseCron(s.t, slots, ""), EffectiveSince: s.Created})
	case "bad-secret":
		s.TemplateProblem = &summary.Problem{Reason: reason.SecretInvalid, Message: message.New(value)}
	case "blocked":
		name, blocker, _ := strings.Cut(value, " ")
		s.sources = append(s.sources, health.Source{Name: name, Slots: mustParseCron(s.t, s.slots, ""), EffectiveSince: s.Created, Blocker: message.New(blocker)})
	case "wanted":
		s.prune.InUse = append(s.prune.InUse, value)
	case "drill":
		name, failure, _ := strings.Cut(value, " ")
		s.sources = append(s.sources, health.Source{
			Name: name, Slots: mustParseCron(s.t, s.slots, ""), EffectiveSince: s.Created, DrillFailure: message.New(failure),
		})
	case "idle":
		name, cause, _ := strings.Cut(value, " ")
		s.sources = append(s.sources, health.Source{Name: name, IdleCause: cause})
	default:
		s.applyRetentionInput(key, value)
	}
}

func (s *story) applyRetentionInput(key, value string) {
	words := strings.Fields(value)
	switch key {
	case "kept":
		s.prune.Change = &prune.Change{Until: mustParseTime(s.t, words[0]).Add(prune.GracePeriod), Former: s.parsePolicy(words[1:])}
	case "delete-until":
		s.prune.DeleteUntil = value
	case "released":
		s.prune.Released = words
	case "store-problem":
		s.store.Problem = message.New(value)
	case "deleting-job":
		s.store.Job = &prune.Job{Name: "nightly-prune", Backups: words}
	case "job-deleted":
		s.store.Job.Finished, s.store.Job.Deleted = true, words
	case "job-exempt":
		s.store.Job.Finished, s.store.Job.Exempt = true, words
	case "job-refused":
		s.store.Job.Finished, s.store.Job.Problem = true, message.New(value)
	case "job-outdated":
		s.store.Job.Outdated = true
	default:
		s.t.Fatalf("unknown line %q", key)
	}
}

func (s *story) parsePolicy(rules []string) (p retention.Policy) {
	counts := map[string]*int{"last": &p.KeepLast, "daily": &p.KeepDaily, "failed": &p.KeepFailed}
	durations := map[string]*time.Duration{"within": &p.KeepWithin, "archive": &p.ArchiveFor}
	for _, rule := range rules {
		key, value, _ := strings.Cut(rule, "=")
		if d := durations[key]; d != nil {
			*d = mustParseDuration(s.t, value)
		} else if _, err := fmt.Sscan(value, counts[key]); err != nil {
			s.t.Fatal(err)
		}
	}
	return p
}

func (s *story) setStoreCheck(words []string) {
	s.check.Job = &storecheck.Job{StartedAt: mustParseTime(s.t, words[0]), Finished: true}
	for _, word := range words[1:] {
		switch key, value, _ := strings.Cut(word, "="); key {
		case "running":
			s.check.Job.Finished = false
		case "cleanup-refused":
			s.check.Job.CleanupRefusal = "the store denies access"
		case "cleaned":
			if _, err := fmt.Sscan(value, &s.check.Job.RemovedCount); err != nil {
				s.t.Fatal(err)
			}
		case "missing":
			s.check.Job.Missing = append(s.check.Job.Missing, value)
		case "present":
			s.check.Job.Present = append(s.check.Job.Present, value)
		}
	}
}

func (s *story) addBackup(words []string) {
	b := summary.Backup{Store: storeURL, StoreName: "main"}
	b.Name, b.Created, b.State = words[0], mustParseTime(s.t, words[1]), retention.Complete
	switch words[2] {
	case "running":
		b.State = retention.Running
	case "failed":
		b.State, b.Failure = retention.Failed, message.New("The store is full")
	case "missing":
		b.State, b.Verified = retention.Missing, retention.Hash
	case "hash":
		b.Verified = retention.Hash
	case "restore":
		b.Verified = retention.Restore
	}
	for _, word := range words[3:] {
		if at, ok := strings.CutPrefix(word, "leaving="); ok {
			b.DeletingSince = mustParseTime(s.t, at)
		}
		if at, ok := strings.CutPrefix(word, "goes="); ok {
			b.DeletionTime = mustParseTime(s.t, at)
		}
		if period, ok := strings.CutPrefix(word, "period="); ok {
			b.Period = period
		}
		if why, ok := strings.CutPrefix(word, "waiting="); ok {
			b.WaitReason = why
		}
		if word == "former-store" {
			b.Store = "s3://former"
		}
		if word == "stalled" {
			b.Blocker = message.New("The Job's pod does not run")
		}
		b.Inherited, b.Adopted = b.Inherited || word == "inherited", b.Adopted || word == "adopted"
		b.OtherLineage = b.OtherLineage || word == "other-lineage"
		b.RetainData = b.RetainData || word == "retain"
		b.Outdated = b.Outdated || word == "outdated"
	}
	s.Backups = append(s.Backups, b)
	if slot, ok := timetable.SlotOf("nightly", b.Name); ok {
		s.StartedSlots = append(s.StartedSlots, slot)
	}
}

// decide returns the plan. It verifies that decisions are deterministic, and repeat neither a backup nor a recorded store check.
func (s *story) decide(now time.Time) *Plan {
	p := s.newPlan(now)
	if repeated := s.newPlan(now); !reflect.DeepEqual(repeated, p) {
		s.t.Fatalf("the decisions are not deterministic: got %s and %s", formatPlan(p), formatPlan(repeated))
	}
	if d := p.Schedule.Decision; d.Action == schedule.Make && schedule.Next(s.AfterAction(d, now), now).Action == schedule.Make {
		s.t.Fatalf("backup %s is followed immediately by another", d.Backup)
	}
	if d := p.Check.Decision; d.Action == storecheck.Record && storecheck.Next(p.Check.Observation.AfterAction(d), now).Action != storecheck.None {
		s.t.Fatal("a recorded store check is repeated")
	}
	return p
}

func (s *story) newPlan(now time.Time) *Plan {
	check := s.check
	check.Schedule = s.Schedule
	if isRecorded := check.Job != nil && check.Job.StartedAt.Equal(check.LastRecordedStart); isRecorded {
		check.Job = nil
	}
	s.store.URL = storeURL
	s.prune.Schedule, s.prune.Stores, s.prune.ExpiresArchive = s.Schedule, []prune.Store{s.store}, true

	p := &Plan{
		Archive: &archive.Part{}, Schedule: &schedule.Part{Observation: s.Observation}, Prune: &prune.Part{Observation: s.prune},
		Check: &storecheck.Part{Observation: check}, Drill: &drill.Part{},
	}
	p.Decide(now)
	return p
}

func (s *story) evaluateHealth(now time.Time) health.Health {
	sources := s.sources
	if sources == nil {
		sources = []health.Source{{Name: "nightly", Slots: s.Timing.Slots, EffectiveSince: s.Created}}
	}
	if sources[0].Name == "none" {
		sources = nil
	}
	for i := range sources {
		sources[i].Store, sources[i].StoreName, sources[i].StoreChanged = storeURL, "main", s.check.StoreChanged
	}
	h := health.Of(s.Backups, sources, s.Cluster, now)
	if !h.OverdueAt.IsZero() {
		// The health must stay the same until OverdueAt, and be overdue from then on.
		if beforeDeadline := health.Of(s.Backups, sources, s.Cluster, h.OverdueAt.Add(-time.Second)); !reflect.DeepEqual(beforeDeadline, h) {
			s.t.Fatalf("before %s the health changes to %+v", h.OverdueAt, beforeDeadline)
		}
		if atDeadline := health.Of(s.Backups, sources, s.Cluster, h.OverdueAt); atDeadline.State != health.Overdue {
			s.t.Fatalf("at %s the health is %+v, want overdue", h.OverdueAt, atDeadline)
		}
	}
	if s.recovery != nil {
		return h.WithRecovery(*s.recovery, s.Cluster)
	}
	return h
}

func formatPlan(p *Plan) string {
	d := p.Schedule.Decision
	if reflect.DeepEqual(d, schedule.Decision{}) {
		return "nothing\n"
	}
	var out strings.Builder
	if p.Prune.HasAction() {
		fmt.Fprintln(&out, strings.TrimSpace(fmt.Sprintf("%s %v: %s", p.Prune.Decision.Action, p.Prune.Decision.Backups, cure.Format(p.Prune.Decision.Message))))
	}
	if check := p.Check.Decision; p.Check.HasAction() {
		fmt.Fprintf(&out, "%s %s: %s\n", check.Action, check.Backup, cure.Format(check.Message))
	}
	if p.Schedule.HasAction() {
		fmt.Fprintf(&out, "%s %s: %s\n", d.Action, d.Backup, cure.Format(d.ActionMessage))
	}
	if r := p.Prune.Report; r.Reason != "" {
		fmt.Fprintf(&out, "%s\n    %s\n", r.Reason, cure.Format(r.Message))
	}
	fmt.Fprintf(&out, "Scheduled=%v %s", d.Scheduled, d.Reason)
	if d.Warn {
		out.WriteString(" warning")
	}
	if d.RequeueAfter > 0 {
		fmt.Fprintf(&out, " after=%s", d.RequeueAfter)
	}
	fmt.Fprintf(&out, "\n    %s\n", cure.Format(d.Message))
	return out.String()
}

func formatHealth(h health.Health) string {
	state := string(h.State)
	if h.State == health.Unknown {
		state = "Unknown"
	}
	if !h.OverdueAt.IsZero() {
		state += " until " + summary.FormatTime(h.OverdueAt)
	}
	if h.Check != "" && h.LastVerifiedName != "" {
		state += ", check " + string(h.Check)
	}
	return fmt.Sprintf("%s\n    %s\n", state, cure.Format(h.Message))
}

func mustParseCron(t *testing.T, slots, zone string) *timetable.Cron {
	t.Helper()
	c, err := timetable.Parse(slots, zone)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func mustParseTime(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse("2006-01-02T15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}

func mustParseDuration(t *testing.T, text string) time.Duration {
	t.Helper()
	d, err := time.ParseDuration(text)
	if err != nil {
		t.Fatal(err)
	}
	return d
}
