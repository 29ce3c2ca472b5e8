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
	"github.com/quorate/quorate/internal/member/server"
	"github.com/quorate/quorate/internal/member/volume"
)

// segmentSize is what etcd reserves at a time for a log, and each test reads and copies. It
// reserves 64 MB otherwise, of which most tests write a thousandth.
const segmentSize = 4 << 20

// plain runs members without TLS on their etcd ports.
func plain(c *server.Config) {
	c.PeerTLS, c.ClientTLS = false, false
	c.PeerURL = "http://" + c.Listen.Host + ":2380"
	c.ClientURL = "http://" + c.Listen.Host + ":2379"
}

// grown returns the stopped pod of a formed cluster of one that holds keys.
func grown(t *testing.T) *pod {
	t.Helper()
	p := formedOne(t, plain)
	c := p.etcd()
	for i := range 50 {
		putKey(t, c, fmt.Sprintf("key-%d", i), "value")
	}
	must(t, p.stop())
	return p
}

func (p *pod) layout() volume.Layout { return volume.Layout(p.config.Dir) }

// inspect looks at its volume as its process does.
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

// edit rewrites a file's content.
func edit(t *testing.T, path string, f func([]byte) []byte) {
	t.Helper()
	content, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, f(content), 0o600))
}

// used returns how much of a preallocated segment holds records.
func used(content []byte) int {
	end := len(bytes.TrimRight(content, "\x00"))
	return (end + 7) / 8 * 8
}

func TestInspectDamage(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		damage func(t *testing.T, p *pod)
		want   memberapi.Reason // empty: starts
	}{
		"none": {func(*testing.T, *pod) {}, ""},
		"a bit of an early log record": {func(t *testing.T, p *pod) {
			edit(t, p.segment(), func(b []byte) []byte {
				at := used(b) / 3
				for b[at] < 'a' || b[at] > 'z' { // what fills a record up, or says by how much, no checksum covers
					at++
				}
				b[at] ^= 0x10
				return b
			})
		}, memberapi.ReasonCorruptWAL},
		"the log's first page": {func(t *testing.T, p *pod) {
			edit(t, p.segment(), func(b []byte) []byte { copy(b, make([]byte, 4096)); return b })
		}, memberapi.ReasonCorruptWAL},
		"a segment that is missing": {func(t *testing.T, p *pod) {
			later := filepath.Join(p.layout().WALDir(), fmt.Sprintf("%016x-%016x.wal", 2, 100))
			edit(t, p.segment(), func(b []byte) []byte { must(t, os.WriteFile(later, b, 0o600)); return b })
		}, memberapi.ReasonCorruptWAL},
		"the log cut off within what is committed": {func(t *testing.T, p *pod) {
			edit(t, p.segment(), func(b []byte) []byte { clear(b[used(b)/2/8*8:]); return b })
		}, memberapi.ReasonCorruptWAL},
		"the whole log": {func(t *testing.T, p *pod) { must(t, os.RemoveAll(p.layout().WALDir())) }, memberapi.ReasonCorruptWAL},
		"a torn tail": {func(t *testing.T, p *pod) {
			edit(t, p.segment(), func(b []byte) []byte {
				end := used(b)
				copy(b[end:], []byte{0x00, 0x08, 0x00, 0x00, 0x00, 0x00, 0x00, 0x00, 0x08}) // a frame of 2 KiB whose later sectors were never written
				return b
			})
		}, ""},
		"a database cut short": {func(t *testing.T, p *pod) {
			edit(t, p.layout().Database(), func(b []byte) []byte { return b[:3*os.Getpagesize()] })
		}, memberapi.ReasonCorruptDatabase},
		"a database of garbage": {func(t *testing.T, p *pod) {
			edit(t, p.layout().Database(), func(b []byte) []byte {
				for i := range b {
					b[i] = byte(i * 7)
				}
				return b
			})
		}, memberapi.ReasonCorruptDatabase},
		"a database whose pages are garbage": {func(t *testing.T, p *pod) {
			edit(t, p.layout().Database(), func(b []byte) []byte {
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
			update(t, p.layout().Database(), putting(volume.MetaBucket, "storageVersion", "3.8.0"))
		}, memberapi.ReasonNewerData},
		"a newer cluster version": {func(t *testing.T, p *pod) {
			update(t, p.layout().Database(), putting(volume.ClusterBucket, "clusterVersion", "3.8.0"))
		}, memberapi.ReasonNewerData},
		"the data of another cluster": {func(t *testing.T, p *pod) {
			other := grown(t)
			must(t, os.RemoveAll(p.layout().EtcdDir()))
			must(t, os.CopyFS(p.layout().EtcdDir(), os.DirFS(other.layout().EtcdDir())))
		}, memberapi.ReasonForeignData},
		"the volume's identity gone": {func(t *testing.T, p *pod) { must(t, os.Remove(p.layout().RecordFile())) }, memberapi.ReasonNotAuthorized},
		"the volume's identity cut short": {func(t *testing.T, p *pod) {
			edit(t, p.layout().RecordFile(), func(b []byte) []byte { return b[:len(b)/2] })
		}, memberapi.ReasonVolumeUnusable},
		"the data": {func(t *testing.T, p *pod) { must(t, os.RemoveAll(p.layout().EtcdDir())) }, memberapi.ReasonDataLost},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := grown(t)
			c.damage(t, p)
			evidence := slices.Contains([]memberapi.Reason{memberapi.ReasonCorruptWAL, memberapi.ReasonCorruptDatabase, memberapi.ReasonDataLost}, c.want)
			if evidence {
				p.startTwice()
			} else {
				p.start()
			}
			if c.want == "" {
				awaitReady(p)
				return
			}
			p.await(memberapi.StateRefused)
			if r := p.report(); r.Reason != c.want || r.Confirmed != evidence || r.Message == "" || r.Etcd != nil {
				t.Errorf("got %+v, want %s", r, c.want)
			}
			// grown has written 50 keys, and an empty database is at revision 1.
			if d := p.report().Database; c.want == memberapi.ReasonCorruptWAL && (d == nil || d.Revision != 51 || d.Index < 50 || d.Term == 0) {
				t.Errorf("the database beside the log goes up to %+v", d)
			}
			if status, body := p.probe("/livez"); status != 200 {
				t.Errorf("a refusal must stay up to be seen: %d %s", status, body)
			}
		})
	}
}

