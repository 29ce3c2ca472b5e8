package main

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"sigs.k8s.io/controller-runtime/pkg/log/zap"
)

// captureLogLines logs one debug, one info and one error message with the given flags, and returns the output lines.
func captureLogLines(t *testing.T, flags ...string) []string {
	t.Helper()
	o, f := defaultOptions(), pflag.NewFlagSet("operator", pflag.ContinueOnError)
	o.bindFlags(f)
	if err := f.Parse(flags); err != nil {
		t.Fatalf("%q: %v", flags, err)
	}
	var out bytes.Buffer
	log := zap.New(zap.UseFlagOptions(&o.log), zap.WriteTo(&out))
	log.V(1).Info("observed")
	log.Info("acted")
	log.Error(nil, "failed")
	return strings.Split(strings.TrimSpace(out.String()), "\n")
}

func TestLogFlags(t *testing.T) {
	lines := captureLogLines(t)
	if len(lines) != 2 {
		t.Fatalf("without flags, want one info line and one error line, got:\n%s", strings.Join(lines, "\n"))
	}
	for _, line := range lines {
		var entry struct{ Level, TS, Msg string }
		if err := json.Unmarshal([]byte(line), &entry); err != nil || entry.Level == "" || entry.TS == "" || entry.Msg == "" {
			t.Errorf("%q has no level, time or message in JSON: %v", line, err)
		}
	}
	if lines := captureLogLines(t, "--zap-log-level=debug"); len(lines) != 3 {
		t.Errorf("--zap-log-level=debug logs %q", lines)
	}
	if lines := captureLogLines(t, "--zap-log-level=error", "--zap-encoder=console"); len(lines) != 1 || json.Valid([]byte(lines[0])) {
		t.Errorf("got %q, want one error line in console format", lines)
	}
}
