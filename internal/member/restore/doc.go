// Package restore creates a member's data from a backup, verifies backups by restoring them, and turns a surviving
// member into a single-member cluster.
package restore
