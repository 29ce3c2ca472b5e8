// Package volume reads and writes a member's volume. It inspects the WAL and the database of every etcd release line,
// and stores the volume's identity next to them in volume.json. Writes are atomic: a crash at any moment leaves either
// the old or the new state.
package volume
