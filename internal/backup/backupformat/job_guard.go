package backupformat

import (
	"time"

	"github.com/quorate/quorate/internal/lib/advice"
)

// Environment variables that limit where and when a Job may change a store. A tool that restores a namespace also
// restores Jobs and pods, which start before the operator can stop them.
const (
	// EnvPodNamespace is the namespace in which the pod runs, and EnvJobNamespace the one for which it was created.
	EnvPodNamespace = "QUORATE_POD_NAMESPACE"
	EnvJobNamespace = "QUORATE_JOB_NAMESPACE"
	// EnvJobExpires is the time after which no pod may start, in RFC 3339 format.
	EnvJobExpires = "QUORATE_JOB_EXPIRES"
)

// CheckJobGuard returns an error if the environment shows that the process runs in a copy of a Job or pod.
func CheckJobGuard(getenv func(string) string, now time.Time) error {
	if want := getenv(EnvJobNamespace); want != getenv(EnvPodNamespace) {
		return BadRequest.Errorf("this pod is a copy from the namespace %s, so the store was not changed", want)
	}
	if expires, err := time.Parse(time.RFC3339, getenv(EnvJobExpires)); err == nil && now.After(expires) {
		return Advise(TimedOut.Errorf("by the clock of its node, this pod started after the Job had expired at %s, so the store was not changed",
			expires.Format(time.RFC3339)), advice.SynchronizeClocks)
	}
	return nil
}
