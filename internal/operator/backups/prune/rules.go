package prune

import (
	"cmp"
	"reflect"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/retention"
)

// recordRules returns the record after the present rules were seen. The former rules are those from before the first of several
// changes, so that small steps add up, and taking all back leaves nothing to report.
func recordRules(r v1alpha1.RetentionRecord, rules v1alpha1.RetentionRules, now time.Time) v1alpha1.RetentionRecord {
	if r.FormerUntil != nil && !r.FormerUntil.After(now) {
		r.FormerRules, r.FormerUntil = nil, nil
	}

	if r.Rules != nil && !reflect.DeepEqual(*r.Rules, rules) {
		former := *cmp.Or(r.FormerRules, r.Rules)
		former.ArchiveSeconds = max(former.ArchiveSeconds, r.Rules.ArchiveSeconds) // A restore may have begun while any of the values held.
		r.FormerRules, r.FormerUntil = &former, new(metav1.NewTime(now.Add(GracePeriod).Truncate(time.Second)))
	}
	r.Rules = &rules
	return r
}

// rulesOf returns the rules of a spec. Each argument may be nil.
func rulesOf(backups *v1alpha1.BackupRetention, archive *v1alpha1.Archive) (rules v1alpha1.RetentionRules) {
	rules.Backups = *cmp.Or(backups, &v1alpha1.BackupRetention{})
	if archive != nil && archive.KeepFor != nil {
		rules.ArchiveSeconds = int64(archive.KeepFor.Seconds())
	}
	return rules
}

func policyOf(rules v1alpha1.RetentionRules, zone *time.Location) retention.Policy {
	policy := retention.PolicyOf(&rules.Backups, nil, zone)
	policy.ArchiveFor = time.Duration(rules.ArchiveSeconds) * time.Second
	return policy
}
