package stream

import (
	"bytes"
	"errors"
	"io"
	"math/rand"
	"testing"
	"testing/iotest"
)

// closeNotifier is a reader that signals on a channel when it is closed.
type closeNotifier struct {
	io.Reader
	closed chan struct{}
}

func (c closeNotifier) Close() error {
	close(c.closed)
	return nil
}

// TestReadAhead verifies that all bytes arrive in order for any read sizes, and that every later Read returns the
// final error.
func TestReadAhead(t *testing.T) {
	content := make([]byte, 5*bufferSize+123)
	_, _ = rand.New(rand.NewSource(1)).Read(content)
	errBroken := errors.New("broken")
	for name, src := range map[string]io.Reader{
		"whole":          bytes.NewReader(content),
		"in halves":      iotest.HalfReader(bytes.NewReader(content)),
		"data and error": iotest.DataErrReader(bytes.NewReader(content)),
		"broken":         io.MultiReader(bytes.NewReader(content), iotest.ErrReader(errBroken)),
	} {
		t.Run(name, func(t *testing.T) {
			source := closeNotifier{src, make(chan struct{})}
			a := ReadAhead(source)
			got, err := io.ReadAll(iotest.HalfReader(a))
			if !bytes.Equal(got, content) {
				t.Errorf("%d other bytes, want %d", len(got), len(content))
			}
			if want := name == "broken"; want != errors.Is(err, errBroken) || !want && err != nil {
				t.Errorf("unexpected final error: %v", err)
			}
			if n, err := a.Read(make([]byte, 1)); n != 0 || err == nil {
				t.Errorf("after the end come %d bytes and %v", n, err)
			}
			if err := a.Close(); err != nil {
				t.Error(err)
			}
			<-source.closed
		})
	}
}

// TestReadAheadClosedEarly verifies that Close does not block in the middle of a stream, and that it closes the source
// and stops the background reader.
func TestReadAheadClosedEarly(t *testing.T) {
	reader, writer := io.Pipe()
	writeErr := make(chan error, 1)
	go func() {
		for {
			if _, err := writer.Write(make([]byte, 1000)); err != nil {
				writeErr <- err
				return
			}
		}
	}()
	a := ReadAhead(reader)
	if _, err := io.ReadFull(a, make([]byte, 2*bufferSize)); err != nil {
		t.Fatal(err)
	}
	must(t, a.Close())
	if err := <-writeErr; !errors.Is(err, io.ErrClosedPipe) {
		t.Error(err)
	}
}
