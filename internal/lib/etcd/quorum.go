package etcd

// Quorum returns the size of a majority of n voters. It returns 1 for zero voters, so that an empty configuration
// never has quorum.
func Quorum(n int) int { return n/2 + 1 }

// FaultTolerance returns how many of n voters can fail without losing quorum.
func FaultTolerance(n int) int {
	if n < 1 {
		return 0
	}
	return n - Quorum(n)
}

// HasQuorum reports whether healthy voters out of n are a quorum.
func HasQuorum(healthy, n int) bool { return n > 0 && healthy >= Quorum(n) }
