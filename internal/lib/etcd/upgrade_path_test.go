package etcd_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
)

func TestUpgradePath(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct{ from, to, want string }{
		{"3.7.2", "3.7.3", "[3.7.3]"},
		{"3.7.3", "3.7.2", "[3.7.2]"},
		{"3.5.17", "3.5.20", "[3.5.20]"},
		{"3.5.26", "3.6.0", "[3.6.0]"},
		{"3.5.25", "3.6.14", "[3.5.35 3.6.14]"},
		{"3.6.11", "3.7.3", "[3.7.3]"},
		{"3.6.10", "3.7.3", "[3.6.16 3.7.3]"},
		{"3.5.26", "3.7.2", "[3.6.16 3.7.2]"},
		{"3.5.17", "3.7.3", "[3.5.35 3.6.16 3.7.3]"},
		{"3.7.3", "3.6.16", "[3.6.16]"},
		{"3.7.3", "3.5.17", "[3.6.16 3.5.17]"},
		{"3.6.0", "3.5.35", "[3.5.35]"},
		{"3.5.35", "3.4.37", "[]"},
		{"4.0.0", "3.7.3", "[]"},
	} {
		from, err1 := etcd.ParseVersion(tc.from)
		to, err2 := etcd.ParseVersion(tc.to)
		if err1 != nil || err2 != nil {
			t.Fatal(err1, err2)
		}
		if got := fmt.Sprint(etcd.UpgradePath(from, to)); got != tc.want {
			t.Errorf("%s to %s: %s, want %s", from, to, got, tc.want)
		}
	}
}

// TestDefaultReleases verifies that upgrades and imports choose only etcd releases for which member images are built.
func TestDefaultReleases(t *testing.T) {
	t.Parallel()
	lines := etcd.SupportedLines()
	for i, line := range lines {
		release, _ := etcd.DefaultRelease(line)
		module := "go.etcd.io/etcd/server/v3 v" + release.String() + "\n"
		wantByFile := map[string]string{"hack/etcd/" + line + "/go.mod": module, "hack/make/release.mk": " " + release.String() + " "}
		if i == len(lines)-1 {
			wantByFile = map[string]string{"go.mod": module}
		}
		for file, want := range wantByFile {
			if text, err := os.ReadFile("../../../" + file); err != nil || !strings.Contains(string(text), want) {
				t.Errorf("%s lacks %q: %v", file, want, err)
			}
		}
	}
}
