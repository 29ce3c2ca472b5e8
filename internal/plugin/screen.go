package plugin

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"
)

// width is where lines end: a terminal at night may be a small one.
const width = 100

// print shows one cluster: what is wrong and what to do first, then the rest.
func (s Summary) print(out io.Writer) {
	state := "is not Ready"
	switch {
	case s.Stalled:
		state = "is stalled: action required"
	case s.Ready:
		state = "is Ready"
	}
	fmt.Fprintf(out, "%s in namespace %s %s.\n\n", s.Name, s.Namespace, state)
	paragraph(out, "Now", cmp.Or(s.Reason, "Unknown")+": "+s.Message)
	paragraph(out, "Next step", s.Next)
	fmt.Fprintln(out)
	if len(s.Members) > 0 {
		s.printMembers(out)
		fmt.Fprintln(out)
	}
	paragraph(out, "Quorum", s.quorum())
	paragraph(out, "Version", s.version())
	if len(s.Alarms) > 0 {
		paragraph(out, "Alarms", strings.Join(s.Alarms, ", ")+". See docs/maintenance.md for NOSPACE and docs/replace-member.md for CORRUPT.")
	} else if s.Unasked == "" {
		paragraph(out, "Alarms", "none")
	}
	if s.Unasked != "" {
		paragraph(out, "Not shown", "alarms and database sizes, because etcd could not be queried: "+s.Unasked)
	}
	paragraph(out, "Certificates", s.Certificates)
	paragraph(out, "Security", s.Security)
	backups := cmp.Or(s.Backups, s.scope.addTo("None, and none is scheduled. To create one: kubectl quorate backup "+s.Name))
	if s.NextBackup != nil {
		backups += " The next one starts at " + s.NextBackup.UTC().Format(time.RFC3339) + "."
	}
	paragraph(out, "Backups", backups)
}

func (s Summary) quorum() string {
	switch {
	case s.Quorum == "":
		return "not reported yet"
	case s.Leader == "":
		return s.Quorum + " voters are healthy; there is no leader"
	}
	return s.Quorum + " voters are healthy; " + s.Leader + " is the leader"
}

func (s Summary) version() string {
	if s.Version == s.Wanted || s.Version == "" {
		return "etcd " + s.Wanted
	}
	return fmt.Sprintf("etcd %s, changing to %s", s.Version, s.Wanted)
}

func (s Summary) printMembers(out io.Writer) {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "MEMBER\tROLE\tVERSION\tDATABASE\tREADY\tID")
	for _, m := range s.Members {
		database := "-"
		if m.Size > 0 {
			database = fmt.Sprintf("%s, %s in use", amount(m.Size), amount(m.InUse))
		}
		fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\t%s\n", m.Name, cmp.Or(m.Role, "-"), cmp.Or(m.Version, "-"), database, yesNo(m.Ready), cmp.Or(m.ID, "-"))
	}
	_ = table.Flush()
	for _, m := range s.Members {
		if m.Message != "" {
			paragraph(out, m.Name, m.Message)
		}
	}
}

// printAll shows each cluster on a line, and below what is stalled.
func printAll(out io.Writer, all []Summary, namespaces bool) {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	row := func(namespace string, cells ...string) {
		if namespaces {
			cells = append([]string{namespace}, cells...)
		}
		fmt.Fprintln(table, strings.Join(cells, "\t"))
	}
	row("NAMESPACE", "NAME", "READY", "QUORUM", "LEADER", "VERSION", "REASON")
	for _, s := range all {
		now := s.Reason
		if s.Stalled {
			now += " (stalled)"
		}
		row(s.Namespace, s.Name, yesNo(s.Ready), cmp.Or(s.Quorum, "-"), cmp.Or(s.Leader, "-"), cmp.Or(s.Version, "-"), now)
	}
	_ = table.Flush()
	for _, s := range all {
		if !s.Stalled {
			continue
		}
		name := s.Name
		if namespaces {
			name = s.Namespace + "/" + name
		}
		fmt.Fprintln(out)
		paragraph(out, name, s.Message)
		paragraph(out, "Next step", s.Next)
	}
}

func yesNo(is bool) string {
	if is {
		return "yes"
	}
	return "no"
}

// paragraph prints a word and what belongs to it, in lines that fit.
func paragraph(out io.Writer, head, text string) {
	if text == "" {
		return
	}
	const indent = 14
	line := fmt.Sprintf("%-*s", indent, head)
	if len(head) >= indent {
		line = head + " "
	}
	used := false
	for _, word := range words(text) {
		if used && len(line)+1+len(word) > width {
			fmt.Fprintln(out, line)
			line, used = strings.Repeat(" ", indent), false
		}
		if used {
			line += " "
		}
		line += word
		used = true
	}
	fmt.Fprintln(out, line)
}

// words keeps a command at the end in one piece, so that it can be copied.
func words(text string) []string {
	command := finalCommand(text)
	if command == "" {
		return strings.Fields(text)
	}
	return append(strings.Fields(strings.TrimSuffix(text, command)), command)
}

// amount is a number of bytes for people.
func amount(n int64) string {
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
