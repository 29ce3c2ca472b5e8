package main

import (
	"fmt"
	"regexp"
)

// unparsableQuantity is a CEL condition for a string that must not be passed to quantity(). Exponents can hang the parser,
// and are left to the field's pattern. The expression is short, because Kubernetes 1.31 estimates its cost for a string
// of 3 MiB, and rejects a CRD whose rules cost too much in total.
const unparsableQuantity = `%[1]s.matches('[eE]') || !isQuantity(%[1]s)`

// macros define isDuration(x) and seconds(x) for the API's Duration, because CEL's duration() knows no days. x is a field,
// or for seconds also a literal without days. bytesBetween('1Mi', '1Gi') bounds a quantity, inclusively.
var macros = []struct {
	call      *regexp.Regexp
	expansion string
}{
	{
		regexp.MustCompile(`^bytesBetween\(('\w+'), ('\w+')\)$`),
		fmt.Sprintf(unparsableQuantity, "string(self)") +
			` || [quantity(string(self))].all(q, q.compareTo(quantity(${1})) >= 0 && q.compareTo(quantity(${2})) <= 0)`,
	},
	{regexp.MustCompile(`\bisDuration\(([\w.]+)\)`), `(${1} != '' && ${1}.matches('^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$$'))`},
	{regexp.MustCompile(`\bseconds\(('\w+')\)`), `duration(${1}).getSeconds()`},
	// Each day is parsed as one hour, and the other 23 are added.
	{
		regexp.MustCompile(`\bseconds\(([\w.]+)\)`),
		`(duration(${1}.replace('d', 'h')).getSeconds() + (${1}.contains('d') ? int(${1}.split('d')[0]) * 23 * 3600 : 0))`,
	},
}

// expandMacros replaces the macros in the rules of a schema by plain CEL.
func expandMacros(s schema) {
	rules, _ := s[rulesKeyword].([]any)
	for _, item := range rules {
		rule := item.(schema)
		for _, macro := range macros {
			rule["rule"] = macro.call.ReplaceAllString(rule["rule"].(string), macro.expansion)
		}
	}
}

// byteResourceMinimums are the values below which a container resource can only have a wrong unit.
var byteResourceMinimums = []struct{ list, name, minimum string }{
	{"requests", "memory", "1Mi"},
	{"requests", "ephemeral-storage", "1Mi"},
	{"limits", "memory", "16Mi"},
	{"limits", "ephemeral-storage", "1Mi"},
}

// constrainByteResources rejects values such as 512m, 512 and 512MB if the schema is a ResourceRequirements. It allows 0,
// which means none. The suffix m itself must stay valid, because Go clients write 1.1Gi as 1181116006400m.
func constrainByteResources(s schema) {
	// The field's pattern allows E only as a suffix, and no e at all.
	const rule = `!('%[2]s' in self) || %[1]s.matches('Ei?$') || !%[1]s.matches('[eE]') && isQuantity(%[1]s)` +
		` && [quantity(%[1]s)].all(q, q.compareTo(quantity('0')) == 0 || q.compareTo(quantity('%[3]s')) >= 0)`
	for _, r := range byteResourceMinimums {
		if list, ok := lookupPath(s, "properties", r.list).(schema); ok && list["additionalProperties"] != nil { // A ResourceList is a map.
			addRule(list, schema{
				"rule":    fmt.Sprintf(rule, fmt.Sprintf("string(self['%s'])", r.name), r.name, r.minimum),
				"message": fmt.Sprintf("%s must be at least %s, in Mi or Gi such as 512Mi: 512 means bytes, and 512m thousandths of a byte", r.name, r.minimum),
			})
		}
	}
}
