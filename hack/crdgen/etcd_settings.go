package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/etcdsettings"
)

// constrainEtcdSettings adds the rules with which the API server accepts the same spec.etcd.extraConfig as the member.
func constrainEtcdSettings(root schema) {
	spec, _ := lookupPath(root, "properties", "spec").(schema)
	config, ok := lookupPath(spec, "properties", "etcd", "properties", "extraConfig").(schema)
	if !ok {
		return
	}
	fields := maps.Clone(etcdsettings.SecurityFieldByFlag)
	for flag, field := range etcdsettings.FieldByFlag {
		fields[flag] = "spec.etcd." + field
	}
	known := slices.Sorted(maps.Keys(fields))
	for _, flag := range known {
		addRule(config, schema{
			"rule":    fmt.Sprintf("!('%s' in self)", flag),
			"message": fmt.Sprintf("%s has its own field; use %s instead", flag, fields[flag]),
		})
	}
	var since36 []string
	for _, s := range etcdsettings.Allowed {
		oldName, name := s.NameIn("3.5"), s.NameIn("3.6")
		names := slices.Compact(strings.Fields(oldName + " " + name))
		known = append(known, names...)
		if name != "" && name != oldName {
			since36 = append(since36, name)
		}
		if s.Values.Kind != etcdsettings.Text {
			addRule(config, schema{
				"rule":    fmt.Sprintf("%s.all(k, !(k in self) || %s)", celList(names), valueCondition(s.Values)),
				"message": fmt.Sprintf("%s must be %s", s.Name, s.Values),
			})
		}
	}
	addRule(config, schema{
		"rule":    fmt.Sprintf("self.all(k, k in %s)", celList(known)),
		"message": "must have only etcd settings that Quorate allows",
		"messageExpression": fmt.Sprintf("self.map(k, !(k in %s), %s.exists(p, k.startsWith(p)) ? '%s'.format([k]) : '%s'.format([k]))[0]",
			celList(known), celList(etcdsettings.ReservedPrefixes),
			"%s is set by Quorate and cannot be changed; remove it",
			"etcd has no setting %s; use the name of a flag, without the leading dashes"),
	})
	addRule(spec, versionRule("(self.version + '.').startsWith('3.5.')", "k in "+celList(since36),
		"etcd 3.5 has no setting %s; use its name in 3.5, which starts with experimental-, or remove it"))
	addRule(spec, versionRule("!(self.version + '.').startsWith('3.5.')", fmt.Sprintf("k.startsWith('%s')", etcdsettings.ExperimentalPrefix),
		"only etcd 3.5 has the setting %s; use the name without the prefix experimental-, or feature-gates, or remove it"))
}

// versionRule returns a rule for the spec that rejects the keys k for which isRejected holds, if isVersion holds.
// message is a format for one such key.
func versionRule(isVersion, isRejected, message string) schema {
	return schema{
		"rule":              fmt.Sprintf("!(%s && has(self.etcd) && has(self.etcd.extraConfig) && self.etcd.extraConfig.exists(k, %s))", isVersion, isRejected),
		"fieldPath":         ".etcd.extraConfig",
		"message":           "must have only settings that spec.version has",
		"messageExpression": fmt.Sprintf("'%s'.format([self.etcd.extraConfig.filter(k, %s)[0]])", message, isRejected),
	}
}

// valueCondition returns a CEL expression that is true if self[k] is one of the values.
func valueCondition(v etcdsettings.Values) string {
	if v.Kind == etcdsettings.Choice {
		return "self[k] in " + celList(v.Choices)
	}
	pattern, value, literal := etcdsettings.IntegerPattern, "int(self[k])", "%s"
	if v.Kind == etcdsettings.Duration {
		pattern, value, literal = etcdsettings.DurationPattern, "duration(self[k])", "duration('%s')"
	}
	compare := func(operator string, bound int64) string {
		return value + operator + fmt.Sprintf(literal, v.Format(bound))
	}
	inRange := compare(" >= ", v.Min)
	if v.Max != etcdsettings.Unbounded {
		inRange += " && " + compare(" <= ", v.Max)
	}
	if v.OrZero {
		inRange += " || " + compare(" == ", 0)
	}
	return fmt.Sprintf("self[k].matches('%s') && (%s)", pattern, inRange)
}

func celList(items []string) string { return "['" + strings.Join(items, "', '") + "']" }
