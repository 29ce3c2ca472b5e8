package diagnosis

import (
	"slices"
	"strings"
	"unicode"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// ForDisplay is like Read, for the plugin and the explorer. Without a diagnosis, the cause is the whole message. Each text is one
// line of printable characters, so that it can neither control a terminal nor hide a second command.
func ForDisplay(conditions []metav1.Condition, diagnoses []v1alpha1.Diagnosis, conditionType string) v1alpha1.Diagnosis {
	d := v1alpha1.Diagnosis{Condition: conditionType}
	if c := meta.FindStatusCondition(conditions, conditionType); c != nil {
		d.Cause = toPrintable(c.Message)
	}
	m := Read(conditions, diagnoses, conditionType)
	for _, a := range m.Advice {
		d.Cause = toPrintable(m.Explanation())
		d.Advice = append(d.Advice, v1alpha1.Advice{
			Name: a.Name, Text: toPrintable(a.Text), Command: toPrintable(a.Command), Link: toPrintable(a.Link), DeletesData: a.DeletesData,
		})
	}
	return d
}

// Shown is the advice that a reader has already seen.
type Shown []v1alpha1.Advice

// Add returns the advice that is new, and remembers it.
func (s *Shown) Add(all []v1alpha1.Advice) (added []v1alpha1.Advice) {
	for _, a := range all {
		if !slices.Contains(*s, a) {
			*s, added = append(*s, a), append(added, a)
		}
	}
	return added
}

func toPrintable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return ' '
	}, text)
}
