// Package promise is how a test says that one of Quorate's promises is broken, and not merely that it failed: an acknowledged
// write is lost, a healthy member was replaced, a second cluster was formed, or an exploration found a way to such an end.
//
// `make test` runs a failed test once more and forgives the failure when the test then passes. What is said here is never
// forgiven: it happened once, so it can happen to a user.
package promise

import "testing"

// Attribute marks such a failure for hack/make/gotest.sh.
const Attribute = "broken-promise"

// Broken fails the test as t.Errorf does.
func Broken(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Attr(Attribute, "true")
	t.Errorf(format, args...)
}
