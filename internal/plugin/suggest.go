package plugin

import (
	"fmt"
	"io"
	"regexp"
	"strings"
)

var (
	kubectlCommandPattern = regexp.MustCompile(`\bkubectl (-n \S+ )?(quorate|annotate|config|delete|describe|get|label|logs|patch|scale|uncordon) `)
	shellSafePattern      = regexp.MustCompile(`^[\w@%+=:,./-]+$`)
)

// targetFlags holds the user's flags that select the Kubernetes cluster and the namespace. They are added to every
// suggested command, which could otherwise act on an etcd cluster of the same name elsewhere.
type targetFlags struct{ connection, namespace string }

// targetFlags returns the flags to repeat in suggested commands.
func (k *kube) targetFlags() (flags targetFlags) {
	if f := k.flags; f != nil {
		flags.connection = formatFlag("--kubeconfig", *f.KubeConfig) + formatFlag("--context", *f.Context) + formatFlag("--cluster", *f.ClusterName) +
			formatFlag("--server", *f.APIServer) + formatFlag("--as", *f.Impersonate)
		flags.namespace = *f.Namespace
	}
	return flags
}

// addToCommands inserts the flags into each kubectl command in text. They follow the subcommand, because kubectl
// accepts no flags before the name of a plugin.
func (f targetFlags) addToCommands(text string) string {
	return kubectlCommandPattern.ReplaceAllStringFunc(text, func(command string) string {
		if strings.HasPrefix(command, "kubectl -n ") {
			return command + f.connection
		}
		return command + f.connection + formatFlag("-n", f.namespace)
	})
}

// formatFlag returns the flag with its shell-quoted value and a trailing space, or "" if the value is empty.
func formatFlag(name, value string) string {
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

// printLinef prints a line, and adds the user's target flags to any command that it suggests.
func (k *kube) printLinef(out io.Writer, format string, args ...any) {
	fmt.Fprintln(out, k.targetFlags().addToCommands(fmt.Sprintf(format, args...)))
}

// setTargetFlags adds the flags to the commands that the summary suggests.
func (s *Summary) setTargetFlags(flags targetFlags) {
	s.targetFlags = flags
	for _, text := range []*string{&s.Message, &s.NextStep, &s.QueryError, &s.Certificates, &s.Backups} {
		*text = flags.addToCommands(*text)
	}
	for i := range s.Members {
		s.Members[i].Message = flags.addToCommands(s.Members[i].Message)
	}
}
