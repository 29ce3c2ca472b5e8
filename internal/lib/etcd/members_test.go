package etcd

import (
	"slices"
	"testing"
)

var testMembers = Members{
	{ID: 0xc, Name: "demo-2", PeerURLs: []string{"https://demo-2:2380"}, ClientURLs: []string{"https://demo-2:2379"}},
	{ID: 0xa, Name: "demo-0", PeerURLs: []string{"https://10.0.0.1:2380", "https://demo-0:2380"}},
	{ID: 0xd, PeerURLs: []string{"https://demo-3:2380"}, IsLearner: true},
	{ID: 0xb, PeerURLs: []string{"https://demo-1:2380"}, ClientURLs: []string{"https://demo-1:2379"}},
}

func TestStarted(t *testing.T) {
	for i, want := range []bool{true, false, false, true} {
		if got := testMembers[i].Started(); got != want {
			t.Errorf("%s: Started() = %t, want %t", testMembers[i].ID, got, want)
		}
	}
}

func TestVotersAndLearners(t *testing.T) {
	before := slices.Clone(testMembers)
	if got := memberIDs(testMembers.Voters()); !slices.Equal(got, []MemberID{0xc, 0xa, 0xb}) {
		t.Errorf("voters are %v", got)
	}
	if got := memberIDs(testMembers.Learners()); !slices.Equal(got, []MemberID{0xd}) {
		t.Errorf("learners are %v", got)
	}
	if len(Members(nil).Voters()) != 0 || len(Members(nil).Learners()) != 0 {
		t.Error("an empty list has voters or learners")
	}
	for i := range before {
		if before[i].ID != testMembers[i].ID {
			t.Error("the list was reordered")
		}
	}
}

func TestMatching(t *testing.T) {
	for _, c := range []struct {
		url string
		id  MemberID // Zero means that no member matches.
	}{
		{"https://demo-0:2380", 0xa},
		{"https://10.0.0.1:2380", 0xa},
		{"https://demo-1:2380", 0xb},
		{"https://demo-1:2379", 0}, // A client URL must not match.
		{"http://demo-1:2380", 0},
		{"https://demo-1", 0},
		{"", 0},
	} {
		if m, ok := testMembers.ByPeerURL(c.url); m.ID != c.id || ok != (c.id != 0) {
			t.Errorf("ByPeerURL(%q) = %s, %t, want %s", c.url, m.ID, ok, c.id)
		}
	}
	if m, ok := testMembers.ByID(0xb); !ok || m.PeerURLs[0] != "https://demo-1:2380" {
		t.Errorf("ByID(b) = %+v, %t", m, ok)
	}
	if m, ok := testMembers.ByID(0xe); ok || m.ID != 0 {
		t.Errorf("ByID(e) = %+v, %t", m, ok)
	}
}

func memberIDs(ms Members) []MemberID {
	var result []MemberID
	for _, m := range ms {
		result = append(result, m.ID)
	}
	return result
}
