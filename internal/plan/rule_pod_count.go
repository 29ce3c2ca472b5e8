package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/memberapi"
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

// misplaced says what to do about the claim of a pod that names a member which the list counts at another
// one: that one's data may be there.
func (w *world) misplaced(m Member) *Decision {
	id, counted := w.foreignTo(m)
	if m.Claim == nil || !counted || w.listed(m) || m.Claim.Foreign || m.hasForeignVolume() {
		return nil // of a copy that its agent knows, addMember tells
	}
	for _, s := range w.listedMembers() {
		if s.entry.ID == id && s.at != nil && w.holds(*s.at) && s.at.Agent.Volume.Authorization.MemberID == id {
			return blocked(ReasonVolumeMismatch, fmt.Sprintf("PVC %q has the annotations of the member with ID %s, which runs on PVC %q. Either its volume is a copy of that one, or somebody copied the annotations. Delete it if nobody needs it.", m.Claim.Name, id, s.at.Claim.Name))
		}
	}
	return blocked(ReasonVolumeMismatch, fmt.Sprintf("The volume of %s holds the data of the member with ID %s, which etcd lists at another pod. Quorate changes nothing. Give that pod its PVC back.", m.Name, id))
}

// used reports whether a claim within the size may hold an old disk, or is not
// one that a member may begin on.
func (w *world) used(m Member) bool {
	if m.Claim.Deleting || m.Claim.Formed != 0 || m.Claim.Member != 0 || w.wrongClass(m) {
		return true
	}
	if m.Agent == nil {
		return m.Loss != "" // bound where no pod can ever be
	}
	return m.Agent.Volume.Authorization != nil || m.dataGone() || m.Agent.State == memberapi.StateRemoved
}
