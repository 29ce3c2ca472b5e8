package stored

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"reflect"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestStoredManifests verifies a signed manifest of each format that has every field, such as those of a forked timeline.
func TestStoredManifests(t *testing.T) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	for version := 1; version <= backupformat.FormatVersion; version++ {
		stored := readFile(t, "testdata", fmt.Sprintf("manifest-%d.json", version))
		m, err := backupformat.Decode(stored)
		must(t, err)
		if !m.SignedBy(key.Public().(ed25519.PublicKey)) {
			t.Errorf("the signatures of format %d are no longer valid", version)
		}
		if version < backupformat.FormatVersion {
			continue
		}
		assertNoNewField(t, "Manifest", reflect.ValueOf(m))
		m.Sign(key)
		if written, err := backupformat.Encode(m); err != nil || !bytes.Equal(written, stored) {
			t.Errorf("format %d is now written as:\n%s%v", version, written, err)
		}
	}
}

func assertNoNewField(t *testing.T, path string, v reflect.Value) {
	if v.IsZero() {
		t.Errorf("%s is new. Earlier releases would take it for damage, so it needs a new FormatVersion", path)
	} else if v = reflect.Indirect(v); v.Kind() == reflect.Struct {
		for field, value := range v.Fields() {
			if field.IsExported() {
				assertNoNewField(t, path+"."+field.Name, value)
			}
		}
	}
}
