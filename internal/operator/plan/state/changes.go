package state

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/operator/plan/list"
)

// Field is the path of a field, such as "spec.version".
type Field string

// Fields whose changes the rules treat specially.
const (
	FieldEnv       Field = "spec.podTemplate.env"
	FieldResources Field = "spec.podTemplate.resources"
	// FieldRestart stands for all sources of a restart request. In Template.Changes, it means that the restart has not started.
	FieldRestart Field = "a requested restart"
)

// Change is one field in which a pod or the pod template differs from the spec.
type Change struct {
	Field Field
	// Detail shows the old and the new value to people, as in "3.7.2 -> 3.7.3". It is empty if they may be secret or long.
	Detail string
}

// Changes lists the differences between a pod or the pod template and the spec.
type Changes []Change

// Any reports whether there is a difference.
func (c Changes) Any() bool { return len(c) > 0 }

// Has reports whether the field differs.
func (c Changes) Has(field Field) bool {
	return slices.ContainsFunc(c, func(change Change) bool { return change.Field == field })
}

// String formats the changes for a message: "spec.podTemplate.env; spec.version 3.7.2 -> 3.7.3".
func (c Changes) String() string {
	return strings.Join(list.Map(c, func(change Change) string { return strings.TrimSpace(string(change.Field) + " " + change.Detail) }), "; ")
}
