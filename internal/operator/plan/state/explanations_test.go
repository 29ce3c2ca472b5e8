package state

import "testing"

func TestJoinCausesGivesEachCauseOnce(t *testing.T) {
	got := JoinCauses([]Explanation{{"m1", "PVC data-m1 is full"}, {"m2", "its node is down"}, {"m3", "PVC data-m3 is full"}})
	if want := "m1 (also m3): PVC data-m1 is full. m2: its node is down"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
