package output

import (
	"fmt"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
)

func TestSuggestedCommands(t *testing.T) {
	flags := TargetFlags{FormatFlag("--context", "ann's $1") + FormatFlag("--server", ""), "prod"}
	const flag = `--context 'ann'\''s $1' `
	for text, want := range map[string]string{
		"Run `kubectl quorate wake demo`":                      "Run `kubectl quorate " + flag + "-n prod wake demo`",
		"kubectl get pvc, then kubectl delete pvc":             "kubectl get " + flag + "-n prod pvc, then kubectl delete " + flag + "-n prod pvc",
		"kubectl -n other annotate pod":                        "kubectl -n other annotate " + flag + "pod",
		"kubectl get nodes), kubectl uncordon a":               "kubectl get " + flag + "nodes), kubectl uncordon " + flag + "a",
		"kubectl taint node a key-":                            "kubectl taint " + flag + "node a key-",
		"kubectl quorate -n other import a":                    "kubectl quorate " + flag + "-n other import a",
		"kubectl taint --overwrite node a key":                 "kubectl taint " + flag + "--overwrite node a key",
		`("Run kubectl delete ns b"): kubectl get pvc`:         `("Run kubectl delete ns b"): kubectl get ` + flag + "-n prod pvc",
		`("Run kubectl delete ns b...): kubectl get pvc`:       `("Run kubectl delete ns b...): kubectl get ` + flag + "-n prod pvc",
		"a \" b. Run `kubectl -n a patch x '{\"c\":1}'`":       "a \" b. Run `kubectl -n a patch " + flag + "x '{\"c\":1}'`",
		"kubectl patch pv a":                                   "kubectl patch " + flag + "pv a",
		"kubectl delete pod node":                              "kubectl delete " + flag + "-n prod pod node",
		"kubectl -n a create x && kubectl quorate -n a wake b": "kubectl -n a create " + flag + "x && kubectl quorate " + flag + "-n a wake b",
		"kubectl apply -k config/default":                      "kubectl apply " + flag + "-k config/default",
		"See why with kubectl logs.":                           "See why with kubectl logs.",
	} {
		if got := flags.AddToCommands(text); got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
		if got := (TargetFlags{}).AddToCommands(text); got != text {
			t.Errorf("without flags, %q becomes %q", text, got)
		}
	}
}

func TestNoFullStopAfterACommand(t *testing.T) {
	const text = "See it: kubectl get pvc. Or delete it: kubectl delete pvc old"
	if got := FormatError(exit.UsageErrorf(text)); got != text {
		t.Errorf("got %q", got)
	}
}

// TestErrorWithAdvice verifies that no period ends up behind a command, or at the start of a line.
func TestErrorWithAdvice(t *testing.T) {
	cause := FormatDiagnosis(v1alpha1.Diagnosis{Cause: "It is full.", Advice: []v1alpha1.Advice{{Text: "Empty it.", Command: "rm a", DeletesData: true}}})
	const lines = "It is full.\nLast resort   [DELETES DATA] Empty it.\n                rm a"
	for format, want := range map[string]string{"%s": lines, "%s. Nothing was done": lines + "\nNothing was done.", "%s.\nWait": lines + "\n\nWait."} {
		if got := FormatError(fmt.Errorf(format, cause)); got != want {
			t.Errorf("got:\n%s\nwant:\n%s", got, want)
		}
	}
}
