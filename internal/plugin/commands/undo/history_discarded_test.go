package undo

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/history"
)

func TestHistoryMarksDiscardedChanges(t *testing.T) {
	changes := []timedChange{
		{Change: history.Change{Revision: 3, Keys: 1, FirstKey: []byte("late"), Discarded: true}},
		{Change: history.Change{Revision: 2, Keys: 1, FirstKey: []byte("kept")}},
	}

	var out strings.Builder
	printChanges(&out, historyReport{Changes: changes})
	if lines := strings.Split(out.String(), "\n"); !strings.Contains(lines[1], "put (discarded by a restore)") || strings.Contains(lines[2], "discarded") {
		t.Errorf("got:\n%s", &out)
	}

	if advised := selectLargestFirst(changes, func(history.Change) bool { return true }); len(advised) != 1 || advised[0].Revision != 2 {
		t.Errorf("the candidates for an undo are %v", advised)
	}
}
