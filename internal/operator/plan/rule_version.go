package plan

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// rejectUnsupportedVersion starts nothing that cannot be run. Once formed, the members run what
// they run: see versionRefused. Only a StatefulSet or a pod says what that is.
func rejectUnsupportedVersion(w *planner) *Decision {
	if w.WasFormed() && (w.Pods != state.NoStatefulSet || len(w.MembersWithPods()) > 0) {
		return nil
	}
	if _, ok := w.SupportedVersion(); ok {
		return nil
	}
	return blocked(reason.VersionUnsupported, unsupportedVersion(w.Version))
}

// versionRefused says why running members do not change to spec.version; nil when they may.
func (w *planner) versionRefused() *Decision {
	to, ok := w.SupportedVersion()
	if !ok {
		return blocked(reason.VersionUnsupported, unsupportedVersion(w.Version)+" "+membersKeepRunning)
	}
	for _, from := range w.versions() {
		if err := etcd.Step(from, to); err != nil && !w.releaseCannotRead() {
			return blocked(reason.IncompatibleVersion, fmt.Sprintf("spec.version is %s, and members run %s: %s. %s", to, from, err, membersKeepRunning))
		}
	}
	return nil
}

// versions are the releases that members run, or would be started with.
func (w *planner) versions() []etcd.Version {
	texts := []string{w.Template.Version}
	for _, m := range w.Members {
		if m.Agent != nil {
			texts = append(texts, m.Agent.Binary)
		}
	}
	var found []etcd.Version
	for _, text := range texts {
		if v, err := etcd.ParseVersion(text); err == nil && !slices.Contains(found, v) {
			found = append(found, v)
		}
	}
	return found
}

func unsupportedVersion(version string) string {
	return fmt.Sprintf("This release of Quorate does not support spec.version %q. Set it to a release of etcd that it supports (%s), such as 3.7.3.",
		version, strings.Join(etcd.SupportedLines(), ", "))
}
