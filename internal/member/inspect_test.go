package member

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// segmentSize is the preallocated size of a WAL segment in tests, which read and copy entire segments. Most tests
// write a thousandth of etcd's default of 64 MB.
const segmentSize = 4 << 20

// realSegmentsEnv makes a member process keep etcd's default segment size.
const realSegmentsEnv = "MEMBER_TEST_REAL_SEGMENTS"

func shrinkSegments(size *int64) {
	if os.Getenv(realSegmentsEnv) == "" {
		*size = segmentSize
	}
}

// testVolumeID is the ID in the records that tests write themselves.
const testVolumeID = "3b0f1d8e-5f0e-4d53-8d5c-0e5a3f8a7c11"

// newStoppedMemberWithKeys returns the stopped pod of a single-member cluster with 50 keys.
func newStoppedMemberWithKeys(t *testing.T) *pod {
	t.Helper()
	p := newSingleMember(t)
	c := p.etcd()
	for i := range 50 {
		putKey(t, c, fmt.Sprintf("key-%d", i), "value")
	}
	must(t, p.stop())
	return p
}

func (p *pod) layout() volume.Layout { return volume.Layout(p.config.Dir) }

// inspect reads the pod's volume as the agent does.
func (p *pod) inspect() volume.Disk {
	disk := volume.Inspect(p.config.Dir)
	disk.Host = volume.HostOf(p.config.PeerURL)
	return disk
}

func (p *pod) segment() string { return lastSegment(p.t, p.layout()) }

func lastSegment(t *testing.T, l volume.Layout) string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(l.WALDir(), "*.wal"))
	must(t, err)
	return names[len(names)-1]
}

// editFile rewrites a file's content.
func editFile(t *testing.T, path string, f func([]byte) []byte) {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, f(content), 0o600))
}

// usedBytes returns how many bytes of a preallocated segment hold records.
func usedBytes(content []byte) int {
	end := len(bytes.TrimRight(content, "\x00"))
	return (end + 7) / 8 * 8
}

