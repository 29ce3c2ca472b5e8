// Package archive has the format of the archive's segments, and merges them into a backup. It does not access stores.
//
// A segment has the records of consecutive revisions, and marks that give them times. A backup on which segments are
// merged is a base. The result is an ordinary snapshot.
package archive
