package storejob

import (
	"bytes"
	"fmt"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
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
	catalogs.Result.Recovery = &backupformat.Recovery{Backup: "prod/demo/base.u1", Point: &backupformat.Point{Revision: 70, LastSegment: "last.seg", Segments: 3}}
	selected, err := (&Request{Moment: Moment{Revision: 70}, KeepHistory: 10}).Resolve(t.Context(), sess, "demo")
	plugintest.Must(t, err)
	d := PrepareDownload(sess, selected)
	args := d.job.Spec.Template.Spec.Containers[0].Args
	for arg, want := range map[string]bool{"--last-segment=last.seg": true, "--keep-history=10": true, "--scratch=/scratch": true, "--sha256=base": false} {
		if slices.Contains(args, arg) != want {
			t.Errorf("want %s to be %t in %v", arg, want, args)
		}
	}
	plugin, job := net.Pipe()
	defer plugin.Close()
	merged := backupformat.Content{Size: 1, SHA256: strings.Repeat("a", 64)}
	go func() {
		transfer.KeepAlive(job, func() {})()
		_ = transfer.Send(job, merged, bytes.NewReader([]byte{1}))
	}()
	if got, err := d.awaitSnapshot(plugin); got != merged || err != nil {
		t.Errorf("got %v, %v, want %v", got, err, merged)
	}
	plugintest.RequireOutput(t, sess, "merging the backup and 3 segments")
}
