package main

import (
	"bytes"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
)

// section is one table of the page, with an optional heading and text.
type section struct {
	heading, text string
	// conditionsFile is set for a table of conditions. It is their file in api/v1alpha1.
	conditionsFile string
	// table is set for a table of reasons. It names their file in api/reason, and qualifies them in tests, as in "backup/QuorumLost".
	table string
	// label begins the paragraph of a comment that adds a reason from another file to this table.
	label string
}

var sections = []section{
	{heading: "EtcdCluster", conditionsFile: "conditions.go"},
	{table: "cluster", text: clusterInvariants + "\nThe reason of `Ready` also appears in the REASON column of `kubectl get etcdcluster`."},
	{
		heading: "Why a member does not start", table: "member", label: "For a member",
		text: "The message of the condition describes one of these causes, after the name of the member.",
	},
	{
		heading: "EtcdRestore", table: "restore",
		text: "An EtcdRestore has the condition `Complete`. While the restore runs, the condition also uses the reasons of the EtcdCluster.",
	},
	{heading: "EtcdUser", conditionsFile: "etcduser.go"},
	{
		table: "user", label: "For an EtcdUser",
		text: "An EtcdUser also has the conditions `Ready` and `Stalled`. They also use `ClusterNotFound`, `Paused`, `Hibernated` and `NameTaken`. " +
			"`AuthReady` and `Ready` of an EtcdCluster use these reasons too.",
	},
	{
		heading: "EtcdBackupStore", table: "store",
		text: "An EtcdBackupStore has the condition `Ready`. It also uses `SecretInvalid`, `StoreVolumeMissing`, `MembersVolume`, " +
			"and the reasons of a failed [Job](#etcdbackup).",
	},
	{heading: "EtcdBackup", conditionsFile: "etcdbackup.go"},
	{table: "backup", label: "For an EtcdBackup"},
	{table: "job", label: "For a Job", text: "When the Job of a backup or a restore fails, it reports one of these reasons:"},
	{heading: "EtcdBackupSchedule", conditionsFile: "etcdbackupschedule.go"},
	{
		table: "schedule", label: "For an EtcdBackupSchedule",
		text: "`Healthy` has the reasons of the EtcdCluster's `BackupHealthy`. " +
			"`Scheduled` repeats the reason of a failure from `Healthy`, `DrillSucceeded` or `Archiving`.",
	},
}

// clusterInvariants summarizes package invariant.
const clusterInvariants = "These conditions always agree:\n\n" +
	"- `Ready` is True only with `QuorumHealthy` and all voters healthy. Otherwise the cluster is `Progressing`, `Stalled`, or at rest on your request.\n" +
	"- `Progressing` and `Stalled` are never both True. `Stalled` has the reason of `Ready`, or `NoProgress`.\n" +
	"- `QuorumHealthy` means that `status.healthyVoters` is a majority. With `QuorumLost` there is no leader, and no majority is ready.\n" +
	"- An EtcdRestore that has begun is `Stalled` whenever its cluster is.\n\n" +
	"If a member or the quorum does not answer, advice that deletes data or gives up appears only after 30 seconds.\n"

// file returns the path of the file that declares the section's own constants.
func (s section) file() string {
	if s.table == "" {
		return "api/v1alpha1/" + s.conditionsFile
	}
	return "api/reason/" + s.table + ".go"
}

const introduction = `# Conditions and reasons

` + "`kubectl describe`" + ` shows the conditions of an object. Each has a reason, and a message that says what happens, why, and what to do.
This page lists all conditions, all reasons, and all [advice](#advice). ` + "`make generate`" + ` generates it from the code.
For an introduction, see [observe.md](observe.md).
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
		column := "Reason"
		if s.table == "" {
			column = "Condition"
		}
		fmt.Fprintf(&out, "\n| %s | Meaning |\n| --- | --- |\n", column)
		for _, c := range constants {
			fmt.Fprintf(&out, "| `%s` | %s |\n", c.value, c.meaning)
		}
	}
	err := renderAdvice(&out, root)
	return out.Bytes(), err
}

// readConstants returns the constants of the section, sorted by value so that readers can look them up. It returns an
// error for an undocumented constant.
func (s section) readConstants(root string) ([]constant, error) {
	declared, err := parseConstants(root, path.Dir(s.file()))
	if err != nil {
		return nil, err
	}
	var constants []constant
	for _, c := range declared {
		isOwn := c.file == s.file() && (s.table != "" || strings.HasPrefix(c.name, "Condition"))
		if isOwn && !c.parseParagraph(c.name) {
			return nil, fmt.Errorf("%s has no comment `// %s: ...` in %s: say when it appears", c.name, c.name, c.file)
		}
		if isOwn || c.parseParagraph(s.label) {
			constants = append(constants, c)
		}
	}
	slices.SortFunc(constants, func(a, b constant) int { return strings.Compare(a.value, b.value) })
	return constants, nil
}

var (
	keepLowercasePattern = regexp.MustCompile(`^(spec\.|etcd\b|cert-manager\b)`)
	docLinkPattern       = regexp.MustCompile(`docs/([a-z-]+\.md)(#[a-z-]+)?`)
	codePattern          = regexp.MustCompile(`\b((spec|status)\.[A-Za-z._]+[A-Za-z]|etcd\.quorate\.dev/[a-z-]+|node\.kubernetes\.io/[a-z-]+|` +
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
