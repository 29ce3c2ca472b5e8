// Package message has the message of a condition as a value: what is happening, and what a user can do about it.
//
// Code adds sentences and advice to a message, and never edits or parses its text. Only [Message.String] joins the parts.
package message

import (
	"fmt"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/lib/advice"
)

// Message explains a state. Its methods return a changed copy, and skip empty sentences and advice.
type Message struct {
	// Warnings, Cause and Notes are printed in this order. They are whole sentences, whose last period may be missing.
	// They tell the user nothing to do.
	Warnings, Cause, Notes []string
	// Advice lists alternatives, the best first.
	Advice []advice.Advice
}

// New returns a message with a cause.
func New(cause string, a ...advice.Advice) Message {
	return Message{Cause: add(nil, cause), Advice: add(nil, a...)}
}

// Newf returns a message with a formatted cause.
func Newf(format string, args ...any) Message { return New(fmt.Sprintf(format, args...)) }

// Warn adds sentences that the user must read first.
func (m Message) Warn(sentences ...string) Message { return m.Join(Message{Warnings: sentences}) }

// Note adds sentences that follow the cause.
func (m Message) Note(sentences ...string) Message { return m.Join(Message{Notes: sentences}) }

// Advise adds advice.
func (m Message) Advise(a ...advice.Advice) Message { return m.Join(Message{Advice: a}) }

// Join adds each part of other to the same part of m, except for what that has already.
func (m Message) Join(other Message) Message {
	return Message{add(m.Warnings, other.Warnings...), add(m.Cause, other.Cause...), add(m.Notes, other.Notes...), add(m.Advice, other.Advice...)}
}

// AsNote returns the message with all its sentences as notes, to be joined to a message about something else.
func (m Message) AsNote() Message {
	return Message{Notes: slices.Concat(m.Warnings, m.Cause, m.Notes), Advice: m.Advice}
}

// IsEmpty reports whether the message has no part.
func (m Message) IsEmpty() bool { return len(m.Warnings)+len(m.Cause)+len(m.Notes)+len(m.Advice) == 0 }

// In completes the advice for a scope, and moves the last resorts to the end.
func (m Message) In(scope advice.Scope) Message {
	all := m.Advice
	m.Advice = nil
	for _, isLastResort := range []bool{false, true} {
		for _, a := range all {
			if a.IsProven = false; a.IsLastResort == isLastResort {
				m.Advice = add(m.Advice, a.In(scope))
			}
		}
	}
	return m
}

// Explanation returns the sentences of the message, without its advice.
func (m Message) Explanation() string {
	sentences := slices.Concat(m.Warnings, m.Cause, m.Notes)
	for i, s := range sentences {
		sentences[i] = strings.TrimSuffix(s, ".") + "."
	}
	return strings.Join(sentences, " ")
}

// String returns the explanation, followed by the advice. Call In first: commands otherwise lack their namespace.
func (m Message) String() string {
	parts := add(nil, m.Explanation())
	for _, a := range m.Advice {
		parts = append(parts, a.String())
	}
	return strings.Join(parts, " ")
}

// Clause prepares text from another program for the middle of a sentence. It has no backquotes, which mark Quorate's own commands.
func Clause(text string) string {
	return strings.ReplaceAll(strings.TrimRight(text, " .,\n"), "`", "'")
}

// add never changes the array of list, which copies of a message share.
func add[T comparable](list []T, items ...T) []T {
	var zero T
	for _, item := range items {
		if item != zero && !slices.Contains(list, item) {
			list = append(slices.Clip(list), item)
		}
	}
	return list
}

// Absence returns the sentence that an object does not exist, without its period. intended is a similar name that does, or empty.
func Absence(kind, typed, intended string) string {
	text := fmt.Sprintf("There is no %s %q in this namespace", kind, typed)
	if intended != "" {
		text += fmt.Sprintf(", but there is %q", intended)
	}
	return text
}
