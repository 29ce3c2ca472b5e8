package output

import (
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

var (
	// kubectlCommandPattern matches the start of a command, or else a quotation, which may be truncated. That has no backquotes: see message.Clause.
	kubectlCommandPattern = regexp.MustCompile(`"[^"\x60\n]*("|\.\.\.)|` +
		`\bkubectl (-n \S+ [a-z-]+|quorate|annotate|apply|config|cordon|delete|describe|drain|get|label|logs|patch|rollout|scale|taint|uncordon) `)
	// clusterScopedPattern matches the start of a command on an object that has no namespace, or whose manifest names it.
	clusterScopedPattern = regexp.MustCompile(`^kubectl (apply|(un)?cordon|drain|\w+ (--\S+ )*(nodes?|pv|storageclass(es)?))\b`)
	hasNamespacePattern  = regexp.MustCompile(`^kubectl ((quorate (--\S+ \S+ )*)?-n|get \w+ -A) `)
	shellSafePattern     = regexp.MustCompile(`^[\w@%+=:,./-]+$`)
)

// TargetFlags holds the user's flags that select the Kubernetes cluster and the namespace. They are added to every
// suggested command, which could otherwise act on an etcd cluster of the same name elsewhere.
type TargetFlags struct {
	// Connection is a concatenation of results of FormatFlag.
	Connection string
	// Namespace is the value of -n, or "" if the user omitted it.
	Namespace string
}

// AddToCommands inserts the flags into each kubectl command in text. They follow the subcommand, because kubectl
// accepts no flags before the name of a plugin. Text in double quotes comes from another program, and stays as it is.
func (f TargetFlags) AddToCommands(text string) string {
	for _, match := range slices.Backward(kubectlCommandPattern.FindAllStringIndex(text, -1)) {
		if text[match[0]] == '"' {
			continue
		}
		flags := f.Connection
		if command := text[match[0]:]; !hasNamespacePattern.MatchString(command) && !clusterScopedPattern.MatchString(command) {
			flags += FormatFlag("-n", f.Namespace)
		}
		text = text[:match[1]] + flags + text[match[1]:]
	}
	return text
}

// AddToAdvice returns a copy of the advice whose commands have the flags.
func (f TargetFlags) AddToAdvice(all []v1alpha1.Advice) []v1alpha1.Advice {
	all = slices.Clone(all)
	for i, a := range all {
		all[i].Command = f.AddToCommands(a.Command)
	}
	return all
}

// FormatFlag returns the flag with its shell-quoted value and a trailing space, or "" if the value is empty.
func FormatFlag(name, value string) string {
	switch {
	case value == "":
		return ""
	case !shellSafePattern.MatchString(value):
		value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
	}
	return name + " " + value + " "
}

// trailingCommand returns the kubectl command at the end of text, or "" if there is none.
func trailingCommand(text string) string {
	i := strings.LastIndex(text, ": kubectl ")
	if i < 0 || strings.Contains(text[i:], ". ") {
		return ""
	}
	return text[i+len(": "):]
}
