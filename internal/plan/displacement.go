package plan

import (
	"fmt"
	"strings"
)

// displacement tells the way out where a pod with a new volume may have taken the only node that a member
// with data can run on; empty where that is not so. Another node does not help: the volume is bound to its own.
func (w *world) displacement() string {
	for _, kept := range w.Members {
		if !kept.keptOffBySpread() {
			continue
		}
		for _, empty := range w.Members {
			if empty.enterable() && empty.Claim.Member == 0 {
				return fmt.Sprintf(" %s has a new, empty volume, and may have taken the node that the volume of %s is bound to. If so, delete PVC %q and pod %q: it then starts on another node.", empty.Name, kept.Name, empty.Claim.Name, empty.Name)
			}
		}
	}
	return ""
}

// keptOffBySpread reports whether the scheduler keeps a member that has data off a node because another member runs there.
func (m Member) keptOffBySpread() bool {
	return m.Claim != nil && m.Claim.Member != 0 && m.Trouble != nil && m.Trouble.Reason == ReasonUnschedulable && strings.Contains(m.Trouble.Message, "topology spread")
}
