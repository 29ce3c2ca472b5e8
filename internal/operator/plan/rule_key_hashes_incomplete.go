package plan

import (
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// incompleteComparison keeps a difference from being forgotten when the members change: one that has
// joined since has no hash of that revision, so no majority names anybody any more.
func incompleteComparison(w *world) *Decision {
	at, found := w.openDifference()
	if !found {
		return nil
	}
	message := fmt.Sprintf("The data of the members differs (comparison at revision %d), and not every member took part.", at.Revision)
	neverAsked := slices.ContainsFunc(w.voters(), func(s listedMember) bool {
		return s.runs() && s.at.Agent.Etcd.Comparing != nil && s.at.Agent.Etcd.Comparing.Round == 0
	})
	if neverAsked {
		if d := w.compare(ReasonKeysDiffer, message+" Comparing all of them."); d != nil {
			return d
		}
	}
	return wait(ReasonKeysDiffer, message+" Waiting for a comparison of all of them. Until then, the cluster is not scaled in.")
}

// openDifference is the newest revision at which two voters have different hashes, if that is after
// all comparisons that count.
func (w *world) openDifference() (at memberapi.KeysHash, found bool) {
	all, _ := w.hashes()
	for _, c := range all {
		if len(c.members) > 1 && hashedAfter(c.KeysHash, at) {
			at, found = c.KeysHash, true
		}
	}
	return at, found && !slices.ContainsFunc(w.comparisons(), func(c comparison) bool { return !hashedAfter(at, c.KeysHash) })
}

func hashedAfter(a, b memberapi.KeysHash) bool {
	return a.Revision > b.Revision || a.Revision == b.Revision && a.Round > b.Round
}
