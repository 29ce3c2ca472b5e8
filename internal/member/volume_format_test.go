package member

import (
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/boot"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/volume"
)

// TestUninterpretableVolumeIsLeftUnchanged verifies that the agent refuses a volume in an unknown format or with a
// damaged record, never reports it as empty or lost, and changes no byte of it, even on request.
func TestUninterpretableVolumeIsLeftUnchanged(t *testing.T) {
	t.Parallel()
	const unknown = memberapi.ReasonUnknownVolumeFormat
	formatField := func(version int) string { return fmt.Sprintf(`"format": %d,`, version) }
	for name, c := range map[string]struct {
		field       string // replaces the format field in volume.json
		moveData    bool   // the other format stores etcd's data at another path
		wantReason  memberapi.Reason
		wantMessage string
	}{
		"unversioned":              {"", false, unknown, "has no format version"},
		"older":                    {formatField(volume.Format - 1), false, unknown, fmt.Sprint("has format ", volume.Format-1)},
		"newer":                    {formatField(volume.Format + 1), false, unknown, fmt.Sprint("has format ", volume.Format+1)},
		"newer, with other paths":  {formatField(volume.Format + 1), true, unknown, "Another version of Quorate wrote this volume"},
		"newer, with other fields": {`"format": "v2", "id": {"uuid": 7},`, false, unknown, `has format "v2"`},
		"damaged":                  {"garbage", false, memberapi.ReasonVolumeUnusable, "volume.json is damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := newStoppedMemberWithKeys(t)
			l := p.layout()
			editFile(t, l.RecordFile(), func(content []byte) []byte {
				return []byte(strings.Replace(string(content), formatField(volume.Format), c.field, 1))
			})
			addDisposableFiles(t, l)
			if c.moveData {
				must(t, os.Rename(l.EtcdDir(), filepath.Join(l.Root(), "etcd")))
				must(t, os.Remove(l.LockFile()))
			}
			before := hashTree(t, l.Root())

			for range 2 { // the second start would confirm a data loss
				p.start()
				r := p.report()
				if r.State != memberapi.StateRefused || r.Reason != c.wantReason || !strings.Contains(r.Message, c.wantMessage) || r.Confirmed {
					t.Fatalf("got %+v, want a refusal with %s and %q", r, c.wantReason, c.wantMessage)
				}
				if c.wantReason == unknown && r.Advice != advice.ReinstallQuorate.Name {
					t.Errorf("the report has the advice %q", r.Advice)
				}
				if r.Volume != (memberapi.Volume{Contents: memberapi.ContentsUnknown}) {
					t.Errorf("the report describes a volume that was not read: %+v", r.Volume)
				}
				requireRefusal(t, p.authorize("token", p), c.wantMessage)
				requireRefusal(t, p.join(memberapi.JoinRequest{ClusterID: 1, MemberID: 2, Members: peersOf([]*pod{p})}), c.wantMessage)
				requireRefusal(t, p.stage(snapshotWithTrailer(make([]byte, 4096))), c.wantMessage)
				requireRefusal(t, p.discard("token"), c.wantMessage)
				must(t, p.stop())
			}
			// The inspection must agree, because the previous holder of the lock may have changed the format.
			if disk := p.inspect(); boot.Decide(disk).Reason != c.wantReason || disk.Contents() != memberapi.ContentsUnknown {
				t.Errorf("the inspection gives %+v and contents %q", boot.Decide(disk), disk.Contents())
			}
			if after := hashTree(t, l.Root()); !maps.Equal(before, after) {
				t.Errorf("the volume has changed:\nbefore %v\nafter  %v", before, after)
			}
		})
	}
}

// addDisposableFiles writes the files that the agent deletes or overwrites on a volume in its own format.
func addDisposableFiles(t *testing.T, l volume.Layout) {
	t.Helper()
	for _, path := range []string{
		l.CrashesFile(), l.ComparisonsFile(), l.PartialSnapshotFile(), l.SnapshotFile("a"), l.RestoringFile("b"),
		filepath.Join(l.TempDir(), "file"), filepath.Join(l.DiscardedDir(), "file"),
	} {
		must(t, os.MkdirAll(filepath.Dir(path), 0o700))
		must(t, os.WriteFile(path, []byte("another format"), 0o600))
	}
}

// hashTree returns a checksum for each file under root, and an empty string for each directory.
func hashTree(t *testing.T, root string) map[string]string {
	t.Helper()
	tree, sums := os.DirFS(root), map[string]string{}
	must(t, fs.WalkDir(tree, ".", func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			sums[path] = ""
			return err
		}
		content, err := fs.ReadFile(tree, path)
		sums[path] = fmt.Sprintf("%.8x", sha256.Sum256(content))
		return err
	}))
	return sums
}
