package backup

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// TestRestoreMoment verifies what the user confirms, and that the source stands for that state even after the archive has grown.
func TestRestoreMoment(t *testing.T) {
	noon := time.Date(2026, 1, 31, 12, 0, 0, 0, time.UTC)
	base := backupformat.CatalogEntry{Name: "prod/demo/base.u1", CreatedAt: noon.Add(-9 * time.Hour)}
	archived := backupformat.Recovery{Backup: base.Name, Point: &backupformat.Point{Revision: 70, Time: noon}}
	clockAhead := backupformat.Recovery{Backup: base.Name, Point: &backupformat.Point{Revision: 70, Time: time.Now().Add(time.Hour)}}
	at, revision := storejob.Request{Moment: storejob.Moment{At: noon}}, storejob.Request{Moment: storejob.Moment{Revision: 70}}
	for _, test := range []struct {
		request         storejob.Request
		recovery        backupformat.Recovery
		source, message string
	}{
		{at, archived, "|2026-01-31T12:00:00Z|0", "the state of prod/demo at 2026-01-31T12:00:00Z"},
		{revision, archived, "||70", "revision 70"},
		{storejob.Request{}, archived, "|2026-01-31T12:00:00Z|0", "includes any mistake"},
		{storejob.Request{}, clockAhead, "||70", "`kubectl quorate -n prod history demo`"},
		{storejob.Request{Backup: "base"}, backupformat.Recovery{}, "base.u1||0", "Only this backup is restored"},
		{at, backupformat.Recovery{Backup: base.Name}, "base.u1||0", "lacks the writes of the last 9h"},
		{revision, backupformat.Recovery{Backup: base.Name}, "", "has no archive"},
		{revision, backupformat.Recovery{Problem: "the nearest is 60"}, "", "revision 70 cannot be selected: the nearest is 60"},
	} {
		c, schedule := newFormedCluster(), &v1alpha1.EtcdBackupSchedule{}
		schedule.Name, schedule.Spec = "nightly", v1alpha1.EtcdBackupScheduleSpec{ClusterName: "demo", StoreName: "main", Archive: &v1alpha1.Archive{}}
		sess := plugintest.NewSession(t, nil, c, schedule, plugintest.NewStore("main"))
		catalogs := &plugintest.Catalogs{Entries: map[string][]backupformat.CatalogEntry{"main": {base}}, Result: backupformat.Result{Check: backupformat.CheckResult{
			Recovery: &test.recovery,
		}}}
		catalogs.Serve(t, sess)
		o := restoreOptions{request: test.request}
		source, message := "", fmt.Sprint(o.resolve(t.Context(), sess, c))
		if s := o.source; s != nil {
			source, message = fmt.Sprintf("%s|%s|%d", s.StoredName, s.At, s.Revision), o.backupSummary
		}
		if t.Log(message); source != test.source || !strings.Contains(message, test.message) {
			t.Errorf("got the source %s, want %s and %q", source, test.source, test.message)
		}
		selectsAsDryRunWould := test.recovery.Point == archived.Point
		if (o.state != nil) != selectsAsDryRunWould || o.state != nil && (o.state.Base != base.Name || o.state.Point.Revision != 70) {
			t.Errorf("the dry run of %s gets the state %+v", source, o.state)
		}
		if s, m := catalogs.LastSelection, test.request.Moment; !m.IsZero() && (!s.At.Equal(m.At) || s.Revision != m.Revision) {
			t.Errorf("the Job was asked for %+v instead of %s", s, m)
		}
	}
}

// TestRestoreAfterFinding verifies that the command which the status prints needs no flag. The cluster has no archive and no
// spec.storeName, and has made a backup before it learned of its successor.
func TestRestoreAfterFinding(t *testing.T) {
	successor := backupformat.CatalogEntry{Name: "prod/demo/west.u1", CreatedAt: time.Now()}
	for why, want := range map[reason.Reason]string{reason.Superseded: "west.u1", reason.WentBackInTime: "2 timelines compete"} {
		c, schedule := newFormedCluster(), &v1alpha1.EtcdBackupSchedule{}
		c.Spec.StoreName, c.Status.Record.DataCheck = "", v1alpha1.DataCheckFailed
		c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: string(why)}}
		schedule.Name, schedule.Spec = "nightly", v1alpha1.EtcdBackupScheduleSpec{ClusterName: "demo", StoreName: "main"}

		sess := plugintest.NewSession(t, nil, c, schedule, plugintest.NewStore("main"))
		catalogs := &plugintest.Catalogs{Entries: map[string][]backupformat.CatalogEntry{"main": {successor}}}
		catalogs.Select = func(s backupformat.Selection) backupformat.Recovery {
			if slices.Contains(s.Exclude, c.Status.ClusterID) {
				return backupformat.Recovery{Backup: successor.Name}
			}
			return backupformat.Recovery{Reason: backupformat.CompetingTimelines, Problem: "2 timelines compete"}
		}
		catalogs.Serve(t, sess)

		var o restoreOptions
		got := fmt.Sprint(o.resolve(t.Context(), sess, c))
		if o.source != nil {
			got = o.source.StoredName
		}
		if !strings.Contains(got, want) {
			t.Errorf("after %s: got %q, want %q", why, got, want)
		}
	}
}
