package observe

import (
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

func TestFindOnlyStore(t *testing.T) {
	store := func(name, url string, isReadOnly bool) client.Object {
		s := newStore(url, "")
		s.Namespace, s.Name, s.Spec.ReadOnly = "prod", name, isReadOnly
		return s
	}
	o := newTestObserver(nil, store("bucket", "s3://bucket", false), store("origin", "s3://origin", true), store("disk", "volume://broken/etcd", false))
	for brokenPVC, want := range map[string]string{"": "", "broken": "bucket"} {
		if got := o.findOnlyStore(t.Context(), "prod", brokenPVC); got != want {
			t.Errorf("without the PVC %q: got %q, want %q", brokenPVC, got, want)
		}
	}
}

func TestFindIntendedKey(t *testing.T) {
	known, data := []string{"access-key-id", "endpoint", "ca.crt"}, map[string][]byte{"ca.crt": nil}
	for unknown, want := range map[string]string{
		"endpiont": "endpoint", "ACCESS_KEY_ID": "access-key-id", "accessKeyID": "access-key-id", "CA.crt": "", "url": "",
		"accessKey": "access-key-id",
	} {
		if got := findIntendedKey(unknown, known, data); got != want {
			t.Errorf("%s: got %q, want %q", unknown, got, want)
		}
	}
}

// TestNoNewKeysForOthersBackups verifies that a store that only reads is never told to create keys.
func TestNoNewKeysForOthersBackups(t *testing.T) {
	got := adviseOnMissingSecret("keys", v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", ReadOnly: true}, []string{"identities"})
	if len(got) != 1 || got[0].Name != "ApplySavedKeys" {
		t.Errorf("got %v", got)
	}
}
