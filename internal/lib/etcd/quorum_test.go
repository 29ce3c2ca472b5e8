package etcd

import "testing"

func TestQuorum(t *testing.T) {
	for _, c := range []struct{ n, quorum, tolerance int }{
		{0, 1, 0}, {1, 1, 0}, {2, 2, 0}, {3, 2, 1}, {4, 3, 1},
		{5, 3, 2}, {6, 4, 2}, {7, 4, 3}, {8, 5, 3}, {9, 5, 4},
	} {
		if got := Quorum(c.n); got != c.quorum {
			t.Errorf("Quorum(%d) = %d, want %d", c.n, got, c.quorum)
		}
		if got := FaultTolerance(c.n); got != c.tolerance {
			t.Errorf("FaultTolerance(%d) = %d, want %d", c.n, got, c.tolerance)
		}
		for healthy := -1; healthy <= c.n; healthy++ {
			want := c.n > 0 && healthy >= c.quorum
			if got := HasQuorum(healthy, c.n); got != want {
				t.Errorf("HasQuorum(%d, %d) = %t, want %t", healthy, c.n, got, want)
			}
		}
	}
}

func TestNoQuorumWithoutVoters(t *testing.T) {
	for _, healthy := range []int{-1, 0, 1, 3} {
		if HasQuorum(healthy, 0) || HasQuorum(healthy, -1) {
			t.Errorf("HasQuorum is true for %d healthy voters of an empty configuration", healthy)
		}
	}
	if got := FaultTolerance(-1); got != 0 {
		t.Errorf("FaultTolerance(-1) = %d, want 0", got)
	}
}

// TestQuorumsIntersect verifies that any two quorums share a voter, both within one configuration and between
// configurations that differ by one voter. This is why changing one member at a time is safe.
func TestQuorumsIntersect(t *testing.T) {
	for n := 1; n <= 9; n++ {
		if 2*Quorum(n) <= n {
			t.Errorf("two quorums of %d can be disjoint", n)
		}
		if Quorum(n)+Quorum(n+1) <= n+1 {
			t.Errorf("quorums of %d and %d can be disjoint", n, n+1)
		}
	}
}
