package releases

import (
	"fmt"
	"regexp"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/internal/operator/status"
)

var patchPattern = regexp.MustCompile(`\d+\.\d+\.\d+`)

// TestOnlyPublishedReleases verifies that every etcd release that Quorate chooses or advises has a member image.
func TestOnlyPublishedReleases(t *testing.T) {
	for _, line := range append(etcd.SupportedLines(), etcd.OldestReadable.Line()) {
		for patch := range 60 {
			given := state.ParseVersions([]string{fmt.Sprintf("%s.%d", line, patch)})[0]
			for subject, text := range listChoices(given) {
				if v, err := etcd.ParseVersion(text); err != nil || !v.Published() {
					t.Errorf("with %s, %s gets %q", given, subject, text)
				}
			}
			for _, text := range listAdvice(given) {
				for _, v := range state.ParseVersions(patchPattern.FindAllString(text, -1)) {
					if v != given && !v.Published() {
						t.Errorf("with %s, Quorate advises %s: %s", given, v, text)
					}
				}
			}
		}
	}
}

// listChoices returns the releases that Quorate runs for the line or for the data of a release.
func listChoices(given etcd.Version) map[string]string {
	schedule, backup, cluster := &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdCluster{}
	line := given.ReaderLines()[0]
	cluster.Spec.Version, schedule.Spec.External = line, &v1alpha1.ExternalEtcd{VerifyWith: line}
	backup.Spec.External, backup.Spec.Verification, backup.Status.EtcdVersion = schedule.Spec.External, v1alpha1.VerificationRestore, given.String()
	choices := map[string]string{
		"a backup":           resource.VerifyingVersion(&v1alpha1.EtcdBackup{}, cluster),
		"an external backup": resource.VerifyingVersion(backup, nil),
		"an external drill":  resource.DrillSource(schedule, nil, v1alpha1.EtcdBackupStoreSpec{}, backup).Spec.Version,
	}
	choices["a new cluster"], _ = resource.ChooseVersion(cluster, resource.VersionEvidence{}, false)
	choices["a restart"], _ = resource.ChooseVersion(cluster, resource.VersionEvidence{Template: line + ".0"}, true)
	for _, to := range etcd.PublishedReleases() {
		for i, step := range etcd.UpgradePath(given, to) {
			choices[fmt.Sprintf("step %d to %s", i, to)] = step.String()
		}
	}
	return choices
}

// listAdvice returns the texts that may advise the user of a release to take another one.
func listAdvice(given etcd.Version) []string {
	owned := state.Observation{ThisOperator: "quorate", Record: state.Record{Operator: "quorate"}}
	texts := []string{given.RestoreAdvice(), plan.Next(state.Desired{Version: "unsupported"}, owned).Message.String()}
	for _, followsLine := range []bool{false, true} {
		s := status.ForCluster(status.View{Desired: state.Desired{Version: given.String(), FollowsLine: followsLine}}, nil, metav1.Time{})
		texts = append(texts, s.AvailableVersion, meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionSecured).Message)
	}
	return texts
}
