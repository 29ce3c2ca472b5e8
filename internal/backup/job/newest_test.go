package job

import (
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

func atHour(hour int) time.Time { return time.Date(2026, time.January, 2, hour, 0, 0, 0, time.UTC) }

func forkAt(hour int, id etcd.ClusterID, parent timeline.Record, replaces ...etcd.ClusterID) timeline.Record {
	return timeline.Origin{Parent: &parent, Replaces: replaces, MinRevision: timeline.MinRevision(atHour(hour), 0)}.Begin(id, 5)
}

var firstTimeline = timeline.Origin{}.Begin(0xa1, 0)

// history is a store with encrypted and signed backups of prod/demo. Each is named after its hour, such as h3.
type history struct {
	t          *testing.T
	st         *store.Store
	selector   testSelection
	signer     ed25519.PrivateKey
	recipients stream.Recipients
	ids        stream.Identities
}

func newHistory(t *testing.T) *history {
	h := &history{t: t, st: newStore(t), selector: demoSelector, signer: backupformat.JobKey("genuine")}
	h.recipients, h.ids = newAgeKeyPair(t)
	h.selector.NewCluster, h.selector.SignedBy = "prod/demo", []ed25519.PublicKey{h.signer.Public().(ed25519.PublicKey)}
	return h
}

func (h *history) save(hour int, record timeline.Record) backupformat.Manifest {
	o := newSaveOptions(backupformat.Name(fmt.Sprintf("prod/%s/h%d", h.selector.Cluster, hour)))
	o.Cluster.UID, o.Identities, o.Stream.Recipients = string(o.Name), h.ids, h.recipients
	m := mustSave(h.t, newThreeMemberCluster(), h.st, o).Manifest
	m.CreatedAt, m.Timeline, m.Cluster.ID = atHour(hour), record, record.ID.String()
	m.Sign(h.signer)
	h.putManifest(hour, m)
	return m
}

func (h *history) putManifest(hour int, m backupformat.Manifest) {
	text, err := backupformat.Encode(m)
	must(h.t, err)
	h.put(hour, m.Name.ManifestKey(), text)
}

func (h *history) put(hour int, key string, content []byte) {
	must(h.t, h.st.PutBytes(h.t.Context(), key, false, content))
	must(h.t, os.Chtimes(strings.TrimPrefix(h.st.URL(key), "file://"), atHour(hour), atHour(hour)))
}

// send returns the name of the backup that is restored. It fails the test if the store is changed.
func (h *history) send(exclude ...string) (string, error) {
	s := h.selector
	s.Exclude = exclude
	guarded := &faultyStore{Store: h.st, beforeWrite: func(call, key string) error { h.t.Errorf("unexpected %s of %s", call, key); return nil }}
	fetched, err := s.reader(guarded, h.ids).Send(h.t.Context(), s.Selection, []Target{&fakeVolume{}})
	if err != nil {
		return "", err
	}
	return fetched.Manifest.Name.Base(), nil
}

func (h *history) wantRestored(want string, exclude ...string) {
	h.t.Helper()
	if got, err := h.send(exclude...); got != want {
		h.t.Errorf("without %q: restored %q, want %q: %v", exclude, got, want, err)
	}
}

// wantChoices checks that nothing is restored, and that following each advice in the message restores the wanted backup.
func (h *history) wantChoices(reason backupformat.Reason, want ...string) {
	h.t.Helper()
	_, err := h.send()
	advice := regexp.MustCompile(`exclude: (\[.*?\])`).FindAllStringSubmatch(fmt.Sprint(err), -1)
	if ReasonOf(err) != reason || errors.Is(err, ErrStoreEmpty) || len(advice) != len(want) {
		h.t.Fatalf("want %s with the choices %q, got %s: %v", reason, want, ReasonOf(err), err)
	}
	h.t.Log(err)
	for i := range want {
		var exclude []string
		must(h.t, json.Unmarshal([]byte(advice[i][1]), &exclude))
		h.wantRestored(want[i], exclude...)
	}
}

// TestNewestByTimeline verifies which histories have one newest backup, and that the user can choose in all others.
// The choice with the most writes comes first.
func TestNewestByTimeline(t *testing.T) {
	type byHour = map[int]timeline.Record
	first, child, stranger := firstTimeline, forkAt(3, 0xa2, firstTimeline), timeline.Origin{}.Begin(0xb1, 0)
	for name, c := range map[string]struct {
		backups byHour
		want    []string
	}{
		"reapplied on its volumes":       {byHour{1: first, 2: first}, []string{"h2"}},
		"two disasters":                  {byHour{1: first, 4: child, 6: forkAt(5, 0xa3, child)}, []string{"h6"}},
		"a timeline without a backup":    {byHour{1: first, 6: forkAt(5, 0xa3, child)}, []string{"h6"}},
		"an empty start, then a restore": {byHour{1: first, 2: stranger, 4: forkAt(3, 0xa2, first, stranger.ID)}, []string{"h4"}},
		"an empty start":                 {byHour{1: first, 4: child, 5: stranger}, []string{"h5", "h4"}},
		"two branches":                   {byHour{1: first, 4: child, 6: forkAt(5, 0xa3, first)}, []string{"h6", "h4"}},
		"the parent outlives its child":  {byHour{1: first, 4: child, 5: first}, []string{"h5", "h4"}},
		"the parent outlives the fork":   {byHour{4: first, 5: child}, []string{"h4", "h5"}},
		"the parent outlives one of two": {byHour{4: first, 5: child, 7: forkAt(6, 0xa3, child)}, []string{"h4", "h7"}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHistory(t)
			for hour, record := range c.backups {
				h.save(hour, record)
			}
			if len(c.want) == 1 {
				h.wantRestored(c.want[0])
			} else {
				h.wantChoices(backupformat.CompetingTimelines, c.want...)
			}
		})
	}
}

