package explorer

import (
	"context"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// Place is one target of a door: Target as the page sees it, and how it is connected to, at the first
// request.
type Place struct {
	Target
	Connect func(context.Context) (*keyspace.Client, error)
	// Way is another one where Connect would lead elsewhere, or differently, than before: requests from then on do
	// not use the former connection.
	Way string
}

// Right is what somebody may do with the keys of a target.
type Right string

const (
	// Read shows keys and values, those of Secrets masked.
	Read Right = "get"
	// Update writes, copies and renames keys.
	Update Right = "update"
	// Delete removes keys.
	Delete Right = "delete"
	// Reveal shows the values of Secrets.
	Reveal Right = "reveal"
)

// Visitor is who asks, as the door knows them.
type Visitor interface {
	// Name is for the log; empty on a person's own machine.
	Name() string
	// Places are the targets whose keys this visitor may read.
	Places(context.Context) ([]Place, error)
	// Place is one target, if the visitor has that right there, or else an *Error.
	Place(ctx context.Context, target string, right Right) (Place, error)
}

// localVisitor is a visitor who may do whatever the places allow.
type localVisitor []Place

func (p localVisitor) Name() string { return "" }

func (p localVisitor) Places(context.Context) ([]Place, error) { return p, nil }

func (p localVisitor) Place(_ context.Context, target string, right Right) (Place, error) {
	for _, place := range p {
		if place.ID == target {
			return place, place.Allows(right)
		}
	}
	return Place{}, Refuse(Missing, "There is no target %q here.", target)
}

// Allows says why nobody has a right at a target; nil if somebody may have it.
func (t Target) Allows(right Right) error {
	switch {
	case right == Reveal && !t.Reveals:
		return Refuse(Denied, "The values of Secrets are not shown here.")
	case (right == Update || right == Delete) && t.ReadOnly != "":
		return Refuse(Denied, "%s", t.ReadOnly)
	}
	return nil
}
