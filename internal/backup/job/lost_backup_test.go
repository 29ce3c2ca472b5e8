package job

import (
	"slices"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/advice"
)

// TestLostBackupIsNamed verifies that a failed read names the backup only if its own objects are the cause, with and without a merge.
func TestLostBackupIsNamed(t *testing.T) {
	flipLastByte := func(a *archived, key string) {
		data, err := a.st.GetBytes(t.Context(), key, 1<<20)
		must(t, err)
		data[len(data)-1] ^= 1
		a.put(2, key, data)
	}
	for name, c := range map[string]struct {
		harm   func(*archived, backupformat.Manifest)
		isLost bool
	}{
		"deleted data":    {func(a *archived, m backupformat.Manifest) { must(t, a.st.Delete(t.Context(), m.DataKey())) }, true},
		"cut data":        {func(a *archived, m backupformat.Manifest) { a.put(2, m.DataKey(), []byte("cut")) }, true},
		"one flipped bit": {func(a *archived, m backupformat.Manifest) { flipLastByte(a, m.DataKey()) }, true},
		"broken manifest": {func(a *archived, m backupformat.Manifest) { a.put(2, m.Name.ManifestKey(), []byte("{")) }, true},
		"no key":          {func(a *archived, _ backupformat.Manifest) { a.ids = stream.Identities{} }, false},
	} {
		for _, isNamed := range []bool{true, false} {
			a := newArchived(t)
			base := a.saveBase(3, 2, 3)
			a.putSegments(3, 10)
			if isNamed {
				a.selector.Name = base.Name
			}
			c.harm(&a, base)

			_, err := a.selector.reader(a.st, a.ids).Read(t.Context(), a.selector.Selection)
			if got := LostBackupOf(err); err == nil || (got == base.Name) != c.isLost {
				t.Errorf("%s, named %v: got %q for: %v", name, isNamed, got, err)
			}
		}
	}
}

// TestWrongPrefixIsSuspected verifies that the URL is the first suspect only if the store has no backup at all.
func TestWrongPrefixIsSuspected(t *testing.T) {
	h := newHistory(t)
	firstAdvice := func() []string {
		_, err := h.send()
		return backupformat.AdviceOf(err)[:1]
	}
	if got := firstAdvice(); !slices.Contains(got, advice.CorrectStoreURL.Name) {
		t.Errorf("for an empty store, got %v", got)
	}

	h.put(1, "staging/demo/first.json", []byte("{}"))
	if got := firstAdvice(); !slices.Contains(got, advice.ListBackups.Name) {
		t.Errorf("for a store with another namespace, got %v", got)
	}
}
