package drill

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // The stories must not depend on the time zone database of the host.

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/test/cure"
)

// TestStories verifies the decisions in testdata/*.txt. Run it with -rewrite to update the
// expected output. `next` prints the decision for the drills of the schedule
// nightly of the cluster demo, created 2026-11-20T00:00, with a drill every 24h, at the
// time `now`. Each input line changes this default:
//
//	unasked  suspended  no-cluster    slots 0 4 * * 0     malformed drill.schedule ..
//	since 2026-11-28T10:00            made 2026-11-28T00:00
//	backup NAME CREATED [unproven]    other NAME          ended NAME
//	begun NAME BACKUP STARTED         the drill recorded in the status
//	cluster NAME BACKUP STARTED [leaving] [serving=..]
//	outdated                          the inputs have changed since the last drill
//	awaits-store                      a backup runs, or the store is not checked
//	request VALUE                     the pending request
//	failed WORDS                      waiting WORDS       damaged WORDS       stalled WORDS
//	promised REVISION COMPACT HASH    member NAME REVISION COMPACT HASH
//	sha BACKEDUP RESTORED             behind              compacted           archived
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			if d.Cmd != "next" {
				d.Fatalf(t, "unknown command %q", d.Cmd)
			}
			var nowArg string
			d.ScanArgs(t, "now", &nowArg)
			created := mustParseTime(t, "2026-11-20T00:00")
			slots, err := timetable.NewInterval(24*time.Hour, created)
			if err != nil {
				t.Fatal(err)
			}
			s := &story{t: t, Observation: Observation{
				Enabled: true, StoreName: "main", Timeout: time.Hour, Created: created, Cluster: Cluster{Name: "demo", Found: true},
				Drill: timetable.Spec{Schedule: "nightly", UID: "uid", Slots: slots},
			}}
			for line := range strings.Lines(d.Input) {
				s.applyInput(strings.Fields(line))
			}
			return formatDecision(s.decide(mustParseTime(t, nowArg)))
		})
	})
}

type story struct {
	Observation
	t *testing.T
}

func (s *story) applyInput(words []string) {
	value := strings.Join(words[1:], " ")
	switch words[0] {
	case "unasked":
		s.Enabled = false
	case "suspended":
		s.Drill.Suspended = true
	case "unwell":
		s.Cluster.NotReady = true
	case "no-cluster":
		s.Cluster.Found = false
	case "slots":
		slots, err := timetable.Parse(value, "")
		if err != nil {
			s.t.Fatal(err)
		}
		s.Drill.Slots = slots
	case "malformed":
		s.SpecError, s.Drill.Slots = message.New("spec."+value), nil
	case "since":
		s.EffectiveSince = mustParseTime(s.t, value)
	case "made":
		s.StartedSlots = append(s.StartedSlots, mustParseTime(s.t, value))
	case "backup":
		s.Backups = append(s.Backups, timetable.Backup{Name: words[1], Created: mustParseTime(s.t, words[2]), Verified: len(words) == 3})
	case "other":
		s.OtherClusters = append(s.OtherClusters, value)
	case "ended":
		s.LastFinished = value
	case "outdated":
		s.LastOutdated = true
	case "awaits-store":
		s.AwaitsStore = true
	case "request":
		s.Request = value
	case "begun":
		s.ActiveRun = &Run{Name: words[1], Backup: words[2], Started: mustParseTime(s.t, words[3])}
	default:
		s.applyClusterInput(words, value)
	}
}

