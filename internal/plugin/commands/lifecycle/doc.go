// Package lifecycle implements the commands that act on running members: approve, restart, defrag, move-leader,
// replace, hibernate and wake.
package lifecycle
