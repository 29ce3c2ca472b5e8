package backuppod

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
)

// TestAdvise verifies which advice a result gets, and that a pod cannot choose other entries.
func TestAdvise(t *testing.T) {
	const cluster, restore = v1alpha1.KindEtcdCluster, v1alpha1.KindEtcdRestore
	bucket, identity := v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket", SecretName: "keys"}, v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket"}
	volume := v1alpha1.EtcdBackupStoreSpec{URL: "volume://backups"}
	for _, c := range []struct {
		store       v1alpha1.EtcdBackupStoreSpec
		owner       string
		reason      backupformat.Reason
		names, want string
	}{
		{bucket, cluster, backupformat.BadCredentials, "", "SetS3Credentials"},
		{bucket, cluster, backupformat.BadCredentials, "SynchronizeClocks", "SynchronizeClocks"},
		{bucket, cluster, backupformat.BadCredentials, "DeleteForeignJob Wake $(reboot)", ""},
		{bucket, cluster, backupformat.WrongBucket, "", "CorrectStoreURL CreateBucket"},
		{bucket, restore, backupformat.Damaged, "ExcludeFromRestore RestoreOtherHistory", "ExcludeFromRestore RestoreOtherHistory"},
		{bucket, cluster, "OfALaterRelease", "", ""},
		{identity, cluster, backupformat.NoIdentity, "", "GrantCloudIdentity AddStoreSecret"},
		{volume, cluster, backupformat.AccessDenied, "", "GrantVolumeAccess"},
		{bucket, cluster, backupformat.ColdStorage, "ExcludeFromRestore", "RehydrateObject ExcludeAtBootstrap"},
		{bucket, restore, backupformat.ColdStorage, "ExcludeFromRestore", "RehydrateObject ExcludeFromRestore"},
	} {
		job := NewJob(c.store, Settings{}, backupformat.Request{Probe: &backupformat.Probe{}})
		job.OwnerReferences = []metav1.OwnerReference{{Kind: c.owner, Controller: new(true)}}
		var got []string
		for _, a := range (Advisor{Job: job}).Advise(c.reason, strings.Fields(c.names)) {
			got = append(got, a.Name)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s of an %s with %q: got %q, want %q", c.reason, c.owner, c.names, got, c.want)
		}
	}
}

// TestJobsNameOnlyAcceptedAdvice finds an entry that the code of a Job uses, and that Advise would drop.
func TestJobsNameOnlyAcceptedAdvice(t *testing.T) {
	packages, _ := filepath.Glob("../*/*.go")
	commands, _ := filepath.Glob("../../../cmd/backup/*.go")
	found := 0
	for _, file := range append(packages, commands...) {
		if strings.HasSuffix(file, "_test.go") || strings.Contains(file, "backuppod") {
			continue
		}
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		for _, match := range regexp.MustCompile(`\badvice\.([A-Z]\w+)`).FindAllStringSubmatch(string(text), -1) {
			if found++; match[1] != "Advice" && !slices.Contains(nameableAdvice, advice.Lookup(match[1])) {
				t.Errorf("%s uses %s, which nameableAdvice lacks", file, match[1])
			}
		}
	}
	if found == 0 {
		t.Error("no advice was found")
	}
}

// TestAdviceHasChoice verifies that the values of a result enter the command, unless a shell could interpret them.
func TestAdviceHasChoice(t *testing.T) {
	request := backupformat.Request{Probe: &backupformat.Probe{}, Selection: backupformat.Selection{Exclude: []string{"a1"}}}
	job := NewJob(v1alpha1.EtcdBackupStoreSpec{URL: "volume://backups"}, Settings{}, request)
	job.OwnerReferences = []metav1.OwnerReference{{Kind: v1alpha1.KindEtcdCluster, Controller: new(true)}}
	for _, c := range []struct {
		choice                 *backupformat.Choice
		wantMoved, wantExclude string
	}{
		{&backupformat.Choice{Exclude: []string{"b1", "b2"}, MovedTo: "new/demo"}, `"clusterNamespace":"new","clusterName":"demo"`, `["a1","b1","b2"]`},
		{&backupformat.Choice{Exclude: []string{"b1", "'; true"}, MovedTo: "new/$(true)"}, `"NEW_CLUSTER"`, `["a1","ENTRY"]`},
		{nil, `"NEW_CLUSTER"`, `["a1","ENTRY"]`},
	} {
		got := Advisor{Job: job, Choice: c.choice}.Advise(backupformat.CompetingTimelines, []string{"SelectMovedCluster", "ExcludeFromRestore"})
		if !strings.Contains(got[0].Command, c.wantMoved) || !strings.Contains(got[1].Command, c.wantExclude) || got[0].DeletesData || !got[1].DeletesData {
			t.Errorf("%+v: got %+v", c.choice, got)
		}
	}
}

// TestAdviceMergesSavedKeys verifies that the first advice for a backup with other keys is a command for the right Secret.
func TestAdviceMergesSavedKeys(t *testing.T) {
	store := v1alpha1.EtcdBackupStoreSpec{
		URL: "s3://bucket", Encryption: &v1alpha1.BackupEncryption{SecretName: "encrypts"}, Signing: &v1alpha1.BackupSigning{SecretName: "signs"},
	}
	advisor := Advisor{Job: NewJob(store, Settings{}, backupformat.Request{Send: &backupformat.Send{}})}
	for secret, got := range map[string][]advice.Advice{
		"encrypts": advisor.Advise(backupformat.WrongKey, nil),
		"signs":    advisor.Advise(backupformat.NotTrusted, []string{advice.TrustRotatedKey.Name, advice.AllowUnprotected.Name}),
	} {
		if !strings.HasSuffix(got[0].Command, "backup-keys "+secret+" --merge "+secret+".yaml") {
			t.Errorf("%s: got %v", secret, got)
		}
	}
}
