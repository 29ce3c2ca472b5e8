package plugin

import (
	"bytes"
	"os"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestStatusOutput verifies the output of the status command for each cluster in testdata/status.txt. Update the file
// with -rewrite, and review the diff.
func TestStatusOutput(t *testing.T) {
	datadriven.RunTest(t, "testdata/status.txt", func(t *testing.T, d *datadriven.TestData) string {
		var summaries []Summary
		for text := range strings.SplitSeq(d.Input, "\n---\n") {
			c := &v1alpha1.EtcdCluster{}
			must(t, yaml.UnmarshalStrict([]byte(text), c))
			s := summarize(c)
			if d.HasArg("sizes") {
				for i := range s.Members {
					s.Members[i].Size, s.Members[i].InUse = 21<<20, 7<<20+1<<19
				}
			} else {
				s.QueryError = "you may not read the Secret demo-client-tls."
			}
			if d.HasArg("alarm") {
				s.Alarms = []string{"NOSPACE on demo-1"}
			}
			if d.HasArg("namespaces") {
				s.setTargetFlags(targetFlags{namespace: s.Namespace})
			}
			summaries = append(summaries, s)
		}
		var out bytes.Buffer
		switch d.Cmd {
		case "one":
			summaries[0].print(&out)
		case "all":
			printClusterTable(&out, summaries, d.HasArg("namespaces"))
		default:
			t.Fatalf("unknown command %q", d.Cmd)
		}
		for line := range strings.Lines(out.String()) {
			if len(line) > lineWidth+1 && !strings.Contains(line, "   ") {
				t.Errorf("a line has %d characters: %s", len(line), line)
			}
		}
		return out.String()
	})
}

// TestFormatQueryError verifies that the status command does not advise running the status command.
func TestFormatQueryError(t *testing.T) {
	k := newFakeSession(t, nil)
	_, err := k.listEndpoints(t.Context(), newCluster(""))
	if got := formatQueryError(err); got != "no member of demo is running." {
		t.Errorf("got %q", got)
	}
}

// TestDocumentedStatus verifies that the example in the documentation matches the real output.
func TestDocumentedStatus(t *testing.T) {
	page, err := os.ReadFile("../../docs/kubectl-quorate.md")
	must(t, err)
	printed, err := os.ReadFile("testdata/status.txt")
	must(t, err)
	_, example, _ := strings.Cut(string(page), "```text\n")
	example, _, _ = strings.Cut(example, "```")
	if example = strings.Replace(example, "namespace default", "namespace prod", 1); example == "" || !strings.Contains(string(printed), example) {
		t.Errorf("status does not print this:\n%s", example)
	}
}
