package state

import (
	"strings"

	"github.com/quorate/quorate/internal/operator/plan/list"
)

// Rotation is the replacement of a cluster's authorities by new ones. When one is due, by age or by
// annotation, is judged in observe/authority_rotation.go.
type Rotation struct {
	// Name tells it from earlier ones.
	Name string
	// Stage is how far all authorities have come.
	Stage RotationStage
	// Lagging: a step was cut short, and some authorities have come further.
	Lagging bool
	// Until is how long clients have to take what is new, RFC 3339; empty when
	// that is over.
	Until string
}

// RotationStage is a stage of a rotation; the last is the end of it.
type RotationStage string

const (
	RotationNotBegun  RotationStage = "NotBegun"
	RotationAnnounced RotationStage = "Announced"
	RotationRetiring  RotationStage = "Retiring"
	RotationOver      RotationStage = "Rotated"
)

// InProgress reports whether a rotation was begun and is not over.
func (r *Rotation) InProgress() bool {
	return r != nil && (r.Stage == RotationAnnounced || r.Stage == RotationRetiring)
}

// SourcesMessage says what is wrong with each of the Sources.
func (c Certificates) SourcesMessage() string {
	return strings.Join(list.Map(c.Sources, func(t Source) string { return t.Message }), ". ") + "."
}
