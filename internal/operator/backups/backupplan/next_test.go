package backupplan

import (
	"cmp"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/test/cure"
)

// TestStories verifies the decisions in testdata/*.txt. The input of each `next` command lists the differences from a
// newly created backup of a healthy cluster.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			o := Observation{
				Name: "nightly", StoreName: "main", Location: "s3://bucket/prod/demo/nightly",
				Cluster: Cluster{Name: "demo", Found: true, Formed: true, HasQuorum: true},
			}
			for _, arg := range d.CmdArgs {
				if err := o.applyInput(arg.Key, strings.Join(arg.Vals, ",")); err != nil {
					d.Fatalf(t, "%s: %v", arg.Key, err)
				}
			}
			for line := range strings.Lines(d.Input) {
				key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
				if err := o.applyInput(key, value); err != nil {
					d.Fatalf(t, "%s: %v", line, err)
				}
			}
			for _, j := range []*Job{&o.SaveJob, &o.EraseJob, o.LateFindJob, &cmp.Or(o.Inherited, &Inherited{}).FindJob} {
				if j != nil { // The inputs have put the pod's report into Result.
					report := j.Result
					j.Result = nil
					j.Conclude(report, report)
				}
			}
			return formatDecision(Next(o))
		})
	})
}

func (o *Observation) applyInput(key, value string) (err error) {
	ensureResult := func(j *Job) *backupformat.Result {
		if j.Result == nil {
			j.Result = &backupformat.Result{}
		}
		return j.Result
	}
	switch key {
	case "deleting":
		o.Deleting = true
	case "delete-data":
		o.DeleteData = value
	case "inherited":
		o.Inherited = &Inherited{Reference: backupformat.ParseReference(value)}
	case "adopted":
		o.Inherited.Adopted = true
	case "awaits-cluster":
		o.Inherited.AwaitsCluster = true
	case "finding":
		o.Inherited.FindJob = Job{Name: "nightly-find", State: state.JobState(value)}
	case "finding-told":
		why, message, _ := strings.Cut(value, ": ")
		o.Inherited.FindJob.Result = &backupformat.Result{Reason: backupformat.Reason(why), Message: message}
	case "found":
		ensureResult(&o.Inherited.FindJob).Find.Manifest = &backupformat.Manifest{Revision: 2, CreatedAt: time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)}
	case "late-find":
		o.LateFindJob = &Job{State: state.JobState(value)}
	case "late-found":
		o.LateFindJob = &Job{State: state.JobSucceeded, Result: &backupformat.Result{Find: backupformat.FindResult{Manifest: &backupformat.Manifest{Revision: 42}}}}
	case "name-reused":
		ensureResult(&o.SaveJob).Save.NameReused = true
	case "differing":
		ensureResult(&o.SaveJob).Save.Differing = etcd.MemberName(value)
	case "too-late":
		o.Schedule, o.TooLate = "daily", true
	case "touched":
		o.MaybePartlyDeleted = true
	case "begun":
		o.Started = true
	case "outcome":
		o.Outcome = Outcome(value)
	case "within":
		o.VolumeProblem = &state.Problem{Reason: reason.MembersVolume, Message: "The store is on a volume of EtcdCluster " + value}
	case "missing":
		o.SecretProblem = &state.Problem{Reason: reason.SecretInvalid, Message: value}
	case "no-cluster":
		o.Cluster.Found = false
	case "unformed":
		o.Cluster.Formed = false
	case "awaits-check":
		o.Cluster.AwaitsCheck = true
	case "has-finding":
		o.Cluster.HasFinding = true
	case "scheduled":
		o.Schedule = "daily"
	case "fenced":
		o.Cluster.Fenced = true
	case "moved":
		o.Cluster.Hibernated, o.Cluster.MovedAway = true, true
	case "hibernated":
		o.Cluster.Hibernated = true
	case "replaced":
		o.ReplacedByRestore = value
	case "without-quorum":
		o.WithoutQuorum = true
	case "no-quorum":
		o.Cluster.HasQuorum, o.Cluster.QuorumMessage = false, value
	case "quorum-unknown":
		o.Cluster.HasQuorum, o.Cluster.QuorumUnknown, o.Cluster.QuorumMessage = false, true, value
	case "needed-by":
		o.NeededBy = value
	case "writing":
		o.SaveJob.State, o.Started = state.JobState(value), true
	case "ending":
		o.SaveJob.Terminating = true
	case "cause":
		o.SaveJob.TimedOut = value == "DeadlineExceeded"
	case "trouble":
		o.SaveJob.PodProblem = value
	case "attempts":
		o.SaveJob.Attempts, err = strconv.Atoi(value)
	case "told":
		why, message, _ := strings.Cut(value, ": ")
		ensureResult(&o.SaveJob).Reason, ensureResult(&o.SaveJob).Message = backupformat.Reason(why), message
	case "verified":
		ensureResult(&o.SaveJob).Save.Manifest = &backupformat.Manifest{Revision: 42, Verification: backupformat.Verification(value)}
	case "confirmed":
		ensureResult(&o.SaveJob).Save.Manifest.ConfirmedBy = value
	case "erasing":
		o.EraseJob.Name, o.EraseJob.State = "nightly-delete", state.JobState(value)
	case "erasing-told":
		ensureResult(&o.EraseJob).Message = value
	case "erasing-reason":
		ensureResult(&o.EraseJob).Reason = backupformat.Reason(value)
	case "erasing-trouble":
		o.EraseJob.PodProblem = value
	default:
		err = fmt.Errorf("unknown key")
	}
	return err
}

func formatDecision(d Decision) string {
	if reflect.DeepEqual(d, Decision{}) {
		return "nothing\n"
	}
	words := []string{string(d.Reason)}
	if d.Action != None {
		words = append([]string{string(d.Action)}, words...)
	}
	if d.Outcome != "" {
		words = append(words, "outcome="+string(d.Outcome))
	}
	if d.Manifest != nil {
		words = append(words, "manifest")
	}
	if d.Warn {
		words = append(words, "warning")
	}
	return strings.Join(words, " ") + "\n    " + cure.Format(d.Message) + "\n"
}
