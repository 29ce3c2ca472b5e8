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

// TestScreens prints each cluster of testdata/status.txt as `status` does. `go test ./internal/plugin -rewrite` writes
// what is printed now: read the difference.
func TestScreens(t *testing.T) {
	datadriven.RunTest(t, "testdata/status.txt", func(t *testing.T, d *datadriven.TestData) string {
		var all []Summary
		for text := range strings.SplitSeq(d.Input, "\n---\n") {
			c := &v1alpha1.EtcdCluster{}
			must(t, yaml.UnmarshalStrict([]byte(text), c))
			s := summarize(c)
			if d.HasArg("sizes") {
				for i := range s.Members {
					s.Members[i].Size, s.Members[i].InUse = 21<<20, 7<<20+1<<19
				}
			} else {
				s.Unasked = "you may not read the Secret demo-client-tls."
			}
			if d.HasArg("alarm") {
				s.Alarms = []string{"NOSPACE on demo-1"}
			}
			if d.HasArg("namespaces") {
				s.setScope(scope{namespace: s.Namespace})
			}
			all = append(all, s)
		}
		var out bytes.Buffer
		switch d.Cmd {
		case "one":
			all[0].print(&out)
		case "all":
			printAll(&out, all, d.HasArg("namespaces"))
		default:
			t.Fatalf("unknown command %q", d.Cmd)
		}
		for line := range strings.Lines(out.String()) {
			if len(line) > width+1 && !strings.Contains(line, "   ") {
				t.Errorf("a line has %d characters: %s", len(line), line)
			}
		}
		return out.String()
	})
}

// TestUnasked: `status` does not advise to type `status`.
func TestUnasked(t *testing.T) {
	k := fakeKube(t, nil)
	_, err := k.endpoints(t.Context(), clusterOf(""))
	if got := unasked(err); got != "no member of demo is running." {
		t.Errorf("it says %q", got)
	}
}

// TestDocumentedStatus: the documentation shows what `status` prints.
func TestDocumentedStatus(t *testing.T) {
	page, err := os.ReadFile("../../docs/kubectl-quorate.md")
	must(t, err)
	printed, err := os.ReadFile("testdata/status.txt")
	must(t, err)
	_, shown, _ := strings.Cut(string(page), "```text\n")
	shown, _, _ = strings.Cut(shown, "```")
	if shown = strings.Replace(shown, "namespace default", "namespace prod", 1); shown == "" || !strings.Contains(string(printed), shown) {
		t.Errorf("status does not print this:\n%s", shown)
	}
}
