package etcd_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/etcd"
)

func TestUpgradePath(t *testing.T) {
	t.Parallel()
	newest35, _ := etcd.DefaultRelease("3.5")
	newest36, _ := etcd.DefaultRelease("3.6")
	newest := strings.NewReplacer("3.5.x", newest35.String(), "3.6.x", newest36.String())
	for _, tc := range []struct{ from, to, want string }{
		{"3.7.2", "3.7.3", "[3.7.3]"},
		{"3.7.3", "3.7.2", "[3.7.2]"},
		{"3.5.17", "3.5.20", "[3.5.20]"},
		{"3.5.26", "3.6.0", "[3.6.0]"},
		{"3.5.25", "3.6.14", "[3.5.x 3.6.14]"},
		{"3.6.11", "3.7.3", "[3.7.3]"},
		{"3.6.10", "3.7.3", "[3.6.x 3.7.3]"},
		{"3.5.26", "3.7.2", "[3.6.x 3.7.2]"},
		{"3.5.17", "3.7.3", "[3.5.x 3.6.x 3.7.3]"},
		{"3.7.3", "3.6.16", "[3.6.16]"},
		{"3.7.3", "3.5.17", "[3.6.x 3.5.17]"},
		{"3.6.0", "3.5.35", "[3.5.35]"},
		{"3.5.35", "3.4.37", "[]"},
		{"4.0.0", "3.7.3", "[]"},
	} {
		from, err1 := etcd.ParseVersion(tc.from)
		to, err2 := etcd.ParseVersion(tc.to)
		if err1 != nil || err2 != nil {
			t.Fatal(err1, err2)
		}
		if got := fmt.Sprint(etcd.UpgradePath(from, to)); got != newest.Replace(tc.want) {
			t.Errorf("%s to %s: %s, want %s", from, to, got, tc.want)
		}
	}
}
