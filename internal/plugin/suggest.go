package plugin

import (
	"fmt"
	"io"
	"regexp"
	"strings"
)

// A command that a message suggests gets the flags that chose the Kubernetes cluster and the namespace. Without them it
// would act on an etcd cluster of the same name elsewhere. They follow its first word: kubectl takes none before a plugin's name.

var (
	suggested = regexp.MustCompile(`\bkubectl (-n \S+ )?(quorate|annotate|config|delete|describe|get|label|logs|patch|scale|uncordon) `)
	plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)
)

// scope is what the command line says of where to act.
type scope struct{ connection, namespace string }

func (k *kube) scope() (s scope) {
	if f := k.flags; f != nil {
		s.connection = typedFlag("--kubeconfig", *f.KubeConfig) + typedFlag("--context", *f.Context) + typedFlag("--cluster", *f.ClusterName) +
			typedFlag("--server", *f.APIServer) + typedFlag("--as", *f.Impersonate)
		s.namespace = *f.Namespace
	}
	return s
}

// addTo puts the flags into each command in a text.
func (s scope) addTo(text string) string {
	return suggested.ReplaceAllStringFunc(text, func(command string) string {
		if strings.HasPrefix(command, "kubectl -n ") {
			return command + s.connection
		}
		return command + s.connection + typedFlag("-n", s.namespace)
	})
}

// typedFlag is a flag as it is typed into a shell, and a space; empty without a value.
func typedFlag(name, value string) string {
	switch {
	case value == "":
		return ""
	case !plainWord.MatchString(value):
		value = "'" + strings.ReplaceAll(value, "'", `'\''`) + "'"
	}
	return name + " " + value + " "
}

// finalCommand is the command that a text ends with; empty for none.
func finalCommand(text string) string {
	i := strings.LastIndex(text, ": kubectl ")
	if i < 0 || strings.Contains(text[i:], ". ") {
		return ""
	}
	return text[i+len(": "):]
}

// sayf prints a line that may suggest a command.
func (k *kube) sayf(out io.Writer, format string, args ...any) {
	fmt.Fprintln(out, k.scope().addTo(fmt.Sprintf(format, args...)))
}

// setScope puts the flags into the commands of a summary.
func (s *Summary) setScope(to scope) {
	s.scope = to
	for _, text := range []*string{&s.Message, &s.Next, &s.Unasked, &s.Certificates, &s.Backups} {
		*text = to.addTo(*text)
	}
	for i := range s.Members {
		s.Members[i].Message = to.addTo(s.Members[i].Message)
	}
}