// TestChoiceLeftInManifest verifies that the choice for one disaster does not restore the same backup after the next.
func TestChoiceLeftInManifest(t *testing.T) {
	h := newHistory(t)
	h.save(1, firstTimeline)
	h.save(2, firstTimeline)
	h.wantRestored("h1", "h2")
	h.selector.At = atHour(1)
	h.wantRestored("h1")

	h.save(4, forkAt(3, 0xa2, firstTimeline))
	h.wantChoices(backupformat.CompetingTimelines, "h1")
	h.selector.At = time.Time{}
	h.wantRestored("h4", "h2")

	h.selector.Cluster = "other"
	h.wantChoices(backupformat.NoBackup)
	h.save(5, timeline.Origin{}.Begin(0xb1, 0))
	h.wantChoices(backupformat.CompetingTimelines, "h5")
}

// TestUnusableNewestBackup verifies that the restore stops, and names an older backup that it has read completely.
func TestUnusableNewestBackup(t *testing.T) {
	type manifest = backupformat.Manifest
	for name, c := range map[string]struct {
		reason backupformat.Reason
		spoil  func(h *history, m manifest)
	}{
		"damaged": {backupformat.Damaged, func(h *history, m manifest) { h.put(3, m.DataKey(), []byte("x")) }},
		"no data": {backupformat.NoBackup, func(h *history, m manifest) { must(h.t, h.st.Delete(h.t.Context(), m.DataKey())) }},
		"broken":  {backupformat.BrokenManifest, func(h *history, m manifest) { h.put(3, m.Name.ManifestKey(), []byte("{")) }},
		"huge": {backupformat.BrokenManifest, func(h *history, m manifest) {
			h.put(3, m.Name.ManifestKey(), make([]byte, backupformat.MaxManifestSize+1))
		}},
		"forged":    {backupformat.NotTrusted, func(h *history, m manifest) { m.Sign(backupformat.JobKey("forger")); h.putManifest(0, m) }},
		"backdated": {backupformat.NotTrusted, func(h *history, m manifest) { m.CreatedAt = atHour(0); h.putManifest(3, m) }},
		"wrong key": {backupformat.WrongKey, func(h *history, m manifest) {
			must(h.t, errors.Join(h.st.Delete(h.t.Context(), m.Name.ManifestKey()), h.st.Delete(h.t.Context(), m.DataKey())))
			rotated := *h
			rotated.recipients, rotated.ids = newAgeKeyPair(h.t)
			rotated.save(m.CreatedAt.Hour(), firstTimeline)
		}},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHistory(t)
			c.spoil(h, h.save(2, firstTimeline))
			c.spoil(h, h.save(3, firstTimeline))
			h.wantChoices(c.reason)
			h.save(1, firstTimeline)
			h.wantChoices(c.reason, "h1")
			h.save(4, firstTimeline)
			h.wantRestored("h4")
		})
	}
}

// TestStoreEmpty verifies that only a store without a trace of the cluster counts as empty.
func TestStoreEmpty(t *testing.T) {
	h := newHistory(t)
	for _, key := range []string{"state.json", "prod/demo-two/h1.json", "dev/demo/h1.db"} {
		h.put(1, key, []byte("x"))
	}
	if _, err := h.send(); !errors.Is(err, ErrStoreEmpty) {
		t.Errorf("the objects of others count: %v", err)
	}
	m := h.save(1, firstTimeline)
	h.selector.At = atHour(0)
	h.wantChoices(backupformat.NoBackup)
	must(t, h.st.Delete(t.Context(), m.Name.ManifestKey()))
	h.wantChoices(backupformat.NoBackup)
}
