package job

import (
	"context"
	"errors"
	"maps"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// saveBackups saves a backup for each owner, and returns their manifests and names.
func saveBackups(t *testing.T, st Store, owners ...string) (manifests []backupformat.Manifest, names []backupformat.Name) {
	t.Helper()
	for _, owner := range owners {
		m := mustSave(t, newThreeMemberCluster(), st, newSaveOptions(backupformat.NewName("prod", "demo", owner, "uid"))).Manifest
		manifests, names = append(manifests, m), append(names, m.Name)
	}
	return manifests, names
}

// lockedStore refuses to delete the objects of one backup.
type lockedStore struct {
	Store
	locked backupformat.Name
}

func (s lockedStore) Delete(ctx context.Context, key string) error {
	if strings.HasPrefix(key, string(s.locked)) {
		return &store.Error{Reason: backupformat.AccessDenied, Message: "the object is locked"}
	}
	return s.Store.Delete(ctx, key)
}

func TestPrune(t *testing.T) {
	st := newStore(t)
	_, names := saveBackups(t, st, "locked", "exempt", "expired", "unnamed")
	for range 2 {
		must(t, Exempt(t.Context(), st, names[1]))
	}

	for range 2 { // The second pod of a Job reports the same.
		result, warning, err := Prune(t.Context(), lockedStore{st, names[0]}, names[:3])
		must(t, err)
		if want := (backupformat.PruneResult{Exempt: []byte{0b010}, Deleted: []byte{0b100}}); !reflect.DeepEqual(result, want) || warning == "" {
			t.Errorf("got %+v with the warning %q", result, warning)
		}
	}

	entries, err := Reader{Store: st}.Catalog(t.Context(), "")
	must(t, err)
	exempt := map[string]bool{}
	for _, e := range entries {
		exempt[e.Name.Owner()] = e.Exempt
	}
	if !maps.Equal(exempt, map[string]bool{"locked": false, "exempt": true, "unnamed": false}) || len(listObjectSizes(t, st)) != 7 {
		t.Errorf("the store has %v, and the catalog %v", listObjectSizes(t, st), exempt)
	}
	if Exempt(t.Context(), st, names[2]) == nil {
		t.Error("a deleted backup was exempted")
	}

	must(t, Delete(t.Context(), st, DeleteOptions{Name: names[1], UID: "uid"}))
	if got := listObjectSizes(t, st); len(got) != 4 {
		t.Errorf("after a user has deleted the exempt backup, the store has %v", got)
	}
}

// silentStore does not say whether an object exists.
type silentStore struct{ Store }

func (silentStore) Stat(context.Context, string) (store.Object, error) {
	return store.Object{}, &store.Error{Reason: backupformat.Unreachable}
}

func TestPruneNeedsAnAnswerAboutExemptions(t *testing.T) {
	st := newStore(t)
	_, names := saveBackups(t, st, "a")

	_, _, err := Prune(t.Context(), silentStore{st}, names)
	assertReason(t, err, backupformat.Unreachable)
	if got := listObjectSizes(t, st); len(got) != 2 {
		t.Errorf("the store has %v", got)
	}
}

func TestConfirmClaims(t *testing.T) {
	st := newStore(t)
	manifests, names := saveBackups(t, st, "true", "forged", "deleted", "without-data")
	manifests[1].CreatedAt = manifests[1].CreatedAt.Add(time.Hour)
	must(t, errors.Join(st.Delete(t.Context(), names[2].ManifestKey()), st.Delete(t.Context(), manifests[3].DataKey())))
	var claims []backupformat.Claim
	for _, m := range manifests {
		reported, err := backupformat.DecodeResult(backupformat.Result{Save: backupformat.SaveResult{Manifest: &m}}.Encode())
		must(t, err)
		claims = append(claims, reported.Save.Manifest.Claim())
	}

	result, err := Reader{Store: st}.Confirm(t.Context(), claims)
	must(t, err)
	if want := (backupformat.ConfirmResult{Confirmed: []byte{0b0001}, Missing: []byte{0b1100}}); !reflect.DeepEqual(result, want) {
		t.Errorf("got %+v", result)
	}

	_, err = Reader{Store: silentStore{st}}.Confirm(t.Context(), claims)
	assertReason(t, err, backupformat.Unreachable)
}
