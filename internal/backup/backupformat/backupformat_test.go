package backupformat

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func newTestManifest() Manifest {
	return Manifest{
		FormatVersion: FormatVersion,
		Name:          "prod/demo-20261128",
		Cluster:       Cluster{Namespace: "prod", Name: "demo", UID: "6c0d", ID: "a1b2"},
		EtcdVersion:   "3.7.3",
		Member:        Member{Name: "demo-1", ID: "c3d4"},
		Revision:      42, RaftIndex: 50, RaftTerm: 3,
		HashKV:      HashKV{Revision: 42, CompactRevision: 7, Hash: 4294967295},
		Plain:       Content{Size: 4096 + 32, SHA256: strings.Repeat("0a", 32)},
		Stored:      Content{Size: 1000, SHA256: strings.Repeat("ff", 32)},
		Compression: CompressionZstd,
		Encryption:  &Encryption{Type: EncryptionAge, Recipients: []string{"age1qqqq"}},
		CreatedAt:   time.Date(2026, 11, 28, 9, 0, 0, 5, time.UTC), DurationMillis: 1500,
		SavedMillis: 900, ReadBackMillis: 500,
		Verification: VerificationHash,
		ToolVersion:  "v0.1.0",
	}
}

func TestManifestRoundTrip(t *testing.T) {
	for _, encryption := range []*Encryption{nil, newTestManifest().Encryption} {
		want := newTestManifest()
		want.Encryption = encryption
		text, err := Encode(want)
		must(t, err)
		got, err := Decode(text)
		must(t, err)
		if diff := cmp.Diff(want, got); diff != "" {
			t.Error(diff)
		}
	}
	m := newTestManifest()
	if m.Duration() != 1500*time.Millisecond || m.SaveDuration() != 900*time.Millisecond || m.ReadBackDuration() != 500*time.Millisecond {
		t.Errorf("durations %v, %v, %v", m.Duration(), m.SaveDuration(), m.ReadBackDuration())
	}
}

// TestManifestHasNoZeroField verifies that every field is encoded. A field that encoding/json cannot see would be lost.
func TestManifestHasNoZeroField(t *testing.T) {
	text, err := Encode(newTestManifest())
	must(t, err)
	var fields map[string]any
	must(t, json.Unmarshal(text, &fields))
	if len(fields) != 19 {
		t.Errorf("%d fields: is a new one in newTestManifest?", len(fields))
	}
}

func TestManifestRefused(t *testing.T) {
	good, err := Encode(newTestManifest())
	must(t, err)
	replace := func(old, replacement string) string {
		t.Helper()
		if !strings.Contains(string(good), old) {
			t.Fatalf("%q is not in the manifest", old)
		}
		return strings.Replace(string(good), old, replacement, 1)
	}
	for name, c := range map[string]struct{ text, want string }{
		"empty":              {"", "unexpected end"},
		"another document":   {`{"kind": "Secret"}`, "formatVersion is missing"},
		"later format":       {replace(`"formatVersion": 1`, `"formatVersion": 2, "new": true`), "format version 2"},
		"unknown field":      {replace(`"revision": 42,`, `"revision": 42, "colour": 1,`), "colour"},
		"truncated":          {string(good[:len(good)/2]), "unexpected end"},
		"two documents":      {string(good) + "{}", "after top-level value"},
		"too large":          {string(good) + strings.Repeat(" ", MaxManifestSize), "more than"},
		"no etcd version":    {replace("3.7.3", ""), "etcdVersion"},
		"no cluster ID":      {replace("a1b2", ""), "cluster.id"},
		"no member ID":       {replace("c3d4", ""), "member.id"},
		"revisions differ":   {replace(`"revision": 42,`, `"revision": 43,`), "hashKV.revision 42"},
		"no time":            {replace("2026-11-28T09:00:00.000000005Z", "0001-01-01T00:00:00Z"), "createdAt"},
		"compression":        {replace("zstd", "gzip"), "compression"},
		"verification":       {replace("Hash\"", "Hope\""), "verification"},
		"name leaves prefix": {replace("prod/demo", "../demo"), "name of the backup"},
		"encryption":         {replace(`"type": "age"`, `"type": "rot13"`), "encryption.type"},
		"identity":           {replace("age1qqqq", "AGE-SECRET-KEY-1QQQ"), "not an age public key"},
		"size":               {replace("1000", "0"), "stored: size"},
		"hash":               {replace("0a0a", "0A0A"), "plain: sha256"},
		"short hash":         {replace("0a0a", "0a"), "plain: sha256"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Decode([]byte(c.text))
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v, want one that says %q", err, c.want)
			}
			if err != nil && strings.Contains(err.Error(), "SECRET-KEY") {
				t.Errorf("the error leaks a private key: %v", err)
			}
		})
	}
	var unknown UnknownFormatError
	if _, err := Decode([]byte(`{"formatVersion": 9}`)); !errors.As(err, &unknown) || unknown.Version != "9" {
		t.Errorf("error %v", err)
	}
	if _, err := Encode(Manifest{}); err == nil {
		t.Error("an empty manifest is written")
	}
}

