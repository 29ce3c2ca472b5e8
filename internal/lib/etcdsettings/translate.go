package etcdsettings

import (
	"slices"
	"strings"
)

// gatesSince37 are the feature gates that etcd 3.6 does not have.
var gatesSince37 = []string{"FastLeaseKeepAlive", "PriorityRequest"}

// Translate returns flags of any release line under their names in the given line. It omits the flags and feature
// gates that only other lines have. Unknown ones are kept, so that the member rejects them.
func Translate(flags map[string]string, line string) (translated map[string]string) {
	for name, value := range flags {
		if i := slices.IndexFunc(Allowed, func(s Setting) bool { return s.Name == strings.TrimPrefix(name, ExperimentalPrefix) }); i >= 0 {
			name = Allowed[i].NameIn(line)
		}
		if name == "feature-gates" && line == "3.6" {
			value = strings.Join(slices.DeleteFunc(strings.Split(value, ","), isGateSince37), ",")
		}
		if name == "" || name == "feature-gates" && value == "" {
			continue
		}
		if translated == nil { // An empty result stays nil, as it would be after a round trip through JSON.
			translated = map[string]string{}
		}
		translated[name] = value
	}
	return translated
}

func isGateSince37(assignment string) bool {
	gate, _, _ := strings.Cut(assignment, "=")
	return slices.Contains(gatesSince37, strings.TrimSpace(gate))
}
