package volume

import (
	"bytes"
	"os"
	"reflect"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// What is remembered of the hashes is that of the same data, computed by the same release line, and whole.
func TestComparisons(t *testing.T) {
	t.Parallel()
	l := Layout(t.TempDir())
	if _, found := ReadComparisons(l, 1, 2, "3.7"); found {
		t.Error("something is remembered of an empty volume")
	}
	hashes := []memberapi.KeysHash{{Revision: 9, CompactRevision: 5, Hash: 77}}
	wrote := Comparisons{ClusterID: 1, MemberID: 2, Line: "3.7", Since: time.Now().Add(-time.Hour).UTC(), Round: 3, Compactions: hashes, Asked: hashes}
	must(t, wrote.Write(l))
	if got, found := ReadComparisons(l, 1, 2, "3.7"); !found || !reflect.DeepEqual(got, wrote) {
		t.Errorf("got %+v, want %+v", got, wrote)
	}
	if got, found := ReadComparisons(l, 1, 2, "3.8"); !found || len(got.Compactions)+len(got.Asked) > 0 || got.Round != 3 || !got.Since.Equal(wrote.Since) {
		t.Errorf("after an upgrade: %+v", got)
	}
	isNone := func(what string, got Comparisons, found bool) {
		t.Helper()
		if found || len(got.Compactions)+len(got.Asked) > 0 || got.Round != 0 || time.Since(got.Since) > time.Minute {
			t.Errorf("%s: %+v", what, got)
		}
	}
	got, found := ReadComparisons(l, 4, 2, "3.7")
	isNone("of another cluster", got, found)
	got, found = ReadComparisons(l, 1, 4, "3.7")
	isNone("of another member", got, found)

	content, err := os.ReadFile(l.ComparisonsFile())
	must(t, err)
	for what, damaged := range map[string][]byte{
		"one digit is another": bytes.Replace(content, []byte("77"), []byte("78"), 1), "cut": content[:len(content)/2], "empty": nil,
		"too long": append(content, bytes.Repeat([]byte(" "), maxComparisons)...),
	} {
		must(t, os.WriteFile(l.ComparisonsFile(), damaged, 0o600))
		got, found := ReadComparisons(l, 1, 2, "3.7")
		isNone(what, got, found)
	}

	wrote.Since = time.Now().Add(24 * time.Hour) // a clock that was wrong does not put off the next comparison
	must(t, wrote.Write(l))
	if got, _ := ReadComparisons(l, 1, 2, "3.7"); time.Since(got.Since) < 0 {
		t.Errorf("the last comparison is in the future: %+v", got)
	}
}
