package main

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// section is one table of the page, with an optional heading and text. Files are read in order. If two constants have
// the same value, the first one is used.
type section struct {
	heading, text string
	files         []string
	// prefixes selects the constants whose names start with one of these strings.
	prefixes []string
	// table qualifies the reasons in tests, as in "backup/QuorumLost". It is empty for a table of conditions.
	table string
}

const (
	clusterConditionsFile = "api/v1alpha1/conditions.go"
	backupConditionsFile  = "api/v1alpha1/etcdbackup.go"
)

var sections = []section{
	{"EtcdCluster", "", []string{clusterConditionsFile}, []string{"Condition"}, ""},
	{
		"", "The reason of `Ready` also appears in the REASON column of `kubectl get etcd`.",
		[]string{"api/reason/cluster.go"}, allConstants, "cluster",
	},
	{
		"Why a member does not start", "These reasons appear in the message of the condition, after the name of the member.",
		[]string{"internal/member/memberapi/report.go", "internal/member/memberapi/step.go"}, reasonPrefixes, "member",
	},
	{
		"EtcdRestore", "An EtcdRestore has the condition `Complete`. While the restore runs, the condition also uses the reasons of the EtcdCluster.",
		[]string{"api/reason/restore.go"}, allConstants, "restore",
	},
	{
		"EtcdUser", "An EtcdUser has the conditions `Ready` and `Stalled`. They also use `ClusterNotFound`, `Paused`, `Hibernated` and `NameTaken`. " +
			"`AuthReady` and `Ready` of an EtcdCluster use these reasons too.",
		[]string{"api/reason/user.go"}, allConstants, "user",
	},
	{
		"EtcdBackupStore", "An EtcdBackupStore has the condition `Ready`. It also uses `SecretInvalid`, `StoreVolumeMissing`, `MembersVolume`, " +
			"and the reasons of a failed [Job](#etcdbackup).",
		[]string{"api/reason/store.go"}, allConstants, "store",
	},
	{"EtcdBackup", "", []string{backupConditionsFile}, []string{"Condition"}, ""},
	{"", "", []string{"api/reason/backup.go", "internal/operator/backupplan/decision.go"}, reasonPrefixes, "backup"},
	{"", "When the Job of a backup or a restore fails, it reports one of these reasons:", []string{"internal/backup/backupformat/reason.go"}, allConstants, "job"},
	{"EtcdBackupSchedule", "", []string{"api/v1alpha1/etcdbackupschedule.go"}, []string{"Condition"}, ""},
	{"", "`Healthy` has the reasons of the EtcdCluster's `BackupHealthy`. " +
		"`Scheduled` repeats the reason of a failure from `Healthy`, `DrillSucceeded` or `Archiving`.", []string{
		"internal/operator/backupplan/series/decision.go",
		"internal/operator/backupplan/schedule/decision.go",
		"internal/operator/backupplan/drill/decision.go",
		"internal/operator/backupplan/archiving/decision.go",
	}, reasonPrefixes, "schedule"},
}

var (
	reasonPrefixes = []string{"Reason", "reason"}
	allConstants   = []string{""}
)

const introduction = `# Conditions and reasons

` + "`kubectl describe`" + ` shows the conditions of an object. Each has a reason, and a message that says what happens, why, and what to do.
This page lists them all. ` + "`make generate`" + ` generates it from the code. For an introduction, see [observe.md](observe.md).
`

// renderPage returns the page for the checkout in the directory root.
func renderPage(root string) ([]byte, error) {
	var out bytes.Buffer
	out.WriteString(introduction)
	for _, s := range sections {
		if s.heading != "" {
			fmt.Fprintf(&out, "\n## %s\n", s.heading)
		}
		if s.text != "" {
			fmt.Fprintf(&out, "\n%s\n", s.text)
		}
		constants, err := s.readConstants(root)
		if err != nil {
			return nil, err
		}
		if slices.Equal(s.prefixes, []string{"Condition"}) {
			out.WriteString("\n| Condition | Meaning |\n| --- | --- |\n")
			for _, c := range constants {
				fmt.Fprintf(&out, "| `%s` | %s |\n", c.value, c.meaning)
			}
			continue
		}
		out.WriteString("\n| Reason | Meaning | What to do |\n| --- | --- | --- |\n")
		for _, c := range constants {
			fmt.Fprintf(&out, "| `%s` | %s | %s |\n", c.value, c.meaning, c.advice)
		}
	}
	return out.Bytes(), nil
}

// readConstants returns the constants of the section, sorted by value so that readers can look them up. It returns an
// error for an undocumented constant.
func (s section) readConstants(root string) ([]constant, error) {
	var constants []constant
	for _, file := range s.files {
		declared, err := parseConstants(root, file)
		if err != nil {
			return nil, err
		}
		for _, c := range declared {
			selected := c.inReasonPackage || slices.ContainsFunc(s.prefixes, func(prefix string) bool { return strings.HasPrefix(c.name, prefix) })
			if !selected || slices.ContainsFunc(constants, func(other constant) bool { return other.value == c.value }) {
				continue
			}
			if c.meaning == "" {
				return nil, fmt.Errorf("%s has no comment `// %s: ...` in %s: say when it appears, and after `Next:` what to do", c.name, c.name, file)
			}
			constants = append(constants, c)
		}
	}
	slices.SortFunc(constants, func(a, b constant) int { return strings.Compare(a.value, b.value) })
	return constants, nil
}

var (
	keepLowercasePattern = regexp.MustCompile(`^(spec\.|etcd\b|cert-manager\b)`)
	docLinkPattern       = regexp.MustCompile(`docs/([a-z-]+\.md)(#[a-z-]+)?`)
	codePattern          = regexp.MustCompile(`\b((spec|status)\.[A-Za-z.]+[A-Za-z]|etcd\.quorate\.dev/[a-z-]+|node\.kubernetes\.io/[a-z-]+|` +
		`kubectl [a-z]+( [-a-zA-Z/]+)*|etcdctl [a-z]+( [a-zA-Z]+)*)`)
)

// toMarkdown capitalizes text for a table cell, formats fields and commands as code, and turns paths of docs into links.
func toMarkdown(text string) string {
	text = strings.ReplaceAll(text, "|", "\\|")
	if !keepLowercasePattern.MatchString(text) {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	return docLinkPattern.ReplaceAllString(codePattern.ReplaceAllString(text, "`$1`"), "[$1]($1$2)")
}
