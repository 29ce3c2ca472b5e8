package job

import (
	"errors"
	"fmt"
	"testing"

	"filippo.io/age"
	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/test/cure"
)

// follow verifies that run fails with the advice, and succeeds after the fix, which gets that error.
func follow(c *cure.Cure, run func() error, fix func(error)) {
	err := run()
	advisor := backuppod.Advisor{Job: &batchv1.Job{}, Choice: backupformat.ChoiceOf(err)}
	c.Reached(message.New(fmt.Sprint(err), advisor.Advise(ReasonOf(err), backupformat.AdviceOf(err))...))
	fix(err)
	if err := run(); err != nil {
		c.Cured(ReasonOf(err), err)
	} else {
		c.Cured("")
	}
}

// TestSaveAdvice follows the advice for members that cannot confirm a backup.
func TestSaveAdvice(t *testing.T) {
	for _, cause := range []func(*fakeCluster){
		func(c *fakeCluster) { c.listErr = errors.New("no leader") },
		func(c *fakeCluster) {
			c.hashes = map[string]etcdclient.HashKV{"http://demo-1:2379": {Revision: 92, CompactRevision: 3, Hash: 8}, "http://demo-3:2379": {}}
		},
	} {
		source, st, o := newThreeMemberCluster(), newStore(t), newSaveOptions("first")
		o.Attempts = 1
		cause(source)
		save := func() error { _, err := Save(t.Context(), source, st, o); return err }
		follow(cure.Follow(t, advice.SaveOneMember), save, func(error) { o.AllowNoQuorum = true })
	}
}

// TestKeyAdvice follows the advice for an invalid key, and for a wrong one.
func TestKeyAdvice(t *testing.T) {
	st, o := newStore(t), newSaveOptions("first")
	right, err := age.GenerateX25519Identity()
	must(t, err)
	wrong, err := age.GenerateX25519Identity()
	must(t, err)
	o.Stream.Recipients, err = stream.ParseRecipients([]byte(right.Recipient().String()))
	must(t, err)
	mustSave(t, newThreeMemberCluster(), st, o)
	keys := right.Recipient().String()
	read := func() error {
		ids, err := stream.ParseIdentities([]byte(keys))
		if err == nil {
			_, err = (Reader{Store: st, Identities: ids}).Read(t.Context(), byName(o.Name).Selection)
		}
		return err
	}
	follow(cure.Follow(t, advice.CorrectStoreKeys), read, func(error) { keys = right.String() })
	keys = wrong.String()
	follow(cure.Follow(t, advice.AddAgeIdentity), read, func(error) { keys += "\n" + right.String() })
}

// TestSelectionAdvice follows the advice for a restore that finds no state to take.
func TestSelectionAdvice(t *testing.T) {
	var a archived
	exclude := func(err error) {
		a.selector.Exclude = backupformat.ChoiceOf(err).Exclude
	}
	saveNewest := func() backupformat.Manifest { return a.save(2, a.timeline) }
	distrust := func() { a.selector.SignedBy[0] = make([]byte, 32) }
	for _, c := range []struct {
		cure  *cure.Cure
		cause func()
		fix   func(error)
	}{
		{cure.Follow(t, advice.ExcludeFromRestore), func() { must(t, a.st.Delete(t.Context(), saveNewest().DataKey())) }, exclude},
		{cure.Follow(t, advice.ExcludeFromRestore), func() { a.put(2, saveNewest().DataKey(), []byte("cut")) }, exclude},
		{cure.Follow(t, advice.ExcludeFromRestore), func() { a.put(2, saveNewest().Name.ManifestKey(), []byte("{")) }, exclude},
		{cure.Follow(t, advice.ExcludeFromRestore), func() { a.save(3, timeline.Origin{}.Begin(0xb1, 0)) }, exclude},
		{cure.Follow(t, advice.ExcludeFromRestore), func() { a.putSegments(20, 25) }, exclude},
		{cure.Follow(t, advice.ChooseArchivedMoment), func() { a.selector.Revision = 99 }, func(error) { a.selector.Revision = 10 }},
		{cure.Follow(t, advice.BackUpTimeline), func() { a.restoredTo(0xa2, 7, 100).putSegments(103, 110) },
			func(error) { a.restoredTo(0xa2, 7, 100).saveBase(110, 110, 110) }},
		{cure.Follow(t, advice.TrustRotatedKey), distrust, func(error) { a.selector.SignedBy = newHistory(t).selector.SignedBy }},
		{cure.Follow(t, advice.AllowUnprotected), distrust, func(error) { a.selector.Name, a.selector.AllowUnprotected = "prod/demo/b3", true }},
		{cure.Follow(t, advice.UseKeylessStore), func() { distrust(); a.selector.Revision = 7 }, func(error) { a.selector.Trust = Trust{} }},
		{cure.Follow(t, advice.UsePlainSnapshot), func() { a.selector = byFile("db"); a.put(2, "db", []byte("\xfd7zXZ\x00 and more")) },
			func(error) { a.put(2, "db", newSnapshot(1, 512*20)) }},
	} {
		a = newArchived(t)
		a.saveBase(3, 2, 3)
		a.putSegments(3, 10)
		c.cause()
		follow(c.cure, func() error {
			_, err := a.selector.reader(a.st, a.ids).Read(t.Context(), a.selector.Selection)
			return err
		}, c.fix)
	}
}

// TestRecoveryAdvice follows the advice for a recovery that would skip the newest backup.
func TestRecoveryAdvice(t *testing.T) {
	h := newHistory(t)
	h.save(1, firstTimeline)
	newest := h.save(4, firstTimeline)
	check := func() backupformat.Recovery {
		r, err := h.selector.reader(h.st, h.ids).CheckRecovery(t.Context(), h.selector.Selection, &newest)
		must(t, err)
		return r
	}
	h.selector.Exclude = []string{"h4"}
	r := check()
	c := cure.Follow(t, advice.CorrectExclude).Reached(message.New(r.Problem, backuppod.Advisor{Job: &batchv1.Job{}}.Advise(r.Reason, r.Advice)...))
	h.selector.Exclude = nil
	c.Cured(check().Problem)
}
