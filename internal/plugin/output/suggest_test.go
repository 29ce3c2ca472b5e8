package output

import (
	"testing"

	"github.com/quorate/quorate/internal/plugin/exit"
)

func TestSuggestedCommands(t *testing.T) {
	flags := TargetFlags{FormatFlag("--context", "ann's $1") + FormatFlag("--server", ""), "prod"}
	const flag = `--context 'ann'\''s $1' `
	for text, want := range map[string]string{
		"Run `kubectl quorate wake demo`":          "Run `kubectl quorate " + flag + "-n prod wake demo`",
		"kubectl get pvc, then kubectl delete pvc": "kubectl get " + flag + "-n prod pvc, then kubectl delete " + flag + "-n prod pvc",
		"kubectl -n other annotate pod":            "kubectl -n other annotate " + flag + "pod",
		"kubectl get nodes), kubectl uncordon a":   "kubectl get " + flag + "nodes), kubectl uncordon " + flag + "a",
		"kubectl taint node a key-":                "kubectl taint " + flag + "node a key-",
		"kubectl quorate -n other import a":        "kubectl quorate " + flag + "-n other import a",
		"kubectl patch pv a":                       "kubectl patch " + flag + "pv a",
		"kubectl delete pod node":                  "kubectl delete " + flag + "-n prod pod node",
		"See why with kubectl logs.":               "See why with kubectl logs.",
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
