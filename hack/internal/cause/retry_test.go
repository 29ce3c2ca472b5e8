package cause

import (
	"errors"
	"fmt"
	"io"
	"testing"
	"testing/synctest"
)

func TestRun(t *testing.T) {
	const timeout = `go: example.com/a@v1: Get "https://proxy.golang.org/example.com/a/@v/v1.info": net/http: TLS handshake timeout`
	for name, c := range map[string]struct {
		output             string
		failures, attempts int
		advice             string
	}{
		"the network comes back": {timeout, 2, 3, ""},
		"there is no network":    {timeout, 9, 4, downloadAdvice},
		"a test failed too":      {timeout + "\n--- FAIL: TestScale (1.00s)", 1, 1, downloadAdvice},
		"the code is wrong":      {"./main.go:3:1: syntax error", 1, 1, ""},
	} {
		synctest.Test(t, func(t *testing.T) {
			attempts := 0
			advice, err := Run(t.Context(), io.Discard, func(out io.Writer) error {
				if attempts++; attempts > c.failures {
					return nil
				}
				fmt.Fprintln(out, c.output)
				return errors.New("exit status 1")
			})
			if attempts != c.attempts || advice != c.advice || (err == nil) != (c.attempts > c.failures) {
				t.Errorf("%s: %d attempts ended with %v and %q", name, attempts, err, advice)
			}
		})
	}
}
