//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestBackupAuthor verifies that the permission to create EtcdBackups can neither export the data of an external etcd, nor delete
// the backups of a schedule.
func TestBackupAuthor(t *testing.T) {
	tier.Declare(t, 27*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main", protectedByKeys), s.storeManifest("scratch"), clusterManifest("storeName: main"))
	s.runKubectl("create", "role", "author", "--verb=create", "--resource=etcdbackups")
	s.runKubectl("create", "rolebinding", "author", "--role=author", "--user=author")
	s.waitForReady()
	saved := s.writeKeys("saved", 10)
	s.testAuthorCannotExport()
	s.testAuthorCannotAdopt()
	s.testAuthorCannotDelete(saved)
}

func (s *site) createAsAuthor(name, metadata string, spec ...string) *backup {
	s.t.Helper()
	s.runKubectl("create", "--as=author", "-f", s.writeManifests(formatManifest(v1alpha1.KindEtcdBackup, name+", "+metadata, spec...)))
	return &backup{s.namespace, name}
}

func (s *site) testAuthorCannotExport() {
	endpoint, access := "https://"+s.serviceHost()+":2379", s.copySecret("demo-client-tls")
	access.Name, access.Data["endpoints"], access.Data["stores"] = "kube", []byte(endpoint), []byte("main")
	s.create(access)
	external := fmt.Sprintf("external: {endpoints: [%q], secretName: kube}", endpoint)
	for refusal, manifest := range map[string]string{
		"forbidden":                  s.storeManifest("mine"),
		`unknown field "spec.store"`: formatManifest(v1alpha1.KindEtcdBackup, "inline", external, `storeName: main, store: {url: "s3://mine"}`),
	} {
		out, _ := tryKubectl(s.t, "-n", s.namespace.name, "create", "--as=author", "-f", s.writeManifests(manifest))
		assertContains(s.t, out, refusal)
	}
	s.createAsAuthor("export", "", external, "storeName: scratch").waitForMessage(`does not list EtcdBackupStore "scratch"`)
	s.createAsAuthor("allowed", "", external, "storeName: main").waitForComplete()
	assertContains(s.t, strings.Join(s.server.listKeys("main/"+s.namespace.name+"/external.kube/"), " "), ".db.zst.age")
	if exported := s.server.listKeys("scratch/" + s.namespace.name + "/external.kube/"); len(exported) > 0 {
		promise.Broken(s.t, "the author has exported %v", exported)
	}
}

func (s *site) testAuthorCannotDelete(saved *keySet) {
	s.apply(scheduleManifest("retention: {keepLast: 1}"))
	genuine := s.waitForBackupAfter("rare", "").waitForComplete()
	s.writeKeys("later", 3)
	label := fmt.Sprintf("labels: {%s: rare}", v1alpha1.LabelSchedule)
	for name, storeName := range map[string]string{
		"rare-209901010000": "scratch", "rare-209901020000": "main", time.Now().UTC().Add(2 * time.Minute).Format("rare-200601021504"): "main",
	} {
		s.createAsAuthor(name, label, "clusterName: demo, whenExpired: Delete, storeName: "+storeName).waitForComplete()
	}

	// Once the schedule has observed another generation, it has applied its retention to the forged backups.
	s.apply(scheduleManifest("retention: {keepLast: 1}, startingDeadline: 1h"))
	s.runKubectl("wait", "etcdbackupschedule/rare", "--for=jsonpath={.status.observedGeneration}=2", "--timeout=2m")
	if err := testEnv.Get(callContext(s.t), s.key(genuine.Name), genuine); err != nil || genuine.Status.DeletionTime != nil {
		promise.Broken(s.t, "forged backups have displaced %s: deletion time %v, error %v", genuine.Name, genuine.Status.DeletionTime, err)
	}
	s.runPlugin("restore", "demo", "--backup", genuine.Name, "--yes")
	s.assertData(saved, "later")

	// The backup that the schedule makes after the restore is not held up by the forged names.
	s.waitForBackupAfter("rare", genuine.Name)
}

// testAuthorCannotAdopt claims a backup that has no EtcdBackup, as after a disaster, and asks for the deletion of its data.
func (s *site) testAuthorCannotAdopt() {
	orphan := s.backUp("orphan")
	s.remove(orphan.DeepCopy())
	claim := fmt.Sprintf(`annotations: {%s: %q, %s: %q, %s: "true"}`,
		v1alpha1.AnnotationStoredAs, resource.StoredAs(orphan), v1alpha1.AnnotationAdopted, orphan.UID, v1alpha1.AnnotationDeleteData)
	s.createAsAuthor(orphan.Name, claim, "clusterName: demo").waitForMessage("NotAdopted")
	s.runKubectl("delete", "etcdbackup", orphan.Name)
	s.assertDownload(orphan)
}
