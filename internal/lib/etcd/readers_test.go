package etcd

import (
	"strings"
	"testing"
)

// TestRestoreAdvice verifies that the advice names only releases that Quorate runs and that read the data.
func TestRestoreAdvice(t *testing.T) {
	for data, want := range map[Version]string{
		{Major: 3, Minor: 3}: "that etcd to 3.4,", OldestReadable: "release of 3.5.", {Major: 3, Minor: 5}: "release of 3.5 or 3.6.",
		{Major: 3, Minor: 7}: "release of 3.7.", {Major: 3, Minor: 8}: "Upgrade Quorate", {Major: 4, Minor: 5}: "Upgrade Quorate",
	} {
		if got := data.RestoreAdvice(); !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", data, got, want)
		}
	}
}
