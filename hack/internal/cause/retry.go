package cause

import (
	"context"
	"fmt"
	"io"
	"time"
)

// pauses lie between the attempts. Go tries each download once, and a first build makes thousands.
var pauses = []time.Duration{time.Second, 10 * time.Second, 30 * time.Second}

// Run runs a command, and again if it failed for a download alone. It returns how the last attempt ended, and what to do
// about a known cause. A failed test is never tried again.
func Run(ctx context.Context, out io.Writer, command func(out io.Writer) error) (advice string, err error) {
	for attempt := 0; ; attempt++ {
		f := &finder{to: out}
		if err = command(f); err == nil || ctx.Err() != nil {
			return "", err
		}
		if f.found != downloadFailed || f.testFailed || attempt == len(pauses) {
			return f.found, err
		}
		fmt.Fprintf(out, "A download failed. Trying again in %s.\n", pauses[attempt])
		select {
		case <-ctx.Done():
			return "", ctx.Err()
		case <-time.After(pauses[attempt]):
		}
	}
}
