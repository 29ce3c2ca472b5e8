package invariant

import (
	"fmt"
	"regexp"
)

var (
	advicePattern = regexp.MustCompile(`https://github\.com/|\b(?:kubectl(?: quorate)?|etcdctl|etcdutl) [a-z-]+`)
	// sentencePattern also accepts a start with a number, a member, a field, or a program whose name is in lower case.
	sentencePattern           = regexp.MustCompile(`(?s)^(?:[A-Z0-9]|[a-z0-9-]+-\d+\b|spec\.|etcd\b|cert-manager\b).*\.$`)
	doubledPunctuationPattern = regexp.MustCompile(`[.,;:] ?[.,;:]|  | [.,;:](?: |$)|\(\)|%!`)
)

// CheckMessage returns the first fault in the form of a message's explanation, which has no advice, or nil.
func CheckMessage(message string) error {
	var fault string
	switch {
	case !sentencePattern.MatchString(message):
		fault = "does not start and end as a sentence"
	case doubledPunctuationPattern.MatchString(message):
		fault = "has doubled punctuation or an empty part"
	case advicePattern.MatchString(message):
		fault = "has a command or a link outside of its advice"
	default:
		return nil
	}
	return fmt.Errorf("this message %s: %s", fault, message)
}
