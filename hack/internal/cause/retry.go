package cause

import (
	"context"
	"fmt"
	"io"
	"time"
)

// retryDelays are the waits between attempts. Retries are needed because Go tries each download only once, and a first
// build has thousands.
var retryDelays = []time.Duration{time.Second, 10 * time.Second, 30 * time.Second}

// Run runs a command, and retries it if it failed because of a download and no test has failed. It returns the error
// of the last attempt, and advice if the cause is known.
func Run(ctx context.Context, out io.Writer, command func(out io.Writer) error) (advice string, err error) {
	for attempt := 0; ; attempt++ {
		scanner := &outputScanner{out: out}
		if err = command(scanner); err == nil || ctx.Err() != nil {
			return "", err
		}
		if scanner.advice != downloadAdvice || scanner.testFailed || attempt == len(retryDelays) {
			return scanner.advice, err
		}
		fmt.Fprintf(out, "A download failed. Trying again in %s.\n", retryDelays[attempt])
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(retryDelays[attempt]):
		}
	}
}
