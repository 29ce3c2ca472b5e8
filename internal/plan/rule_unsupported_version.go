package plan

// version starts nothing that cannot be run. Once formed, the members run what
// they run: see rollout. Only a StatefulSet or a pod says what that is.
func version(w *world) *Decision {
	if w.Remembers() && (w.Pods != NoStatefulSet || len(w.withPods()) > 0) {
		return nil
	}
	if _, ok := w.supportedVersion(); ok {
		return nil
	}
	return blocked(ReasonVersionUnsupported, unsupportedVersion(w.Version))
}
