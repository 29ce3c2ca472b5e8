package volume

import (
	"bytes"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestComparisons verifies that stored hashes are used only if they are intact and come from the same member and
// release line.
func TestComparisons(t *testing.T) {
	t.Parallel()
	l := Layout(t.TempDir())
	if _, found := ReadComparisons(l, 1, 2, "3.7"); found {
		t.Error("found hashes on an empty volume")
	}
	hashes := []memberapi.KeysHash{{Revision: 9, CompactRevision: 5, Hash: 77}}
	stored := Comparisons{ClusterID: 1, MemberID: 2, ReleaseLine: "3.7", Since: time.Now().Add(-time.Hour).UTC(), Round: 3, Compactions: hashes, Requested: hashes}
	must(t, stored.Write(l))
	if got, found := ReadComparisons(l, 1, 2, "3.7"); !found || !reflect.DeepEqual(got, stored) {
		t.Errorf("got %+v, want %+v", got, stored)
	}
	if got, found := ReadComparisons(l, 1, 2, "3.8"); !found || len(got.Compactions)+len(got.Requested) > 0 || got.Round != 3 || !got.Since.Equal(stored.Since) {
		t.Errorf("after an upgrade: %+v", got)
	}
	requireEmpty := func(name string, got Comparisons, found bool) {
		t.Helper()
		if found || len(got.Compactions)+len(got.Requested) > 0 || got.Round != 0 || time.Since(got.Since) > time.Minute {
			t.Errorf("%s: %+v", name, got)
		}
	}
	got, found := ReadComparisons(l, 4, 2, "3.7")
	requireEmpty("of another cluster", got, found)
	got, found = ReadComparisons(l, 1, 4, "3.7")
	requireEmpty("of another member", got, found)

	content, err := os.ReadFile(l.ComparisonsFile())
	must(t, err)
	for name, damaged := range map[string][]byte{
		"changed digit": bytes.Replace(content, []byte("77"), []byte("78"), 1), "cut": content[:len(content)/2], "empty": nil,
		"too long": append(content, bytes.Repeat([]byte(" "), maxComparisonsBytes)...),
	} {
		must(t, os.WriteFile(l.ComparisonsFile(), damaged, 0o600))
		got, found := ReadComparisons(l, 1, 2, "3.7")
		requireEmpty(name, got, found)
	}

	stored.Since = time.Now().Add(24 * time.Hour) // a wrong clock must not delay the next comparison
	must(t, stored.Write(l))
	if got, _ := ReadComparisons(l, 1, 2, "3.7"); time.Since(got.Since) < 0 {
		t.Errorf("the last comparison is in the future: %+v", got)
	}
}
