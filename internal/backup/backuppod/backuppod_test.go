package backuppod

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

func TestAddressingStyle(t *testing.T) {
	for _, style := range []v1alpha1.S3AddressingStyle{"", v1alpha1.AddressingPath, v1alpha1.AddressingVirtualHosted} {
		job := NewJob(v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", AddressingStyle: style}, Settings{}, backupformat.Request{Probe: &backupformat.Probe{}})
		if got := RequestOf(job).Store.PathStyle; (got == nil) != (style == "") || got != nil && *got != (style == v1alpha1.AddressingPath) {
			t.Errorf("%q: the request is %s", style, job.Spec.Template.Spec.Containers[0].Args)
		}
	}
}

// TestVolumesFollowRequest verifies that each operation gets the credentials and keys that it needs, and no others.
func TestVolumesFollowRequest(t *testing.T) {
	store := v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", SecretName: "s3", Encryption: &v1alpha1.BackupEncryption{SecretName: "keys"}}
	named := backupformat.Selection{Name: "prod/demo/first.u1"}
	for _, c := range []struct {
		request backupformat.Request
		want    string
	}{
		{backupformat.Request{Save: &backupformat.Save{}}, "age source store-credentials"},
		{backupformat.Request{Archive: &backupformat.Archive{}}, "age control store-credentials"},
		{backupformat.Request{Read: &backupformat.Read{}}, "age scratch store-credentials"},
		{backupformat.Request{Send: &backupformat.Send{}, Selection: named}, "age control store-credentials"},
		{backupformat.Request{Find: &backupformat.Find{}}, "store-credentials"},
		{backupformat.Request{Find: &backupformat.Find{Own: true}}, "age store-credentials"},
		{backupformat.Request{Delete: &backupformat.Delete{}}, "store-credentials"},
		{backupformat.Request{Relay: &backupformat.Relay{}}, ""},
	} {
		var names []string
		for _, v := range NewJob(store, Settings{}, c.request).Spec.Template.Spec.Volumes {
			names = append(names, v.Name)
		}
		if slices.Sort(names); strings.Join(names, " ") != c.want {
			t.Errorf("%s has the volumes %q, want %q", c.request.Encode(), names, c.want)
		}
	}
}

// TestSelectTime verifies that no time that the API server accepts selects the newest state.
func TestSelectTime(t *testing.T) {
	for text, want := range map[string]time.Time{
		"":                          {},
		"2026-01-31t13:00:00+01:00": time.Date(2026, time.January, 31, 12, 0, 0, 0, time.UTC),
		"2026-01-31T12:00:00+99:99": time.Unix(0, 0),
	} {
		if got := Select(&v1alpha1.EtcdCluster{}, v1alpha1.BackupSelector{At: text}).At; !got.Equal(want) {
			t.Errorf("%q selects %s, want %s", text, got, want)
		}
	}
}

// TestLargestRequest verifies that the largest batch fits into the arguments of a process, and its answer into a result.
func TestLargestRequest(t *testing.T) {
	request, result := backupformat.Request{Prune: &backupformat.Prune{}}, backupformat.Result{Warning: strings.Repeat("w", 4096)}
	for i := range backupformat.MaxBatch {
		long := strings.Repeat("n", 52)
		request.Prune.Backups = append(request.Prune.Backups, backupformat.NewName(long, long, long, fmt.Sprintf("%036d", i)))
		result.Prune.Deleted.Add(i)
		result.Prune.Exempt.Add(i)
	}

	job := NewJob(v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket/$(x)"}, Settings{}, request)
	args := job.Spec.Template.Spec.Containers[0].Args
	if slices.ContainsFunc(args, func(arg string) bool { return len(arg) >= 128<<10 }) || len(strings.Join(args, "")) > 1<<20 {
		t.Error("the arguments are too long")
	}
	if got := RequestOf(job); got.Prune == nil || !slices.Equal(got.Prune.Backups, request.Prune.Backups) || got.Store.URL != "s3://bucket/$(x)" {
		t.Error("the Job has another request")
	}
	if got, err := backupformat.DecodeResult(result.Encode()); err != nil || !reflect.DeepEqual(got.Prune, result.Prune) {
		t.Errorf("the result is lost: %s, %v", got.Message, err)
	}
}

// TestOnlyWritersNeedEncryptionChoice verifies that only a Job that writes to a bucket without a choice is guarded.
func TestOnlyWritersNeedEncryptionChoice(t *testing.T) {
	type request = backupformat.Request
	writers := []request{{Save: &backupformat.Save{}}, {Archive: &backupformat.Archive{}}, {Probe: &backupformat.Probe{WriteIn: "prod"}}}
	others := []request{
		{Read: &backupformat.Read{}}, {Send: &backupformat.Send{}}, {Query: &backupformat.Query{}}, {Check: &backupformat.Check{}},
		{Prune: &backupformat.Prune{}}, {Exempt: &backupformat.Exempt{}}, {Probe: &backupformat.Probe{}},
	}
	for _, c := range []struct {
		store       v1alpha1.EtcdBackupStoreSpec
		needsChoice bool
	}{
		{v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket"}, true},
		{v1alpha1.EtcdBackupStoreSpec{URL: "gs://bucket", Signing: &v1alpha1.BackupSigning{SecretName: "keys"}}, true},
		{v1alpha1.EtcdBackupStoreSpec{URL: "azblob://container"}, true},
		{v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", Unencrypted: true}, false},
		{v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", Encryption: &v1alpha1.BackupEncryption{SecretName: "keys"}}, false},
		{v1alpha1.EtcdBackupStoreSpec{URL: "volume://backups"}, false},
	} {
		for i, r := range append(writers, others...) {
			got := RequestOf(NewJob(c.store, Settings{}, r))
			if want := c.needsChoice && i < len(writers); got.Operation() != r.Operation() || got.Store.NeedsEncryptionChoice != want {
				t.Errorf("%s on %+v has the request %s", r.Operation(), c.store, got.Encode())
			}
		}
	}
}
