package session

import (
	"cmp"
	"fmt"
	"io"
	"sync"
	"time"
)

// maxSilence is the time after the last line at which a sign of life follows. Real progress, which is printed for each
// ProgressInterval, comes before it.
const maxSilence = ProgressInterval + PollInterval

// console is what the copies of a Session share about their output.
type console struct {
	// mu is held while a line is printed.
	mu         sync.Mutex
	lastLineAt time.Time
}

// sharedConsole returns the console of a Session from New. Any other Session forgets its lines, and so is never silent.
func (s *Session) sharedConsole() *console {
	return cmp.Or(s.console, &console{lastLineAt: time.Now()})
}

// PrintLinef prints a line, and adds the user's target flags to any command that it suggests.
func (s *Session) PrintLinef(out io.Writer, format string, args ...any) {
	c := s.sharedConsole()
	c.mu.Lock()
	defer c.mu.Unlock()

	fmt.Fprintln(out, s.TargetFlags().AddToCommands(fmt.Sprintf(format, args...)))
	c.lastLineAt = time.Now()
}

// Silence returns the time since the last line of PrintLinef, or since the user's last answer.
func (s *Session) Silence() time.Duration {
	c := s.sharedConsole()
	c.mu.Lock()
	defer c.mu.Unlock()
	return time.Since(c.lastLineAt)
}

func (s *Session) endSilence() {
	c := s.sharedConsole()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.lastLineAt = time.Now()
}

// ShowSignsOfLife prints a line after each maxSilence, until stop is called. A silence counts from the command's last line, so short
// steps cannot add up to a long one, and a request that hangs delays nothing.
func (s *Session) ShowSignsOfLife(out io.Writer) (stop func()) {
	start, stopped := time.Now(), make(chan struct{})

	var printer sync.WaitGroup
	printer.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-time.After(max(maxSilence-s.Silence(), PollInterval)):
			}

			if s.Silence() >= maxSilence {
				s.PrintLinef(out, "%s  Still waiting (%s so far).", time.Now().Format(time.TimeOnly), time.Since(start).Round(time.Second))
			}
		}
	})

	return func() {
		close(stopped)
		printer.Wait()
	}
}
