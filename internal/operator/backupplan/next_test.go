package backupplan

import (
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestStories: what is decided about a backup, situation by situation. The
// arguments of `next` say how it differs from a backup that was just applied
// to a cluster that serves.
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			o := Observation{
				Name: "nightly", Location: "s3://bucket/prod/demo/nightly",
				Cluster: Cluster{Name: "demo", Found: true, Formed: true, HasQuorum: true},
			}
			for _, arg := range d.CmdArgs {
				if err := o.tell(arg.Key, strings.Join(arg.Vals, ",")); err != nil {
					d.Fatalf(t, "%s: %v", arg.Key, err)
				}
			}
			for line := range strings.Lines(d.Input) {
				key, value, _ := strings.Cut(strings.TrimSpace(line), " ")
				if err := o.tell(key, value); err != nil {
					d.Fatalf(t, "%s: %v", line, err)
				}
			}
			return show(Next(o))
		})
	})
}

func (o *Observation) tell(key, value string) (err error) {
	told := func(j *Job) *backupformat.Result {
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
	case "touched":
		o.Touched = true
	case "begun":
		o.Begun = true
	case "outcome":
		o.Outcome = Outcome(value)
	case "within":
		o.Within = value
	case "missing":
		o.Missing = value
	case "no-cluster":
		o.Cluster.Found = false
	case "unformed":
		o.Cluster.Formed = false
	case "hibernated":
		o.Cluster.Hibernated = true
	case "replaced":
		o.Replaced = value
	case "without-quorum":
		o.WithoutQuorum = true
	case "no-quorum":
		o.Cluster.HasQuorum, o.Cluster.QuorumMessage = false, value
	case "quorum-unknown":
		o.Cluster.HasQuorum, o.Cluster.QuorumUnknown, o.Cluster.QuorumMessage = false, true, value
	case "needed-by":
		o.NeededBy = value
	case "writing":
		o.Writing.State, o.Begun = JobState(value), true
	case "ending":
		o.Writing.Ending = true
	case "cause":
		o.Writing.Cause = value
	case "trouble":
		o.Writing.Trouble = value
	case "attempts":
		o.Writing.Attempts, err = strconv.Atoi(value)
	case "told":
		reason, message, _ := strings.Cut(value, ": ")
		told(&o.Writing).Reason, told(&o.Writing).Message = backupformat.Reason(reason), message
	case "verified":
		told(&o.Writing).Manifest = &backupformat.Manifest{Revision: 42, Verification: backupformat.Verification(value)}
	case "confirmed":
		told(&o.Writing).Manifest.ConfirmedBy = value
	case "erasing":
		o.Erasing.Name, o.Erasing.State = "nightly-delete", JobState(value)
	case "erasing-told":
		told(&o.Erasing).Message = value
	case "erasing-reason":
		told(&o.Erasing).Reason = backupformat.Reason(value)
	case "erasing-trouble":
		o.Erasing.Trouble = value
	default:
		err = fmt.Errorf("unknown key")
	}
	return err
}

func show(d Decision) string {
	if d == (Decision{}) {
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
	return strings.Join(words, " ") + "\n    " + d.Message + "\n"
}
