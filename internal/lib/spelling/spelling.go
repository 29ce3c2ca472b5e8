// Package spelling finds the name that a user has probably meant.
package spelling

import (
	"strings"
	"unicode"

	"github.com/agnivade/levenshtein"
)

// maxEdits allows for two swapped letters.
const maxEdits = 2

// FindIntended returns the one name of which typed looks like a misspelling, or "" if there is none or more than one.
//
// Names with other digits are siblings and no misspellings, such as shard-1 and shard-2, or two backups of a schedule.
func FindIntended(typed string, names []string) (intended string) {
	for _, name := range names {
		edits := levenshtein.ComputeDistance(typed, name)
		isMostlySame := edits > 0 && edits <= min(maxEdits, len(name)/2)
		if !isMostlySame || digitsOf(name) != digitsOf(typed) {
			continue
		}
		if intended != "" {
			return ""
		}
		intended = name
	}
	return intended
}

func digitsOf(name string) string {
	return strings.Join(strings.FieldsFunc(name, func(r rune) bool { return !unicode.IsDigit(r) }), "")
}
