package session

import (
	"context"
	"errors"
	"io"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/term"
	"k8s.io/cli-runtime/pkg/genericiooptions"
)

// NotifyInterrupt returns the context and the streams for the command of this process. SIGINT, SIGTERM, SIGHUP and a write to
// a closed pipe cancel the context, the last with the cause syscall.EPIPE. Only a second Ctrl-C ends the process before its
// cleanup: terminals and supervisors repeat the other signals by themselves.
func NotifyInterrupt(in, out, errOut *os.File) (context.Context, genericiooptions.IOStreams) {
	ctx, cancel := context.WithCancelCause(context.Background())
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // A broken socket raises it too, so only the error of a write counts.
	for _, s := range []os.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP} {
		if s == syscall.SIGHUP && signal.Ignored(s) { // Notify would defeat nohup.
			continue
		}
		received := make(chan os.Signal, 1)
		signal.Notify(received, s)
		go func() {
			if <-received == syscall.SIGINT {
				signal.Stop(received)
			}
			cancel(nil)
		}()
	}
	watch := func(file *os.File) io.Writer {
		if term.IsTerminal(int(file.Fd())) { // Colors and progress bars need the file itself.
			return file
		}
		return pipeWriter{file, cancel}
	}
	return ctx, genericiooptions.IOStreams{In: in, Out: watch(out), ErrOut: watch(errOut)}
}

// pipeWriter cancels a context when its reader is gone.
type pipeWriter struct {
	io.Writer
	cancel context.CancelCauseFunc
}

func (w pipeWriter) Write(text []byte) (int, error) {
	n, err := w.Writer.Write(text)
	if errors.Is(err, syscall.EPIPE) {
		w.cancel(syscall.EPIPE)
	}
	return n, err
}
