package docs

import (
	"regexp"
	"strings"
	"testing"
)

// shortNamePattern matches a kubectl command that names the kind `etcd`, alone or in a list of kinds. Flags may precede the kind.
var shortNamePattern = regexp.MustCompile(`\bkubectl (?:-\S+ (?:\S+ )?)*` +
	`(?:annotate|delete|describe|edit|explain|get|label|patch|scale|wait) (?:-\S+ (?:\S+ )?)*(?:\w+,)*etcd(?:[\s/,<` + "`" + `]|\.s|$)`)

// TestCommandsAvoidShortName verifies that commands say etcdcluster. On OpenShift and beside etcd-druid, `etcd` is another kind, also for a delete.
func TestCommandsAvoidShortName(t *testing.T) {
	paths := []string{"docs/quorate.svg", "charts/quorate/templates/NOTES.txt"}
	for _, page := range mustLoadPages(t) {
		paths = append(paths, page.Path)
	}
	for _, path := range paths {
		for _, command := range shortNamePattern.FindAllString(readRepoFile(t, path), -1) {
			t.Errorf("%s has %q. Write etcdcluster in place of etcd", path, command)
		}
	}
}

// TestShownSamples verifies that a page which shows a whole sample shows its current text, without the opening comment.
func TestShownSamples(t *testing.T) {
	for path, sample := range map[string]string{
		"README.md":             "config/samples/etcdcluster.yaml",
		"docs/first-cluster.md": "config/samples/etcdcluster.yaml",
		"docs/production.md":    "config/samples/production.yaml",
	} {
		_, manifest, _ := strings.Cut(readRepoFile(t, sample), "apiVersion:")
		if !strings.Contains(readRepoFile(t, path), "```yaml\napiVersion:"+manifest+"```") {
			t.Errorf("%s does not show the current text of %s", path, sample)
		}
	}
}
