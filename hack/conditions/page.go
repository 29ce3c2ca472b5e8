package main

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// section is one heading with its table. Files are read in this order, and of two reasons with one value the first counts.
type section struct {
	heading, text string
	files         []string
	// names says which constants of the files are meant, by the beginning of their names.
	names []string
}

const (
	inCluster = "api/v1alpha1/conditions.go"
	inBackup  = "api/v1alpha1/etcdbackup.go"
)

var sections = []section{
	{"EtcdCluster", "", []string{inCluster}, []string{"Condition"}},
	{
		"", "The reason of `Ready` is also in the column REASON of `kubectl get etcd`.",
		[]string{"api/reason/cluster.go"}, allConstants,
	},
	{
		"Why a member does not start", "These reasons are in the message of the condition, behind the name of the member.",
		[]string{"internal/member/memberapi/report.go", "internal/member/memberapi/step.go"}, reasons,
	},
	{"EtcdRestore", "Its condition is `Complete`. While it is carried out, it has the reasons of the EtcdCluster, too.", []string{"api/reason/restore.go"}, allConstants},
	{"EtcdBackup", "", []string{inBackup}, []string{"Condition"}},
	{"", "", []string{"internal/operator/backupplan/decision.go"}, reasons},
	{"", "When the Job of a backup or a restore fails, it says why:", []string{"internal/backup/backupformat/reason.go"}, allConstants},
	{"EtcdBackupSchedule", "", []string{"api/v1alpha1/etcdbackupschedule.go"}, []string{"Condition"}},
	{"", "`Healthy` has the reasons of the EtcdCluster's `BackupHealthy`.", []string{"internal/operator/backupplan/series/decision.go", "internal/operator/backupplan/schedule/decision.go", "internal/operator/backupplan/drill/decision.go"}, reasons},
}

var (
	reasons      = []string{"Reason", "reason"}
	allConstants = []string{""}
)

const introduction = `# Conditions and reasons

` + "`kubectl describe`" + ` shows the conditions of an object. Each has a reason, and a message that says what happens, why, and what to do.
This page lists them all. ` + "`make generate`" + ` writes it from the code; [observe.md](observe.md) says where to begin.
`

// write returns the page for the checkout in a folder.
func write(root string) ([]byte, error) {
	var out bytes.Buffer
	out.WriteString(introduction)
	for _, s := range sections {
		if s.heading != "" {
			fmt.Fprintf(&out, "\n## %s\n", s.heading)
		}
		if s.text != "" {
			fmt.Fprintf(&out, "\n%s\n", s.text)
		}
		all, err := s.read(root)
		if err != nil {
			return nil, err
		}
		if slices.Equal(s.names, []string{"Condition"}) {
			out.WriteString("\n| Condition | Meaning |\n| --- | --- |\n")
			for _, c := range all {
				fmt.Fprintf(&out, "| `%s` | %s |\n", c.value, c.meaning)
			}
			continue
		}
		out.WriteString("\n| Reason | Meaning | What to do |\n| --- | --- | --- |\n")
		for _, c := range all {
			fmt.Fprintf(&out, "| `%s` | %s | %s |\n", c.value, c.meaning, c.next)
		}
	}
	return out.Bytes(), nil
}

// read returns what a section lists, in alphabetical order: people come with a word.
func (s section) read(root string) ([]constant, error) {
	var all []constant
	for _, file := range s.files {
		found, err := constants(root, file)
		if err != nil {
			return nil, err
		}
		for _, c := range found {
			meant := slices.ContainsFunc(s.names, func(prefix string) bool { return strings.HasPrefix(c.name, prefix) })
			if !meant || slices.ContainsFunc(all, func(other constant) bool { return other.value == c.value }) {
				continue
			}
			if c.meaning == "" {
				return nil, fmt.Errorf("%s has no comment `// %s: ...` in %s: say when it appears, and after `Next:` what to do", c.name, c.name, file)
			}
			all = append(all, c)
		}
	}
	slices.SortFunc(all, func(a, b constant) int { return strings.Compare(a.value, b.value) })
	return all, nil
}

var (
	lower = regexp.MustCompile(`^(spec\.|etcd\b|cert-manager\b)`)
	link  = regexp.MustCompile(`docs/([a-z-]+\.md)(#[a-z-]+)?`)
	words = regexp.MustCompile(`\b((spec|status)\.[A-Za-z.]+[A-Za-z]|etcd\.quorate\.dev/[a-z-]+|node\.kubernetes\.io/[a-z-]+|kubectl [a-z]+( [-a-zA-Z/]+)*|etcdctl [a-z]+( [a-zA-Z]+)*)`)
)

// markdown gives fields, commands and pages their form.
func markdown(text string) string {
	text = strings.ReplaceAll(text, "|", "\\|")
	if !lower.MatchString(text) {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	return link.ReplaceAllString(words.ReplaceAllString(text, "`$1`"), "[$1]($1$2)")
}
