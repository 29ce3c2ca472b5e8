package inspect

import (
	"cmp"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/explorer/health"
	"github.com/quorate/quorate/internal/lib/etcdsettings"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/output"
)

func (s Summary) describeState() string {
	switch {
	case s.Stalled:
		return "is stalled: action required"
	case s.Ready && s.isRestoreStalled:
		return "is Ready, but its restore is stalled"
	case s.Ready && s.OldNamesProblem != "":
		return "is Ready, but its old names are broken"
	case s.Ready && s.BackupProblem != "":
		return "is Ready, but its backups are not healthy"
	case s.Ready:
		return "is Ready"
	case s.quorumCondition.Reason == string(reason.CheckingColdStart):
		return "serves no client until its data is checked"
	case s.quorumCondition.Status == metav1.ConditionTrue:
		return "is not Ready, but has a quorum"
	}
	return "is not Ready"
}

// print writes the status of one cluster, starting with its current state and the user's next step.
func (s Summary) print(out io.Writer) {
	fmt.Fprintf(out, "%s in namespace %s %s.\n\n", s.Name, s.Namespace, s.describeState())
	details := s.printNextStep(out)
	fmt.Fprintln(out)
	if len(s.Members) > 0 {
		s.printMembers(out)
		fmt.Fprintln(out)
	}
	output.PrintParagraph(out, "Quorum", s.formatQuorum())
	output.PrintParagraph(out, "Version", s.formatVersion())
	output.PrintParagraph(out, "Timeline", strings.TrimSuffix(s.Timeline+", "+s.TimelineOrigin, ", "))
	isLarge := slices.ContainsFunc(s.Members, func(m MemberSummary) bool { return m.Quota > 0 && m.Size > m.Quota/2 })
	if isLarge && s.CompactsHistory && s.Reason == string(reason.Steady) {
		output.PrintParagraph(out, "Database", fmt.Sprintf(
			"Its size includes history, which Quorate compacts in time. Live keys take less than %d%% of the quota.", etcdsettings.NearlyFullPercent))
	}
	if len(s.Alarms) == 1 && strings.HasPrefix(s.Alarms[0], health.AlarmMove) {
		output.PrintParagraph(out, "Alarms", s.Alarms[0]+": a move has stopped the writes. etcdctl shows that as CORRUPT, but no data is damaged.")
	} else if len(s.Alarms) > 0 {
		output.PrintParagraph(out, "Alarms", strings.Join(s.Alarms, ", "))
	} else if s.QueryError == "" {
		output.PrintParagraph(out, "Alarms", "none")
	}
	if s.QueryError != "" {
		output.PrintParagraph(out, "Not shown", "alarms, lag and database sizes, because etcd could not be queried: "+s.QueryError)
	}
	output.PrintParagraph(out, "EtcdUsers", s.formatUsers())
	for _, t := range details {
		t.print(out, "Advice")
	}
	for _, name := range slices.Sorted(maps.Keys(s.BackupProgress)) {
		output.PrintParagraph(out, "Backing up", units.WithProgress("EtcdBackup "+name+".", s.BackupProgress[name]))
	}
}

// printNextStep prints what happens now, and the most urgent problem with its advice. It returns the other topics.
func (s Summary) printNextStep(out io.Writer) (details []topic) {
	topics := s.listTopics()
	next, ownText := s.findNextStep(topics)
	output.PrintParagraph(out, topics[0].label, topics[0].text)
	output.PrintParagraph(out, "Progress", units.WithProgress("", s.Progress))
	label := "Next step"
	if next > 0 {
		label = "Advice"
	}
	output.PrintAdvice(out, label, topics[0].advice)
	for i, t := range topics[1:] {
		if i+1 == next || t.label == restoreLabel {
			t.print(out, "Next step")
		} else {
			details = append(details, t)
		}
	}
	output.PrintParagraph(out, "Next step", ownText)
	return details
}

