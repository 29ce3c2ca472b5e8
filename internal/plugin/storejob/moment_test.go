package storejob

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/klauspost/compress/zstd"
	"github.com/spf13/cobra"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

func TestParseTime(t *testing.T) {
	now := time.Date(2026, 1, 31, 13, 0, 0, 0, time.FixedZone("CET", 3600))
	for text, want := range map[string]string{
		"10m":                          "2026-01-31T11:50:00Z <nil>",
		"1d12h":                        "2026-01-30T00:00:00Z <nil>",
		"2026-01-31T10:00:00.25+02:00": "2026-01-31T08:00:00.25Z <nil>",
		"2026-01-31 10:00":             "2026-01-31T10:00:00Z for UTC, or 2026-01-31T10:00:00+01:00",
		"0001-01-01T00:00:00Z":         "write a time",
		"-10m":                         "write a time",
		"":                             "write a time",
	} {
		at, err := ParseTime(text, now)
		if got := fmt.Sprintf("%s %v", backupformat.FormatMoment(at), err); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}

// TestBadMoment verifies that bad flags never stand for the newest state, and are refused without a request to Kubernetes.
func TestBadMoment(t *testing.T) {
	for flags, want := range map[string]string{
		"--revision=0": "at least 1", "--at=1m --revision=7": "Use one of them", "--at=2999-01-01T00:00:00Z": "in the future", "--at=1m --backup=b": "either",
	} {
		var r Request
		cmd := &cobra.Command{}
		cmd.Flags().StringVar(&r.Backup, "backup", "", "")
		r.Moment.AddFlags(cmd)
		err := cmd.ParseFlags(strings.Fields(flags))
		if err == nil {
			_, err = r.Resolve(t.Context(), nil, "demo")
		}
		if !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", flags, err, want)
		}
	}
}

// TestDownloadMoment verifies that a moment comes from the cluster's own archive, even in the store of its bootstrap, and that
// the download waits for the merge and takes its checksum instead of the base's.
func TestDownloadMoment(t *testing.T) {
	sess, catalogs := newStaging(t)
	schedule := &v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{ClusterName: "demo", StoreName: "production", Archive: &v1alpha1.Archive{}}}
	schedule.Namespace, schedule.Name = "prod", "nightly"
	plugintest.Must(t, sess.Create(t.Context(), schedule))
	catalogs.Entries["production"] = []backupformat.CatalogEntry{{Name: "prod/demo/base.u1", SHA256: "base"}}
	catalogs.Result.Check.Recovery = &backupformat.Recovery{
		Backup: "prod/demo/base.u1", Point: &backupformat.Point{Revision: 70, LastSegment: "last.seg", Segments: 3},
	}
	jobs := &Jobs{Session: sess}
	defer jobs.Close()
	selected, err := (&Request{Moment: Moment{Revision: 70}, KeepHistory: 10}).Resolve(t.Context(), jobs, "demo")
	plugintest.Must(t, err)
	catalogs.Snapshot = func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprintln(w, `{"progress": {"trouble": "the store is throttling"}}`)
		fmt.Fprintf(w, "{\"answer\": {\"size\": 1, \"sha256\": \"%x\"}}\n%s", sha256.Sum256([]byte{1}), zstd.EncodeTo(nil, []byte{1}))
	}
	_, err = selected.SaveTemporary(t.Context(), t.TempDir(), "")
	if s := catalogs.LastSelection; err != nil || s.Point.LastSegment != "last.seg" || s.KeepHistory != 10 || s.SHA256 != "" {
		t.Errorf("the selection is %+v: %v", s, err)
	}
	if n := plugintest.CountObjects(t, sess, &batchv1.JobList{}); n != 1 {
		t.Errorf("the selection and the download have %d Jobs", n)
	}
	plugintest.RequireOutput(t, sess, "store is throttling")
}