func TestInspectDamage(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		damage func(t *testing.T, p *pod)
		want   memberapi.Reason // empty if etcd must start
	}{
		"none": {func(*testing.T, *pod) {}, ""},
		"a bit of an early log record": {func(t *testing.T, p *pod) {
			editFile(t, p.segment(), func(b []byte) []byte {
				offset := usedBytes(b) / 3
				for b[offset] < 'a' || b[offset] > 'z' { // the checksum covers neither a record's padding nor the padding's length
					offset++
				}
				b[offset] ^= 0x10
				return b
			})
		}, memberapi.ReasonCorruptWAL},
		"the log's first page": {func(t *testing.T, p *pod) {
			editFile(t, p.segment(), func(b []byte) []byte { copy(b, make([]byte, 4096)); return b })
		}, memberapi.ReasonCorruptWAL},
		"a segment that is missing": {func(t *testing.T, p *pod) {
			later := filepath.Join(p.layout().WALDir(), fmt.Sprintf("%016x-%016x.wal", 2, 100))
			editFile(t, p.segment(), func(b []byte) []byte { must(t, os.WriteFile(later, b, 0o600)); return b })
		}, memberapi.ReasonCorruptWAL},
		"the log cut off within what is committed": {func(t *testing.T, p *pod) {
			editFile(t, p.segment(), func(b []byte) []byte { clear(b[usedBytes(b)/2/8*8:]); return b })
		}, memberapi.ReasonCorruptWAL},
		"the whole log": {func(t *testing.T, p *pod) { must(t, os.RemoveAll(p.layout().WALDir())) }, memberapi.ReasonCorruptWAL},
		"a torn tail": {func(t *testing.T, p *pod) {
			editFile(t, p.segment(), func(b []byte) []byte {
				end := usedBytes(b)
				copy(b[end:], []byte{0x00, 0x08, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x08}) // a frame of 2 KiB whose later sectors were never written
				return b
			})
		}, ""},
		"a database cut short": {func(t *testing.T, p *pod) {
			editFile(t, p.layout().Database(), func(b []byte) []byte { return b[:3*os.Getpagesize()] })
		}, memberapi.ReasonCorruptDatabase},
		"a database of garbage": {func(t *testing.T, p *pod) {
			editFile(t, p.layout().Database(), func(b []byte) []byte {
				for i := range b {
					b[i] = byte(i * 7)
				}
				return b
			})
		}, memberapi.ReasonCorruptDatabase},
		"a database whose pages are garbage": {func(t *testing.T, p *pod) {
			editFile(t, p.layout().Database(), func(b []byte) []byte {
				for i := 2 * os.Getpagesize(); i < len(b); i++ {
					b[i] = 0xff
				}
				return b
			})
		}, memberapi.ReasonCorruptDatabase},
		"an empty database file": {func(t *testing.T, p *pod) {
			must(t, os.Truncate(p.layout().Database(), 0))
		}, memberapi.ReasonCorruptDatabase},
		"no database": {func(t *testing.T, p *pod) { must(t, os.Remove(p.layout().Database())) }, memberapi.ReasonCorruptDatabase},
		"a newer storage version": {func(t *testing.T, p *pod) {
			updateDatabase(t, p.layout().Database(), putEntry(volume.MetaBucket, "storageVersion", "3.8.0"))
		}, memberapi.ReasonNewerData},
		"a newer cluster version": {func(t *testing.T, p *pod) {
			updateDatabase(t, p.layout().Database(), putEntry(volume.ClusterBucket, "clusterVersion", "3.8.0"))
		}, memberapi.ReasonNewerData},
		"the data of another cluster": {func(t *testing.T, p *pod) {
			other := newStoppedMemberWithKeys(t)
			must(t, os.RemoveAll(p.layout().EtcdDir()))
			must(t, os.CopyFS(p.layout().EtcdDir(), os.DirFS(other.layout().EtcdDir())))
		}, memberapi.ReasonForeignData},
		"the volume's identity gone": {func(t *testing.T, p *pod) { must(t, os.Remove(p.layout().RecordFile())) }, memberapi.ReasonNotAuthorized},
		"the volume's identity cut short": {func(t *testing.T, p *pod) {
			editFile(t, p.layout().RecordFile(), func(b []byte) []byte { return b[:len(b)/2] })
		}, memberapi.ReasonVolumeUnusable},
		"the data": {func(t *testing.T, p *pod) { must(t, os.RemoveAll(p.layout().EtcdDir())) }, memberapi.ReasonDataLost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newStoppedMemberWithKeys(t)
			c.damage(t, p)
			isDataLoss := slices.Contains([]memberapi.Reason{memberapi.ReasonCorruptWAL, memberapi.ReasonCorruptDatabase, memberapi.ReasonDataLost}, c.want)
			if isDataLoss {
				p.startTwice()
			} else {
				p.start()
			}
			if c.want == "" {
				awaitReady(p)
				return
			}
			p.awaitState(memberapi.StateRefused)
			if r := p.report(); r.Reason != c.want || r.Confirmed != isDataLoss || r.Message == "" || r.Etcd != nil {
				t.Errorf("got %+v, want %s", r, c.want)
			}
			// The member has 50 keys, and an empty database is at revision 1.
			if d := p.report().Database; c.want == memberapi.ReasonCorruptWAL && (d == nil || d.Revision != 51 || d.Index < 50 || d.Term == 0) {
				t.Errorf("the database beside the log goes up to %+v", d)
			}
			if status, body := p.probe("/livez"); status != 200 {
				t.Errorf("a refusal must stay up to be seen: %d %s", status, body)
			}
		})
	}
}

// TestInspectReadOnlyVolume verifies that a read-only volume is detected before etcd can crash on it.
func TestInspectReadOnlyVolume(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("/proc/self/attr"); err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	disk := volume.Inspect("/proc/self") // no file can be created there
	if disk.AccessError == "" {
		t.Errorf("got %+v", disk)
	}
}

