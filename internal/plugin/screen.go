package plugin

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
)

// lineWidth is the column at which text is wrapped, so that it fits a small terminal.
const lineWidth = 100

// print writes the status of one cluster, starting with its current state and the user's next step.
func (s Summary) print(out io.Writer) {
	state := "is not Ready"
	switch {
	case s.Stalled:
		state = "is stalled: action required"
	case s.Ready:
		state = "is Ready"
	}
	fmt.Fprintf(out, "%s in namespace %s %s.\n\n", s.Name, s.Namespace, state)
	printParagraph(out, "Now", cmp.Or(s.Reason, "Unknown")+": "+s.Message)
	printParagraph(out, "Next step", s.NextStep)
	fmt.Fprintln(out)
	if len(s.Members) > 0 {
		s.printMembers(out)
		fmt.Fprintln(out)
	}
	printParagraph(out, "Quorum", s.formatQuorum())
	printParagraph(out, "Version", s.formatVersion())
	if len(s.Alarms) > 0 {
		printParagraph(out, "Alarms", fmt.Sprintf("%s. See %s for NOSPACE and %s for CORRUPT.",
			strings.Join(s.Alarms, ", "), docsURL("maintenance.md"), docsURL("replace-member.md")))
	} else if s.QueryError == "" {
		printParagraph(out, "Alarms", "none")
	}
	if s.QueryError != "" {
		printParagraph(out, "Not shown", "alarms and database sizes, because etcd could not be queried: "+s.QueryError)
	}
	printParagraph(out, "Certificates", s.Certificates)
	printParagraph(out, "Security", s.Security)
	backups := cmp.Or(s.Backups, s.targetFlags.addToCommands("None, and none is scheduled. To create one: kubectl quorate backup "+s.Name))
	if s.NextBackup != nil {
		backups += " The next one starts at " + s.NextBackup.UTC().Format(time.RFC3339) + "."
	}
	printParagraph(out, "Backups", backups)
}

func (s Summary) formatQuorum() string {
	switch {
	case s.Quorum == "":
		return "not reported yet"
	case s.Leader == "":
		return s.Quorum + " voters are healthy; there is no leader"
	}
	return s.Quorum + " voters are healthy; " + s.Leader + " is the leader"
}

func (s Summary) formatVersion() string {
	if s.Version == s.DesiredVersion || s.Version == "" {
		return "etcd " + s.DesiredVersion
	}
	return fmt.Sprintf("etcd %s, changing to %s", s.Version, s.DesiredVersion)
}

func (s Summary) printMembers(out io.Writer) {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "MEMBER\tROLE\tVERSION\tDATABASE\tREADY\tID")
	for _, m := range s.Members {
		database := "-"
		if m.Size > 0 {
			database = fmt.Sprintf("%s, %s in use", formatBytes(m.Size), formatBytes(m.InUse))
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", m.Name, cmp.Or(m.Role, "-"), cmp.Or(m.Version, "-"), database, yesNo(m.Ready), cmp.Or(m.ID, "-"))
	}
	_ = table.Flush()
	for _, m := range s.Members {
		if m.Message != "" {
			printParagraph(out, "Not ready", m.Message)
		}
	}
}

// printClusterTable prints one row for each cluster, followed by the details of the stalled clusters.
func printClusterTable(out io.Writer, summaries []Summary, showNamespace bool) {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	printRow := func(namespace string, cells ...string) {
		if showNamespace {
			cells = append([]string{namespace}, cells...)
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	printRow("NAMESPACE", "NAME", "READY", "QUORUM", "LEADER", "VERSION", "REASON")
	for _, s := range summaries {
		reasonCell := s.Reason
		if s.Stalled {
			reasonCell += " (stalled)"
		}
		printRow(s.Namespace, s.Name, yesNo(s.Ready), cmp.Or(s.Quorum, "-"), cmp.Or(s.Leader, "-"), cmp.Or(s.Version, "-"), reasonCell)
	}
	_ = table.Flush()
	for _, s := range summaries {
		if !s.Stalled {
			continue
		}
		name := s.Name
		if showNamespace {
			name = s.Namespace + "/" + name
		}
		fmt.Fprintln(out)
		printParagraph(out, name, s.Message)
		printParagraph(out, "Next step", s.NextStep)
	}
}

func yesNo(value bool) string {
	if value {
		return "yes"
	}
	return "no"
}

// printParagraph prints a label and its text, wrapped at lineWidth. It prints nothing if the text is empty.
func printParagraph(out io.Writer, label, text string) {
	if text == "" {
		return
	}
	const indent = 14
	line := fmt.Sprintf("%-*s", indent, label)
	if len(label) >= indent {
		line = label + " "
	}
	lineHasWords := false
	for _, word := range splitWords(text) {
		if lineHasWords && len(line)+1+len(word) > lineWidth {
			fmt.Fprintln(out, line)
			line, lineHasWords = strings.Repeat(" ", indent), false
		}
		if lineHasWords {
			line += " "
		}
		line += word
		lineHasWords = true
	}
	fmt.Fprintln(out, line)
}

// splitWords splits text at spaces, but keeps a trailing command in one piece so that it can be copied.
func splitWords(text string) []string {
	command := trailingCommand(text)
	if command == "" {
		return strings.Fields(text)
	}
	return append(strings.Fields(strings.TrimSuffix(text, command)), command)
}

// formatBytes formats a number of bytes with a binary unit, such as "7.5 MiB".
func formatBytes(n int64) string {
	const units = "KMGT"
	if n < 1024 {
		return fmt.Sprintf("%d B", n)
	}
	value, unit := float64(n)/1024, 0
	for ; value >= 1024 && unit < len(units)-1; unit++ {
		value /= 1024
	}
	if value >= 10 {
		return fmt.Sprintf("%.0f %ciB", value, units[unit])
	}
	return fmt.Sprintf("%.1f %ciB", value, units[unit])
}
