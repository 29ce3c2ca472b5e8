package volume

import "path/filepath"

// Layout is the mount point of a volume. Its methods return the paths on the volume; the member writes nowhere else.
type Layout string

// Root returns the mount point.
func (l Layout) Root() string { return string(l) }

// RecordFile returns the path of the Record, which identifies the volume and its member.
func (l Layout) RecordFile() string { return filepath.Join(string(l), "volume.json") }

// ProvenanceFile returns the path of the operator's record about the age of the data. See ReadProvenance.
func (l Layout) ProvenanceFile() string { return filepath.Join(string(l), "provenance.json") }

// servedFile returns the path of an empty file, which was last modified when the member last served clients.
func (l Layout) servedFile() string { return filepath.Join(string(l), "served") }

// writtenFile is like servedFile, for the last change of the revision.
func (l Layout) writtenFile() string { return filepath.Join(string(l), "written") }

// CrashesFile returns the path of the count of failed etcd starts.
func (l Layout) CrashesFile() string { return filepath.Join(string(l), "starts.json") }

// ComparisonsFile returns the path of the member's key hashes. See Comparisons.
func (l Layout) ComparisonsFile() string { return filepath.Join(string(l), "comparisons.json") }

// LockFile returns the path of the file that an agent locks while it uses the volume.
func (l Layout) LockFile() string { return filepath.Join(string(l), "agent.lock") }

// crashOutputFile returns the path of the Go runtime's crash output.
func (l Layout) crashOutputFile() string { return filepath.Join(string(l), "crash.log") }

// EtcdDir returns etcd's data-dir.
func (l Layout) EtcdDir() string { return filepath.Join(string(l), "data") }

// DiscardedDir returns the path to which EtcdDir is renamed before it is deleted, so that partly deleted files are
// never mistaken for data.
func (l Layout) DiscardedDir() string { return filepath.Join(string(l), "data.discarded") }

// TempDir returns the directory in which a member's initial data is built.
func (l Layout) TempDir() string { return filepath.Join(string(l), "bootstrap") }

// WALDir returns the directory of the WAL segments.
func (l Layout) WALDir() string { return filepath.Join(l.EtcdDir(), "member", "wal") }

// SnapDir returns the directory of the database and of etcd's raft snapshots.
func (l Layout) SnapDir() string { return filepath.Join(l.EtcdDir(), "member", "snap") }

// Database returns the path of the bbolt file.
func (l Layout) Database() string { return filepath.Join(l.SnapDir(), "db") }
