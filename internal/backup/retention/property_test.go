package retention

import (
	"fmt"
	"math/rand"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// checkInvariants verifies the properties that Evaluate guarantees for every input.
func checkInvariants(t *testing.T, backups []Backup, policy Policy, now time.Time) {
	t.Helper()
	before := slices.Clone(backups)
	verdicts := Evaluate(backups, policy, now)
	if diff := cmp.Diff(before, backups); diff != "" {
		t.Fatalf("Evaluate changed its input:\n%s", diff)
	}
	if len(verdicts) != len(backups) {
		t.Fatalf("%d verdicts for %d backups", len(verdicts), len(backups))
	}
	for _, v := range verdicts {
		switch b := v.Backup; {
		case v.Reason == "" || !slices.Contains(backups, b):
			t.Errorf("the verdict has no reason or an unknown backup: %+v", v)
		case v.Delete && b.State != Complete && b.State != Failed:
			t.Errorf("a running backup is deleted: %+v", v)
		case v.Delete && b.Created.After(now):
			t.Errorf("a backup of the future is deleted: %+v", v)
		}
	}
	// The newest verified backups must be kept. Find them without relying on the package's own sorting.
	isVerified := func(v Verdict) bool {
		return v.Backup.State == Complete && (v.Backup.Verified == Hash || v.Backup.Verified == Restore)
	}
	isVerifiedByRestore := func(v Verdict) bool { return isVerified(v) && v.Backup.Verified == Restore }
	for name, matches := range map[string]func(Verdict) bool{"verified": isVerified, "verified by a restore": isVerifiedByRestore} {
		last, found := Verdict{}, false
		for _, v := range verdicts {
			if matches(v) && !v.Backup.Created.After(now) && (!found || v.Backup.Created.After(last.Backup.Created)) {
				last, found = v, true
			}
		}
		if found && last.Delete {
			t.Errorf("the newest backup that is %s is deleted: %+v", name, last)
		}
	}
	checkStableVerdicts(t, backups, verdicts, policy, now)
}

// checkStableVerdicts verifies that the verdicts depend neither on the order of the backups nor on how many of the
// expired backups are already deleted.
func checkStableVerdicts(t *testing.T, backups []Backup, verdicts []Verdict, policy Policy, now time.Time) {
	t.Helper()
	random := rand.New(rand.NewSource(int64(len(backups))))
	shuffled := slices.Clone(backups)
	random.Shuffle(len(shuffled), func(i, j int) { shuffled[i], shuffled[j] = shuffled[j], shuffled[i] })
	if diff := cmp.Diff(verdicts, Evaluate(shuffled, policy, now)); diff != "" {
		t.Errorf("in another order:\n%s", diff)
	}
	for _, deletedFraction := range []float64{0.5, 1} {
		var remaining []Backup
		var want []Verdict
		for _, v := range verdicts {
			if !v.Delete || random.Float64() >= deletedFraction {
				remaining, want = append(remaining, v.Backup), append(want, v)
			}
		}
		got := Evaluate(remaining, policy, now)
		if len(want) > 0 && !cmp.Equal(want, got) {
			t.Errorf("after some were deleted:\n%s", cmp.Diff(want, got))
		}
	}
}

// TestInvariantsOnRandomInput verifies the invariants for random backups and policies. A failure reports its seed.
func TestInvariantsOnRandomInput(t *testing.T) {
	t.Parallel()
	deleted := 0
	for seed := range int64(200) {
		backups, policy, now := randomInput(rand.New(rand.NewSource(seed)))
		checkInvariants(t, backups, policy, now)
		for _, v := range Evaluate(backups, policy, now) {
			if v.Delete {
				deleted++
			}
		}
		if t.Failed() {
			t.Fatalf("seed %d: %+v\nat %v of %s", seed, policy, now, formatBackups(backups))
		}
	}
	if deleted < 1000 {
		t.Fatalf("only %d were deleted: the random input covers too little", deleted)
	}
}

// TestEmptyPolicyDeletesNothing verifies that a policy whose rules are all zero or negative keeps every backup.
func TestEmptyPolicyDeletesNothing(t *testing.T) {
	t.Parallel()
	for seed := range int64(60) {
		backups, _, now := randomInput(rand.New(rand.NewSource(seed)))
		for _, policy := range []Policy{{}, {KeepLast: -1, KeepWithin: -1, KeepDaily: -3, KeepFailed: -1, KeepFailedWithin: -1, Zone: time.UTC}} {
			for _, v := range Evaluate(backups, policy, now) {
				if v.Delete {
					t.Fatalf("seed %d, %+v: %+v", seed, policy, v)
				}
			}
		}
	}
}

// TestMoreRulesKeepMore verifies that adding or raising a rule never deletes a backup that was kept before, provided
// that the policy already had a rule.
func TestMoreRulesKeepMore(t *testing.T) {
	t.Parallel()
	for seed := range int64(120) {
		random := rand.New(rand.NewSource(seed))
		backups, policy, now := randomInput(random)
		policy.KeepLast = max(policy.KeepLast, 1)
		policy.KeepFailed = max(policy.KeepFailed, 1)
		extended := policy
		for _, count := range []*int{
			&extended.KeepLast, &extended.KeepHourly, &extended.KeepDaily, &extended.KeepWeekly, &extended.KeepMonthly, &extended.KeepYearly, &extended.KeepFailed,
		} {
			*count = max(*count, 0) + random.Intn(2)
		}
		extended.KeepWithin = max(extended.KeepWithin, 0) + time.Duration(random.Intn(48))*time.Hour
		baseVerdicts := Evaluate(backups, policy, now)
		for i, v := range Evaluate(backups, extended, now) {
			if v.Delete && !baseVerdicts[i].Delete {
				t.Fatalf("seed %d: %+v deletes what %+v kept: %+v", seed, extended, policy, v)
			}
		}
	}
}

func formatBackups(backups []Backup) string {
	var out strings.Builder
	for _, b := range backups {
		fmt.Fprintf(&out, "\n%s %s %s %s", b.Name, b.Created.Format(time.RFC3339), b.State, b.Verified)
	}
	return out.String()
}

func randomInput(random *rand.Rand) ([]Backup, Policy, time.Time) {
	now := time.Date(2026, time.November, 28, random.Intn(24), random.Intn(60), 0, 0, time.UTC)
	span := []time.Duration{time.Hour, 24 * time.Hour, 40 * 24 * time.Hour, 900 * 24 * time.Hour}[random.Intn(4)]
	backups := make([]Backup, random.Intn(60))
	for i := range backups {
		backups[i] = Backup{
			Name: fmt.Sprintf("demo-%d", i),
			// One backup in ten has a future timestamp, and some timestamps are equal.
			Created:  now.Add(span/10 - time.Duration(random.Int63n(int64(span)))).Truncate(time.Minute),
			State:    []State{Running, Complete, Complete, Complete, Complete, Failed, Missing, ""}[random.Intn(8)],
			Verified: []Verification{None, Hash, Hash, Restore, ""}[random.Intn(5)],
			Size:     random.Int63n(1 << 30),
		}
	}
	randomCount := func() int { return max(0, random.Intn(12)-6) }
	zone := time.FixedZone("", (random.Intn(27)-12)*3600)
	return backups, Policy{
		KeepLast: randomCount(), KeepWithin: time.Duration(randomCount()) * span / 20,
		KeepHourly: randomCount(), KeepDaily: randomCount(), KeepWeekly: randomCount(), KeepMonthly: randomCount(), KeepYearly: randomCount(), Zone: zone,
		KeepFailed: randomCount(), KeepFailedWithin: time.Duration(randomCount()) * span / 20,
	}, now
}
