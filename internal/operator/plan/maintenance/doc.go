// Package maintenance decides when the history is compacted and a database is defragmented, and what happens when a
// database is nearly or completely full.
//
// It also serves the requests that users make with annotations: to restart, to defragment, and to move leadership.
package maintenance