func TestNamesRoundTrip(t *testing.T) {
	for _, name := range []Name{"a", "demo-1", "prod/demo.db", "x.json", "x.db.zst", "x.db.zst.age", "A_b.9"} {
		if err := name.Validate(); err != nil {
			t.Error(err)
		}
		if got, want := ParseObject(name.ManifestKey()), (Object{Kind: KindManifest, Name: name}); got != want {
			t.Errorf("%+v, want %+v", got, want)
		}
		seen := map[string]bool{}
		for _, compression := range []Compression{CompressionNone, CompressionZstd} {
			for _, encrypted := range []bool{false, true} {
				key := name.DataKey(compression, encrypted)
				want := Object{Kind: KindData, Name: name, Compression: compression, Encrypted: encrypted}
				if got := ParseObject(key); got != want {
					t.Errorf("%s: %+v, want %+v", key, got, want)
				}
				seen[key] = true
			}
		}
		for _, key := range name.DataKeys() {
			delete(seen, key)
		}
		if len(seen) > 0 {
			t.Errorf("DataKeys lacks %v", seen)
		}
	}
}

func TestNotABackup(t *testing.T) {
	for _, key := range []string{
		"", "readme.txt", "x.zst", "x.age", ".json", ".db", "../x.db", "a//b.db", "/a.db", "x.db.age.zst", "a b.db", "x.db.",
		strings.Repeat("a", 216) + ".db", strings.Repeat("a/", 300) + "a.db",
	} {
		if got := ParseObject(key); got.Kind != KindOther {
			t.Errorf("%q is taken for %+v", key, got)
		}
	}
}

// TestNameParts verifies the parts of an EtcdBackup's name, and of names that lack some of them.
func TestNameParts(t *testing.T) {
	for name, want := range map[Name][6]string{
		NewName("prod", "demo", "nightly", "u1"): {"prod/demo/", "prod", "demo", "nightly.u1", "nightly", "u1"},
		"prod/external.kube/by-hand":             {"prod/external.kube/", "prod", "external.kube", "by-hand", "by-hand", ""},
	} {
		if got := [6]string{name.Dir(), name.Namespace(), name.Cluster(), name.Base(), name.Owner(), name.OwnerUID()}; got != want {
			t.Errorf("%s has the parts %q, want %q", name, got, want)
		}
	}

	for _, name := range []Name{"", "x"} {
		if name.Dir() != "" || name.Base() != string(name) {
			t.Errorf("%q has the directory %q and the base %q", name, name.Dir(), name.Base())
		}
	}
}

// TestMissingIndexesFitInResult verifies that the termination message has room for the indexes of as many backups as
// one Job checks.
func TestMissingIndexesFitInResult(t *testing.T) {
	r := Result{Warning: strings.Repeat("\x00", 2000)}
	for i := range 200 {
		r.Check.Missing = append(r.Check.Missing, i)
	}
	got, err := DecodeResult(r.Encode())
	if err != nil || len(got.Check.Missing) != 200 || got.Reason != "" {
		t.Errorf("of 200 indexes %d are left: %+v, %v", len(got.Check.Missing), got.Reason, err)
	}
}

// TestResultTooLong verifies that a result that does not fit, even with a truncated message, is replaced by a failure.
func TestResultTooLong(t *testing.T) {
	r := Result{Location: strings.Repeat("x", MaxResultSize), Reason: Damaged, Message: "The snapshot is damaged."}
	if got, err := DecodeResult(r.Encode()); err != nil || got.Reason != Failed || got.Message != "the result is too long" {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestSeries(t *testing.T) {
	const uidSuffix = ".0a1b2c3d-0000-4000-8000-000000000009"
	s := Series("prod/demo/nightly-")
	for name, want := range map[Name]bool{
		"prod/demo/nightly-202611280300" + uidSuffix:     true,
		"prod/demo/nightly-202611280300.old":             false,
		"prod/demo/nightly-202611280300":                 false,
		"prod/demo/nightly-" + uidSuffix:                 false,
		"prod/demo/nightly-20261128030" + uidSuffix:      false,
		"prod/demo/nightly-2026112803000" + uidSuffix:    false,
		"prod/demo/nightly-two-202611280300" + uidSuffix: false,
		"prod/demo/nightly-20261128/300" + uidSuffix:     false,
		"prod/other/nightly-202611280300" + uidSuffix:    false,
		"nightly-202611280300" + uidSuffix:               false,
	} {
		if s.Has(name) != want {
			t.Errorf("%s: %v", name, !want)
		}
	}
	if !Series("").Has("anything") || s.Dir() != "prod/demo/" || Series("").Dir() != "" || Series("nightly-").Dir() != "" {
		t.Error("wrong directory, or the empty series does not match")
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