func (s *story) applyClusterInput(words []string, value string) {
	switch words[0] {
	case "cluster":
		s.TempCluster = &TempCluster{Run: Run{Name: words[1], Backup: words[2], Started: mustParseTime(s.t, words[3])}}
		for _, word := range words[4:] {
			if at, ok := strings.CutPrefix(word, "serving="); ok {
				s.TempCluster.ServingSince = mustParseTime(s.t, at)
			}
			s.TempCluster.Deleting = s.TempCluster.Deleting || word == "leaving"
		}
	case "failed":
		s.TempCluster.FailureMessage = message.New(value)
	case "damaged":
		s.TempCluster.FailureMessage = message.New(value, advice.AuditStore, advice.ExcludeAtBootstrap.Proven())
		s.TempCluster.NeedsNewBackup = true
	case "stalled":
		s.TempCluster.WaitMessage, s.TempCluster.IsStalled = value, true
	case "waiting":
		s.TempCluster.WaitMessage = value
	case "sha":
		s.ensureComparison().BackupSHA256, s.ensureComparison().RestoredSHA256 = words[1], words[2]
	case "archived":
		s.ensureComparison().VerifiedSegments = 12
	case "behind":
		s.ensureComparison().Behind = true
	case "compacted":
		s.ensureComparison().Compacted = true
	case "promised":
		h := s.parseHash(words[1:])
		s.ensureComparison().ExpectedHash = &h
	case "member":
		s.ensureComparison().MemberHashes[words[1]] = s.parseHash(words[2:])
	default:
		s.t.Fatalf("unknown line %q", words)
	}
}

// ensureComparison returns the Comparison of the temporary cluster, and creates it if necessary.
func (s *story) ensureComparison() *Comparison {
	if s.TempCluster.Comparison == nil {
		s.TempCluster.Comparison = &Comparison{MemberHashes: map[string]Hash{}}
	}
	return s.TempCluster.Comparison
}

func (s *story) parseHash(words []string) (h Hash) {
	if _, err := fmt.Sscan(strings.Join(words, " "), &h.Revision, &h.CompactRevision, &h.Hash); err != nil {
		s.t.Fatal(err)
	}
	return h
}

// decide calls Next. It verifies that Next is deterministic, does not repeat an action, and does not start a second drill.
func (s *story) decide(now time.Time) Decision {
	d := Next(s.Observation, now)
	if repeated := Next(s.Observation, now); !reflect.DeepEqual(repeated, d) {
		s.t.Fatalf("Next is not deterministic: got %+v and %+v", d, repeated)
	}
	following := Next(s.AfterAction(d, now), now)
	if d.Action != None && following.Action == d.Action || d.Action != None && following.Action == Begin {
		s.t.Fatalf("action %s must not be followed by %s", d.Action, following.Action)
	}
	return d
}

func formatDecision(d Decision) string {
	if reflect.DeepEqual(d, Decision{}) {
		return "nothing\n"
	}
	var out strings.Builder
	if !d.Refusal.IsEmpty() {
		fmt.Fprintf(&out, "refused: %s\n", cure.Format(d.Refusal))
	}
	if d.Reason == "" {
		return out.String()
	}
	if d.Request != "" {
		fmt.Fprintf(&out, "for %s\n", d.Request)
	}
	if d.Action == Record {
		d.ActionMessage = cure.Format(d.Outcome.Message)
	}
	if d.Action != None {
		fmt.Fprintf(&out, "%s %s of %s: %s\n", d.Action, d.Name, d.Backup, d.ActionMessage)
	}
	if d.Action == Record {
		fmt.Fprintf(&out, "    %s", d.Outcome.Result)
		if d.Outcome.Duration > 0 {
			fmt.Fprintf(&out, " in %s", d.Outcome.Duration)
		}
		out.WriteString("\n")
	}
	fmt.Fprintf(&out, "%s", d.Reason)
	if d.Warn {
		out.WriteString(" warning")
	}
	if d.RequeueAfter > 0 {
		fmt.Fprintf(&out, " after=%s", d.RequeueAfter)
	}
	fmt.Fprintf(&out, "\n    %s\n", cure.Format(d.Message))
	return out.String()
}

func mustParseTime(t *testing.T, text string) time.Time {
	t.Helper()
	at, err := time.Parse("2006-01-02T15:04", text)
	if err != nil {
		t.Fatal(err)
	}
	return at
}
