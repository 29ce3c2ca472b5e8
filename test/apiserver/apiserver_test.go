package apiserver

import (
	"strings"
	"testing"
)

// TestMissingProgramsNameTheCommand verifies that a server without its programs is an error that says how to get them.
func TestMissingProgramsNameTheCommand(t *testing.T) {
	t.Setenv("KUBEBUILDER_ASSETS", t.TempDir())
	if _, err := Start(Options{}); err == nil || !strings.Contains(err.Error(), "make kubernetes-programs") {
		t.Errorf("the error is %v", err)
	}
}
