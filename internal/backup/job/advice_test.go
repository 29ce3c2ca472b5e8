package job

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"testing"
	"time"

	"filippo.io/age"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/test/advice"
)

// resultOf returns the reason and the message that a Job reports for err.
func resultOf(err error) (backupformat.Reason, string) {
	if err == nil {
		return "", ""
	}
	return ReasonOf(err), err.Error()
}

// TestFailedBackupAdvice follows the message of an EtcdBackup whose Job has failed. The next backup has another name, and finds the
// store as the failed one left it.
func TestFailedBackupAdvice(t *testing.T) {
	const another = "Make a new backup"
	var (
		source   *fakeCluster
		st       *faultyStore
		o        SaveOptions
		deadline time.Duration
	)
	recipients, ids := newAgeKeyPair(t)
	withoutQuorum, nothing := func() { o.AllowNoQuorum = true }, func() {}
	for _, c := range []struct {
		cure          *advice.Cure
		cause, follow func()
	}{
		{advice.Follow(t, "job/NoQuorum", "set spec.withoutQuorum to true in a new EtcdBackup"), func() { source.listErr = errors.New("no leader") }, withoutQuorum},
		{advice.Follow(t, "job/KeysDiffer", "spec.withoutQuorum: true"), func() {
			source.hashes = map[string]etcdclient.HashKV{"http://demo-1:2379": {Revision: 92, CompactRevision: 3, Hash: 8}, "http://demo-3:2379": {}}
		}, withoutQuorum},
		{advice.Follow(t, "job/NoMember", "check the network"), func() { source.statuses = nil }, func() { source = newThreeMemberCluster() }},
		{advice.Follow(t, "job/SnapshotFailed", another), func() { source.failingSnapshots = 1 }, nothing},
		{advice.Follow(t, "job/WrongCluster", another), func() { o.Cluster.ID = "c0" }, func() { o.Cluster.ID = "c1" }},
		{advice.Follow(t, "job/NameTaken", "choose another name"), func() { mustSave(t, source, st, o); o.Cluster.UID = "u2" }, nothing},
		{advice.Follow(t, "job/NotTrusted", "Make a new backup"), func() { mustSave(t, source, st, o); o.Signer = backupformat.JobKey("j") }, nothing},
		{advice.Follow(t, "job/NotFound", another), func() { must(t, st.Delete(t.Context(), mustSave(t, source, st, o).Manifest.DataKey())) }, nothing},
		{advice.Follow(t, "job/ObjectExists", another), func() {
			st.beforeWrite = func(string, string) error {
				return st.Store.PutBytes(t.Context(), "first.db.zst", false, []byte("of another Job"))
			}
		}, nothing},
		{advice.Follow(t, "job/TimedOut", another), func() { source.hangs, deadline = true, 50*time.Millisecond },
			func() { source.hangs, deadline = false, time.Hour }},
		{advice.Follow(t, "job/BadRequest", "the Secret must have identities"),
			func() { o.Stream.Recipients, o.SnapshotPath = recipients, t.TempDir()+"/db" }, func() { o.Identities = ids }},
	} {
		source, st, o, deadline = newThreeMemberCluster(), &faultyStore{Store: newStore(t)}, newSaveOptions("first"), time.Hour
		o.Attempts = 1
		save := func() (backupformat.Reason, string) {
			ctx, cancel := context.WithTimeout(t.Context(), deadline)
			defer cancel()
			_, err := Save(ctx, source, st, o)
			return resultOf(err)
		}
		c.cause()
		failed, report := backupplan.Job{State: state.JobFailed}, &backupformat.Result{}
		report.Reason, report.Message = save()
		failed.Conclude(nil, report)
		d := backupplan.Next(backupplan.Observation{SaveJob: failed})
		c.cure.Reached(d.Reason, d.Message.String())
		c.follow()
		o.Name = "second"
		c.cure.Cured(save())
	}
}

// TestKeyAdvice follows the advice from an invalid key, through a wrong one, to the right one.
func TestKeyAdvice(t *testing.T) {
	st, o := newStore(t), newSaveOptions("first")
	right, err := age.GenerateX25519Identity()
	must(t, err)
	wrong, err := age.GenerateX25519Identity()
	must(t, err)
	o.Stream.Recipients, err = stream.ParseRecipients([]byte(right.Recipient().String()))
	must(t, err)
	mustSave(t, newThreeMemberCluster(), st, o)
	read := func(key fmt.Stringer) (backupformat.Reason, string) {
		ids, err := stream.ParseIdentities([]byte(key.String()))
		if err == nil {
			_, err = (Reader{Store: st, Identities: ids}).Read(t.Context(), byName(o.Name).Selection)
		}
		return resultOf(err)
	}
	advice.Follow(t, "job/BadKey", "begins with AGE-SECRET-KEY-").Reached(read(right.Recipient())).Cured(read(right))
	advice.Follow(t, "job/WrongKey", right.Recipient().String()+". Put it under identities").Reached(read(wrong)).Cured(read(right))
}

// TestExcludeAdvice verifies that a restore succeeds with the value of exclude that its refusal shows.
func TestExcludeAdvice(t *testing.T) {
	follow := func(cure *advice.Cure, h *history) {
		_, err := h.send()
		cure.Reached(resultOf(err))
		var exclude []string
		must(t, json.Unmarshal([]byte(regexp.MustCompile(`\[".*?\]`).FindString(fmt.Sprint(err))), &exclude))
		_, err = h.send(exclude...)
		cure.Cured(resultOf(err))
	}
	type manifest = backupformat.Manifest
	for cure, cause := range map[*advice.Cure]func(*history, manifest){
		advice.Follow(t, "job/NoBackup", "exclude: "):           func(h *history, m manifest) { must(t, h.st.Delete(t.Context(), m.DataKey())) },
		advice.Follow(t, "job/Damaged", "exclude: "):            func(h *history, m manifest) { h.put(2, m.DataKey(), []byte("cut")) },
		advice.Follow(t, "job/BrokenManifest", "exclude: "):     func(h *history, m manifest) { h.put(2, m.Name+".json", []byte("{")) },
		advice.Follow(t, "job/CompetingTimelines", "exclude: "): func(h *history, _ manifest) { h.save(3, timeline.Origin{}.Begin(0xb1, 0)) },
	} {
		h := newHistory(t)
		h.save(1, firstTimeline)
		cause(h, h.save(2, firstTimeline))
		follow(cure, h)
	}
	a := newArchived(t)
	a.saveBase(3, 2, 3)
	a.putSegments(3, 10)
	a.putSegments(20, 25)
	follow(advice.Follow(t, "job/NotArchived", "exclude: "), a.history)
}
