package job

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// copyManifest stores a manifest under another name and hour, with the signature of a key.
func (h *history) copyManifest(m backupformat.Manifest, dir string, hour int, signer ed25519.PrivateKey) {
	m.Name, m.CreatedAt = backupformat.Name(fmt.Sprintf("%s/h%d", dir, hour)), atHour(hour)
	m.Sign(signer)
	h.putManifest(hour, m)
}

// describeLookAlikes searches a store for the cluster new/demo, and formats the finding.
func (h *history) describeLookAlikes(r Reader, change func(*backupformat.Selection)) string {
	h.t.Helper()
	s := backupformat.Selection{Namespace: "new", Cluster: "demo", NewCluster: "new/demo"}
	if change != nil {
		change(&s)
	}
	found, err := r.FindLookAlikes(h.t.Context(), s)
	if err != nil {
		return string(ReasonOf(err))
	}

	var words []string
	for _, l := range found.Accepted {
		words = append(words, fmt.Sprintf("%s@%d", l, l.LastBackup.Hour()))
	}
	if found.HasOthers {
		words = append(words, "others")
	}
	if found.Incomplete {
		words = append(words, "incomplete")
	}
	return strings.Join(words, " ")
}

// TestLookAlikesNeedTheKeys verifies that a cluster is named only if the store's keys accept one of its backups.
func TestLookAlikesNeedTheKeys(t *testing.T) {
	t.Parallel()
	h := newHistory(t)
	own := h.selector.reader(h.st, h.ids)
	if got := h.describeLookAlikes(own, nil); got != "" {
		t.Errorf("the first day finds %q", got)
	}

	h.save(1, firstTimeline)
	m := h.save(2, firstTimeline)
	h.copyManifest(m, "prod/demo", 3, backupformat.JobKey("forged"))
	h.copyManifest(m, "prod/demo2", 4, h.signer)
	h.put(5, "prod/demo/broken.json", []byte("{"))
	_, otherIdentities := newAgeKeyPair(t)
	otherSigner := Trust{SignedBy: []ed25519.PublicKey{backupformat.JobKey("other").Public().(ed25519.PublicKey)}}

	for name, c := range map[string]struct {
		reader Reader
		change func(*backupformat.Selection)
		want   string
	}{
		"its own keys":        {own, nil, "prod/demo@2"},
		"another signing key": {Reader{Store: h.st, Trust: otherSigner, Identities: h.ids}, nil, "others"},
		"another identity":    {h.selector.reader(h.st, otherIdentities), nil, "others"},
		"no keys":             {Reader{Store: h.st}, nil, "others"},
		"offline identities":  {Reader{Store: h.st, Trust: own.Trust, OfflineIdentities: true}, nil, "prod/demo@2"},
		"an excluded backup":  {own, func(s *backupformat.Selection) { s.Exclude = []string{"h2"} }, "prod/demo@1"},
		"all are excluded":    {own, func(s *backupformat.Selection) { s.Exclude = []string{"a1", "broken"} }, ""},
		"the selected one":    {own, func(s *backupformat.Selection) { s.Namespace = "prod" }, ""},
		"a former name":       {own, func(s *backupformat.Selection) { s.Cluster = "demo2" }, "prod/demo@2 prod/demo2@4"},
	} {
		if got := h.describeLookAlikes(c.reader, c.change); got != c.want {
			t.Errorf("%s: found %q, want %q", name, got, c.want)
		}
	}
}

// TestLookAlikesWithFormerKeys verifies that keys from before a rotation find their backup behind many newer ones.
func TestLookAlikesWithFormerKeys(t *testing.T) {
	t.Parallel()
	h := newHistory(t)
	m := h.save(1, firstTimeline)
	for i := range 2 * maxRejectedManifests {
		h.copyManifest(m, "prod/demo", 2+i, backupformat.JobKey("rotated"))
	}

	if got := h.describeLookAlikes(h.selector.reader(h.st, h.ids), nil); got != "prod/demo@1" {
		t.Errorf("found %q", got)
	}
}

// failingReads fails the listing or the reading of one key.
type failingReads struct {
	Store
	key    string
	reason backupformat.Reason
}

func (s failingReads) ListDirectories(ctx context.Context, prefix string) ([]string, error) {
	if prefix == s.key {
		return nil, &store.Error{Reason: s.reason}
	}
	return s.Store.ListDirectories(ctx, prefix)
}

func (s failingReads) List(ctx context.Context, prefix string, yield func(store.Object) bool) error {
	if prefix == s.key {
		return &store.Error{Reason: s.reason}
	}
	return s.Store.List(ctx, prefix, yield)
}

func (s failingReads) GetBytes(ctx context.Context, key string, limit int64) ([]byte, error) {
	if key == s.key {
		return nil, &store.Error{Reason: s.reason}
	}
	return s.Store.GetBytes(ctx, key, limit)
}

// TestLookAlikesInFailingStore verifies that limited credentials do not stop the first day, and that an outage never hides an orphan.
func TestLookAlikesInFailingStore(t *testing.T) {
	t.Parallel()
	h := newHistory(t)
	h.save(1, firstTimeline)

	for key, whenDenied := range map[string]string{"": "incomplete", "prod/demo/": "incomplete", "prod/demo/h1.json": "others"} {
		for reason, want := range map[backupformat.Reason]string{backupformat.AccessDenied: whenDenied, backupformat.Unreachable: "Unreachable"} {
			if got := h.describeLookAlikes(h.selector.reader(failingReads{h.st, key, reason}, h.ids), nil); got != want {
				t.Errorf("%s for %q: found %q, want %q", reason, key, got, want)
			}
		}
	}
}

// TestSiblings verifies that a mistyped name finds the namespace's other clusters, the most similar first, and no other tenant's.
func TestSiblings(t *testing.T) {
	t.Parallel()
	h := newHistory(t)
	m := h.save(1, firstTimeline)
	for _, dir := range []string{"prod/a", "prod/bb", "prod/cache", "prod/billing", "prod/inventory", "prod/external.etcd", "other/demos"} {
		h.copyManifest(m, dir, 2, h.signer)
	}

	found, err := h.selector.reader(h.st, h.ids).FindLookAlikes(t.Context(), backupformat.Selection{Namespace: "prod", Cluster: "deno"})
	must(t, err)
	if got := strings.Join(found.Siblings, " "); got != "demo a bb cache billing" {
		t.Errorf("the siblings are %q", got)
	}
}

// TestLookAlikesFitIntoResult verifies that a fleet of running clusters neither breaks the result nor hides an old orphan.
func TestLookAlikesFitIntoResult(t *testing.T) {
	t.Parallel()
	h := newHistory(t)
	m := h.save(1, firstTimeline)
	for i := range 100 {
		h.copyManifest(m, fmt.Sprintf("%063d/demo", i), 2, h.signer)
	}

	found, err := h.selector.reader(h.st, h.ids).FindLookAlikes(t.Context(), backupformat.Selection{Namespace: "new", Cluster: "demo"})
	must(t, err)
	empty := backupformat.FetchResult{StoreEmpty: true, LookAlikes: found}
	result, err := backupformat.DecodeResult(backupformat.Result{Fetch: empty, Location: strings.Repeat("u", 1100)}.Encode())
	must(t, err)

	hasOrphan := slices.ContainsFunc(result.Fetch.LookAlikes.Accepted, func(l backupformat.LookAlike) bool { return l.Namespace == "prod" })
	if !result.Fetch.StoreEmpty || !hasOrphan || !result.Fetch.LookAlikes.HasOthers {
		t.Errorf("the result is %+v", result)
	}
}
