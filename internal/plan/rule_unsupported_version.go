package plan

import (
	"fmt"
	"strings"

	"github.com/quorate/quorate/internal/etcd"
)

// version starts nothing that cannot be run. Once formed, the members run what
// they run: see rollout. Only a StatefulSet or a pod says what that is.
func version(w *world) *Decision {
	if w.WasFormed() && (w.Pods != NoStatefulSet || len(w.withPods()) > 0) {
		return nil
	}
	if _, ok := w.supportedVersion(); ok {
		return nil
	}
	return blocked(ReasonVersionUnsupported, unsupportedVersion(w.Version))
}

func unsupportedVersion(version string) string {
	return fmt.Sprintf("This release of Quorate does not support spec.version %q. Set it to a release of %s, such as 3.7.3.",
		version, strings.Join(etcd.SupportedLines(), ", "))
}