// A read-only mount shows as such, not as a crash of etcd.
func TestInspectReadOnlyVolume(t *testing.T) {
	t.Parallel()
	if _, err := os.Stat("/proc/self/attr"); err != nil && !os.IsNotExist(err) {
		t.Fatal(err)
	}
	disk := volume.Inspect("/proc/self") // no file can be made there
	if disk.Unusable == "" {
		t.Errorf("got %+v", disk)
	}
}

// What a bootstrap leaves at any point of its writing of the log is either unstarted
// or complete: there is no state in between that would hang or be refused.
func TestEveryPrefixOfAFirstLog(t *testing.T) {
	t.Parallel()
	l, segment, whole := firstLog(t)
	must(t, os.RemoveAll(l.SnapDir())) // the database is what may be missing first
	var unstartedSeen, startSeen bool
	for _, end := range cuts(whole, headEnd(t, whole)) {
		cut := make([]byte, used(whole)+4096)
		copy(cut, whole[:end])
		must(t, os.WriteFile(segment, cut, 0o600))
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

// firstLog is a volume as a bootstrap leaves it, and the name and content of its log's one segment.
func firstLog(t *testing.T) (l volume.Layout, segment string, whole []byte) {
	t.Helper()
	l = volume.Layout(t.TempDir())
	authorization, err := volume.Identity("a", "token", []memberapi.Peer{{Name: "a", PeerURL: "http://a:1"}, {Name: "b", PeerURL: "http://b:1"}})
	must(t, err)
	must(t, l.WriteFounder(authorization, zap.NewNop()))
	segment = lastSegment(t, l)
	whole, err = os.ReadFile(segment)
	must(t, err)
	return l, segment, whole
}

// cuts are the ends that a crash can leave: a whole number of sectors, which a
// disk writes as one, or of records, which etcd writes as one.
func cuts(whole []byte, from int) []int {
	var ends []int
	for end := from; end < used(whole); end += 8 + int(binary.LittleEndian.Uint64(whole[end:])&0xffffff+7)/8*8 {
		ends = append(ends, end)
	}
	for end := 512; end < used(whole); end += 512 {
		if end > from {
			ends = append(ends, end)
		}
	}
	return append(ends, used(whole))
}

// headEnd is where the log's head (checksum, metadata, snapshot mark) ends:
// etcd syncs that before the log gets its name.
func headEnd(t *testing.T, whole []byte) int {
	t.Helper()
	l := volume.Layout(t.TempDir())
	metadataOnly(t, l, memberapi.Authorization{ClusterID: 1 << 63, MemberID: 1 << 63})
	head, err := os.ReadFile(lastSegment(t, l))
	must(t, err)
	if used(head) >= used(whole) {
		t.Fatal("the bootstrap wrote nothing after the head")
	}
	return used(head)
}

// metadataOnly makes the log that a kill within etcd's own first start leaves.
func metadataOnly(t *testing.T, l volume.Layout, a memberapi.Authorization) {
	t.Helper()
	must(t, os.MkdirAll(l.SnapDir(), 0o700))
	metadata, err := etcdline.EncodeMetadata(uint64(a.ClusterID), uint64(a.MemberID))
	must(t, err)
	w, err := etcdline.CreateWAL(zap.NewNop(), l.WALDir(), metadata)
	must(t, err)
	must(t, w.Close())
}

// Nothing is left beside the files that the layout names.
func TestVolumeHoldsOnlyItsOwnFiles(t *testing.T) {
	t.Parallel()
	p := grown(t)
	known := map[string]bool{"volume.json": true, "data": true, "crash.log": true, "agent.lock": true, "comparisons.json": true}
	entries, err := fs.ReadDir(os.DirFS(p.config.Dir), ".")
	must(t, err)
	for _, e := range entries {
		if !known[e.Name()] {
			t.Errorf("found %s", e.Name())
		}
	}
}
