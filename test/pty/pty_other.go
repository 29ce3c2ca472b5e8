//go:build !linux

package pty

import (
	"os"
	"testing"
)

// Open skips the test.
func Open(t testing.TB) (terminal, userEnd *os.File) {
	t.Skip("needs a pseudo-terminal of Linux")
	return nil, nil
}
