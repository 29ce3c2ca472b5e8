// Package promise lets a test report that one of Quorate's promises is broken, which is more serious than an ordinary
// failure. Examples are a lost acknowledged write, the replacement of a healthy member, the bootstrap of a second
// cluster, or a simulator trace that leads to one of these.
//
// A test of test/flaky.txt is retried after an ordinary failure. It is never retried after a broken promise, because a
// violation that occurred once can also occur in production.
package promise

import "testing"

// Attribute is the test attribute by which hack/make/gotest.sh recognizes a broken promise.
const Attribute = "broken-promise"

// Broken fails the test like t.Errorf, and marks the failure as a broken promise.
func Broken(t testing.TB, format string, args ...any) {
	t.Helper()
	t.Attr(Attribute, "true")
	t.Errorf(format, args...)
}
