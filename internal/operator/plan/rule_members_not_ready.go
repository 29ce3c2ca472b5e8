package plan

import (
	"fmt"
	"slices"
)

// membersNotReady says what is awaited of members that the cluster counts and that do
// not serve. Unknown is not dead: one that cannot be reached is left alone.
func membersNotReady(w *world) *Decision {
	entries := slices.DeleteFunc(w.voters(), func(s listedMember) bool { return s.at == nil || s.at.Healthy() })
	if len(entries) == 0 {
		return nil
	}
	absent := collect(entries, func(s listedMember) Member { return *s.at })
	if d := w.undecidedKeys(); d != nil { // whoever replaces one that is away loses the only one that can tell
		d.Message = fmt.Sprintf("%s First bring %s back, and do not replace it: its data can tell who is right.", d.Message, join(memberNames(absent)))
		return d
	}
	message := fmt.Sprintf("The cluster has a quorum. Waiting for %s.%s", whys(absent), w.replaceAdvice(entries))
	return await(absent, ReasonMemberNotReady, message)
}
