//go:build e2e

package e2e

import (
	"os"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/test/cure"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestFirstDayAsks takes the production sample through its first day, and then through a disaster with a mistyped prefix. The
// manifest from git has the first day's annotation. The cluster must not start empty, and its first advice must find the data.
func TestFirstDayAsks(t *testing.T) {
	tier.Declare(t, 68*tier.Seconds, tier.RecoverFromBucket, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.name = "production"
	sample := s.shrinkProductionSample("config/samples/production.yaml")

	s.apply(sample)
	s.waitForStalled(string(reason.NoBackupFound))
	s.assertNotBootstrapped()
	answerFirstDay(s.loadDocPage("docs/production.md"))
	s.waitForHealthy("archives every write")
	s.waitForCondition(v1alpha1.ConditionAuthReady, metav1.ConditionTrue, "")
	saved := s.writeKeys("first-day", 10)
	s.waitForSegmentWithin(longTimeout, s.revision())

	const head = "kind: EtcdCluster\nmetadata:\n"
	consent := "  annotations: {" + v1alpha1.AnnotationStartEmpty + ": " + string(s.object().UID) + "}\n"
	fromGit := strings.Replace(sample, head, head+consent, 1)
	s.loseNamespace()

	s.apply(strings.Replace(fromGit, s.server.url("main"), s.server.url("mian"), 1))
	s.waitForStalled(string(reason.NoBackupFound), s.server.url("mian"), "does not name the UID")
	s.assertNotBootstrapped()
	t.Log(s.runRefusedPlugin("status", s.name))

	question := s.readCondition(v1alpha1.ConditionStalled)
	if question.Advice[0].Name != advice.CorrectStoreURL.Name || question.Advice[1].Name != advice.StartEmpty.Name {
		promise.Broken(t, "the first advice does not find the data, or the second does not start empty: %s", question)
	}

	correct := cure.Follow(t, advice.CorrectStoreURL).Reached(question)
	s.runPrinted(correct.Command("MANIFEST", s.writeManifests(fromGit)))
	s.assertData(saved, "none")
	s.waitForHealthy("archives every write")
	correct.Cured(reason.BackupRecent)
}

// answerFirstDay runs the commands of docs/production.md that wait for the question, and start the cluster empty.
func answerFirstDay(guide *docPage) {
	guide.ns.t.Helper()
	out := guide.runIn(".", guide.findBlock("--for=condition=Stalled"))
	assertContains(guide.ns.t, out, string(reason.NoBackupFound))
	guide.runIn(".", guide.findBlock(v1alpha1.AnnotationStartEmpty))
}

// shrinkProductionSample returns a file of the repository with the site's store, and one small member.
func (s *site) shrinkProductionSample(path string) string {
	s.t.Helper()
	sample, err := os.ReadFile(testEnv.repoPath(path))
	must(s.t, err)

	return strings.NewReplacer(
		"s3://my-bucket/etcd", s.server.url("main"), "s3-credentials", s.server.secretName(), "replicas: 5", "replicas: 1", "20Gi", "1Gi",
		"storageClassName: fast", "", "8Gi", "256Mi", `cpu: "1"`, "cpu: 10m", "4Gi", "128Mi", "12Gi", "1Gi",
	).Replace(string(sample))
}