// TestEveryPrefixOfAFirstLog verifies that a crash at any point while a bootstrap writes its WAL leaves either no hard
// state or a complete WAL. No intermediate state may hang or be refused.
func TestEveryPrefixOfAFirstLog(t *testing.T) {
	t.Parallel()
	l, segment, original := writeBootstrapVolume(t)
	must(t, os.RemoveAll(l.SnapDir())) // the database may be missing after such a crash
	var unstartedSeen, startSeen bool
	for _, end := range crashOffsets(original, walHeaderEnd(t, original)) {
		truncated := make([]byte, usedBytes(original)+4096)
		copy(truncated, original[:end])
		must(t, os.WriteFile(segment, truncated, 0o600))
		log := volume.ScanWAL(l.WALDir())
		if log.Condition != volume.Readable {
			t.Fatalf("cut at %d: %+v", end, log)
		}
		if log.HardState && log.Last != 2 {
			t.Fatalf("cut at %d: a hard state without its entries: %+v", end, log)
		}
		unstartedSeen, startSeen = unstartedSeen || !log.HardState, startSeen || log.HardState
	}
	if !unstartedSeen || !startSeen {
		t.Errorf("unstarted seen: %t, complete seen: %t", unstartedSeen, startSeen)
	}
}

// writeBootstrapVolume returns a newly bootstrapped volume, and the path and content of its only WAL segment.
func writeBootstrapVolume(t *testing.T) (l volume.Layout, segment string, original []byte) {
	t.Helper()
	l = volume.Layout(t.TempDir())
	authorization, err := volume.DeriveIdentity("a", "token", []memberapi.Peer{{Name: "a", PeerURL: "http://a:1"}, {Name: "b", PeerURL: "http://b:1"}})
	must(t, err)
	must(t, l.WriteBootstrapData(authorization, zap.NewNop()))
	segment = lastSegment(t, l)
	original, err = os.ReadFile(segment)
	must(t, err)
	return l, segment, original
}

// crashOffsets returns the offsets at which a crash can end a WAL: the boundaries of sectors, which a disk writes
// atomically, and of records, which etcd writes in one call.
func crashOffsets(original []byte, from int) []int {
	var ends []int
	for end := from; end < usedBytes(original); end += 8 + int(binary.LittleEndian.Uint64(original[end:])&0xffffff+7)/8*8 {
		ends = append(ends, end)
	}
	for end := 512; end < usedBytes(original); end += 512 {
		if end > from {
			ends = append(ends, end)
		}
	}
	return append(ends, usedBytes(original))
}

// walHeaderEnd returns the offset after the WAL's checksum, metadata and snapshot records. etcd syncs them before it
// renames the WAL into place.
func walHeaderEnd(t *testing.T, original []byte) int {
	t.Helper()
	l := volume.Layout(t.TempDir())
	writeMetadataOnlyWAL(t, l, memberapi.Authorization{ClusterID: 1 << 63, MemberID: 1 << 63})
	head, err := os.ReadFile(lastSegment(t, l))
	must(t, err)
	if usedBytes(head) >= usedBytes(original) {
		t.Fatal("the bootstrap wrote nothing after the head")
	}
	return usedBytes(head)
}

// writeMetadataOnlyWAL creates the WAL that remains if etcd is killed during its first start.
func writeMetadataOnlyWAL(t *testing.T, l volume.Layout, a memberapi.Authorization) {
	t.Helper()
	must(t, os.MkdirAll(l.SnapDir(), 0o700))
	metadata, err := etcdline.EncodeMetadata(uint64(a.ClusterID), uint64(a.MemberID))
	must(t, err)
	w, err := etcdline.CreateWAL(zap.NewNop(), l.WALDir(), metadata)
	must(t, err)
	must(t, w.Close())
}

// TestVolumeHoldsOnlyItsOwnFiles verifies that a member leaves no temporary or unknown files on its volume.
func TestVolumeHoldsOnlyItsOwnFiles(t *testing.T) {
	t.Parallel()
	p := newStoppedMemberWithKeys(t)
	known := map[string]bool{"volume.json": true, "data": true, "crash.log": true, "agent.lock": true, "comparisons.json": true, "served": true}
	entries, err := fs.ReadDir(os.DirFS(p.config.Dir), ".")
	must(t, err)
	for _, e := range entries {
		if !known[e.Name()] {
			t.Errorf("found %s", e.Name())
		}
	}
}