func (s Summary) formatQuorum() string {
	switch {
	case s.Quorum == "":
		return "not reported yet"
	case s.quorumCondition.Status == metav1.ConditionUnknown: // Without an answer from etcd, the counts and the leader say nothing.
		return "Unknown. " + s.quorumCondition.Message
	case s.quorumCondition.Reason == string(reason.MemberNotReady), s.quorumCondition.Reason == string(reason.CheckingColdStart):
		return s.quorumCondition.Message
	case s.Leader == "":
		return s.Quorum + " voters are healthy; there is no leader"
	}
	return s.Quorum + " voters are healthy; " + s.Leader + " is the leader"
}

func (s Summary) formatVersion() string {
	switch version := cmp.Or(s.Version, s.DesiredVersion); {
	case len(s.VersionPath) > 0:
		return fmt.Sprintf("etcd %s, changing to %s", cmp.Or(s.Version, "not running"), strings.Join(s.VersionPath, ", then "))
	case s.AvailableVersion != "":
		return fmt.Sprintf("etcd %s (%s is available)", version, s.AvailableVersion)
	default:
		return "etcd " + version
	}
}

func (s Summary) printMembers(out io.Writer) {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "MEMBER\tROLE\tREADY\tLAG\tVERSION\tDATABASE\tQUOTA\tNODE\tID")
	for _, m := range s.Members {
		lag, database, quota := "-", "-", "-"
		if m.Lag != nil {
			lag = fmt.Sprint(*m.Lag)
		}
		if m.Quota > 0 {
			quota = fmt.Sprintf("%d%% of %s", 100*m.Size/m.Quota, units.FormatBytes(m.Quota))
		}
		if m.Size > 0 {
			database = fmt.Sprintf("%s, %s in use", units.FormatBytes(m.Size), units.FormatBytes(m.InUse))
		}
		cells := []string{m.Name, cmp.Or(m.Role, "-"), yesNo(m.Ready), lag, cmp.Or(m.Version, "-"), database, quota, cmp.Or(m.Node, "-"), cmp.Or(m.ID, "-")}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	_ = table.Flush()
	for _, m := range s.Members {
		if output.PrintParagraph(out, "Not ready", m.Message); m.Unanswered {
			output.PrintParagraph(out, "No answer", m.Name+" has not answered this command, although it was ready when the operator last asked.")
		}
	}
}

// printClusterTable prints one row for each cluster, followed by the details of the first stalled clusters.
func printClusterTable(out io.Writer, summaries []Summary, showNamespace bool) {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	printRow := newRowPrinter(table, showNamespace)
	printRow("NAMESPACE", "NAME", "STATE", "QUORUM", "LEADER", "VERSION", "RECOVERY-POINT", "REASON")
	for _, s := range summaries {
		reasonCell := s.Reason
		if s.Stalled {
			reasonCell += " (stalled)"
		}
		if s.OldNamesProblem != "" {
			reasonCell += ", " + string(reason.OldNamesBroken)
		}
		if s.BackupProblem != "" {
			reasonCell += ", " + s.BackupProblem
		}
		if s.AgentProblem != "" && s.AgentProblem != s.Reason {
			reasonCell += ", " + s.AgentProblem
		}
		printRow(s.Namespace, s.Name, string(s.State), cmp.Or(s.Quorum, "-"), cmp.Or(s.Leader, "-"), cmp.Or(s.Version, "-"), s.Recovery.formatCell(), reasonCell)
	}
	_ = table.Flush()
	stalled := slices.DeleteFunc(slices.Clone(summaries), func(s Summary) bool { return !s.Stalled })
	for i, s := range stalled {
		if i == maxExplained {
			fmt.Fprintf(out, "\nMore clusters are stalled. To see the next one: %s\n", s.targetFlags.AddToCommands("kubectl quorate status "+s.Name))
			break
		}
		name := s.Name
		if showNamespace {
			name = s.Namespace + "/" + name
		}
		fmt.Fprintln(out)
		output.PrintParagraph(out, name, s.Message)
		output.PrintAdvice(out, "Next step", s.listTopics()[0].advice)
	}
}

func yesNo(value bool) string {
	if value {
		return "yes"
	}
	return "no"
}

// newRowPrinter returns a function that writes a row of a table whose first column is optional.
func newRowPrinter(table io.Writer, showNamespace bool) func(namespace string, cells ...string) {
	return func(namespace string, cells ...string) {
		if showNamespace {
			cells = append([]string{namespace}, cells...)
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
}
