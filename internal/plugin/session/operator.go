package session

import (
	"cmp"
	"context"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// FlagValues holds the values of --NAME=VALUE arguments by --NAME, in their order.
type FlagValues map[string][]string

// Last returns the effective value of a flag that takes one value, or "" if it is not set.
func (f FlagValues) Last(name string) string {
	if values := f[name]; len(values) > 0 {
		return values[len(values)-1]
	}
	return ""
}

// OperatorFlags returns the arguments of an operator's Deployment. operator is a value of
// status.operator, or empty for the default installation. The result is empty if the user cannot read the Deployment.
//
// It does not search by label, because any tenant could offer an image that way, and receive a store's credentials.
func (s *Session) OperatorFlags(ctx context.Context, operator string) FlagValues {
	namespace, name, _ := strings.Cut(cmp.Or(operator, "quorate-system/quorate-operator"), "/")
	deployment, flags := &appsv1.Deployment{}, FlagValues{}
	if s.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, deployment) != nil {
		return flags
	}
	for _, c := range deployment.Spec.Template.Spec.Containers {
		for _, arg := range c.Args {
			flag, value, _ := strings.Cut(arg, "=")
			flags[flag] = append(flags[flag], value)
		}
	}
	return flags
}
