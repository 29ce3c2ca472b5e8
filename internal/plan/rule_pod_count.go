package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/etcd"
)

// wantedPods is how many pods there shall be: those of the target, and those
// of every member that the list still counts.
func (w *world) wantedPods() int {
	want := w.target()
	for _, s := range w.listedMembers() {
		want = max(want, s.ordinal+1)
	}
	return want
}

// podCount brings the StatefulSet to the wanted number of pods. A new pod comes
// before its member is counted, one at a time, and only where no old disk waits
// for it; old ones go after they are not counted any more.
func podCount(w *world) *Decision {
	want := w.wantedPods()
	switch {
	case w.Pods == NoStatefulSet || w.Pods == want:
		return nil
	case w.Pods > want:
		return act(ScaleStatefulSet{w.Pods, want}, ReasonScalingIn, fmt.Sprintf("Deleting the pods of %s, which are no longer members.", join(w.between(w.Pods, want))))
	}
	want = min(want, w.nextPods())
	if want <= w.Pods {
		return nil
	}
	for i := w.Pods; i < min(want, len(w.Members)); i++ {
		if m := w.Members[i]; m.Claim != nil && !m.Claim.ByHand && !m.unread() && !w.listed(m) {
			return nil // of a former member; it is being deleted
		}
	}
	names := join(w.between(w.Pods, want))
	if names == "" {
		names = "one additional member, so that others can be replaced"
	}
	return act(ScaleStatefulSet{w.Pods, want}, ReasonScalingOut, fmt.Sprintf("Starting %s.", names))
}

// nextPods is up to where pods may run by now: those that are counted, and the
// first that is no voter yet. To start many at once would take the processor and
// the disk from those that serve.
func (w *world) nextPods() int {
	next, coming := 0, false
	for i, m := range w.Members {
		entry, listed := w.Etcd.Members.ByPeerURL(m.PeerURL)
		if listed || !coming {
			next = i + 1
		}
		coming = coming || !listed || entry.IsLearner
	}
	if !coming {
		return len(w.Members) + 1
	}
	return next
}

// between names the members of the ordinals from one up to another.
func (w *world) between(a, b int) []etcd.MemberName {
	var names []etcd.MemberName
	for i := min(a, b); i < max(a, b) && i < len(w.Members); i++ {
		names = append(names, w.Members[i].Name)
	}
	return names
}
