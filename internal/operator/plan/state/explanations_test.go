package state

import "testing"

func TestJoinCausesGivesAdviceOnce(t *testing.T) {
	got := JoinCauses([]Explanation{{"a", "node 1 is down. Start it"}, {"b", "its disk is full. Grow it"}, {"c", "node 2 is down. Start it"}})
	if want := "a: node 1 is down. b: its disk is full. Grow it. c: node 2 is down. Start it"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
